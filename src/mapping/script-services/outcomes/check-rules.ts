import { type Diagnostic, report } from '../../../../grammar/source/diagnostic.ts';
import { groupByKey } from '../../../collections/group-by-key.ts';
import { companionFindings } from '../../../companion/findings.ts';
import type { BoundDirective } from '../../../keepalived/words/bound-directive.ts';
import type { FateInWords } from '../../../plan/plan.ts';
import {
  buildDirectiveOutcome,
  needNoActionUnless,
  type WorkaroundFields,
} from '../../../plan/workaround.ts';
import { type Contribution, formatInterval, type RuleOutcome } from '../../contribution.ts';
import { pacemakerFindings } from '../../findings.ts';
import { formatServiceName, type PlacedService } from '../../model/placed-service.ts';
import { describeRestartPolicy } from '../../model/service-recovery.ts';
import { adviseSyncGroupIfShared } from '../../model/sync-group-advice.ts';
import type { Rule, RuleContext } from '../../rule.ts';
import { findDependencyCycles } from '../../services/companion-checks.ts';
import { translateServiceToResources } from '../../services/service.ts';
import {
  recordHowCheckBlockWasTranslated,
  recordHowTrackLineWasTranslated,
} from '../../tracking/check-rule.ts';
import { buildTrackedObjectKey } from '../choice/check-targets.ts';
import type { ServiceDecisions } from '../choice/choose-services.ts';
import type { CheckServiceMatch } from '../choice/match-checks.ts';
import { reportServiceOfCheck, suggestUpgradeServicesOption } from './check-messages.ts';

interface ReplacedCheckTexts {
  readonly id: string;
  readonly unit: string;
  /** The sentence in the migration report that explains how the check's `weight` line was translated. */
  readonly weight: string;
  readonly where?: string;
  /** The outcome of the `interval` line of a vrrp_script. A sentence alone means that nothing is lost. */
  readonly interval: FateInWords | string;
  /** The sentence that explains what happens when the service fails. */
  readonly failureText: string;
  /** The workaround for users who want systemd to keep managing the service. */
  readonly optOutAdvice: string;
  /** Tells the user how to configure the number of times that a service may fail before Pacemaker moves the VIPs. */
  readonly thresholdAdvice: WorkaroundFields;
}

/**
 * Records for the migration report how each line of a vrrp_script or vrrp_track_process block was translated. It is
 * used when Pacemaker monitors the tested service itself, so that the block is no longer needed.
 */
function explainWhyServiceReplacesCheck(
  definitions: readonly BoundDirective[],
  {
    id,
    unit,
    weight,
    interval,
    where = 'on every node',
    failureText,
    optOutAdvice,
    thresholdAdvice,
  }: ReplacedCheckTexts,
): RuleOutcome[] {
  return definitions.flatMap((definition) =>
    recordHowCheckBlockWasTranslated(definition, {
      fate: 'approximate',
      reason:
        `Pacemaker runs ${unit} ${where}, as the service ${id} of the cluster. ` +
        'It starts, restarts and stops the service, and the check no longer runs.',
      wayOut: optOutAdvice,
      textsByKeyword: {
        script: `The resource ${id} is the service that this line checked.`,
        process: `The resource ${id} is the service that this line checked.`,
        interval,
        weight,
        user: { fate: 'not-needed', reason: 'The systemd unit defines the user of the service.' },
        init_fail: { fate: 'not-needed', reason: 'The cluster starts the service and monitors its state.' },
      },
      rest: { fate: 'approximate', reason: failureText, ...thresholdAdvice },
    }),
  );
}

export const coveredCheck: Rule = {
  name: 'covered-check',
  sentence:
    'a check that only tests a service that the cluster runs as a clone is replaced by a colocation ' +
    'constraint; the score comes from needed-by',
  translateToPacemaker(context) {
    const { serviceChecks, replacedCheckKeys } = context.services;
    const replaced = serviceChecks.filter(({ role }) => role === 'needed-by');
    return [...groupByKey(replaced, buildTrackedObjectKey).values()].map((groups) => ({
      outcomes: [
        ...(replacedCheckKeys.has(buildTrackedObjectKey(groups[0]))
          ? explainWhyCheckIsNoLongerNeeded(groups[0])
          : []),
        ...groups.flatMap(explainThatColocationReplacesTracking),
      ],
      diagnostics: [reportThatCloneReplacesCheck(groups)],
    }));
  },
};

