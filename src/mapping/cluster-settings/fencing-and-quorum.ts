import { type Diagnostic, report, type Span } from '../../../grammar/source/diagnostic.ts';
import { fenceKinds } from '../../companion/choices.ts';
import type { CompanionFencing, FenceDevice, FencedNode } from '../../companion/fencing.ts';
import { companionFindings } from '../../companion/findings.ts';
import type { Service } from '../../companion/services.ts';
import type { ClusterSettings, ManualStep, Origin, PlanSecret, Primitive } from '../../plan/plan.ts';
import { replaceSecretsWithPlaceholders } from '../../plan/secret-placeholders.ts';
import {
  type Contribution,
  createPrimitive,
  describeOriginOfClusterElement,
  listSourcePositions,
  retriedAfterFailure,
} from '../contribution.ts';
import { pacemakerFindings } from '../findings.ts';
import { canSplitBrainCorruptData } from '../model/placed-service.ts';
import { hasReplicatedData } from '../model/replicated-data.ts';
import { computeNodeScores } from '../model/scores.ts';
import type { Rule, RuleContext } from '../rule.ts';
import { chooseFencingMode, findQuorumDeviceHost, isFencingEnabled } from '../rule.ts';
import { chooseTokenMs } from './failure-detection.ts';
import { doesPrimaryWinFencingRace, favourPrimaryInFencingRace } from './fencing-race.ts';
import { askForDecisionOnFencing, warnOfMissingFencing } from './no-fencing.ts';
import { reportOverriddenSetting } from './transport.ts';
import { chooseWatchdogTimeouts, enableWatchdogFencing } from './watchdog.ts';

const rule = 'fencing';

export const fencing: Rule = {
  name: rule,
  sentence:
    'the fencing devices in kp2pcm.yaml become stonith resources, and --fencing watchdog becomes SBD ' +
    'without a disk; without either, fencing is switched off and kp2pcm warns about it',
  translateToPacemaker(context) {
    const { fencing: fencingOption, companion } = context.options;
    const configured = companion?.fencing;
    const watchdog = chooseWatchdogTimeouts(context, chooseTokenMs(context));
    if (watchdog) return enableWatchdogFencing(context, watchdog);
    if (!configured || configured.kind === 'none') return disableFencing(context, configured?.at);
    if (configured.kind === 'devices' && fencingOption !== 'none') {
      const why = 'a device from kp2pcm.yaml fences an unresponsive node before its VIPs move';
      return [
        buildStonithEnabledProperty('devices', why, configured.at),
        buildStonithResources(context, configured),
        favourPrimaryInFencingRace(context, configured.devices),
      ];
    }
    const summary = `--fencing none overrides the ${configured.kind === 'devices' ? 'fencing devices' : 'watchdog'} in kp2pcm.yaml`;
    const overruled = report(companionFindings.overruled, { summary, at: configured.at });
    return { ...disableFencing(context, configured.at), diagnostics: [overruled] };
  },
};

function buildStonithEnabledProperty(
  mode: 'none' | 'devices',
  why: string,
  at: Span | undefined,
): Contribution {
  const origin = describeOriginOfClusterElement(rule, 'equivalent', why, [at]);
  return {
    cluster: { fencing: mode, origins: { fencing: origin } },
    properties: [{ name: 'stonith-enabled', value: String(mode === 'devices'), origin }],
  };
}

function disableFencing(context: RuleContext, settingAt: Span | undefined): Contribution {
  const { options } = context;
  const why = 'no fencing device is configured';
  const isExplicit = settingAt !== undefined || options.fencing === 'none';
  const servicesAtRisk = (options.companion?.services ?? []).filter(canSplitBrainCorruptData);
  const fencingOff = buildStonithEnabledProperty('none', why, settingAt);
  const deadtimeReason = 'a starting node waits only 3 s for the others, instead of 20 s';
  return {
    ...fencingOff,
    // Since fencing is off here, shorten dc-deadtime, the time that a starting node waits for the other nodes. A node
    // that boots alone then starts the VIPs soon, as Keepalived did. With fencing, such a short wait could get
    // a slowly booting node fenced.
    properties: [
      ...(fencingOff.properties ?? []),
      {
        name: 'dc-deadtime',
        value: '3s',
        origin: describeOriginOfClusterElement(rule, 'equivalent', deadtimeReason, []),
      },
    ],
    // A user who has explicitly turned fencing off gets neither a warning nor a task about it.
    ...(!isExplicit && {
      manualSteps: [askForDecisionOnFencing(context)],
      diagnostics: [
        warnOfMissingFencing(context),
        ...servicesAtRisk.map((service) => reportSharedStorageWithoutFencing(service, context)),
      ],
    }),
  };
}

