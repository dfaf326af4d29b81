import { copyOutputToNode, generateOutputFiles, runScriptOrThrow } from '../harness/bundle.ts';
import {
  buildConfigBlock,
  type Setup,
  startKeepalived,
  waitForVipsOnNodes,
} from '../harness/keepalived-nodes.ts';
import { type LiveCluster, pause } from '../harness/live-cluster.ts';
import { formatProbeResult } from '../harness/watched.ts';
import { EventLog, type RowReporter } from './event-row.ts';
import { combineProbeResults, printLine } from './watch.ts';

const priorities = { lb1: 150, lb2: 100 };

/** The VIPs under test, one for each kind of network. `from` names the client machine that pings the VIP. */
const addresses = [
  { what: 'on a VLAN over a bond', address: '10.10.0.50', from: 'tagged' },
  { what: 'in a VRF', address: '10.20.0.50', from: 'blue' },
  { what: 'use_ipvlan', address: '192.0.2.50', from: 'client' },
  { what: 'its client behind a router', address: '10.30.0.50', from: 'far' },
];

const buildSetupForNode = (node: string): Setup => {
  const [nodeNumber, peerNumber] = node === 'lb1' ? [1, 2] : [2, 1];
  return {
    instances: [
      { name: 'VLAN', routerId: 51, interface: 'bond0.10', addresses: ['10.10.0.50/24'], priorities },
      { name: 'VRF', routerId: 52, interface: 'eth2', addresses: ['10.20.0.50/24'], priorities },
      {
        name: 'IPVLAN',
        routerId: 53,
        addresses: ['192.0.2.50/24'],
        priorities,
        lines: [`use_ipvlan ipvl0 192.0.2.3${nodeNumber}/32`],
      },
      {
        // The VRRP adverts of this instance go through the router. After the migration, Corosync uses the same path.
        name: 'ROUTED',
        routerId: 54,
        interface: 'eth4',
        addresses: [],
        priorities,
        lines: [
          `unicast_src_ip 10.4${nodeNumber}.0.1`,
          ...buildConfigBlock('unicast_peer', `10.4${peerNumber}.0.1`),
          ...buildConfigBlock('virtual_ipaddress', '10.30.0.50/24 dev eth3'),
          ...buildConfigBlock('virtual_routes', '10.31.0.0/24 via 10.30.0.254 dev eth3'),
        ],
      },
    ],
  };
};

const networkScript = `
for name in trunk vlan10 blue front far heart1 heart2; do ip link add $name up type bridge; done
for name in tagged blue router far; do ip netns add $name; done
ip link add link trunk name trunk.10 type vlan id 10; ip link set trunk.10 master vlan10 up
plug vlan10 tagged eth0 10.10.0.100/24
plug blue blue eth0 10.20.0.100/24
plug front router eth0 10.30.0.254/24; plug far router eth1 10.31.0.254/24; plug far far eth0 10.31.0.100/24
ip -n far route add default via 10.31.0.254
ip netns exec router sysctl -qw net.ipv4.ip_forward=1
for number in 1 2; do
  node=lb$number
  ip -n $node link add bond0 type bond mode active-backup miimon 100
  for link in one two; do plug trunk $node $link; ip -n $node link set $link down; ip -n $node link set $link master bond0; done
  ip -n $node link set bond0 up
  ip -n $node link add link bond0 name bond0.10 up type vlan id 10
  ip -n $node address add 10.10.0.$number/24 dev bond0.10
  ip -n $node link add blue up type vrf table 20
  plug blue $node eth2 10.20.0.$number/24; ip -n $node link set eth2 master blue
  plug front $node eth3 10.30.0.$number/24
  plug heart$number $node eth4 10.4$number.0.1/24; plug heart$number router to$number 10.4$number.0.254/24
  ip -n $node route add 10.4$((3 - number)).0.0/24 via 10.4$number.0.254
  tc -n router qdisc add dev to$number root netem delay 20ms loss 1%
done`;

