import { parserFindings } from '../../grammar/reader/findings.ts';
import { type Diagnostic, hasErrors } from '../../grammar/source/diagnostic.ts';
import { buildVrrpElectionModels } from '../cluster/election-groups.ts';
import { clusterFindings } from '../cluster/findings.ts';
import { mergeNodeConfigurations } from '../cluster/join.ts';
import { findAcceptedWarnings } from '../companion/accepted.ts';
import type { AcceptedMessage } from '../companion/companion.ts';
import { finalizeMigrationPlan } from '../emit/commands/finalize-plan.ts';
import { buildConfigDocument, type ConfigDocument } from '../emit/config-document.ts';
import { draftCompanion } from '../emit/drafts/companion.ts';
import { assumeToolsArePrepared } from '../emit/report/gain-and-cost/advice-text.ts';
import {
  warnOfRisks,
  warnOfRisksOfNodes,
  warnOfUnreadScripts,
} from '../emit/report/gain-and-cost/risk-messages.ts';
import { listRisks } from '../emit/report/gain-and-cost/risks.ts';
import { mustStay } from '../emit/report/gain-and-cost/situation.ts';
import { mergeAssumedSettings } from '../keepalived/assumed-settings.ts';
import type { ElectionGroup } from '../keepalived/election.ts';
import type { NodeConfiguration } from '../keepalived/node-configuration.ts';
import { readNodeConfigurations, sortAndDeduplicateDiagnostics } from '../keepalived/read-nodes.ts';
import { findWordsWithPasswords, maskCommandsInMessages } from '../keepalived/shown-source.ts';
import { rootCauseCodes } from '../keepalived/words/one-mistake-one-message.ts';
import { buildPlan } from '../mapping/build-plan.ts';
import { pacemakerFindings } from '../mapping/findings.ts';
import { omitElectionAdviceWithoutEffect } from '../mapping/placement/election-advice.ts';
import { addParametersFromFacts } from '../mapping/replication/collected-parameters.ts';
import { reportChecksThatFailOnStandby } from '../mapping/script-services/outcomes/standby-checks.ts';
import { warnOfWeakWeights } from '../mapping/services/weak-weights.ts';
import { warnOfObstacles } from '../obstacles/obstacles.ts';
import { listStepsForJobs } from '../obstacles/outside-controls.ts';
import { getResourceLookupTables, isCommandParameter } from '../plan/contents.ts';
import { listExistingKeepalivedProblems, mergeDuplicateKeepalivedProblems } from '../plan/failover-faults.ts';
import { listInexactParts } from '../plan/inexact-translation.ts';
import type { Plan } from '../plan/plan.ts';
import { applyStandbyChecksToElections } from '../plan/standby-scripts.ts';
import { addWarningsToPlan } from '../plan/warnings.ts';
import { adjustVrrpSimulationToMatchPacemaker } from '../verify/deviations.ts';
import { findAdvice } from './advice.ts';
import { listCommandsWithSecrets, reportSecretsOfCommands } from './commands-with-secrets.ts';
import type { TranslateInput, Translation } from './input-and-result.ts';
import { refuseMasksInPlan } from './masks-in-plan.ts';
import { addScriptCopies } from './script-copies.ts';
import { warnIfHostsFormSeveralClusters } from './several-clusters.ts';
import { refuseUnreadableScriptText } from './unreadable-script-text.ts';

/**
 * Runs the whole translation: it reads and parses the files of each node, joins them into a cluster, and builds the
 * plan.
 * Bad input never causes an exception. Errors are returned as diagnostics, and the plan is then absent.
 */
export function translate(input: TranslateInput): Translation {
  const [translation, findItsAdvice] = translateAndDeferAdvice(input);
  const { plan } = translation;
  const advice = findItsAdvice?.();
  return plan && advice ? { ...translation, plan: { ...plan, advice } } : translation;
}

/** The search for an advice translates up to four more times, so a caller that needs none can leave it out. */
export function translateAndDeferAdvice(
  input: TranslateInput,
): readonly [Translation, (() => Plan['advice'])?] {
  const read = readNodeConfigurations(input);
  const translation = translateConfigurations(input, read);
  if (!translation.plan) return [translation];
  const plan = addScriptCopies(translation.plan, read.readings);
  if (mustStay(plan)) return [{ ...translation, plan }];
  const namesServices = read.configurations.some(
    ({ analysedScripts = [], notifiedUnits = [] }) =>
      notifiedUnits.length > 0 || analysedScripts.some(({ services }) => services.length > 0),
  );
  const findItsAdvice = (): Plan['advice'] =>
    findAdvice(assumeToolsArePrepared(plan), input, namesServices || plan.offers !== undefined, (options) => {
      const advised = translateConfigurations({ ...input, options }, read).plan;
      return advised && assumeToolsArePrepared(advised);
    });
  return [{ ...translation, plan }, findItsAdvice];
}

