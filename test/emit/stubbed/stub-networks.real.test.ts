import { describe, expect, it, onTestFinished } from 'vitest';
import type { Plan } from '../../../src/plan/plan.ts';
import { parseCompanion } from '../../companion/companion-of.ts';
import { planNodes, translateSingleFile } from '../../memory-tree.ts';
import { renderVrrpPair } from '../../vrrp-instance.ts';
import { StubCorosyncCluster } from '../worlds/corosync-world.ts';
import type { StubWorld } from '../worlds/stub-world.ts';

const texts = renderVrrpPair({ addresses: ['192.0.2.50/24'] });
const { plan } = planNodes(texts);
const printedYaml = '\nnodes:\n  lb1: { addresses: ["192.0.2.1"] }\n  lb2: { addresses: ["192.0.2.2"] }\n';

/** VRRP uses eth0, and the node names belong to eth1. */
function addManagementNetwork<World extends StubWorld>(world: World): World {
  onTestFinished(() => world.remove());
  const own = [1, 2].map((at) => `lb${at} 192.0.2.${at} eth0 24\nlb${at} 198.51.100.${at} eth1 24\n`);
  world.writeFile('addresses', `${own.join('')}lb1 192.0.2.50 eth0 24\n`);
  world.writeFile('hosts', '198.51.100.1 lb1\n198.51.100.2 lb2\n');
  return world;
}

const createNodes = (planned = plan) => addManagementNetwork(new StubCorosyncCluster(planned));

const planAddressesIn = (network: string): Plan => ({
  ...plan,
  nodes: plan.nodes.map((node, index) => ({ ...node, addresses: [`${network}.${index + 1}`] })),
});

const runPreflight = (world: StubWorld, ...options: readonly string[]) =>
  world.runScript('migrate.sh', ['--step', 'preflight', '--no-rollback', ...options], { STUB_NODE: 'lb1' });

const exitWith = (status: number, text: string) => ({ status, output: expect.stringContaining(text) });
const silentSuccess = { status: 0, output: expect.not.stringContaining('than VRRP') };

describe('if the node names belong to another network than VRRP', () => {
  it('a first migration stops and prints the addresses, unless it accepts KP778', () => {
    const world = createNodes();
    expect(runPreflight(world)).toMatchObject(exitWith(1, printedYaml));
    expect(runPreflight(world, '--accept-risk', 'KP778')).toMatchObject(exitWith(0, 'than VRRP'));
  });

  it('a plan from one file prints the node names that kp2pcm.yaml needs', () => {
    const world = createNodes(translateSingleFile(texts.lb1).plan);
    const yaml = printedYaml.replaceAll('lb', 'node');
    expect(runPreflight(world, '--peer', 'lb2')).toMatchObject(exitWith(1, yaml));
  });

  it('the addresses that the user has chosen cause no message', () => {
    expect(runPreflight(createNodes(planAddressesIn('198.51.100')))).toMatchObject(silentSuccess);
  });

  it('a first migration into an existing cluster stops until it has the link, even if the plan has its addresses', () => {
    const world = createNodes(planAddressesIn('192.0.2'));
    world.writeCorosyncFiles({ name: 'web' });
    const command = 'pcs cluster link add lb1=192.0.2.1 lb2=192.0.2.2 options ping_interval=200 ';
    expect(runPreflight(world)).toMatchObject(exitWith(1, command));
    const file = 'corosync/lb1/corosync.conf';
    world.writeFile(file, world.readFile(file)?.replace(/name: lb(\d)/g, '$&\nring1_addr: 192.0.2.$1') ?? '');
    expect(runPreflight(world)).toMatchObject(silentSuccess);
  });
});

