import { spawnSync } from 'node:child_process';
import { afterEach, describe, expect, it } from 'vitest';
import type { Plan, Primitive } from '../../src/plan/plan.ts';
import { planNodes } from '../memory-tree.ts';
import { requireTool } from '../require-tool.ts';
import { withScriptFile } from '../script-loader.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';
import {
  canUseNetworkNamespaces,
  createTestHost,
  destroyTestHosts,
  listHostAddresses,
} from './address-hosts.ts';
import type { RoutingHost } from './routing-host.ts';
import { getScriptWithoutMainCall } from './script-function.ts';

const success = 0;
const notRunning = 7;

afterEach(destroyTestHosts);

/**
 * Entries of virtual_ipaddress for the tests. They cover the address options, both alone and combined, including
 * options that have no effect.
 */
const entries = [
  '192.0.2.10/24',
  '192.0.2.12 peer 192.0.2.112',
  '192.0.2.13 peer 198.51.101.13 scope link',
  '192.0.2.17/24 home -nodad mngtmpaddr',
  '192.0.2.18/24 preferred_lft 3600',
  '192.0.2.19 scope host',
  '192.0.2.20/32 scope 42 noprefixroute',
  '192.0.2.21/32 scope site',
  '192.0.2.22/32 scope nowhere',
  '198.51.100.10/24 scope link',
  '198.51.100.11/24 scope link brd + label eth0:a',
  '203.0.113.50/32 dev eth1 scope 253',
  '192.0.2.10/24 dev eth1',
  '203.0.113.60/32 dev lo',
  '203.0.113.61/32 dev lo scope host',
  '224.0.0.99/32 autojoin',
];
const excluded = [
  'fe80::10/64',
  'fe80::11',
  'fe80::10/64 dev eth1',
  '2001:db8::10/64 dev eth1',
  '2001:db8::60 dev lo',
  '2001:db8::10/64',
  '2001:DB8:0::11',
  '2001:db8::12/64 home',
  '2001:db8::13/64 -nodad',
  '2001:db8::14/64 mngtmpaddr -nodad',
  '2001:db8:0::16 peer 2001:DB8:0:0::116',
  '2001:db8::17 peer 2001:db8::117 preferred_lft forever',
  '2001:db8::18/64 preferred_lft 3600 home',
  '2001:db8::19/64 noprefixroute home mngtmpaddr',
  '2001:db8::20 home',
  '2001:db8::21 home preferred_lft forever',
  'ff05::99/128 autojoin',
];
const rejectedEntries = ['192.0.2.40/24 autojoin', '2001:db8::41/60 mngtmpaddr'];

const buildKeepalivedConf = (addresses: readonly string[], excludedAddresses: readonly string[]) =>
  renderVrrpInstance({
    ...{ priority: 255, addresses },
    lines: ['state MASTER', 'virtual_ipaddress_excluded {', ...excludedAddresses, '}'],
  });

function planTwoNodeCluster(configuration: string): Plan {
  return planNodes({ lb1: configuration, lb2: configuration.replace('255', '100') }, { agents: 'fast' }).plan;
}

const listVipResources = (plan: Plan): Primitive[] =>
  plan.resources.flatMap((resource) =>
    resource.kind === 'primitive' && resource.agent.endsWith(':vip') ? [resource] : [],
  );

/** Runs one action of the vip agent for each resource. Returns the exit statuses by resource ID. */
function runActionOnResources(host: RoutingHost, action: string, resources: readonly Primitive[]) {
  return Object.fromEntries(
    resources.map(({ id, agent, attributes }) => {
      expect(agent).toBe('ocf:kp2pcm:vip');
      return [id, host.runAgent('vip', action, id, attributes).status];
    }),
  );
}

const mapResourcesToStatus = (resources: readonly Primitive[], status: number) =>
  Object.fromEntries(resources.map(({ id }) => [id, status]));