function reportSharedStorageWithoutFencing(
  { name: { value, at } }: Service,
  context: RuleContext,
): Diagnostic {
  return report(pacemakerFindings.dataWithoutFencing, {
    summary: `${value} holds data, and the cluster has no fencing`,
    detail:
      'A node that hangs and then resumes may write to a disk that another node has mounted in the meantime. That destroys the data.',
    at,
    help: hasReplicatedData(context)
      ? 'add fencing devices, or write fencing: watchdog'
      : 'add fencing devices, or accept the risk with fencing: none in this file or --fencing none',
  });
}

/**
 * The default fencing delay in a two-node cluster. It gives one node enough time to fence the other first, but it
 * lengthens the failover.
 */
const defaultFencingDelay = '5s';

function buildStonithResources(
  context: RuleContext,
  { devices, levels, at }: Extract<CompanionFencing, { kind: 'devices' }>,
): Contribution {
  const stonithDevices = devices.map((device) =>
    buildStonithResource(device, chooseFencingDelay(device, devices, context)),
  );
  const nodesWithDevice = new Set(devices.flatMap(({ nodes }) => nodes.map(({ node }) => node.value)));
  const nodesWithoutDevice = context.cluster.nodes.filter(({ name }) => !nodesWithDevice.has(name));
  const why = 'Pacemaker gives up after ten failed attempts to fence, and tries again only at this interval';
  const origin = describeOriginOfClusterElement(rule, 'equivalent', why, [at]);
  return {
    properties: [{ name: 'cluster-recheck-interval', value: '60s', origin }],
    resources: stonithDevices.map(({ resource }) => resource),
    secrets: stonithDevices.flatMap(({ secrets }) => secrets),
    fencingLevels: levels.flatMap(({ node, levels: nodeLevels }) =>
      nodeLevels.map((level, index) => ({
        id: `fl-${node.value}-${index + 1}`,
        node: node.value,
        level: index + 1,
        devices: level.map(({ value }) => value),
        origin: describeOriginOfClusterElement(rule, 'equivalent', `level ${index + 1} for ${node.value}`, [
          node.at,
        ]),
      })),
    ),
    manualSteps: devices.flatMap((device) => (device.kind === 'sbd' ? [createSbdSetupStep(device)] : [])),
    diagnostics: [
      ...devices.flatMap(reportMissingFenceDeviceParameters),
      ...nodesWithoutDevice.map(({ name }) =>
        report(pacemakerFindings.nodeWithoutDevice, {
          summary: `kp2pcm.yaml has no fencing device for ${name}`,
          detail: `With fencing on, no other node takes over from ${name} if it stops responding.`,
          at,
          help: `add ${name} to the nodes of a device${hasReplicatedData(context) ? '' : ', or write fencing: none'}`,
        }),
      ),
    ],
  };
}

/**
 * Chooses the delay parameter for a fencing device in a two-node cluster. The delay prevents the nodes from fencing
 * each other at the same moment. Returns undefined if this device needs no delay, or if kp2pcm.yaml sets a delay for
 * any device.
 */