function explainWhyCheckIsNoLongerNeeded(match: CheckServiceMatch): RuleOutcome[] {
  const { service, unit, definitions } = match;
  const id = service.name.value;
  return explainWhyServiceReplacesCheck(definitions, {
    id,
    unit,
    interval: describeMonitorInterval(match),
    weight: 'The score under needed-by in kp2pcm.yaml replaces this weight.',
    optOutAdvice: `If the cluster should not start and stop the service, remove ${id} from kp2pcm.yaml and translate again. The check then only tests the service, as before.`,
    failureText: `A single failed monitor counts as a failure. ${describeRestartPolicy(service)}`,
    thresholdAdvice: needNoActionUnless(
      `another number of failures should move the VIPs. In that case, ${describeHowToSetThreshold(service)}.`,
    ),
  });
}

/**
 * Returns the step that sets how many failures of a cloned service move the VIPs. Other settings depend on the threshold,
 * such as failure-timeout and the rules that move a primary. So only a new plan may change it.
 */
function describeHowToSetThreshold({ name, dependentGroups }: PlacedService): string {
  const id = name.value;
  const caution = dependentGroups.some(({ group }) => group.following)
    ? '. Do not set it with pcs, because the rules that move the primary contain the threshold too'
    : '';
  return `set \`migration-threshold\` in \`meta\` of ${id} in kp2pcm.yaml, and translate again${caution}`;
}

function explainThatColocationReplacesTracking({
  group,
  effects,
  service: { name },
  score,
  weight,
}: CheckServiceMatch): RuleOutcome[] {
  const words = buildDirectiveOutcome(
    score === weight ? 'equivalent' : 'approximate',
    `${group.id} is colocated with ${name.value}-clone, with the score ${score}, as set in kp2pcm.yaml.`,
    'In keepalived.conf, the check has ' +
      `${weight === 'INFINITY' ? 'weight 0, which corresponds to the score INFINITY' : `a weight that corresponds to ${weight}`}. ` +
      `To keep that value, write it under needed-by of ${name.value}.`,
  );
  return effects.flatMap((effect) => recordHowTrackLineWasTranslated(effect, group, words));
}

function reportThatCloneReplacesCheck(
  groups: readonly [CheckServiceMatch, ...CheckServiceMatch[]],
): Diagnostic {
  const [{ name, service, definitions }] = groups;
  const differences = groups.flatMap(({ group, score, weight }) =>
    score === weight
      ? []
      : [` For ${group.source.name}, kp2pcm.yaml has ${score}, but keepalived.conf has ${weight}.`],
  );
  return report(pacemakerFindings.checkCovered, {
    summary: `the service ${service.name.value} of kp2pcm.yaml replaces ${name}`,
    detail: `needed-by sets the score for ${groups.map(({ group }) => group.source.name).join(', ')}, so the check has no effect there.${differences.join('')}`,
    at: definitions[0]?.directive.span,
    help:
      differences.length > 0
        ? 'to keep the weights of keepalived.conf, write them under needed-by'
        : undefined,
  });
}

/**
 * Warns that the notify scripts will no longer run when a service, such as haproxy, fails. Under Keepalived, the failed
 * check triggered them. The migration removes that check, because Pacemaker monitors the service itself.
 */
function warnThatServiceFailureIsNotNotified({ service, group, definitions }: CheckServiceMatch): Diagnostic {
  const name = service.name.value;
  return report(pacemakerFindings.coveredNotTold, {
    summary: `the notify scripts and FIFOs of ${group.source.name} are not notified when ${name} fails`,
    detail: 'They are notified when the resource group moves, but not of FAULT or of a lower priority.',
    at: definitions[0]?.directive.span,
    help: `if they must be notified, make ${name} a clone that ${group.source.name} needs`,
  });
}

