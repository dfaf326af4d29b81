import {
  after,
  type ClusterEvent,
  type Conditions,
  happens,
  usualConditions,
} from '../../../src/keepalived/election.ts';
import { changesOf } from '../../../src/verify/scenarios.ts';
import { type SimulatedStep, simulate } from '../../../src/verify/simulate.ts';
import { translateNodes } from '../../memory-tree.ts';
import { subjectOf } from '../../verify/play.ts';
import { bundleOf, deliverBundle, mustRun } from '../harness/bundle.ts';
import { keepalivedConf, type Setup, startKeepalived } from '../harness/keepalived-nodes.ts';
import type { LiveCluster } from '../harness/live-cluster.ts';
import { EventLog, type Report } from './event-row.ts';
import { randomNumbers } from './random-numbers.ts';
import { say, watch } from './watch.ts';

const priorities = { lb1: 150, lb2: 100, lb3: 50 };
const check = (name: string) => [
  `vrrp_script ${name} {`,
  `    script "/usr/bin/test ! -e /root/${name}"`,
  '    interval 1',
  '    weight -60',
  '    user root',
  '}',
];
const tracking = (name: string) => ['track_script {', `    ${name}`, '}'];
const setup: Setup = {
  lines: [...check('one'), ...check('two')],
  instances: [
    { name: 'VI_1', routerId: 51, addresses: ['192.0.2.50/24'], priorities, lines: tracking('one') },
    {
      name: 'VI_2',
      routerId: 52,
      addresses: ['192.0.2.60/24'],
      priorities: { lb1: 100, lb2: 150, lb3: 50 },
      lines: tracking('two'),
    },
  ],
};
const addresses = ['192.0.2.50', '192.0.2.60'];

/**
 * Causes random failures and recoveries on a live cluster. After each event, the VIPs must be on the nodes that
 * Keepalived would elect. Set KP2PCM_SEED to get a different sequence of events.
 *
 * @param isOver is called after each event with the number of events so far, and returns true to end the test
 * @returns a message for each event after which a VIP was still on the wrong node a minute later
 */
export async function proveSoak(
  cluster: LiveCluster,
  isOver: (events: number) => boolean,
  report?: Report,
): Promise<readonly string[]> {
  const seed = Number(process.env['KP2PCM_SEED'] ?? 1);
  say(`seed ${seed}`);
  const texts = Object.fromEntries(cluster.nodes.map((node) => [node, keepalivedConf(setup, node)]));
  const subject = subjectOf(translateNodes(texts));
  if (!subject) throw new Error('The configurations are not translated.');
  await startKeepalived(cluster, setup);
  await deliverBundle(cluster, 'lb1', bundleOf(setup, cluster.nodes));
  await mustRun(cluster, 'lb1', 'migrate.sh');
  const random = randomNumbers(seed);
  const changes = changesOf(subject.elections);
  const all = [
    ...changes.flatMap(({ breaks, heals }) => [breaks, heals]),
    ...cluster.nodes.map((node): ClusterEvent => ({ kind: 'leaves', node })),
  ];
  const events: ClusterEvent[] = [];
  const surprises: string[] = [];
  const began = Date.now();
  const seen = await watch(cluster, 'random events', addresses, async () => {
    do {
      const conditions = events.reduce(after, usualConditions);
      const possible = all.filter((event) => happens(conditions, event) && keepsMajority(conditions, event));
      const event = possible[Math.floor(random() * possible.length)];
      if (!event) throw new Error('Nothing can happen.');
      const last = events.findLast(({ node, kind }) => node === event.node && /^(?:dies|leaves)$/.test(kind));
      events.push(event);
      const happened = Date.now();
      await happen(cluster, event, last?.kind === 'leaves');
      const step = simulate(subject, events).at(-1);
      const surprise = step && (await surpriseAfter(cluster, step));
      const at = `${happened - began} to ${Date.now() - began} ms`;
      say(`${events.length} ${step?.event}, ${at}: ${surprise || 'as expected'}`);
      if (surprise) surprises.push(`${step?.event}: ${surprise}`);
    } while (!isOver(events.length));
  });
  const elsewhere = surprises.length === 0 ? '' : `, ${surprises.length} with another result than expected`;
  const log = new EventLog(cluster, 'three nodes, two instances with checks', report);
  await log.add(
    `${events.length} random events${elsewhere} (seed ${seed}); the last figure is the sum of all moves`,
    seen,
  );
  return surprises;
}

const isLink = (key: string) => key.includes(' interface ');

/**
 * True if the event may be used in the soak test. Two of the three nodes must stay in contact, because loss of quorum
 * has a separate test. A node that is down gets no event except its return.
 */
function keepsMajority({ away, unusual }: Conditions, event: ClusterEvent): boolean {
  const apart = new Set([...away, ...[...unusual.keys()].filter(isLink).map((key) => key.split(' ')[0])]);
  if (event.kind === 'returns') return true;
  if ('object' in event && event.object.kind !== 'interface') return !apart.has(event.node);
  return event.kind === 'recovers' ? !away.has(event.node) : apart.size === 0;
}

async function happen(cluster: LiveCluster, event: ClusterEvent, wasStandby: boolean): Promise<void> {
  const { node, kind } = event;
  if ('object' in event) {
    const { name } = event.object;
    if (event.object.kind === 'interface') await cluster.cable(node, kind === 'fails' ? 'down' : 'up');
    else await cluster.run(node, kind === 'fails' ? `touch /root/${name}` : `rm /root/${name}`);
  } else if (kind === 'dies') await cluster.powerOff(node);
  else if (kind === 'leaves') await cluster.run(node, `pcs node standby ${node}`);
  else if (wasStandby) await cluster.run(node, `pcs node unstandby ${node}`);
  else await cluster.powerOn(node);
}

/**
 * Waits up to a minute for the VIPs to reach the nodes that the Keepalived and Pacemaker models predict. Returns a
 * description of the misplaced VIPs, or an empty string. The VIPs must stay in place for 4 seconds, because the cluster
 * needs about that long to notice a dead node.
 */
async function surpriseAfter(cluster: LiveCluster, { groups }: SimulatedStep): Promise<string> {
  const end = Date.now() + 60_000;
  let rightSince = Number.POSITIVE_INFINITY;
  // Wait before polling the nodes, because polling would take CPU time from the resource agents that move the VIPs.
  await new Promise((resolve) => setTimeout(resolve, 4000));
  for (;;) {
    const found = await Promise.all(addresses.map((address) => cluster.holders(address)));
    const wrong = groups.flatMap(({ group, keepalived, pacemaker }, index) => {
      const [here, expected, before] = [found[index], pacemaker.nodes, keepalived.nodes].map(
        (nodes) => nodes?.join(' and ') || 'no node',
      );
      return here === expected && here === before
        ? []
        : `${group} is on ${here}; Pacemaker should have it on ${expected}, Keepalived on ${before}`;
    });
    rightSince = wrong.length === 0 ? Math.min(rightSince, Date.now()) : Number.POSITIVE_INFINITY;
    if (Date.now() - rightSince > 4000) return '';
    if (Date.now() > end) return wrong.join('; ');
    await new Promise((resolve) => setTimeout(resolve, 500));
  }
}
