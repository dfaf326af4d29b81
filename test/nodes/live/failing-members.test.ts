import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { AgentProfile } from '../../../src/plan/plan.ts';
import { parseCompanion } from '../../companion/companion-of.ts';
import { copyOutputToNode, generateOutputFiles, runScriptInDirectory } from '../harness/bundle.ts';
import { startKeepalived, waitForVipOnNode, waitForVipsOnNodes } from '../harness/keepalived-nodes.ts';
import { LiveCluster, pause, waitUntil } from '../harness/live-cluster.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';
import { countHttpRequestsDuring, installWebServer } from '../harness/web-servers.ts';
import { printLine } from '../prove/watch.ts';
import { setup, yaml } from './setups/setup-with-failing-members.ts';

const nodes = ['lb1', 'lb2'];
const [dual, routed, untracked, second] = ['192.0.2.50', '192.0.2.60', '192.0.2.70', '192.0.2.80'];
const [ipv6Vip, secondIpv6Vip, vipOnEth1] = ['2001:db8:77::50', '2001:db8:78::80', '198.51.100.70'];
/** The service of the group ROUTED listens on port 81. Another web server listens on port 80 of every node. */
const ports = new Map([dual, routed, untracked, second].map((vip) => [vip, vip === routed ? 81 : 80]));
const nothingLost = Object.fromEntries([...ports.keys()].map((vip) => [vip, 0]));

const webUnit = `[Service]
ExecStartPre=/bin/sh -c 'echo start >>/root/web.log'
ExecStart=/usr/sbin/nginx -c /etc/nginx/port-81.conf -g 'daemon off;'
`;
const setIpv6 = (link: string, isOn: boolean) =>
  `echo ${isOn ? 0 : 1} >/proc/sys/net/ipv6/conf/${link}/disable_ipv6`;
const changeGatewayNetwork = (verb: 'add' | 'del') =>
  `ip address ${verb} "100.64.0.1$(uname -n | tr -dc 0-9)/24" dev eth0`;
const addLink = (name: string) =>
  `ip link add ${name} up type veth peer name far-${name}; ip link set far-${name} up`;
/** These commands break and repair the members of DUAL and ROUTED, which the tests do on all nodes. */
// The kernel keeps an existing route when its gateway becomes unreachable, so the route is deleted too.
const breakEth0 = `${setIpv6('eth0', false)}; ${changeGatewayNetwork('del')}; ip route flush 203.0.113.0/24`;
const repairEth0 = `${setIpv6('eth0', true)}; ${changeGatewayNetwork('add')}`;

let cluster: LiveCluster;

async function bootWithKeepalived(name: string): Promise<void> {
  cluster = await LiveCluster.boot(`${name}-${process.pid}`, nodes);
  const { start } = await installWebServer(cluster, 80);
  await installWebServer(cluster, 81);
  for (const node of nodes) {
    await cluster.writeFile(node, '/etc/systemd/system/web.service', webUnit);
    await cluster.writeFile(node, '/root/notify', '#!/bin/sh\necho "$2 $3" >>/root/notified\n', '755');
  }
  await cluster.runOnAll(
    `touch /root/web.log; systemctl daemon-reload; ${start} 2>/dev/null; ${addLink('eth1')}; ${addLink('eth2')}
    ${changeGatewayNetwork('add')}`,
  );
  await cluster.run('lb1', 'systemctl start web');
  await startKeepalived(cluster, setup);
  await waitForAllVipsOn('lb1');
}

const waitForAllVipsOn = (node: string) =>
  waitForVipsOnNodes(
    cluster,
    new Map([...ports.keys(), ipv6Vip, secondIpv6Vip, vipOnEth1].map((vip) => [vip, node])),
  );

async function runScript(folder: string, script: 'migrate.sh' | 'rollback.sh'): Promise<void> {
  const { status, stdout } = await runScriptInDirectory(cluster, 'lb1', folder, script);
  expect(status, stdout).toBe(0);
}

