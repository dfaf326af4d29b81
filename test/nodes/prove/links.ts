// Takes a link away from the active node and gives it back, each at the worst moment. Keepalived and the default profile
// run on the same nodes.

import { groupByKey } from '../../../src/collections/group-by-key.ts';
import { copyOutputToNode, generateOutputFiles, runScriptOrThrow } from '../harness/bundle.ts';
import {
  buildConfigBlock,
  type Setup,
  startKeepalived,
  waitForVipOnNode,
} from '../harness/keepalived-nodes.ts';
import { type LiveCluster, pause } from '../harness/live-cluster.ts';
import { EventLog, type MeasurementOptions, type RowReporter } from './event-row.ts';
import { type Observation, probeVipsDuring } from './watch.ts';

const vip = '192.0.2.50';

const setup: Setup = {
  lines: buildConfigBlock('global_defs', 'script_user root', 'dynamic_interfaces'),
  instances: [
    {
      name: 'VI_1',
      routerId: 51,
      addresses: [],
      priorities: { lb1: 150, lb2: 100 },
      lines: [
        ...buildConfigBlock('virtual_ipaddress', `${vip}/24`, '203.0.113.50/24 dev eth1'),
        'notify /root/notify',
      ],
    },
  ],
};

const addInterface = 'ip link add eth1 up type veth peer name far1 && ip link set far1 up';

/** Every agent of the distribution reads this file. With this line, it reports the end of each monitor. */
const traceMonitors = `echo 'trap "echo $OCF_RESOURCE_INSTANCE $1 >>/run/monitors" EXIT' >>/usr/lib/ocf/lib/heartbeat/ocf-shellfuncs
  touch /run/monitors`;
/** Pacemaker counts the interval of a monitor from the end of the last one. */
const afterMonitor = (resource: string, seconds: number): string =>
  `grep -qm 1 '^${resource}.* monitor' <(timeout 30 tail -n 0 -f /run/monitors 2>&-); sleep ${seconds}`;
const afterAdvert = `python3 -c 'import socket; socket.socket(socket.AF_INET, socket.SOCK_RAW, 112).recv(1)'`;

type EventName = 'lb1 loses its link' | 'the link returns' | 'eth1 is deleted on lb1';
/** For each event that is played, a node and the command that waits there for the worst moment. */
type Moments = readonly (readonly [EventName, node: string, command: string])[];
type Try = Observation & { readonly event: EventName; readonly states: string };

const underKeepalived: Moments = [
  ['lb1 loses its link', 'lb2', afterAdvert],
  ['the link returns', 'lb1', 'true'],
  ['eth1 is deleted on lb1', 'lb1', 'true'],
];
const underPacemaker: Moments = [
  ['lb1 loses its link', 'lb1', afterMonitor('interface-eth0', 0)],
  ['the link returns', 'lb1', afterMonitor('interface-eth0', 2.85)],
  ['eth1 is deleted on lb1', 'lb1', afterMonitor('vip-203.0.113.50', 9.9)],
];

/** Returns a message for each try with two owners, or in which a node without its link did not go straight to FAULT. */
export async function measureLinks(
  cluster: LiveCluster,
  report: RowReporter,
  { rounds }: MeasurementOptions,
): Promise<string[]> {
  const play = async (name: string, moments: Moments): Promise<Try[]> => {
    const tries: Try[] = [];
    for (let round = 0; round < rounds; round++)
      for (const moment of moments) tries.push(await tryEvent(cluster, moment));
    const log = new EventLog(cluster, name, report);
    for (const [event] of moments)
      await log.addTextResult(event, summarise(tries.filter((one) => one.event === event)));
    return tries;
  };
  for (const node of cluster.nodes)
    await cluster.writeFile(node, '/root/notify', '#!/bin/sh\necho "$3" >>/run/states\n', '755');
  await cluster.runOnAll(addInterface);
  await startKeepalived(cluster, setup);
  await waitForVipOnNode(cluster, vip, 'lb1');
  await play('Keepalived', underKeepalived);
  await copyOutputToNode(cluster, 'lb1', generateOutputFiles(setup, cluster.nodes));
  await runScriptOrThrow(cluster, 'lb1', 'migrate.sh');
  await cluster.run('lb1', traceMonitors);
  const tries = await play('Pacemaker', underPacemaker);
  // This shows that the moments are bad ones.
  await cluster.run(
    'lb1',
    'pcs resource disable --wait link-wait-clone; crm_attribute -n transition-delay -D',
  );
  await play('Pacemaker without Delay and transition-delay', underPacemaker.slice(0, 2));
  return tries
    .filter(
      ({ event, states, twoOwnersMs }) =>
        twoOwnersMs > 0 || states !== (event === 'the link returns' ? 'BACKUP MASTER' : 'FAULT'),
    )
    .map((one) => `${one.event}: ${summarise([one])}`);
}

async function tryEvent(cluster: LiveCluster, [event, node, waitForMoment]: Moments[number]): Promise<Try> {
  const [returns, deletes] = [event === 'the link returns', event === 'eth1 is deleted on lb1'];
  await cluster.run('lb1', ': >/run/states');
  const cause = async (): Promise<void> => {
    await cluster.run(node, deletes ? `${waitForMoment}; ip link del eth1` : waitForMoment);
    if (!deletes) await cluster.setLinkState('lb1', returns ? 'up' : 'down');
    await pause(2000);
    await waitForVipOnNode(cluster, vip, returns ? 'lb1' : 'lb2');
  };
  const observation = await probeVipsDuring(cluster, event, [vip], cause, 2000);
  const states = (await cluster.run('lb1', 'xargs </run/states')).trim();
  if (deletes) {
    // A failed start bans the node until it expires.
    await cluster.run('lb1', `${addInterface}; timeout 20 crm_resource --cleanup || true`);
    await waitForVipOnNode(cluster, vip, 'lb1');
    await pause(2000);
  }
  return { ...observation, event, states };
}

function summarise(tries: readonly Try[]): string {
  const downS = tries.map(({ lost, longestGapMs }) => (lost > 0 ? longestGapMs / 1000 : 0));
  const meanS = downS.reduce((sum, seconds) => sum + seconds) / tries.length;
  const calls = [...groupByKey(tries, ({ states }) => states)].map(
    ([states, { length }]) => `${states || 'no call'} in ${length}`,
  );
  return [
    `down for ${meanS.toFixed(2)} s, at most ${Math.max(...downS).toFixed(2)} s`,
    `two owners in ${tries.filter(({ twoOwnersMs }) => twoOwnersMs > 0).length} of ${tries.length}`,
    calls.join(', '),
  ].join('<br>');
}