describe.skipIf(!canUseNetworkNamespaces || !requireTool('keepalived'))(
  'ocf:kp2pcm:vip, compared with Keepalived,',
  () => {
    it('adds the same addresses for every address option, and removes them at its stop', async () => {
      const configuration = buildKeepalivedConf(
        [...entries, ...rejectedEntries.slice(0, 1)],
        [...excluded, ...rejectedEntries.slice(1)],
      );
      const resources = listVipResources(planTwoNodeCluster(configuration));
      const acceptedResources = resources.filter(
        ({ attributes }) => !rejectedEntries.some((entry) => entry.startsWith(`${attributes['ip']}/`)),
      );
      // To save time, run some of the checks below on every sixth resource only.
      const sampledResources = acceptedResources.filter((_, index) => index % 6 === 0);
      const keepalivedHost = await createTestHost();
      const agentHost = await createTestHost();
      const before = listHostAddresses(agentHost);
      await keepalivedHost.startKeepalived(configuration);
      expect(runActionOnResources(agentHost, 'monitor', sampledResources)).toEqual(
        mapResourcesToStatus(sampledResources, notRunning),
      );
      expect(runActionOnResources(agentHost, 'start', acceptedResources)).toEqual(
        mapResourcesToStatus(acceptedResources, success),
      );
      const [added, keepalivedAddresses] = [listHostAddresses(agentHost), listHostAddresses(keepalivedHost)];
      expect(added.length - before.length).toBe(entries.length + excluded.length);
      // Compare the addresses in sorted order. The order differs from Keepalived's, because VIPs without options share
      // one resource and are added first.
      expect(added.toSorted()).toEqual(keepalivedAddresses.toSorted());
      expect(runActionOnResources(agentHost, 'monitor', acceptedResources)).toEqual(
        mapResourcesToStatus(acceptedResources, success),
      );
      expect(runActionOnResources(agentHost, 'start', sampledResources)).toEqual(
        mapResourcesToStatus(sampledResources, success),
      );
      expect(listHostAddresses(agentHost)).toEqual(added);
      expect(runActionOnResources(agentHost, 'stop', acceptedResources.toReversed())).toEqual(
        mapResourcesToStatus(acceptedResources, success),
      );
      expect(listHostAddresses(agentHost)).toEqual(before);
      expect(runActionOnResources(agentHost, 'stop', sampledResources)).toEqual(
        mapResourcesToStatus(sampledResources, success),
      );
    });

    it('adopts the VIPs that a killed Keepalived has left, without changing them', async () => {
      const configuration = buildKeepalivedConf(entries, excluded);
      const resources = listVipResources(planTwoNodeCluster(configuration));
      const host = await createTestHost();
      await host.startKeepalived(configuration);
      const held = listHostAddresses(host);
      await host.killKeepalived();
      expect(runActionOnResources(host, 'monitor', resources)).toEqual(
        mapResourcesToStatus(resources, success),
      );
      expect(runActionOnResources(host, 'start', resources)).toEqual(
        mapResourcesToStatus(resources, success),
      );
      expect(listHostAddresses(host)).toEqual(held);
      expect(runActionOnResources(host, 'stop', resources)).toEqual(mapResourcesToStatus(resources, success));
      expect(listHostAddresses(host).join('\n')).not.toMatch(
        /192\.0\.2\.1\d|198\.51\.100|2001:db8::1\d|autojoin/,
      );
    });
  },
);

/**
 * Runs a shell command on the test host, with the functions of rollback.sh defined. Paths under /run are redirected to
 * a temporary directory, because the test host shares /run with the real machine.
 */
function runWithRollbackFunctions(host: RoutingHost, plan: Plan, command: string) {
  const text = getScriptWithoutMainCall(plan, 'rollback.sh').replaceAll('/run/', `${host.folder}/`) + command;
  return withScriptFile(text, (path) => host.run(['bash', '--norc', path]));
}

/**
 * Builds a shell command that finds the given VIPs on the node and moves them to the loopback interface. The sed call
 * converts "eth0 24" to "eth0/24", the format that node_move_vips_to_lo expects.
 */
const buildMoveVipsToLoCommand = (keys: string) =>
  `node_move_vips_to_lo $(node_find_addresses ${keys} | sed -E 's: ([0-9]+)$:/\\1:')`;