export const memberCheck: Rule = {
  name: 'member-check',
  sentence:
    'a check that only tests a service in the same resource group is not used for that group, because the cluster monitors the service',
  translateToPacemaker(context) {
    const { serviceChecks, replacedCheckKeys } = context.services;
    const singleNodeChecks = serviceChecks.filter(({ role }) => role === 'distant');
    const needed = new Set(
      serviceChecks.filter(({ role }) => role === 'needed-by').map(buildTrackedObjectKey),
    );
    return [
      ...serviceChecks
        .filter(({ role }) => role === 'member')
        .map((object) =>
          reportThatServiceResourceReplacesCheck(
            object,
            replacedCheckKeys.has(buildTrackedObjectKey(object)) &&
              !needed.has(buildTrackedObjectKey(object)),
          ),
        ),
      ...singleNodeChecks.map((match) => warnThatTestedServiceRunsOnOneNode(match, context)),
      { diagnostics: reportDeadlockBetweenVrrpInstances(singleNodeChecks) },
    ];
  },
};

/** Returns the instruction for turning a service into a clone in kp2pcm.yaml, so that it runs on every node. */
function explainHowToRunServiceOnAllNodes({
  service: { name, what, found },
  unit,
}: CheckServiceMatch): string {
  if (found)
    return `remove ${unit} from the notify scripts and make it a service in kp2pcm.yaml with \`clone: true\``;
  if (what.kind === 'ganesha')
    return `make the disk of ${name.value} a separate service in kp2pcm.yaml, and give ${name.value} \`agent: systemd:nfs-ganesha\` and \`clone: true\``;
  return what.kind === 'nfs'
    ? `replace the block services.${name.value}.nfs in kp2pcm.yaml with three services: the disk, ` +
        'the exports and the server. Clients then lose their locks at each failover. ' +
        'Give the server `agent: systemd:nfs-server` and `clone: true`'
    : `replace \`follows\` with \`clone: true\` for ${name.value} in kp2pcm.yaml`;
}

/** Describes how often Pacemaker monitors a service, compared with the interval of the check that it replaces. */
function describeMonitorInterval({ service, intervalMs }: CheckServiceMatch): FateInWords | string {
  const id = service.name.value;
  if (service.what.kind === 'nfs')
    return buildDirectiveOutcome(
      'approximate',
      `Pacemaker monitors ${id}-server every 10 s, the usual interval of its agent.`,
      needNoActionUnless(
        `a failure must be noticed sooner. In that case, run \`pcs resource update ${id}-server op monitor interval=5s\`.`,
      ),
    );
  const configured = service.operations.find(
    ({ name, interval }) => name === 'monitor' && interval,
  )?.interval;
  if (configured === undefined || configured === formatInterval(intervalMs))
    return `Pacemaker monitors ${id} at least this often.`;
  return buildDirectiveOutcome(
    'approximate',
    `Pacemaker monitors ${id} every ${configured} instead, as set in kp2pcm.yaml.`,
    needNoActionUnless(
      `a failure must be noticed sooner. In that case, change the monitor operation of ${id} in kp2pcm.yaml, and translate again.`,
    ),
  );
}

