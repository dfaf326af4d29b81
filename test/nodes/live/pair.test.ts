import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { copyOutputToNode, generateOutputFiles, runScript, runScriptOrThrow } from '../harness/bundle.ts';
import {
  getHighestPriorityNode,
  type Setup,
  startKeepalived,
  waitForVipsOnNodes,
  waitForVipsOnPreferredNodes,
} from '../harness/keepalived-nodes.ts';
import { LiveCluster, waitUntil } from '../harness/live-cluster.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';
import { buildNoLossSummary, pingDuring, summarizePings } from '../harness/watched.ts';
import { countHttpRequestsDuring, installWebServer } from '../harness/web-servers.ts';

const nodes = ['lb1', 'lb2'];
const bothRoutes = '198.51.100 203.0.113';

/**
 * An active/active Keepalived configuration with virtual routes and a notify script. Each node holds some VIPs and can
 * take over the rest. The VIPs include special cases: a /32 address, an address in a network where the nodes have no
 * other address, and two entries of virtual_ipaddress_excluded.
 */
const setup: Setup = {
  lines: ['global_defs {', '    script_user root', '}'],
  instances: [
    {
      name: 'VI_1',
      routerId: 51,
      addresses: ['192.0.2.50/24', '192.0.2.51/32', '100.64.0.50/24'],
      priorities: { lb1: 150, lb2: 100 },
      lines: [
        'notify /root/tell.sh',
        'virtual_ipaddress_excluded {',
        '    192.0.2.52/32 dev eth0 scope link',
        '    2001:db8:77::50/64 dev eth0',
        '}',
        'virtual_routes {',
        '    198.51.100.0/24 via 192.0.2.200 dev eth0',
        '    203.0.113.0/24 via 192.0.2.201 dev eth0',
        '}',
      ],
    },
    {
      name: 'VI_2',
      routerId: 52,
      addresses: ['192.0.2.60/24'],
      priorities: { lb1: 100, lb2: 150 },
      lines: ['notify /root/tell.sh'],
    },
    // Keep the priorities far apart. Otherwise the node that starts first in a rollback could briefly become MASTER.
    { name: 'VI_6', routerId: 53, addresses: ['2001:db8:77::60/64'], priorities: { lb1: 100, lb2: 150 } },
  ],
};
/** The settings in which Keepalived's systemd unit on RHEL 8 and its derivatives differs from the unit on Debian. */
const rhel8UnitSettings = [
  'Type=forking',
  'PIDFile=/run/keepalived.pid',
  'KillMode=process',
  'ExecStart=',
  'ExecStart=/usr/sbin/keepalived -D',
];
const excludedVips = ['192.0.2.52', '2001:db8:77::50'];
const expectedSummaries = [
  ...setup.instances.flatMap((instance) =>
    instance.addresses.map((address) =>
      buildNoLossSummary(address.replace(/\/.*/, ''), getHighestPriorityNode(instance)),
    ),
  ),
  ...excludedVips.map((address) => buildNoLossSummary(address, 'lb1')),
];
const addresses = expectedSummaries.map(({ address }) => address);