/** Runs the stages after the reading. No option that an advice can have changes how the files are read. */
function translateConfigurations(
  input: TranslateInput,
  {
    readings,
    configurations,
    readerLines,
    unread,
    diagnostics,
    sources,
  }: ReturnType<typeof readNodeConfigurations>,
): Translation {
  const { nodes, options } = input;
  // If a file was read only in part, report only the read errors. Other messages about that file would be misleading.
  if (hasErrors(unread)) return { diagnostics: sortAndDeduplicateDiagnostics(unread), sources };
  const cluster = mergeNodeConfigurations(nodes, configurations);
  // Check whether the hosts look like several separate clusters. That warning is listed first, because such a mistake
  // causes most other messages.
  const clusterWarnings = warnIfHostsFormSeveralClusters(nodes, configurations);
  const completed = addParametersFromFacts(options, cluster.value);
  const planned = buildPlan(cluster.value, readerLines, completed.value);
  const body = planned.value && {
    ...planned.value,
    assumedSettings: [...mergeAssumedSettings(readings), ...(planned.value.assumedSettings ?? [])],
    ...listCommandsWithSecrets(planned.value, readings),
  };
  // The plan has its own KP202 if it keeps stored scores.
  const isAboutPeers = ({ code }: Diagnostic): boolean => code === clusterFindings.peersUnknown.code;
  const planMessages = [
    ...cluster.diagnostics.filter((one) => !isAboutPeers(one) || !planned.diagnostics.some(isAboutPeers)),
    ...completed.diagnostics,
    ...planned.diagnostics,
    ...refuseMasksInPlan(body),
    ...(body ? reportSecretsOfCommands(body, readings) : []),
    ...(body ? refuseUnreadableScriptText(body, readings) : []),
  ];
  if (body && !hasErrors([...diagnostics, ...planMessages])) {
    const elections = applyStandbyChecksToElections(
      buildVrrpElectionModels(cluster.value),
      body.keepalivedStops,
    );
    const plan = finalizeMigrationPlan(body, options.pcs, options.earlierPlan);
    const translation = { plan, diagnostics: planMessages };
    const toPacemakerElection = (group: ElectionGroup) =>
      adjustVrrpSimulationToMatchPacemaker(group, translation);
    const all = [
      ...omitElectionAdviceWithoutEffect([...diagnostics, ...planMessages], cluster.value, options.companion),
      ...warnOfWeakWeights(plan, cluster.value, elections, toPacemakerElection),
      ...reportChecksThatFailOnStandby(elections, toPacemakerElection, plan, cluster.value),
      ...warnOfObstacles(readings, sources, plan, options),
    ];
    const messages = maskCommandsInMessages(
      mergeDuplicateKeepalivedProblems(sortAndDeduplicateDiagnostics(all)),
      configurations,
    );
    const reviewed = addFindingsToPlan(plan, messages, input, configurations);
    const result = addAcceptedRisks(reviewed, [...clusterWarnings, ...messages], options.companion?.accepted);
    return { ...result, elections, sources };
  }
  // The translation has failed. Drop the warnings about the cluster and its migration plan, because no plan will be
  // written.
  const errors = planMessages.filter(isError);
  return {
    diagnostics: [
      ...clusterWarnings,
      ...sortAndDeduplicateDiagnostics([...diagnostics, ...refineErrorAboutMissingVips(errors, diagnostics)]),
    ],
    sources,
  };
}

/**
 * Adds a warning for each risk without one and each unread script that kp2pcm.yaml accepts. The others get none, because
 * a command that passes `--fail-on warning` in earlier releases must still pass.
 */
function addAcceptedRisks(
  plan: Plan,
  diagnostics: readonly Diagnostic[],
  accepted: readonly AcceptedMessage[] | undefined,
): Pick<Translation, 'plan' | 'diagnostics'> {
  if (!accepted) return { plan, diagnostics };
  const all = [...warnOfRisks(listRisks(plan)), ...warnOfUnreadScripts(plan), ...warnOfRisksOfNodes(plan)];
  const entries = findAcceptedWarnings(all, accepted);
  const risks = all.filter((risk) => entries.has(risk));
  return { plan: addWarningsToPlan(plan, risks, accepted), diagnostics: [...diagnostics, ...risks] };
}