function reportThatServiceResourceReplacesCheck(
  match: CheckServiceMatch,
  shouldExplainCheckDefinition: boolean,
): Contribution {
  const { name, service, unit, group, effects, definitions, groupHasNotifyScripts } = match;
  const { name: instance } = group.source;
  const id = service.name.value;
  const failureText =
    `Pacemaker restarts ${id} when it fails, and moves it to another node if it keeps failing. ` +
    'With Keepalived, the check moved the VIPs at once.';
  // Advise the user to set migration-threshold with pcs. Setting it in kp2pcm.yaml would not work for all services,
  // because NFS services have no `meta` key in that file.
  const thresholdAdvice = needNoActionUnless(
    'the first failure should move the VIPs. In that case, ' +
      `run \`pcs resource meta ${service.what.kind === 'nfs' ? `${id}-server` : id} migration-threshold=1\`.`,
  );
  // Work out whether the VIPs go down if no node can run the service. Pacemaker starts the members of a resource group
  // in order, so the VIPs go down only if the service comes before them in the group.
  const { place, what } = service;
  const startsFirst = place.kind === 'follows' && place.start === 'before' && what.kind !== 'ganesha';
  const withoutService = startsFirst ? 'the VIPs are down too' : 'the VIPs stay up without it';
  const entry = buildDirectiveOutcome(
    'approximate',
    `${id} is a member of ${group.id}. ${failureText}`,
    thresholdAdvice,
  );
  return {
    outcomes: [
      ...explainWhyServiceReplacesCheck(shouldExplainCheckDefinition ? definitions : [], {
        id,
        unit,
        weight: `No weight is needed, because ${id} runs on the node that holds the VIPs.`,
        where: `together with the VIPs of ${instance}`,
        interval: describeMonitorInterval(match),
        failureText,
        optOutAdvice: `If ${unit} should run on every node, ${explainHowToRunServiceOnAllNodes(match)}. Add \`needed-by: ${instance}\`, and translate again.`,
        thresholdAdvice,
      }),
      ...effects.flatMap((effect) => recordHowTrackLineWasTranslated(effect, group, entry)),
    ],
    diagnostics: [
      report(pacemakerFindings.checkCovered, {
        summary: `the service ${formatServiceName(service)} replaces ${name}`,
        detail:
          `The check is no longer used for ${instance}, because Pacemaker monitors ${id} itself on the ` +
          `node that holds the VIPs. ${failureText} If no node can run ${id}, ${withoutService}.`,
        at: definitions[0]?.directive.span,
      }),
      ...(groupHasNotifyScripts ? [warnThatServiceFailureIsNotNotified(match)] : []),
    ],
  };
}

function warnThatTestedServiceRunsOnOneNode(match: CheckServiceMatch, context: RuleContext): Contribution {
  const { name, group, effects, service, home, isGuess, definitions } = match;
  const { name: instance } = group.source;
  const [id, place] = [service.name.value, home.source.name];
  const isSameGroup = home === group;
  const isHard = effects.some(({ weight }) => weight === 0);
  const placementText = `${instance} ${isHard ? 'can only run' : 'prefers to run'}`;
  const checkText = `${name} ${isGuess ? 'seems to test' : 'tests'}`;
  const clone = explainHowToRunServiceOnAllNodes(match).replace(/^./, (first) => first.toUpperCase());
  const entry = buildDirectiveOutcome(
    'approximate',
    `This becomes location rules of ${group.id}, as for any check. But ${checkText} ${id}, ` +
      `which runs only where ${place} is active${isSameGroup ? '' : `, so ${placementText} there too`}. ` +
      `With Keepalived, ${id} ran on every node.`,
    `${clone}. List the instances that need it under ` +
      `\`needed-by\`${isSameGroup ? `. Or remove ${name} from ${instance}, because the cluster monitors ${id} itself` : ''}. ` +
      'Then translate again.',
  );
  const deadlockText =
    `The VIPs of ${instance} may only run where ${id} runs, and ${id} only starts where the VIPs are. ` +
    'Neither can therefore move to another node.';
  const advantageText = 'With this weight, the active node always has an advantage over the others.';
  return {
    outcomes: effects.flatMap((effect) => recordHowTrackLineWasTranslated(effect, group, entry)),
    diagnostics: [
      report(pacemakerFindings.checkOfFollowing, {
        summary: `${checkText} ${id} on every node, but that service runs only where ${place} is active`,
        detail: isSameGroup
          ? isHard
            ? deadlockText
            : advantageText
          : `${placementText} where ${place} is active.`,
        at: definitions[0]?.directive.span,
        help: isSameGroup
          ? `remove the check from ${instance}: the cluster monitors ${id} itself`
          : (adviseSyncGroupIfShared(match.unit, instance, context) ??
            `if ${id} should run on every node, make it a clone that both instances need`),
      }),
    ],
  };
}

/**
 * Reports VRRP instances that would deadlock in Pacemaker. For example, A tracks a service that starts only with the
 * VIPs of B, and B tracks a service that starts only with the VIPs of A.
 */
