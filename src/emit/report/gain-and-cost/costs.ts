import { getResourceLookupTables, listOwnAgents, profileOf } from '../../../plan/contents.ts';
import { estimateDatabaseEvents } from '../../../plan/database-events.ts';
import type { EventDowntime } from '../../../plan/downtime-by-event.ts';
import { listVipsDroppedOnNode } from '../../../plan/dropped-vips.ts';
import { formatSeconds, linkPollIntervalMs } from '../../../plan/failover-time.ts';
import type { Plan } from '../../../plan/plan.ts';
import { countPolledLinks, estimateIdleProcessorTimeMs } from '../../../plan/processor-time.ts';
import { findWarnings } from '../../../plan/warnings.ts';
import { joinWithAnd } from '../../../text/phrases.ts';
import { formatDowntime } from '../downtime.ts';
import { countNodesNeededForQuorum } from '../quorum.ts';
import { listCostsOfProtectingData } from './costs-of-data.ts';
import { negligibleMs, type Point, pointIf } from './point.ts';
import {
  costOfManagedServices,
  describeWhatStopsWithoutQuorum,
  estimatePossibleEvents,
} from './situation.ts';

/** Lists the events in which this cluster is slower than Keepalived, or in which it is down although Keepalived was not. */
export function listLossesOfAvailability(plan: Plan): Point[] {
  return [
    ...listLossesByEvent(plan).flat(),
    ...listCostsOfServices(plan),
    ...listPolledLinks(plan),
    ...listSlowIpv6Moves(plan),
    ...listNewOutages(plan),
    ...listCostsOfProtectingData(plan),
    ...listHangingDatabases(plan),
    ...listDroppedVips(plan),
  ];
}

/** Returns the sentences about the losses of availability. Those that `--agents fast` removes stand together. */
export function describeLossesWithRemedy(plan: Plan): string[] {
  const remaining = listLossesByEvent({ ...plan, agents: 'fast' });
  const removed = [
    ...listLossesByEvent(plan).flatMap((losses, event) => (remaining[event]?.length ? [] : losses)),
    ...(profileOf(plan) === 'fast' ? [] : [...listPolledLinks(plan), ...listSlowIpv6Moves(plan)]),
  ].map(({ text }) => text);
  const all = listLossesOfAvailability(plan).map(({ text }) => text);
  if (removed.length === 0) return all;
  const remedy = `\`--agents fast\` avoids ${removed.length > 1 ? 'these costs' : 'this cost'}.`;
  return [...removed, remedy, ...all.filter((text) => !removed.includes(text))];
}

function listSlowIpv6Moves(plan: Plan): Point[] {
  return pointIf(
    findWarnings(plan, 'KP394').length > 0,
    'slow IPv6 moves',
    'With an old resource-agents package, each IPv6 VIP adds seconds to every move (KP394).',
  );
}

function listCostsOfServices(plan: Plan): Point[] {
  const { stop, death } = estimatePossibleEvents(plan) ?? {};
  const compare = (event: EventDowntime | undefined): string =>
    `${formatSeconds(event?.pacemakerRequestsMs ?? 0)} instead of ${formatSeconds(event?.keepalivedRequestsMs ?? 0)}`;
  return [
    ...pointIf(
      stop?.movesVips === true &&
        stop.pacemakerRequestsMs >= Math.max(stop.pacemakerMs, stop.keepalivedRequestsMs) + negligibleMs,
      'services move slowly',
      `A service moves with the VIPs, so requests fail for up to ${compare(stop)} at a planned stop, and for ${compare(death)} when the active node dies.`,
    ),
    ...pointIf(
      getResourceLookupTables(plan).services.length > 0,
      'services hold up moves',
      costOfManagedServices,
    ),
  ];
}

function listHangingDatabases(plan: Plan): Point[] {
  const events = (plan.followed ?? []).flatMap((followed) => estimateDatabaseEvents(plan, followed));
  const time = formatSeconds(Math.max(0, ...events.map(({ downtimeMs }) => downtimeMs)));
  return pointIf(
    events.length > 0,
    `hanging database ${time}`,
    `If the database hangs, writes fail for up to ${time}, unless one of your checks notices it sooner.`,
  );
}

/** Corosync notices the loss of its only link. The loss of any other link is noticed by ethmonitor alone. */
function listPolledLinks(plan: Plan): Point[] {
  const interval = formatSeconds(linkPollIntervalMs);
  return pointIf(
    countPolledLinks(plan) > 1,
    `tracked link +${interval}`,
    `The failure of a further tracked link is noticed up to ${interval} later.`,
  );
}