/** Adds what MIGRATION.md needs beside the cluster: existing problems, warnings, tasks, and the words to mask. */
function addFindingsToPlan(
  plan: Plan,
  messages: readonly Diagnostic[],
  { nodes, options }: TranslateInput,
  configurations: readonly NodeConfiguration[],
): Plan {
  const accepted = options.companion?.accepted;
  const entries = findAcceptedWarnings(messages, accepted);
  const faults = listExistingKeepalivedProblems(messages.filter((diagnostic) => !entries.has(diagnostic)));
  // On the terminal, this warning names the files as they were typed. The plan must not depend on the working directory.
  const clusterWarnings = warnIfHostsFormSeveralClusters(
    nodes.map(({ givenAs: _, ...node }) => node),
    configurations,
  );
  const commands = getResourceLookupTables(plan).primitives.flatMap(({ agent, attributes }) =>
    Object.entries(attributes).flatMap(([name, value]) =>
      agent.startsWith('ocf:kp2pcm:') && isCommandParameter(name) ? value : [],
    ),
  );
  const maskedWords = findWordsWithPasswords(commands, configurations);
  const inexact = listInexactParts(plan, messages);
  return addWarningsToPlan(
    {
      ...plan,
      manualSteps: [...plan.manualSteps, ...listStepsForJobs(configurations)],
      ...(faults.length > 0 && { faults }),
      ...(inexact.length > 0 && { inexact }),
      ...(maskedWords.length > 0 && { maskedWords }),
    },
    [...clusterWarnings, ...messages],
    accepted,
  );
}

/** The result of reading each node's keepalived.conf without translating it to Pacemaker. */
export interface Description extends Pick<Translation, 'diagnostics' | 'sources'> {
  /** The parsed configurations of all nodes. Absent if reading them gave an error. */
  readonly document?: ConfigDocument;
}

/**
 * Reads the configuration of each node without translating it. The nodes are not compared, and they need no
 * vrrp_instance.
 */
export function describeNodes(input: TranslateInput): Description {
  const { readings, unread, diagnostics, sources } = readNodeConfigurations(input);
  if (hasErrors(unread)) return { diagnostics: sortAndDeduplicateDiagnostics(unread), sources };
  const all = sortAndDeduplicateDiagnostics(diagnostics);
  if (hasErrors(all)) return { diagnostics: all, sources };
  const described = readings.flatMap(({ configuration, ...nodeResult }) =>
    configuration
      ? {
          configuration,
          diagnostics: sortAndDeduplicateDiagnostics([...nodeResult.unread, ...nodeResult.diagnostics]),
        }
      : [],
  );
  return { document: buildConfigDocument(described), diagnostics: all, sources };
}

/**
 * Points the error "the configuration has no VIPs" at the line that probably caused it. For example, a block that is
 * not closed can hide the VIPs from the parser.
 */
function refineErrorAboutMissingVips(
  errors: readonly Diagnostic[],
  diagnostics: readonly Diagnostic[],
): Diagnostic[] {
  const isStrayBrace = ({ code }: Diagnostic) => code === parserFindings.strayClose.code;
  const cause = diagnostics.find(
    (diagnostic) => rootCauseCodes.has(diagnostic.code) || isStrayBrace(diagnostic),
  );
  return errors.flatMap((error) => {
    if (!cause?.at || error.code !== pacemakerFindings.noAddresses.code) return error;
    // Drop the error about missing VIPs if an extra closing brace caused it. Another message already reports the brace.
    return isStrayBrace(cause) ? [] : { ...error, at: cause.at };
  });
}

const isError = ({ severity }: Diagnostic) => severity === 'error';

/** A draft of kp2pcm.yaml. */
export interface Draft extends Pick<Translation, 'diagnostics' | 'sources'> {
  /** The text of the drafted kp2pcm.yaml. Absent if the Keepalived configurations have an error. */
  readonly text?: string;
}

/** Reads the configurations and returns a draft of kp2pcm.yaml for their cluster. */
export function initCompanion(input: TranslateInput): Draft {
  const { configurations, readerLines, unread, diagnostics, sources } = readNodeConfigurations(input);
  if (hasErrors(unread))
    return { diagnostics: sortAndDeduplicateDiagnostics(unread).filter(isError), sources };
  const cluster = mergeNodeConfigurations(input.nodes, configurations);
  // `kp2pcm init` only drafts kp2pcm.yaml, so it reports the errors in keepalived.conf but not the warnings.
  const errors = sortAndDeduplicateDiagnostics([...diagnostics, ...cluster.diagnostics]).filter(isError);
  if (errors.length > 0) return { diagnostics: errors, sources };
  const { value: plan } = buildPlan(cluster.value, readerLines, input.options);
  return {
    text: draftCompanion(cluster.value, plan?.cluster),
    diagnostics: warnIfHostsFormSeveralClusters(input.nodes, configurations),
    sources,
  };
}