/** The default profile stops the VIPs before it starts them on the other node. That may cost 150 probes, or 1.5 s. */
const allowForMove = (): number => 150;
const allowForFailure = (sent: number): number => sent / 2;

/**
 * Measures migration, failover and rollback with VIPs on a VLAN over a bond, in a VRF, on an ipvlan and behind a
 * router. The kernel must support these interface types. The cluster traffic crosses a router that delays each packet
 * by 20 ms and drops 1% of the packets.
 *
 * @returns a description of each unexpected result
 */
export async function measureNetworkTypes(
  cluster: LiveCluster,
  report?: RowReporter,
): Promise<readonly string[]> {
  const problems: string[] = [];
  /**
   * Runs one event while clients ping the VIPs, and waits until the node `holder` has all VIPs.
   *
   * @param mayLose true if up to half of the pings may be lost. Otherwise any lost ping counts as a problem.
   */
  const measureEvent = async (
    event: string,
    holder: string,
    run: () => Promise<unknown>,
    countAllowedLosses: (sent: number) => number = () => 0,
  ) => {
    const probes = await Promise.all(
      addresses.map(({ address, from }) => cluster.startProbeFrom(from, address)),
    );
    await run();
    await waitForVipsOnNodes(cluster, new Map(addresses.map(({ address }) => [address, holder])));
    await pause(3000);
    const pingResults = (await Promise.all(probes.map((probe) => probe.stop()))).flat();
    for (const [index, probed] of pingResults.entries()) {
      const what = addresses[index]?.what ?? '';
      printLine(`${event}, ${what}: ${formatProbeResult(probed)}`);
      if (probed.lost > countAllowedLosses(probed.sent))
        problems.push(`${event}, ${what}: ${probed.lost} lost`);
      await new EventLog(cluster, what, report).addPingResults(event, combineProbeResults([probed]));
    }
  };
  const buildScriptAction =
    (script: string, words = '') =>
    async () =>
      printLine(await runScriptOrThrow(cluster, 'lb1', script, words));
  const buildLb1Action = (script: string) => () => cluster.run('lb1', script);
  const setLinkStates = (state: string, ...links: readonly string[]) =>
    cluster.runNetworkScript(links.map((link) => `ip link set ${link} ${state}`).join('\n'));
  await cluster.runNetworkScript(networkScript);
  await startKeepalived(cluster, buildSetupForNode);
  await copyOutputToNode(cluster, 'lb1', generateOutputFiles(buildSetupForNode, cluster.nodes));
  await measureEvent(
    'migrate.sh',
    'lb1',
    buildScriptAction('migrate.sh', '--accept-new-mac --accept-risk KP224'),
  );
  await measureEvent(
    'the active link of the bond is lost',
    'lb1',
    () => setLinkStates('down', 'lb1-one'),
    allowForFailure,
  );
  await measureEvent('standby', 'lb2', buildLb1Action('crm_standby --node lb1 --update on'), allowForMove);
  await measureEvent(
    'the node returns',
    'lb1',
    buildLb1Action('crm_standby --node lb1 --delete'),
    allowForMove,
  );
  const readRingId = buildLb1Action('corosync-quorumtool -s | grep "Ring ID"');
  const before = await readRingId();
  await pause(300_000);
  const isRingUnchanged = (await readRingId()) === before;
  if (!isRingUnchanged) problems.push('Corosync has formed a new ring, though nothing has failed');
  const lb1Links = ['port-lb1', 'lb1-two', 'lb1-eth2', 'lb1-eth3', 'lb1-eth4'];
  const pullAllCables = async () => {
    await setLinkStates('down', ...lb1Links);
    await pause(8000);
  };
  await measureEvent(
    `five minutes ${isRingUnchanged ? 'without' : 'with'} a false alarm, then all cables are pulled`,
    'lb2',
    pullAllCables,
    allowForFailure,
  );
  await setLinkStates('up', ...lb1Links);
  await pause(20_000);
  await measureEvent('rollback.sh', 'lb1', buildScriptAction('rollback.sh'));
  return problems;
}