function chooseFencingDelay(
  { nodes }: FenceDevice,
  devices: readonly FenceDevice[],
  context: RuleContext,
): 'pcmk_delay_base' | 'pcmk_delay_max' | undefined {
  const {
    cluster,
    groups: [first],
  } = context;
  // With a quorum device, the node without the vote does not fence.
  if (doesPrimaryWinFencingRace(context) || findQuorumDeviceHost(context.options)) return undefined;
  if (cluster.nodes.length !== 2 || devices.some(({ delay }) => delay !== undefined)) return undefined;
  // A device that can fence both nodes gets a random delay.
  if (nodes.length > 1) return 'pcmk_delay_max';
  // If each node has its own fencing device, delay the fencing of the preferred node, so that it survives a split.
  const [best] = first ? [...computeNodeScores(first)].sort((a, b) => b.score - a.score) : [];
  return nodes[0]?.node.value === best?.node ? 'pcmk_delay_base' : undefined;
}

function buildStonithResource(
  { name, kind, agent, nodes, parameters, delay, monitor = '60s' }: FenceDevice,
  delayParameter: ReturnType<typeof chooseFencingDelay>,
): { readonly resource: Primitive; readonly secrets: readonly PlanSecret[] } {
  const { attributes, secrets } = replaceSecretsWithPlaceholders(name.value, parameters);
  const presets = kind === undefined ? {} : fenceKinds[kind].presets;
  const program = kind === undefined ? (agent?.value ?? '') : fenceKinds[kind].agent;
  const delayAttributes = delay
    ? { pcmk_delay_base: delay.value }
    : delayParameter
      ? { [delayParameter]: defaultFencingDelay }
      : {};
  const nodeNames = nodes.map(({ node }) => node.value).join(', ');
  const delayText =
    delayParameter === 'pcmk_delay_max'
      ? `for a random time up to ${defaultFencingDelay}`
      : defaultFencingDelay;
  const reason = delayParameter ? `; waits ${delayText}, so that two nodes do not fence each other` : '';
  return {
    resource: createPrimitive({
      id: name.value,
      agent: `stonith:${program.replace(/^stonith:/, '')}`,
      attributes: { ...presets, ...attributes, ...buildPcmkHostListOrMap(nodes), ...delayAttributes },
      operations: [{ name: 'monitor', options: { interval: monitor } }],
      // Otherwise a device that was down for one monitor would stay stopped until a cleanup.
      meta: retriedAfterFailure,
      origin: describeOriginOfClusterElement(rule, 'equivalent', `fences ${nodeNames}${reason}`, [name.at]),
    }),
    secrets,
  };
}

/**
 * Returns the parameter that tells Pacemaker which nodes a device fences. It is pcmk_host_map if the device
 * has its own names for the nodes, and pcmk_host_list otherwise.
 */
function buildPcmkHostListOrMap(nodes: readonly FencedNode[]): Record<string, string> {
  if (nodes.every(({ plug }) => plug === undefined))
    return { pcmk_host_list: nodes.map(({ node }) => node.value).join(' ') };
  return { pcmk_host_map: nodes.map(({ node, plug }) => `${node.value}:${plug ?? node.value}`).join(';') };
}

function reportMissingFenceDeviceParameters({ name, kind, parameters }: FenceDevice): Diagnostic | [] {
  if (kind === undefined) return [];
  const parameterNames = new Set(parameters.map((parameter) => parameter.name));
  const missing = fenceKinds[kind].needs.filter((needed) => !parameterNames.has(needed));
  if (missing.length === 0) return [];
  return report(pacemakerFindings.deviceLacksParameter, {
    summary: `${name.value} has no ${missing.join(', ')}`,
    detail: `${fenceKinds[kind].agent} requires ${missing.length > 1 ? 'them' : 'it'}.`,
    at: name.at,
    help: `add ${missing.join(' and ')} to its parameters`,
  });
}

function createSbdSetupStep({ name, parameters }: FenceDevice): ManualStep {
  const devices = parameters.find((parameter) => parameter.name === 'devices')?.value;
  const disks = typeof devices === 'string' ? devices : 'DISK';
  return {
    title: `Set up SBD for ${name.value}`,
    instruction:
      'The fencing device only writes to the disk. Every node also needs the sbd daemon and a watchdog. ' +
      `On one node, run \`pcs stonith sbd device setup device=${disks}\`. ` +
      'Then, after the `cluster` step and before the `configure` step, run `pcs stonith sbd enable ' +
      `device=${disks}\` and \`pcs cluster stop --all && pcs cluster start --all\`. ` +
      'Otherwise fencing fails, and no node takes over from a failed node.',
    when: 'before',
    from: listSourcePositions([name.at]),
  };
}