describe.skipIf(!canUseNetworkNamespaces)('rollback.sh with a VIP that has a peer', () => {
  it('finds the VIP with the prefix length of the peer, and moves it to lo', async () => {
    const plan = planTwoNodeCluster(
      buildKeepalivedConf(['192.0.2.12 peer 192.0.2.112'], ['2001:db8::16 peer 2001:db8::116']),
    );
    const host = await createTestHost();
    const resources = listVipResources(plan);
    expect(runActionOnResources(host, 'start', resources)).toEqual(mapResourcesToStatus(resources, success));
    const keys = '192.0.2.12 2001:db8::16';
    const find = () => runWithRollbackFunctions(host, plan, `node_find_addresses ${keys}`).output;
    expect(find()).toBe('192.0.2.12 eth0 32\n2001:db8::16 eth0 128\n');
    expect(runWithRollbackFunctions(host, plan, buildMoveVipsToLoCommand(keys))).toMatchObject({ status: 0 });
    expect(find()).toBe('192.0.2.12 lo 32\n2001:db8::16 lo 128\n');
    expect(runActionOnResources(host, 'monitor', resources)).toEqual(
      mapResourcesToStatus(resources, notRunning),
    );
    expect(runActionOnResources(host, 'start', resources)).toEqual(mapResourcesToStatus(resources, success));
  });
});

describe.skipIf(!canUseNetworkNamespaces || !requireTool('keepalived'))(
  'rollback.sh with the same address on several interfaces',
  () => {
    /** Returns the keys by which rollback.sh identifies the VIPs on a node, such as `192.0.2.11` or `fe80::10%eth0`. */
    function listVipKeysOnNode(plan: Plan, node: string): string[] {
      const list = `for resource in "\${resources[@]}"; do echo "\${plan["key $resource ${node}"]}"; done`;
      const { stdout } = withScriptFile(getScriptWithoutMainCall(plan, 'rollback.sh') + list, (path) =>
        spawnSync('bash', [path], { encoding: 'utf8' }),
      );
      return stdout.trimEnd().split('\n');
    }

    it('identifies the VIP by its interface, adds no copy on lo, and leaves unrelated interfaces alone', async () => {
      const configuration = buildKeepalivedConf(
        ['192.0.2.10/24', '192.0.2.10/32 dev eth1', '192.0.2.11/24', '203.0.113.60/32 dev lo'],
        ['fe80::10/64', 'fe80::10/64 dev eth1', '2001:db8::11/64'],
      );
      const plan = planTwoNodeCluster(configuration);
      const resources = listVipResources(plan);
      const keys = listVipKeysOnNode(plan, 'lb2');
      expect(keys.toSorted()).toEqual([
        '192.0.2.10%eth0',
        '192.0.2.10%eth1',
        '192.0.2.11',
        '2001:db8::11',
        '203.0.113.60%lo',
        'fe80::10%eth0',
        'fe80::10%eth1',
      ]);
      const held = [
        '192.0.2.10%eth0 eth0 24',
        '192.0.2.10%eth1 eth1 32',
        '192.0.2.11 eth0 24',
        '203.0.113.60%lo lo 32',
        'fe80::10%eth0 eth0 64',
        'fe80::10%eth1 eth1 64',
        '2001:db8::11 eth0 64',
      ].sort();
      const host = await createTestHost();
      const run = (command: string) => {
        const { status, output, log } = runWithRollbackFunctions(host, plan, command);
        expect({ status, log }).toEqual({ status: 0, log: '' });
        return output.trimEnd().split('\n').sort();
      };
      // Put the same link-local address as a VIP on an unrelated interface, as can happen with a Docker bridge. The
      // scripts must leave that address alone.
      host.runIpCommands([
        'link add docker0 type veth peer name far2',
        'address add fe80::10/64 dev docker0 nodad',
        'link set docker0 up',
      ]);

      await host.startKeepalived(configuration);
      expect(run(`node_find_addresses ${keys.join(' ')}`)).toEqual(held);
      await host.killKeepalived();
      expect(runActionOnResources(host, 'monitor', resources)).toEqual(
        mapResourcesToStatus(resources, success),
      );
      expect(run(`node_find_addresses ${keys.join(' ')}`)).toEqual(held);

      run(buildMoveVipsToLoCommand(keys.join(' ')));
      expect(runActionOnResources(host, 'monitor', resources)).toEqual(
        mapResourcesToStatus(resources, notRunning),
      );
      expect(run(`node_find_addresses ${keys.join(' ')}`)).toEqual([
        '192.0.2.11 lo 32',
        '2001:db8::11 lo 128',
      ]);
      expect(listHostAddresses(host).join('\n')).toMatch(/docker0 .*fe80::10\/64/);
      await host.startKeepalived(configuration);
      const addressesAfterRestart = run(`node_find_addresses ${keys.join(' ')}`);
      expect(
        addressesAfterRestart.filter((line) => !/ lo (32|128)$/.test(line) || line.includes('%')),
      ).toEqual(held);
    });
  },
);