async function migrate(agents: AgentProfile): Promise<void> {
  // In the fast profile, systemd keeps the service. pcs refuses the order that it would need behind a migrating route.
  if (agents === 'fast') await cluster.run('lb2', 'systemctl start web');
  const services = agents === 'standard' && { companion: parseCompanion(yaml) };
  const files = generateOutputFiles(setup, nodes, { agents, ...services });
  await copyOutputToNode(cluster, 'lb1', files, '/root/new');
  await runScript('/root/new', 'migrate.sh');
}

/** After this time, Pacemaker itself retries a failed resource. The timeouts of a service lengthen it. */
async function readFailureTimeoutS(): Promise<number> {
  const value = await cluster.run('lb1', 'crm_resource -r ROUTED --meta --get-parameter failure-timeout');
  expect(value).toMatch(/^(60|120)s\n$/);
  return Number.parseInt(value, 10);
}

const runChecks = () => cluster.tryRun('lb1', 'bash /root/new/check.sh 2>&1');

/** Returns the number of failed HTTP requests for each IPv4 VIP on eth0. */
async function countFailedRequests(label: string, run: () => Promise<unknown>) {
  const failed: Record<string, number> = {};
  const countAround =
    (inner: () => Promise<unknown>, [vip, port]: readonly [string, number]) =>
    async () => {
      const [counts] = await countHttpRequestsDuring(cluster, vip, [port], inner);
      printLine(`${label}: ${vip}: ${counts?.failed} of ${counts?.sent} requests failed`);
      failed[vip] = counts?.failed ?? Number.NaN;
    };
  await [...ports].reduce(countAround, run)();
  return failed;
}

/** Returns what a restart or a move would change: the notify calls, and the starts of the service. */
const readLogs = () =>
  Promise.all(nodes.map((node) => cluster.run(node, 'cat /root/notified /root/web.log')));

async function waitUntilGroupsHaveMovedTo(node: string, ...vips: readonly string[]): Promise<void> {
  await waitForVipsOnNodes(cluster, new Map(vips.map((vip) => [vip, node])));
  await cluster.run('lb1', 'crm_resource --wait');
  await waitUntil('the notify scripts have run', 30, async () => {
    const lines = (await cluster.run(node, 'cat /root/notified')).trim().split('\n');
    const lastStates = new Map(lines.map((line) => line.split(' ') as [string, string]));
    return [...lastStates.values()].every((state) => state === 'MASTER');
  });
}

async function expectNoInterruption(label: string, run: () => Promise<unknown>): Promise<void> {
  const logs = await readLogs();
  expect.soft(await countFailedRequests(label, run)).toEqual(nothingLost);
  expect(await readLogs()).toEqual(logs);
}

const waitForRouteOn = (node: string) =>
  waitUntil(
    `${node} has the route`,
    30,
    async () => (await cluster.run(node, 'ip route show 203.0.113.0/24')) !== '',
  );

