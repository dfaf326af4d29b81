import { getOwnProperty } from '../../../grammar/source/own-property.ts';
import { groupByKey } from '../../collections/group-by-key.ts';
import { checkerUnit } from '../../mapping/checker-unit.ts';
import { getResourceLookupTables, profileOf } from '../../plan/contents.ts';
import { computeKnetLinkTimers } from '../../plan/failover-time.ts';
import type { CheckOffer, Plan, Primitive } from '../../plan/plan.ts';
import {
  isDatabaseWrapper,
  isRetryWrapper,
  localCausesByAgent,
  unwrapAgent,
} from '../../plan/wrapped-agents.ts';
import { countCorosyncLinks } from '../commands/commands.ts';
import { createPlaceFormatter } from './places.ts';
import { listOffers } from './service-offers.ts';

/**
 * For each Keepalived feature that may need one of kp2pcm's own resource agents: what the agent does, and how the user
 * can avoid it.
 */
const agentUses: Readonly<Record<string, readonly [does: string, without: string]>> = {
  'virtual-address': [
    'manages a VIP with an option that IPaddr2 does not support, or with the address of another VIP',
    'Remove `peer`, `scope`, `home`, `mngtmpaddr` and `autojoin` from the VIP, and use each address on only one interface.',
  ],
  'virtual-route': [
    'adds a route that ocf:heartbeat:Route cannot add',
    'Give the route a gateway (`via`) and use no other options than `dev`, `src` and `table`. ' +
      'The route must be the same on all nodes, and no other route may have its destination. ' +
      'Move a default route to the network configuration of the nodes.',
  ],
  'virtual-rule': ['adds a policy routing rule', 'Move the rule to the network configuration of every node.'],
  'track-unit': ['tests whether a unit is active', 'Define the service in kp2pcm.yaml, with `needed-by`.'],
  'checker-check': ['tests whether the health checker runs', 'Translate with `--lvs ldirectord`.'],
  'track-script': [
    'runs a track script',
    'If the script only checks whether a service is running, list that service under `checks` in ' +
      'kp2pcm.yaml (`kp2pcm init` suggests the entry). Then run kp2pcm with `--manage-services`.',
  ],
  'track-process': [
    'counts processes',
    'If the process is a service, add it to `services` in kp2pcm.yaml and remove `track_process`.',
  ],
  'track-file': [
    'reads a tracked file',
    'Remove `track_file`. To drain a node, use `pcs node standby` instead of the file.',
  ],
  notify: [
    'runs notify scripts and writes to FIFOs',
    'Let Pacemaker manage the services that the scripts start (`services` in kp2pcm.yaml). Use `pcs alert` for notifications, and remove the `notify` lines.',
  ],
  'notify-fifo': [
    'creates a FIFO, and starts its reader if the configuration names one',
    'Remove the FIFO, and use `pcs alert` instead.',
  ],
  'no-accept': [
    'drops packets to the VIPs',
    'Remove `vrrp_strict`, `strict_mode` and `no_accept`. If the nodes must not answer on the VIPs, drop the packets in the firewall of every node.',
  ],
  'promote-secondaries': [
    'sets a sysctl',
    'Set `net.ipv4.conf.all.promote_secondaries=1` in /etc/sysctl.d, and remove `promote_secondaries` from keepalived.conf.',
  ],
  'cut-off-node': [
    'finds a node that is cut off from the network of a VIP',
    'Keep it. Without it, the VIPs would stay on such a node.',
  ],
  'preempt-delay': [
    'delays the failback',
    'Remove `preempt_delay`, or use `nopreempt` and move the VIPs back manually.',
  ],
  'replicated resource': [
    'keeps an old copy of the database from being promoted',
    'Keep it. The agent of the database would promote a replica that has stopped following the primary.',
  ],
  vmac: ['creates an interface with a virtual MAC address', 'Run kp2pcm without `--vmac macvlan`.'],
};

/**
 * The texts in the runbook that say what kp2pcm's own resource agents do, by Keepalived feature. These texts are used
 * only with `--agents fast`, where kp2pcm's agents replace standard agents such as IPaddr2.
 */
const fastAgentDescriptions: Readonly<Record<string, string>> = {
  'virtual-address': 'manages VIPs',
  'virtual-route': 'adds routes',
  'track-interface': 'monitors links',
};