const name = 'quorum';

export const quorum: Rule = {
  name,
  sentence:
    'the quorum policy depends on the number of nodes and on fencing: two nodes without fencing behave as with Keepalived, and larger clusters need a majority',
  translateToPacemaker(context) {
    const { policy, why, fidelity } = chooseQuorumPolicy(context);
    const configured = context.options.companion?.cluster.quorum;
    const chosen = context.options.quorum;
    const at = chosen === undefined ? configured?.at : undefined;
    const origin = describeOriginOfClusterElement(name, fidelity, why, [at]);
    return {
      cluster: { quorumPolicy: policy, origins: { quorum: origin } },
      properties: [{ name: 'no-quorum-policy', value: policy, origin }],
      diagnostics: [
        ...reportOverriddenSetting('--quorum', chosen, configured),
        ...(policy === 'ignore' && chooseFencingMode(context) === 'devices'
          ? [warnOfFencingWithoutQuorum(at)]
          : []),
      ],
    };
  },
};

function warnOfFencingWithoutQuorum(at: Span | undefined): Diagnostic {
  return report(pacemakerFindings.ignoredWithFencing, {
    summary: 'no-quorum-policy=ignore, and fencing is on',
    detail: 'When the nodes lose contact, the partitions fence each other.',
    at,
    help: 'do not set the quorum policy; with fencing it defaults to stop, or to demote for Redis',
  });
}

type QuorumChoice = Pick<Origin, 'why' | 'fidelity'> & { readonly policy: ClusterSettings['quorumPolicy'] };

/**
 * A Redis that has been stopped is not promoted by itself, whereas PostgreSQL and DRBD are. Without fencing, a demoted
 * primary would return with its mark as a current copy, although another node has taken writes since.
 */
function mustRedisOutlastQuorum(context: RuleContext): boolean {
  const { cluster, options } = context;
  const canLoseQuorum = cluster.nodes.length > 2 || findQuorumDeviceHost(options) !== undefined;
  const hasRedis = context.groups.some(({ following }) =>
    following?.replicated?.agent.value.endsWith(':redis'),
  );
  return hasRedis && canLoseQuorum && isFencingEnabled(context);
}

export function chooseQuorumPolicy(context: RuleContext): QuorumChoice {
  const { cluster, options } = context;
  const configured = options.companion?.cluster.quorum;
  const chosen = options.quorum ?? configured?.value;
  if (chosen !== undefined) {
    const why = options.quorum === undefined ? `as set in ${configured?.at.file}` : 'as chosen with --quorum';
    // The no-quorum-policy `fence` is written with its older name `suicide`, which every Pacemaker release accepts.
    return { policy: chosen === 'fence' ? 'suicide' : chosen, why, fidelity: 'approximate' };
  }
  if (mustRedisOutlastQuorum(context)) {
    const why = 'a node without quorum stops its VIPs, and keeps Redis running as a replica';
    return { policy: 'demote', why, fidelity: 'approximate' };
  }
  if (findQuorumDeviceHost(options)) {
    const why = 'a node that has neither a majority nor the vote of the quorum device stops its VIPs';
    return { policy: 'stop', why, fidelity: 'approximate' };
  }
  const hasTwoNodes = cluster.nodes.length <= 2;
  if (hasTwoNodes && !isFencingEnabled(context)) {
    const why = 'one node of the pair can run the VIPs alone, as with Keepalived';
    return { policy: 'ignore', why, fidelity: 'equivalent' };
  }
  const why = hasTwoNodes
    ? 'two nodes with fencing: the node that fences the other continues (two_node); after both were down, ' +
      'nothing starts until they are in contact (wait_for_all)'
    : 'a node that is cut off from the majority stops its VIPs, whereas with Keepalived it took them over';
  return { policy: 'stop', why, fidelity: 'approximate' };
}