describe.skipIf(!canRunClusterTests())('an active/active pair', () => {
  let cluster: LiveCluster;

  beforeAll(async () => {
    cluster = await LiveCluster.boot(`test-${process.pid}`, nodes);
    const { start, stop } = await installWebServer(cluster, 80);
    // Build a notify script that logs each call. It also runs nginx without systemd while the node is MASTER of VI_1.
    const script = `#!/bin/sh
case "$2 $3" in 'VI_1 MASTER') ${start} ;; VI_1*) ${stop} ;; esac
echo "$2 $3" >>/root/told
`;
    for (const node of nodes) {
      await cluster.writeFile(node, '/root/tell.sh', script, '755');
      // Add Restart=always to Keepalived's systemd unit, as `systemctl edit` would. When migrate.sh kills Keepalived,
      // it must prevent systemd from restarting it.
      const dropIn = '/etc/systemd/system/keepalived.service.d/override.conf';
      const lines = [
        '[Service]',
        'Restart=always',
        'RestartSec=100ms',
        ...(node === 'lb2' ? rhel8UnitSettings : []),
      ];
      await cluster.writeFile(node, dropIn, `${lines.join('\n')}\n`);
      await cluster.run(node, 'systemctl daemon-reload');
    }
    await cluster.run('client', 'ip route add 100.64.0.0/24 dev eth0');
    await startKeepalived(cluster, setup);
    await copyOutputToNode(cluster, 'lb1', generateOutputFiles(setup, nodes));
    await waitForRoutesAndNotifyCalls('lb1', 'lb2');
  });
  afterAll(() => cluster?.destroy());

  /**
   * Waits until the virtual routes are only on the active node of VI_1, and the notify script has logged the right
   * state of VI_1 and VI_2 on both nodes. The arguments are the active nodes of these two instances.
   */
  async function waitForRoutesAndNotifyCalls(first: string, second: string): Promise<void> {
    const routes = 'ip -4 route show | sed -nE "s/^(198\\.51\\.100|203\\.0\\.113)\\..*/\\1/p" | sort | xargs';
    await waitUntil(`routes and notices have followed to ${first} and ${second}`, 60, async () => {
      const results = await Promise.all(
        nodes.map(async (node) => {
          const { stdout } = await cluster.tryRun(node, `${routes}; cat /root/told`);
          const [foundRoutes, ...lines] = stdout.trimEnd().split('\n');
          const lastStates = new Map(lines.map((line) => line.split(' ') as [string, string]));
          return [foundRoutes, lastStates.get('VI_1'), lastStates.get('VI_2')].join();
        }),
      );
      const getExpectedVrrpState = (holder: string, node: string) => (holder === node ? 'MASTER' : 'BACKUP');
      const expectedResults = nodes.map((node) =>
        [
          node === first ? bothRoutes : '',
          getExpectedVrrpState(first, node),
          getExpectedVrrpState(second, node),
        ].join(),
      );
      return results.join(';') === expectedResults.join(';');
    });
  }

  /**
   * Runs a generated script, such as migrate.sh, while a client sends HTTP requests to the web server behind the VIP.
   * Expects that no request fails.
   */
  async function runWithoutFailedRequests(script: string): Promise<void> {
    const [requests] = await countHttpRequestsDuring(cluster, '192.0.2.50', [80], () =>
      runScriptOrThrow(cluster, 'lb1', script),
    );
    expect(requests?.sent).toBeGreaterThan(100);
    expect(requests).toMatchObject({ failed: 0 });
  }

  it('is migrated without a lost probe or request, and never has two owners', async () => {
    const results = await pingDuring(cluster, 'migrate.sh', addresses, () =>
      runWithoutFailedRequests('migrate.sh'),
    );
    expect(results.map(summarizePings)).toEqual(expectedSummaries);
    expect(await runScriptOrThrow(cluster, 'lb1', 'check.sh')).toContain('All checks passed.');
    await waitForRoutesAndNotifyCalls('lb1', 'lb2');
  });

  it('takes a further address from the next plan, and touches nothing else', async () => {
    const instances = setup.instances.map((instance) =>
      instance.name === 'VI_2'
        ? { ...instance, addresses: [...instance.addresses, '192.0.2.61/24'] }
        : instance,
    );
    await copyOutputToNode(cluster, 'lb1', generateOutputFiles({ ...setup, instances }, nodes));
    let output = '';
    const results = await pingDuring(cluster, 'the next migrate.sh', addresses, async () => {
      output = await runScriptOrThrow(cluster, 'lb1', 'migrate.sh');
    });
    expect(output).toContain('192.0.2.61 is added on lb2');
    expect(results.map(summarizePings)).toEqual(expectedSummaries);
    expect(await cluster.findNodesWithAddress('192.0.2.61')).toEqual(['lb2']);
  });

  it('moves its addresses without a lost probe when a node goes on standby and returns', async () => {
    const results = await pingDuring(cluster, 'standby', addresses, async () => {
      await cluster.run('lb1', 'crm_standby --node lb1 --update on');
      await waitForVipsOnNodes(cluster, new Map(addresses.map((address) => [address, 'lb2'])));
      await cluster.run('lb1', 'crm_standby --node lb1 --delete');
      await waitForVipsOnPreferredNodes(cluster, setup);
    });
    expect(results.map(({ address, lost }) => [address, lost])).toEqual(
      addresses.map((address) => [address, 0]),
    );
  });

  it('continues with one node when the other dies, and back when it returns', async () => {
    const results = await pingDuring(cluster, 'power cut', addresses, async () => {
      await cluster.powerOff('lb2');
      await waitForVipsOnNodes(cluster, new Map(addresses.map((address) => [address, 'lb1'])));
    });
    for (const { twoOwnersMs } of results) expect(twoOwnersMs).toBe(0);
    await cluster.powerOn('lb2');
    await waitForVipsOnPreferredNodes(cluster, setup);
    await waitForRoutesAndNotifyCalls('lb1', 'lb2');
  });

  it('is rolled back without a lost probe or request, twice if need be', async () => {
    const results = await pingDuring(cluster, 'rollback.sh', addresses, async () => {
      await runWithoutFailedRequests('rollback.sh');
      await runScriptOrThrow(cluster, 'lb1', 'rollback.sh', '--destroy-cluster');
    });
    expect(results.map(summarizePings)).toEqual(expectedSummaries);
    await waitForRoutesAndNotifyCalls('lb1', 'lb2');
    for (const node of nodes)
      expect(await cluster.run(node, 'systemctl is-active keepalived; systemctl is-enabled keepalived')).toBe(
        'active\nenabled\n',
      );
    expect((await runScript(cluster, 'lb1', 'check.sh')).status).not.toBe(0);
  });
});
