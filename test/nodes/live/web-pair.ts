import { expect } from 'vitest';
import {
  buildConfigBlock,
  getHighestPriorityNode,
  type Setup,
  startKeepalived,
} from '../harness/keepalived-nodes.ts';
import { type LiveCluster, waitUntil } from '../harness/live-cluster.ts';
import { buildNoLossSummary, pingDuring, summarizePings } from '../harness/watched.ts';
import { countHttpRequestsDuring, installWebServer } from '../harness/web-servers.ts';

export const nodes = ['lb1', 'lb2'];
export const webVip = '192.0.2.50';
const bothRoutes = '198.51.100 203.0.113';

/**
 * An active/active Keepalived configuration with virtual routes, a check and a notify script. Each node holds some VIPs
 * and can take over the rest. The check fails while /root/bad exists. The VIPs include special cases: a /32
 * address, an address in a network where the nodes have no other address, and two entries of virtual_ipaddress_excluded.
 */
export const setup: Setup = {
  lines: [
    ...buildConfigBlock('global_defs', 'script_user root'),
    ...buildConfigBlock(
      'vrrp_script chk_web',
      'script "/usr/bin/test ! -e /root/bad"',
      'interval 2',
      'weight -60',
    ),
  ],
  instances: [
    {
      name: 'VI_1',
      routerId: 51,
      addresses: ['192.0.2.50/24', '192.0.2.51/32', '100.64.0.50/24'],
      priorities: { lb1: 150, lb2: 100 },
      lines: [
        'notify /usr/local/bin/tell.sh',
        ...buildConfigBlock('track_script', 'chk_web'),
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
      lines: ['notify /usr/local/bin/tell.sh'],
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
export const addresses = expectedSummaries.map(({ address }) => address);

export const proxyPort = 8080;

/** Adds a check of haproxy to the first instance. With --manage-services, Pacemaker also runs haproxy. */
export const withProxyCheck = ({ lines = [], instances }: Setup): Setup => ({
  lines: [
    ...lines,
    ...buildConfigBlock(
      'vrrp_script chk_haproxy',
      'script "/usr/bin/killall -0 haproxy"',
      'interval 2',
      'weight -60',
    ),
  ],
  instances: instances.map((instance, index) =>
    index > 0
      ? instance
      : {
          ...instance,
          lines: [...(instance.lines ?? []), ...buildConfigBlock('track_script', 'chk_haproxy')],
        },
  ),
});

/** Lets systemd run haproxy on every node, which answers requests by itself. */
export async function startProxies(cluster: LiveCluster): Promise<void> {
  const text = `frontend web\n  mode http\n  bind :${proxyPort}\n  timeout client 5s\n  http-request return status 200\n`;
  for (const node of nodes) await cluster.writeFile(node, '/etc/haproxy/haproxy.cfg', text);
  await cluster.runOnAll('systemctl enable --now haproxy');
}

/**
 * Starts the pair under Keepalived, with haproxy, and with its checks in an included file. Waits until the web server
 * runs on lb1.
 */
export async function startWebPair(cluster: LiveCluster): Promise<void> {
  const { lines: checks, instances } = withProxyCheck(setup);
  await startProxies(cluster);
  const { start, stop } = await installWebServer(cluster, 80);
  // Build a notify script that logs each call. It also runs nginx without systemd while the node is MASTER of VI_1.
  const script = `#!/bin/sh
case "$2 $3" in 'VI_1 MASTER') ${start} ;; VI_1*) ${stop} ;; esac
echo "$2 $3" >>/root/told
`;
  for (const node of nodes) {
    await cluster.writeFile(node, '/usr/local/bin/tell.sh', script, '755');
    await cluster.writeFile(node, '/etc/keepalived/conf.d/check.conf', `${checks?.join('\n')}\n`);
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
  await startKeepalived(cluster, { instances, lines: ['include conf.d/*.conf'] });
  await waitForRoutesAndNotifyCalls(cluster, 'lb1', 'lb2');
}

/**
 * Waits until the virtual routes are only on the active node of VI_1, and the notify script has logged the right
 * state of VI_1 and VI_2 on both nodes. The last two arguments are the active nodes of these two instances.
 */
export async function waitForRoutesAndNotifyCalls(
  cluster: LiveCluster,
  first: string,
  second: string,
): Promise<void> {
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

async function readLastMoves(cluster: LiveCluster): Promise<string> {
  const pattern = 'VI_1.*(STATE|priority)|timed.out|(Move|Migrate|Recover) .*(50|haproxy)';
  const command = `journalctl -o short-precise | grep -E '${pattern}' | tail -n 8`;
  return (await Promise.all(nodes.map((node) => cluster.tryRun(node, command))))
    .map(({ stdout }) => stdout)
    .join('');
}

/**
 * Runs an action, such as a migration, while a client pings every VIP and sends HTTP requests to the web server.
 * Expects that no ping and no request fails, and that each VIP stays on its preferred node.
 */
export async function expectNoInterruptionDuring(
  cluster: LiveCluster,
  label: string,
  run: () => Promise<unknown>,
  expectedPings = expectedSummaries,
  ports = [80],
): Promise<void> {
  const vips = expectedPings.map(({ address }) => address);
  const pings = await pingDuring(cluster, label, vips, async () => {
    const requests = await countHttpRequestsDuring(cluster, webVip, ports, run);
    const moves = requests.some(({ failed }) => failed > 0) ? await readLastMoves(cluster) : '';
    expect(requests, moves).toMatchObject(ports.map((port) => ({ port, failed: 0 })));
    for (const { sent } of requests) expect(sent).toBeGreaterThan(100);
  });
  expect(pings.map(summarizePings)).toEqual(expectedPings);
}

export async function expectKeepalivedToRunAgain(cluster: LiveCluster): Promise<void> {
  for (const node of nodes)
    expect(await cluster.run(node, 'systemctl is-active keepalived; systemctl is-enabled keepalived')).toBe(
      'active\nenabled\n',
    );
}