describe('a plan with two links', () => {
  const companion = parseCompanion(
    'nodes:\n  lb1: { addresses: [192.0.2.1, 198.51.100.1] }\n  lb2: { addresses: [192.0.2.2, 198.51.100.2] }\n',
  );
  const file = 'corosync/lb1/corosync.conf';

  function createClusterWithFirstLink() {
    const world = createNodes(planNodes(texts, { companion }).plan);
    world.writeFile('hosts', '192.0.2.1 lb1\n192.0.2.2 lb2\n');
    world.writeCorosyncFiles({ name: 'web', token: 1300 });
    const timers = '$&\n        knet_ping_timeout: 3900';
    world.writeFile(file, world.readFile(file)?.replace(/knet_ping_interval.*/, timers) ?? '');
    return world;
  }

  it('names the link that a cluster lacks, with a command that gives both links the short timeout', () => {
    const world = createClusterWithFirstLink();
    const result = runPreflight(world);
    expect(result).toMatchObject(exitWith(0, 'lacks a Corosync link of the plan: lb1=198.51.100.1 lb2='));
    world.callScriptFunctions('migrate.sh', /sed -i .*/.exec(result.output)?.[0] ?? 'false');
    expect(world.readFile(file)).toContain('knet_ping_timeout: 650\n');
    expect(world.listPcsClusterCommands()).toEqual([
      'lb1: cluster link add lb1=198.51.100.1 lb2=198.51.100.2 options ping_interval=200 ping_timeout=650 pong_count=1',
    ]);
    const added = '$&\nring1_addr: 198.51.100.$1';
    world.writeFile(file, world.readFile(file)?.replace(/name: lb(\d)/g, added) ?? '');
    expect(runPreflight(world)).toMatchObject({ status: 0, output: expect.not.stringContaining('lacks a') });
  });

  it('has a check.sh that names the node that is cut off', () => {
    const world = createClusterWithFirstLink();
    const marked = '<node name="lb2">\n<attribute name="kp_cut_off_eth0" value="1"/>\n</node>\n';
    world.writeFile('status', `${world.readFile('status')}<node_attributes>\n${marked}</node_attributes>\n`);
    const { output } = world.callScriptFunctions('check.sh', 'read_cluster_status lb1; report_cut_off_nodes');
    expect(output.match(/\w+ is cut off from the network on \w+/g)).toEqual([
      'lb2 is cut off from the network on eth0',
    ]);
  });

  it('keeps the long timeout of the only link when it rewrites the timers', () => {
    const world = createClusterWithFirstLink();
    world.writeFile('runtime.config.totem.token', 'runtime.config.totem.token (u32) = 1000\n');
    world.callScriptFunctions(
      'migrate.sh',
      `this_node=lb1 reachable_nodes=(lb1 lb2)
      is_cluster_created_by_migration() { :; }
      for_each_pcs_or_cibadmin_command cluster parse_cluster_setup_command
      collect_node_facts; update_corosync_settings`,
    );
    expect(world.readFile(file)).toMatch(/knet_ping_timeout: 3900\n *knet_pong_count: 1/);
  });
});

it('preflight names an expired account hacluster, but only on a node that must still join the cluster', () => {
  const world = createNodes(planAddressesIn('192.0.2'));
  world.writeFile(
    'hook',
    `case "$STUB_NODE $name $*" in
      'lb1 getent shadow hacluster') stub_status=0 && echo 'hacluster:!*:20000:::::99999:' ;;
      'lb2 getent shadow hacluster') stub_status=0 && echo 'hacluster:!*:20000:::::1:' ;;
    esac`,
  );
  const { status, output } = runPreflight(world);
  expect([status, output.match(/lb\d(?=: .* chage -E -1 hacluster$)/gm)]).toEqual([1, ['lb2']]);
  const installed = world.runScript('migrate.sh', ['--step', 'prepare', '--install', '--no-rollback']);
  expect(installed).toMatchObject(exitWith(1, 'lb2: the account hacluster has expired'));
  world.writeCorosyncFiles({ name: 'web' });
  // That cluster is on the management network.
  expect(runPreflight(world, '--accept-risk', 'KP778').status).toBe(0);
});