describe.skipIf(!canRunClusterTests()).each(['standard', 'fast'] as const)(
  'members that cannot start in the %s profile',
  (profile) => {
    beforeAll(() => bootWithKeepalived(profile));
    afterAll(() => cluster?.destroy());

    it.runIf(profile === 'standard')('are left out by Keepalived, which keeps the other VIPs', async () => {
      await cluster.run('lb2', 'systemctl start web');
      await countFailedRequests('Keepalived', async () => {
        await cluster.runOnAll(breakEth0);
        await cluster.run('lb1', setIpv6('eth2', false));
        await pause(15_000);
      });
      for (const vip of ports.keys()) expect(await cluster.findNodesWithAddress(vip)).toEqual(['lb1']);
      await cluster.run('lb2', 'systemctl stop web');
      await cluster.runOnAll(`${repairEth0}; ${setIpv6('eth2', true)}; systemctl restart keepalived`);
      await waitForAllVipsOn('lb1');
    });

    it('are migrated', () => migrate(profile));

    it('restart nothing if a route or an IPv6 VIP is only deleted', () =>
      expectNoInterruption('a deleted route and VIP', async () => {
        await cluster.run('lb1', `ip route del 203.0.113.0/24; ip address del ${ipv6Vip}/64 dev eth0`);
        await waitForRouteOn('lb1');
        await waitForVipOnNode(cluster, ipv6Vip, 'lb1');
      }));

    it('move their groups once, also after an interval and a score were changed with pcs', async () => {
      const edited = profile === 'standard' ? 'vip-2001-db8-78-80' : 'ip-SECOND';
      await cluster.run(
        'lb1',
        `pcs resource update ${edited} op monitor interval=5s timeout=20s
        pcs constraint location ROUTED prefers lb1=5250; crm_resource --wait`,
      );
      await countFailedRequests('the first move', async () => {
        const beganAtMs = Date.now();
        await cluster.run('lb1', 'ip link del eth1');
        await waitForVipOnNode(cluster, vipOnEth1, 'lb2');
        printLine(`an untracked interface is deleted: lb2 has the VIP after ${Date.now() - beganAtMs} ms`);
        await cluster.runOnAll(breakEth0);
        await cluster.run('lb1', setIpv6('eth2', false));
        await waitUntilGroupsHaveMovedTo('lb2', ...ports.keys(), secondIpv6Vip, vipOnEth1);
      });
      const watchMs = 3 * (await readFailureTimeoutS()) * 1000;
      await expectNoInterruption('three failure-timeouts after the move', () => pause(watchMs));
      const { stdout } = await runChecks();
      expect(stdout).toMatch(/^NOT OK .* cannot start on lb1: IPv6 is disabled on eth2/m);
      expect(stdout).toMatch(/^NOT OK .* cannot start on lb2: the gateway 100.64.0.1 /m);
    });

    it('start in place when the active node is repaired', () =>
      expectNoInterruption('the repair', async () => {
        await cluster.run('lb2', repairEth0);
        await waitForAllVipsOn('lb2');
        await waitForRouteOn('lb2');
      }));

    it('let their groups fail back when the preferred node is repaired, unless they have nopreempt', async () => {
      await cluster.run('lb1', `${repairEth0}; ${setIpv6('eth2', true)}; ${addLink('eth1')}`);
      await waitUntilGroupsHaveMovedTo('lb1', dual, ipv6Vip, routed, second, secondIpv6Vip);
      expect(await cluster.findNodesWithAddress(untracked)).toEqual(['lb2']);
      const { status, stdout } = await runChecks();
      expect(status, stdout).toBe(0);
    });

    it.runIf(profile === 'standard')('include an IPv4 VIP, whatever its monitor interval', async () => {
      const refuse = `#!/bin/sh\ncase "$*" in *' add ${routed}'*) exit 2 ;; esac\nexec /usr/bin/ip "$@"\n`;
      await cluster.run('lb1', `pcs resource update vip-${routed} op monitor interval=5s timeout=20s`);
      await cluster.writeFile('lb1', '/usr/local/sbin/ip', refuse, '755');
      await cluster.run('lb1', `ip address del ${routed}/24 dev eth0`);
      await waitForVipOnNode(cluster, routed, 'lb2');
      // The ban expires with the failure-timeout of the group.
      await cluster.run('lb1', 'rm /usr/local/sbin/ip');
      const [repairedAtMs, timeoutS] = [Date.now(), await readFailureTimeoutS()];
      await waitUntil('the VIP has returned', timeoutS + 30, async () =>
        (await cluster.findNodesWithAddress(routed)).includes('lb1'),
      );
      printLine(
        `with a failure-timeout of ${timeoutS} s, the VIP is back after ${Date.now() - repairedAtMs} ms`,
      );
    });
  },
);