function explainWhyCustomAgentIsNeeded(
  plan: Plan,
  { agent, origin }: Primitive,
  offer: CheckOffer | undefined,
) {
  const cause = getOwnProperty(localCausesByAgent, agent.replace('ocf:kp2pcm:', ''));
  const further = agent === 'ocf:kp2pcm:exportfs' ? '. It also notices an NFS server without threads' : '';
  if (cause)
    return {
      does: `runs ${unwrapAgent(agent)}, and keeps it from stopping the VIPs on all nodes if one node ${cause}${further}`,
      without: `Define the service in kp2pcm.yaml with \`agent: ${unwrapAgent(agent)}\`, and accept that risk.`,
    };
  if (isDatabaseWrapper(agent))
    return {
      does: `runs ${unwrapAgent(agent)}, keeps it from stopping an overloaded server, and from waiting for a dead one`,
      without: 'Keep it. Only a clone that you create yourself runs without it.',
    };
  if (isRetryWrapper(agent))
    return {
      does: `runs ${unwrapAgent(agent)}, and keeps the rest of the group up if that agent fails`,
      without:
        origin.rule === 'virtual-route'
          ? 'Move the route to the network configuration of the nodes.'
          : 'Only an IPv4 VIP on a tracked interface does not need it.',
    };
  const fastUse = profileOf(plan) === 'fast' ? getOwnProperty(fastAgentDescriptions, origin.rule) : undefined;
  if (fastUse) return { does: fastUse, without: 'Run kp2pcm with `--agents standard`.' };
  const [does, without] = getOwnProperty(agentUses, origin.rule) ?? [origin.why, 'Remove the directive.'];
  if (offer) return { does, without: 'Define the service in kp2pcm.yaml, with `needed-by` or `follows`.' };
  return { does, without };
}

/** Lists the kp2pcm resource agents that the plan uses, each with the configuration lines that need it. */
function listUsedKp2pcmAgents(plan: Plan) {
  const offers = new Map(listOffers(plan).map((offer) => [offer.check, offer]));
  const formatPlaces = createPlaceFormatter(plan);
  const uses = getResourceLookupTables(plan)
    .primitives.filter(({ agent }) => agent.startsWith('ocf:kp2pcm:'))
    .map((resource) => ({
      resource,
      ...explainWhyCustomAgentIsNeeded(plan, resource, offers.get(resource.id)),
    }));
  const fifoLines = uses.flatMap(({ resource: { origin } }) =>
    origin.rule === 'notify-fifo' ? origin.from : [],
  );
  const rows = groupByKey(uses, ({ resource, does, without }) => `${resource.agent} ${does} ${without}`);
  return [...rows.values()].map((sameUses) => {
    const [{ resource, does, without }] = sameUses;
    const sourceLines = sameUses.flatMap((use) => use.resource.origin.from);
    // For each resource agent that kp2pcm installs, the runbook cites the keepalived.conf lines that make the agent
    // necessary. Some resources exist only to support a notify FIFO (vrrp_notify_fifo) and have no lines recorded. For
    // those resources, cite the lines that configure the FIFO.
    const lines = formatPlaces(sourceLines.length > 0 ? sourceLines : fifoLines);
    return { agent: resource.agent, does, without, lines };
  });
}

/** Lists the programs and units of kp2pcm that run on the nodes, except for resource agents and kp2pcm-own-address. */
export function listOwnPrograms(plan: Plan): string[] {
  const installed = plan.files.flatMap(({ path, mode }) =>
    (mode === '0755' && !path.startsWith('/usr/lib/ocf/')) || /\/kp2pcm-[^/]*\.service$/.test(path)
      ? path.replace(/.*\/|(?:@.*)?\.service$/g, '')
      : [],
  );
  const watcher = profileOf(plan) === 'fast' ? ['kp2pcm-watcher'] : [];
  return [...new Set([...watcher, ...installed])];
}

/** Lists the processes that run permanently on the nodes in addition to those of every plan. */
function listBackgroundProcesses(plan: Plan): string[] {
  const { primitives } = getResourceLookupTables(plan);
  const hasReader = primitives.some(
    ({ agent, attributes }) => agent === 'ocf:kp2pcm:fifo' && 'script' in attributes,
  );
  const keeper = plan.balancers?.[0]?.keeper;
  return [
    ...(profileOf(plan) === 'fast'
      ? [
          'the kp2pcm watcher, a Python process that runs as root and monitors links and VIPs (`systemctl status kp2pcm-watcher`)',
        ]
      : []),
    ...(hasReader ? ['your script that reads the FIFO'] : []),
    ...(keeper
      ? [`the health checker of the virtual servers (${keeper === 'keepalived' ? checkerUnit : keeper})`]
      : []),
  ];
}

/** Returns the data for "What changes on the nodes" in the report, and "Settings on the nodes" in the runbook. */
export function buildSectionAboutChangesOnNodes(plan: Plan) {
  const { cluster, nodes, properties, scripts = [] } = plan;
  const formatSetting = ([name, value]: readonly string[]) => `\`${name}=${value}\``;
  const timers = properties.filter(({ name }) =>
    ['transition-delay', 'dc-deadtime', 'cluster-delay', 'load-threshold'].includes(name),
  );
  const ownAgents = listUsedKp2pcmAgents(plan);
  return {
    ownAgents,
    ownCode: [...new Set([...listOwnPrograms(plan), ...ownAgents.map(({ agent }) => agent)])],
    residents: listBackgroundProcesses(plan).join('; '),
    tokenMs: `${cluster.tokenMs}`,
    tokenHoldMs: `${cluster.tokenHoldMs ?? ''}`,
    linkTimers: Object.entries(computeKnetLinkTimers(cluster.tokenMs, countCorosyncLinks(nodes)))
      .map(formatSetting)
      .join(', '),
    pacemakerTimers: timers.map(({ name, value }) => formatSetting([name, value])).join(', '),
    hasShortFencedToken: cluster.fencing !== 'none' && cluster.tokenMs < 3000,
    hasScripts: scripts.length > 0,
  };
}
