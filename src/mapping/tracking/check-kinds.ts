import { compareText, type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import type { FailoverCluster } from '../../cluster/failover-cluster.ts';
import { groupByKey } from '../../collections/group-by-key.ts';
import type { VrrpScript } from '../../keepalived/node-configuration.ts';
import { runsStandbyCommand } from '../../keepalived/scripts/line-edits.ts';
import type {
  BfdInstance,
  BfdSession,
  TrackedFile,
  TrackedProcess,
} from '../../keepalived/tracking/tracked-objects.ts';
import { attributePrefixes, deriveLocationConstraintId, type ElementIds } from '../../plan/element-ids.ts';
import type { AgentProfile, Constraint } from '../../plan/plan.ts';
import {
  type Contribution,
  describeOriginOfClusterElement,
  explainLinesInReport,
  formatInterval,
  retriedAfterFailure,
} from '../contribution.ts';
import { getMigrationAdviceForKeyword } from '../default-outcomes/index.ts';
import { pacemakerFindings } from '../findings.ts';
import { checkerCheckRuleName, listNodesWithChecker } from '../model/load-balancers.ts';
import type { MovingGroup } from '../model/moving-group.ts';
import { computeBaseScores } from '../model/scores.ts';
import {
  type Checks,
  convertWeightToScore,
  type Definition,
  getEffectiveTrackEntries,
  getLookupKeyOfTrackEntry,
  type ObjectCheck,
  type TrackEffect,
  type Variant,
} from '../model/tracking.ts';
import type { PlacementContext, Rule } from '../rule.ts';
import { joinAsShellWords } from '../script-arguments.ts';
import { formatScriptSettings, type ScriptSettings } from '../script-settings.ts';
import {
  type CheckKind,
  createHealthCheckTranslator,
  type MonitoringAgent,
  recordHowTrackLineWasTranslated,
} from './check-rule.ts';
import { linkChecks, trackInterface } from './link-checks.ts';

const markLineAsExactlyTranslated = (reason: string) => ({ fate: 'exact', reason }) as const;
const markAsUnnecessaryInPacemaker = (reason: string) => ({ fate: 'not-needed', reason }) as const;

const describeDefaultWeight = (block: string) =>
  `This becomes the score of the location rule, unless the ${block} entry has its own weight.`;

/**
 * How often the resource agents for track_file and vrrp_track_process poll. Keepalived did not poll, because the kernel
 * notified it of each change.
 */
const pollInterval = '1s';

export const scripts: CheckKind<VrrpScript & { readonly settings?: ScriptSettings }> = {
  rule: 'track-script',
  sentence:
    'a vrrp_script becomes a cloned agent that runs the script and sets a node attribute; its weight becomes a location rule',
  kind: 'script',
  checksIn: ({ checks }) => checks.scripts,
  definedIn: (node) => node.scripts.map((script) => ({ ...script, settings: formatScriptSettings(node) })),
  agent: ({ name, argv, intervalMs, timeoutMs, rise, fall, user, settings }, attribute) => ({
    agent: 'ocf:kp2pcm:track-script',
    attributes: {
      command: joinAsShellWords(argv),
      name: attribute,
      rise: String(rise),
      fall: String(fall),
      timeout: String(timeoutMs / 1000),
      ...user,
      ...settings,
    },
    operations: formatInterval(intervalMs),
    meta: retriedAfterFailure,
    description: `runs vrrp_script ${name} and sets ${attribute} to 0 on success and 1 on failure`,
  }),
  fidelity: 'exact',
  states: { up: ['eq', '0', 'succeeds'], down: ['eq', '1', 'fails'] },
  noun: 'script',
  keyword: 'vrrp_script',
  outcome: ({ id, attribute, definition: { argv } }) => ({
    fate: 'equivalent',
    reason: `The agent ${id} runs the script on each node and sets the attribute ${attribute}.`,
    textsByKeyword: {
      script: runsStandbyCommand(argv)
        ? `${id} runs this command with a standby in place of its stop of Keepalived.`
        : markLineAsExactlyTranslated(`${id} runs this command exactly as written, without a shell.`),
      interval: markLineAsExactlyTranslated(
        `This becomes the monitor interval of ${id}. Each monitor runs the script.`,
      ),
      timeout: markLineAsExactlyTranslated(`${id} kills the script after this time and counts a failure.`),
      rise: markLineAsExactlyTranslated(`This becomes a parameter of ${id}.`),
      fall: markLineAsExactlyTranslated(`This becomes a parameter of ${id}.`),
      weight: markLineAsExactlyTranslated(describeDefaultWeight('track_script')),
      user: markLineAsExactlyTranslated(`${id} runs the command as this user.`),
      init_fail: markAsUnnecessaryInPacemaker(
        'This setting has no effect in Keepalived 2. The first result decides, as in the cluster.',
      ),
    },
  }),
};

const files: CheckKind<TrackedFile> = {
  rule: 'track-file',
  sentence:
    'a tracked file becomes a cloned agent that reads the file every second and sets a node attribute, whose value is a score for the resource group',
  kind: 'file',
  checksIn: ({ checks }) => checks.files,
  definedIn: ({ trackFiles }) => trackFiles,
  runsWhereTracked: true,
  agent: ({ name, path, initial, weight, reverse }, attribute) => ({
    agent: 'ocf:kp2pcm:track-file',
    attributes: {
      file: joinAsShellWords([path]),
      name: attribute,
      weight: String(weight),
      ...(reverse && { reverse: 'true' }),
      ...(initial && { init: String(initial.value) }),
      ...(initial?.overwrite && { overwrite: 'true' }),
    },
    operations: pollInterval,
    meta: retriedAfterFailure,
    description: `reads track_file ${name} and sets ${attribute} to the resulting change of the priority`,
  }),
  noun: 'tracked file',
  keyword: 'track_file',
  outcome: ({ id, attribute }) => ({
    fate: 'equivalent',
    reason: `The agent ${id} reads the file every second and sets the attribute ${attribute}.`,
    textsByKeyword: {
      file: `${id} reads this file.`,
      weight: `${id} multiplies the value in the file by this weight, unless the track_file entry has its own weight.`,
      init_file: `${id} writes the value when it starts and the file is missing. With overwrite it also replaces a file from before the last boot.`,
    },
  }),
};

const processes: CheckKind<TrackedProcess> = {
  rule: 'track-process',
  sentence:
    'a tracked process becomes a cloned agent that counts the processes and sets a node attribute; its weight becomes a location rule',
  kind: 'process',
  checksIn: ({ checks }) => checks.processes,
  definedIn: ({ trackProcesses }) => trackProcesses,
  agent: ({ name, argv, quorum, quorumMax, ...tracked }, attribute) => ({
    agent: 'ocf:kp2pcm:track-process',
    attributes: {
      process: joinAsShellWords(argv),
      name: attribute,
      ...(tracked.fullCommand && { match: tracked.argumentMatch ?? 'command' }),
      ...(quorum !== 1 && { quorum: String(quorum) }),
      ...(quorumMax !== undefined && { quorum_max: String(quorumMax) }),
      ...(tracked.terminateDelayMs > 0 && { terminate_delay: String(tracked.terminateDelayMs / 1000) }),
      ...(tracked.forkDelayMs > 0 && { fork_delay: String(tracked.forkDelayMs / 1000) }),
    },
    operations: pollInterval,
    meta: retriedAfterFailure,
    description: `counts the processes of vrrp_track_process ${name} and sets ${attribute} to 0 if their number is right and 1 if not`,
  }),
  states: { up: ['eq', '0', 'runs'], down: ['eq', '1', 'does not run'] },
  noun: 'process',
  keyword: 'vrrp_track_process',
  outcome: ({ id }) => {
    const quorumReason = `This sets the number of processes that ${id} expects.`;
    const delayReason = `This sets how long ${id} waits before a change takes effect, in whole seconds.`;
    return {
      fate: 'equivalent',
      reason: `The agent ${id} counts the matching processes every second.`,
      textsByKeyword: {
        process: `${id} counts the processes that match this line.`,
        param_match: `This sets how ${id} compares the arguments.`,
        full_command: `${id} compares the command line instead of the kernel's name for the process.`,
        weight: describeDefaultWeight('track_process'),
        quorum: quorumReason,
        quorum_max: quorumReason,
        delay: delayReason,
        terminate_delay: delayReason,
        fork_delay: delayReason,
      },
    };
  },
};

/**
 * Returns the definition of an ocf:pacemaker:ping resource. The resource sets a node attribute to 1 while a host
 * answers, and to 0 otherwise.
 * A failure takes up to about 3.5 s to detect: 1 s until the next monitor, 1.5 s of waiting for answers, and 1 s for
 * the `dampen` delay.
 */
function createPingResourceDefinition(
  host: string,
  source: string | undefined,
  attribute: string,
  targetDescription: string,
): MonitoringAgent {
  return {
    agent: 'ocf:pacemaker:ping',
    attributes: {
      host_list: host,
      name: attribute,
      multiplier: '1',
      // Send three ping packets within half a second in each monitor operation. The host counts as reachable if it
      // answers at least one of them.
      attempts: '3',
      timeout: '1',
      dampen: '1s',
      // Do not use fping, because its options differ from those of ping.
      use_fping: '0',
      options: `-i 0.2${source === undefined ? '' : ` -I ${source}`}`,
    },
    operations: '1s',
    fidelity: 'approximate',
    description: `pings ${targetDescription} and sets ${attribute} to 1 if it answers and 0 if not`,
  };
}

const unopenedSessionOutcome = markLineAsExactlyTranslated(
  'Keepalived never opens this session, so it is always down. The scores take that into account.',
);

const sessions: CheckKind<BfdInstance> = {
  rule: 'track-bfd',
  sentence:
    'a tracked BFD session becomes a clone that pings the neighbour and notices a failure in seconds; its weight becomes a location rule',
  kind: 'bfd',
  checksIn: ({ checks }) => checks.sessions,
  definedIn: ({ bfdInstances }) => bfdInstances,
  needsSeparateAttributes: true,
  agent: ({ name, session }, attribute) =>
    session &&
    createPingResourceDefinition(
      session.neighbor.text,
      session.source?.text,
      attribute,
      `the neighbour of bfd_instance ${name}`,
    ),
  states: { up: ['eq', '1', 'answers'], down: ['lt', '1', 'does not answer'] },
  noun: 'BFD session',
  unmonitoredOutcome: { ...unopenedSessionOutcome, textsByKeyword: {}, rest: unopenedSessionOutcome },
  outcome: ({ id, definition: { session } }) => {
    const approximateOutcome = {
      fate: 'approximate' as const,
      reason:
        `Pacemaker has no BFD. ${id} pings the neighbour every second, ` +
        'and its settings make it notice a failure within about 2 to 4 seconds. ' +
        `The BFD session noticed a failure after ${session && computeBfdDetectionTimeMs(session)} ms. ` +
        'The ping does not test whether the neighbour forwards packets.',
      ...getMigrationAdviceForKeyword(['bfd_instance']),
    };
    const neighbourReason = `${id} pings this address. The neighbour no longer needs a BFD daemon.`;
    return {
      ...approximateOutcome,
      textsByKeyword: {
        neighbor_ip: neighbourReason,
        neighbour_ip: neighbourReason,
        source_ip: `${id} pings from this address.`,
        weight: describeDefaultWeight('track_bfd'),
        min_rx: approximateOutcome,
        min_tx: approximateOutcome,
        idle_tx: approximateOutcome,
        multiplier: approximateOutcome,
      },
      rest: markAsUnnecessaryInPacemaker(`${id} uses ping, which has no session.`),
    };
  },
};

/**
 * Returns the time without packets after which a BFD session is down, assuming that both sides have the same settings.
 */
function computeBfdDetectionTimeMs({ minRxMs, multiplier }: BfdSession): number {
  return minRxMs * multiplier;
}

/**
 * Collects the scripts, interfaces, files, processes and BFD sessions that the VRRP instances track. Each of these
 * objects gets an ID for the resource that will monitor it, and a name for the node attribute that will hold its state.
 */
export function collectChecksForTrackedObjects(
  cluster: FailoverCluster,
  groups: readonly MovingGroup[],
  ids: ElementIds,
  profile: AgentProfile,
): Checks {
  const trackings = groups.map(({ source }) => getEffectiveTrackEntries(source));
  const trackEffects = [
    ...trackings.flatMap(({ links }) => links),
    ...trackings.flatMap(({ watched }) => watched),
  ];
  const byKind = groupByKey(trackEffects, ({ kind }) => kind);
  const checksOf = <One extends Definition>(kind: CheckKind<One>) =>
    collectTrackedChecksOfOneKind(kind, byKind.get(kind.kind) ?? [], cluster, ids);
  return {
    scripts: checksOf(scripts),
    links: checksOf(linkChecks[profile]),
    files: checksOf(files),
    processes: checksOf(processes),
    sessions: checksOf(sessions),
  };
}

function collectTrackedChecksOfOneKind<One extends Definition>(
  kind: CheckKind<One>,
  effects: readonly TrackEffect[],
  { configurations, nodes }: FailoverCluster,
  ids: ElementIds,
): ObjectCheck<One>[] {
  const prefix = attributePrefixes[kind.kind];
  const names = [...new Set(effects.map(({ name }) => name))];
  // Each node's definitions of tracked objects are indexed by name, because there may be thousands of them.
  const definitionsByNode = configurations.map((configuration) => ({
    node: configuration.node,
    byName: new Map(kind.definedIn(configuration, names).map((definition) => [definition.name, definition])),
  }));
  const nodesWithoutFile = nodes.flatMap(({ name, file }) => (file === undefined ? [name] : []));
  // The track_file entries are sorted by node, so that the resource IDs do not depend on the order of the configuration
  // files on the command line.
  const sortedEffects =
    kind.kind === 'file' ? [...effects].sort((a, b) => compareText(a.node, b.node)) : effects;
  return [...groupByKey(sortedEffects, getLookupKeyOfTrackEntry)].map(([key, checkEffects]) => {
    const [{ name, weight, reverse }] = checkEffects;
    const trackingNodes = new Set(checkEffects.map(({ node }) => node));
    const nodeDefinitions = definitionsByNode.flatMap(({ node, byName }) => {
      const definition = byName.get(name);
      return definition && (!kind.runsWhereTracked || trackingNodes.has(node))
        ? [{ node, definition: { ...definition, weight, reverse } }]
        : [];
    });
    const attribute = ids.reserveUniqueNodeAttributeName(kind.attributePrefix ?? prefix, name);
    const variants = groupNodesByCheckParameters(kind, nodeDefinitions).map(
      (variant, index): Variant<One> => {
        const id = `${prefix.replace('kp_', '')}-${name}`;
        return {
          ...variant,
          id: ids.reserveId(index === 0 ? id : `${id}-${variant.nodes[0]}`),
          attribute:
            index > 0 && kind.needsSeparateAttributes
              ? ids.reserveUniqueNodeAttributeName(prefix, name)
              : attribute,
          // Also run the check on the nodes whose keepalived.conf the user did not provide. kp2pcm cannot know how
          // those nodes define the check, so it gives them the first definition that it found.
          nodes: index === 0 ? [...variant.nodes, ...nodesWithoutFile] : variant.nodes,
        };
      },
    );
    return { name, key, variants };
  });
}

/**
 * Groups the nodes by how they define a check, such as a vrrp_script. Nodes whose definitions give the same resource
 * parameters can share one Pacemaker clone.
 * The result is sorted by node name, so that resource IDs do not depend on the order of the configuration files.
 */
function groupNodesByCheckParameters<One extends Definition>(
  { agent }: CheckKind<One>,
  nodeDefinitions: readonly { readonly node: string; readonly definition: One }[],
): Omit<Variant<One>, 'id' | 'attribute'>[] {
  const monitoredDefinitions = nodeDefinitions.flatMap((definition) => {
    const same = agent(definition.definition, '');
    return same ? [{ ...definition, same: JSON.stringify(same) }] : [];
  });
  return [...groupByKey(monitoredDefinitions, ({ same }) => same).values()]
    .map((equalDefinitions) => ({
      definition: equalDefinitions[0].definition,
      directives: equalDefinitions.flatMap(({ definition: { directive } }) => directive ?? []),
      nodes: equalDefinitions.map(({ node }) => node).sort(compareText),
    }))
    .sort(({ nodes: [one = ''] }, { nodes: [other = ''] }) => compareText(one, other));
}

/**
 * The mapping rules that turn tracked scripts, interfaces, files, processes and BFD sessions into cloned resources,
 * node attributes and location rules.
 */
export const trackRules: readonly Rule[] = [
  createHealthCheckTranslator(scripts, ({ groups }) => ({
    outcomes: groups
      .flatMap(({ source }) => getEffectiveTrackEntries(source).dropped)
      .flatMap(({ from, reason }) => explainLinesInReport([from], 'ignored', reason)),
  })),
  trackInterface,
  createHealthCheckTranslator(files),
  createHealthCheckTranslator(processes),
  createHealthCheckTranslator(sessions, ({ groups, checks }) => [
    ...groups.flatMap((group) => {
      const neverUp = getEffectiveTrackEntries(group.source).effects.filter(({ isNeverUp }) => isNeverUp);
      return neverUp.map((effect) => translateBfdSessionThatIsAlwaysDown(group, effect));
    }),
    {
      diagnostics: checks.sessions.flatMap(({ variants: [first] }) =>
        reportThatPingIsSlowerThanBfd(first?.definition),
      ),
    },
  ]),
];

/**
 * Translates a track_bfd entry for a BFD session that Keepalived never starts, so that the session is always down.
 * If the entry has weight 0, the VRRP instance stays in FAULT on that node. The resource group is then banned from the
 * node.
 */
function translateBfdSessionThatIsAlwaysDown(group: MovingGroup, effect: TrackEffect): Contribution {
  const { id } = group;
  const { name, node, from } = effect;
  const { score, when } = convertWeightToScore(effect);
  const isBanned = score === '-INFINITY' && when === 'down';
  const consequence = isBanned
    ? `which bans ${id} from ${node}`
    : when === 'up'
      ? 'so it has no effect'
      : `and the score of ${id} on ${node} takes that into account`;
  const reason = `Keepalived never opens this session. It is always down, ${consequence}.`;
  const origin = describeOriginOfClusterElement(
    'track-bfd',
    'exact',
    `the BFD session ${name} is never up on this node`,
    from,
  );
  return {
    constraints: isBanned
      ? [{ kind: 'avoids', id: deriveLocationConstraintId(id, node, score), resource: id, node, origin }]
      : [],
    outcomes: recordHowTrackLineWasTranslated(effect, group, { fate: 'exact', reason }),
  };
}

function reportThatPingIsSlowerThanBfd({
  name,
  session,
  directive,
}: Partial<BfdInstance> = {}): Diagnostic | [] {
  if (!session) return [];
  return report(pacemakerFindings.bfdByPing, {
    summary: `bfd_instance ${name} becomes a ping of ${session.neighbor.text}`,
    detail:
      `The BFD session noticed a failure after ${computeBfdDetectionTimeMs(session)} ms. ` +
      'With its settings, the ping notices a failure within about 2 to 4 seconds. ' +
      'It does not test whether the neighbour forwards packets.',
    at: directive?.directive.span,
    help: 'if that is too slow, run a BFD daemon such as that of FRR, and track a vrrp_script that queries it',
  });
}

const firstReportRuleName = 'first-report';

/**
 * Generates location rules that keep a newly started node from taking over the VIPs until all its checks have a result.
 * These rules imitate Keepalived. After a start, Keepalived stays in FAULT until its checks with weight 0 succeed. Its
 * other checks usually finish during the initial wait of three advert intervals.
 */
export const waitForFirstCheckResults: Rule<PlacementContext> = {
  name: firstReportRuleName,
  sentence:
    'until all its checks have reported, a node that has just started does not take a resource group from another node',
  translateToPacemaker({ cluster, options, checks, services, constraints, groups }) {
    const agents = [
      ...[...Object.values(checks), services.unitTests].flat().flatMap(({ variants }) => variants),
      ...constraints.flatMap((rule) =>
        rule.kind === 'rule' && rule.origin.rule === checkerCheckRuleName
          ? { attribute: rule.attribute, nodes: listNodesWithChecker(cluster, options) }
          : [],
      ),
    ];
    const attributesOnNodes = new Set(
      agents.flatMap(({ attribute, nodes }) => nodes.map((node) => `${node} ${attribute}`)),
    );
    const attributeRules = constraints.filter(
      (constraint) => constraint.kind === 'rule' || constraint.kind === 'score-attribute',
    );
    const rules = groupByKey(attributeRules, ({ resource }) => resource);
    return groups.map((group) => {
      const perNode = group.nodes.map((node) => {
        const nodeRules = (rules.get(group.id) ?? []).filter((rule) => (rule.node ?? node) === node);
        const checkAttributes = nodeRules
          .map(({ attribute }) => attribute)
          .filter((one) => attributesOnNodes.has(`${node} ${one}`));
        return { node, attributes: [...new Set(checkAttributes)].sort() };
      });
      const isSameOnAllNodes = new Set(perNode.map(({ attributes }) => attributes.join())).size === 1;
      const nodesWithChecks = perNode
        .slice(0, isSameOnAllNodes ? 1 : undefined)
        .filter((onNode) => onNode.attributes.length > 0);
      const constraints = nodesWithChecks.map(({ node, attributes }): Constraint => {
        const why =
          `${isSameOnAllNodes ? 'a node' : node} loses points until its link monitors and checks have ` +
          'reported, so it cannot take the group too early';
        return {
          kind: 'unreported',
          id: `${group.id}-unreported${isSameOnAllNodes ? '' : `-${node}`}`,
          resource: group.id,
          score: computeBaseScores(group).unreported,
          attributes,
          ...(!isSameOnAllNodes && { node }),
          origin: describeOriginOfClusterElement(firstReportRuleName, 'equivalent', why, []),
        };
      });
      return { constraints };
    });
  },
};