function reportDeadlockBetweenVrrpInstances(singleNodeChecks: readonly CheckServiceMatch[]): Diagnostic[] {
  const waits = singleNodeChecks.flatMap(({ group, home, effects, isGuess }) => {
    const at = effects.find(({ weight }) => weight === 0)?.from[0]?.directive.span;
    return isGuess || !at ? [] : [{ name: group.source.name, value: home.source.name, at }];
  });
  return findDependencyCycles(groupByKey(waits, ({ name }) => name)).map((circle) => {
    const names = circle.map(({ value }) => value);
    return report(companionFindings.waitsInCircle, {
      summary: `${names.join(' and ')} wait for each other’s services`,
      detail:
        'Each instance tracks a service that runs only together with another of these instances, so none would start.',
      at: circle[0]?.at,
      notes: circle
        .slice(1)
        .map(({ value, at }) => ({ text: `this check waits for the service of ${value}`, at })),
      help: 'make the services clones, and list both instances under their needed-by',
    });
  });
}

const name = 'managed-service';

export const managedService: Rule = {
  name,
  sentence:
    'with --manage-services, the service that a check tests becomes a clone, and the check still decides where the VIPs run',
  translateToPacemaker(context) {
    const { all, keptChecks, clonesBesideChecks, serviceChecks } = context.services;
    const clonedServices = all.filter(({ found }) => found?.origin.rule === name);
    const matches = serviceChecks.filter(({ service }) => clonedServices.includes(service));
    return [
      ...clonedServices.flatMap((placed) => translateServiceToResources(placed, context)),
      {
        diagnostics: [
          ...[...groupByKey(matches, buildTrackedObjectKey).values()].map(([match]) =>
            reportServiceOfCheck(match, match.service, context),
          ),
          ...clonesBesideChecks.map(({ check, tested, service }) =>
            reportServiceOfCheck(check, service, context, tested),
          ),
          ...keptChecks.map(reportWhyCheckWasNotReplaced),
          ...suggestUpgradeServicesOption(context),
        ],
      },
    ];
  },
};

function reportWhyCheckWasNotReplaced({
  name: check,
  unit,
  why,
  definitions,
}: ServiceDecisions['keptChecks'][number]): Diagnostic {
  const { detail, help } = {
    taken: {
      detail: `${unit} is already in the plan, because of a notify script or kp2pcm.yaml, and a service can be only one resource.`,
      help: 'the cluster reacts to a failure of that resource itself, so remove the check if it tests nothing else',
    },
    stopped: {
      detail: `A notify script stops ${unit}, or a service that may be the same one. The cluster would treat that as a failure.`,
      help: `no action is needed. ${unit} becomes a service if no notify script starts and stops it`,
    },
    'no-unit': {
      detail: `According to the facts, some node has no unit ${unit}, runs the process outside it, or has another unit than its peers.`,
      help: `run ${unit} through the same systemd unit on every node, and collect again`,
    },
    idle: {
      detail: `According to the facts, the unit ${unit} does not run on every node. The cluster would start it there, where it may be unable to bind to a VIP, or collide with a container.`,
      help: `no action is needed. If ${unit} should run on every node, start it there, and collect again`,
    },
    'never-fails': {
      detail: `According to the facts, systemd monitors no process of ${unit}. The unit stays active after a crash, which only the check notices.`,
      help: `no action is needed. To let the cluster run ${unit}, give it a unit with a main process, and collect again`,
    },
    'restarts-without-end': {
      detail: `According to the facts, systemd restarts ${unit} without end. As a resource, its crash loop on any node could delay every failover by a minute or more.`,
      help: `no action is needed. To let the cluster run ${unit} anyway, name it under checks in kp2pcm.yaml`,
    },
    workloads: {
      detail: `Pacemaker would stop ${unit} on a node in standby, and with it every container, machine or program that it runs there.`,
      help: `no action is needed. If they may all stop, name ${unit} under checks in kp2pcm.yaml`,
    },
    reverse: {
      detail: `With reverse, the VIPs prefer a node on which ${unit} is stopped. The cluster would start it there.`,
      help: 'no action is needed',
    },
    weights: {
      detail: 'An earlier release needed the same weight on all nodes, and an upgrade alone adds no service.',
      help: `to let the cluster run ${unit}, write the output directory once with --upgrade-services`,
    },
  }[why];
  return report(pacemakerFindings.serviceStaysCheck, {
    summary: `${check} stays a check of ${unit}`,
    at: definitions[0]?.directive.span,
    detail,
    help,
  });
}