/** Returns one list for each event, which is empty unless that event costs more than with Keepalived. */
function listLossesByEvent(plan: Plan): Point[][] {
  const events = estimatePossibleEvents(plan);
  if (!events) return [];
  const { stop, failback, failedWeightedCheck, death, lostLink, splitBrainEnds } = events;
  const isLinkLikeDeath = lostLink.movesVips && lostLink.pacemakerMs === death.pacemakerMs;
  const preemptions = [
    { ...failback, name: 'a failback' },
    { ...failedWeightedCheck, name: 'a failed check with a weight' },
  ].filter(({ movesVips, pacemakerMs }) => movesVips && pacemakerMs > 0);
  const preemption = formatDowntime(Math.max(0, ...preemptions.map(({ pacemakerMs }) => pacemakerMs)));
  const deviceTime = plan.cluster.fencing === 'devices' ? ' plus the time of the fencing device,' : '';
  // Keepalived needs its time only at worst, but the vote of a quorum device always does.
  const isDeathSlower =
    death.pacemakerMs - death.keepalivedMs >= (plan.cluster.quorumDevice ? 50 : negligibleMs);
  return [
    pointIf(
      death.movesVips && (deviceTime !== '' || isDeathSlower),
      death.pacemakerMs > death.keepalivedMs
        ? `failover +${formatSeconds(death.pacemakerMs - death.keepalivedMs)}`
        : 'failover waits for fencing',
      `When the active node dies${isLinkLikeDeath ? ' or loses its link' : ''}, the VIPs are down for up to ${formatSeconds(death.pacemakerMs)}` +
        `${deviceTime} instead of ${formatSeconds(death.keepalivedMs)}.`,
    ),
    pointIf(
      lostLink.movesVips && !isLinkLikeDeath && lostLink.pacemakerMs >= lostLink.keepalivedMs + negligibleMs,
      `lost link +${formatSeconds(lostLink.pacemakerMs - lostLink.keepalivedMs)}`,
      `When the active node loses its link, the VIPs are down for up to ${formatSeconds(lostLink.pacemakerMs)} instead of ${formatSeconds(lostLink.keepalivedMs)}.`,
    ),
    pointIf(
      stop.movesVips && stop.pacemakerMs >= stop.keepalivedMs + negligibleMs,
      `stop +${formatSeconds(stop.pacemakerMs - stop.keepalivedMs)}`,
      `At a planned stop, the downtime is ${formatDowntime(stop.pacemakerMs)} instead of ${formatDowntime(stop.keepalivedMs)}.`,
    ),
    pointIf(
      preemptions.length > 0,
      `${failback.movesVips ? 'failback' : 'weighted check'} +${preemption}`,
      `At ${preemptions.map(({ name }) => name).join(' or ')}, the VIPs are down for ${preemption}. With Keepalived, they stayed up.`,
    ),
    pointIf(
      splitBrainEnds.movesVips,
      `end of split brain +${formatSeconds(splitBrainEnds.pacemakerMs)}`,
      `The end of a split brain now causes a downtime of up to ${formatSeconds(splitBrainEnds.pacemakerMs)}.`,
    ),
  ];
}

/** Lists the conditions under which the VIPs are down, although Keepalived would have kept them up. */
export function listNewOutages(plan: Plan): Point[] {
  const { cluster, nodes } = plan;
  const { quorumPolicy, quorumDevice, fencing } = cluster;
  const hasServices = getResourceLookupTables(plan).services.length > 0 || plan.followed !== undefined;
  const needsQuorum = quorumPolicy !== 'ignore';
  const votes = nodes.length + (quorumDevice ? 1 : 0);
  const needed = `${countNodesNeededForQuorum(votes)} of ${votes} ${quorumDevice ? 'votes' : 'nodes'}`;
  return [
    ...pointIf(
      needsQuorum && votes > 2,
      `needs ${needed}`,
      `The cluster needs ${needed}${quorumDevice ? ', counting the quorum device' : ''}. Keepalived needed one node. ${describeWhatStopsWithoutQuorum(plan)}`.trimEnd(),
      'needs-majority',
    ),
    ...pointIf(
      needsQuorum && votes === 2,
      'needs both nodes to start',
      `After an outage of both nodes, the VIPs ${hasServices ? 'and the services of the cluster ' : ''}stay down until both are up.`,
      'needs-both-nodes',
    ),
    ...pointIf(
      fencing === 'devices',
      'depends on fencing',
      'No node takes over from a dead node while its fencing device does not answer.',
    ),
  ];
}

/** Keepalived loses its firewall rules at a reload of the firewall, and the cluster does not. */
export function listDroppedVips(plan: Plan): Point[] {
  return pointIf(
    plan.nodes.some(({ name }) => listVipsDroppedOnNode(plan, name).length > 0),
    'drops packets to VIPs',
    'The cluster always drops the packets to VIPs with vrrp_strict or no_accept. ' +
      'If such a VIP answers today, the migration would cut off its clients, so migrate.sh stops.',
  );
}

/** Lists what makes this cluster more work to run than Keepalived. */
export function listCostsOfOperation(plan: Plan): Point[] {
  const { notifiers } = getResourceLookupTables(plan);
  const agents = listOwnAgents(plan);
  const percent = Math.round((estimateIdleProcessorTimeMs(plan) / 60_000) * 100);
  return [
    ...pointIf(
      notifiers.length > 0,
      'later notify scripts',
      'Notify scripts start up to half a second later, and so does a service that they start.',
    ),
    {
      label: 'more daemons',
      text:
        'Corosync, Pacemaker and pcsd are more to learn and to maintain than Keepalived. ' +
        `They use about ${percent} % of a processor core on an idle node, plus the cost of checks. ` +
        'Keepalived used almost nothing.',
    },
    ...pointIf(
      agents.length > 0,
      'agents of kp2pcm',
      `The cluster depends on ${agents.length === 1 ? 'an agent' : 'agents'} of kp2pcm that no vendor maintains: ${joinWithAnd(agents)}.`,
    ),
    ...pointIf(
      plan.balancers?.[0]?.keeper === 'keepalived',
      'Keepalived stays',
      'Keepalived keeps running too, as the health checker of the virtual servers.',
    ),
  ];
}
