// This file finds the options that would make a migration worth it. It translates with them, so that the advice never
// promises more than the user gets.

import { nodeNameOfDirectory, nodeNameOfFile } from '../cluster/node-name.ts';
import { listLossesOfAvailability } from '../emit/report/gain-and-cost/costs.ts';
import { listNewAbilities } from '../emit/report/gain-and-cost/gains.ts';
import { listOptionsAgainstSplitBrain } from '../emit/report/gain-and-cost/options.ts';
import type { Point } from '../emit/report/gain-and-cost/point.ts';
import { negligibleMs } from '../emit/report/gain-and-cost/point.ts';
import { judgePlan, listOpenRisks } from '../emit/report/gain-and-cost/verdict.ts';
import type { NodeInput } from '../keepalived/node-input.ts';
import { quorumDeviceFindings } from '../mapping/cluster-settings/quorum-device-findings.ts';
import { scriptFindings } from '../mapping/script-services/outcomes/script-findings.ts';
import { type Advice, thirdMachine } from '../plan/advice.ts';
import { buildDefaultClusterName } from '../plan/cluster-name.ts';
import { getResourceLookupTables, profileOf } from '../plan/contents.ts';
import { estimateFailoverWithFencingDelayMs } from '../plan/downtime-by-event.ts';
import { formatSeconds } from '../plan/failover-time.ts';
import type { Plan, PlanWarning } from '../plan/plan.ts';
import type { TranslateOptions } from '../plan/translate-options.ts';
import { quoteText } from '../shell/quote-text.ts';
import type { TranslateInput } from './input-and-result.ts';

interface Candidate {
  readonly words: readonly string[];
  readonly options: TranslateOptions;
  /** The user's need that these options meet. */
  readonly need: string;
  /** True if a plan with these options has what they are for. */
  readonly hasEffect: (plan: Plan) => boolean;
}

/**
 * Returns the best options that make the verdict "worth it" without a new warning. If they remove a risk, a warning
 * about dropped commands is the lesser harm, and becomes one of their costs. Otherwise a pair with a database gets the
 * quorum device, if that shortens its failover.
 * @param mayHaveServices False if no script names a service, which saves a translation.
 * @param translateWith Translates the same files with other options.
 */
export function findAdvice(
  plan: Plan,
  input: TranslateInput,
  mayHaveServices: boolean,
  translateWith: (options: TranslateOptions) => Plan | undefined,
): Advice | undefined {
  const tryOptions = (added: readonly TranslateOptions[]): Plan | undefined =>
    // The user will write the same output directory again, so this plan is the earlier one.
    translateWith(Object.assign({ ...input.options, earlierPlan: plan }, ...added));
  const candidates =
    judgePlan(plan).level === 'worth-it'
      ? []
      : [...proposeQuorum(plan), ...(mayHaveServices ? proposeServices(plan, input.options) : [])];
  const attempts = [...(candidates.length > 1 ? [candidates] : []), ...candidates.map((one) => [one])];
  for (const attempt of attempts) {
    const advised = tryOptions(attempt.map(({ options }) => options));
    if (!advised || judgePlan(advised).level !== 'worth-it') continue;
    const warnings = listNewWarnings(plan, advised);
    const isTolerable = listOpenRisks(plan).length > 0 && warnings.every(namesDroppedCommands);
    if (warnings.length > 0 && !isTolerable) continue;
    if (!attempt.every(({ hasEffect }) => hasEffect(advised))) continue;
    return {
      ...describeOptions(
        attempt.flatMap(({ words }) => words),
        plan,
        advised,
        input,
      ),
      benefit: `the migration is worth it if you need ${attempt.map(({ need }) => need).join(' or ')}`,
      gains: listNewAbilities(advised).map(({ text }) => text),
    };
  }
  if (!plan.followed || plan.nodes.length !== 2 || plan.cluster.quorumDevice) return undefined;
  // Two nodes without a device must delay their fencing, so that they do not fence each other.
  const advised = tryOptions([deviceOptions]);
  const [beforeMs = 0, afterMs = Infinity] = [plan, advised].map(
    (one) => one && estimateFailoverWithFencingDelayMs(one),
  );
  if (!advised || afterMs + negligibleMs > beforeMs || listNewWarnings(plan, advised).length > 0)
    return undefined;
  return {
    ...describeOptions(deviceWords, plan, advised, input),
    benefit: 'a dead primary is replaced sooner',
    gains: [
      `The death of the primary costs up to ${formatSeconds(afterMs)} instead of ${formatSeconds(beforeMs)}, plus the time of the fencing device.`,
    ],
  };
}

function describeOptions(words: readonly string[], plan: Plan, advised: Plan, input: TranslateInput) {
  const known = new Set(listLossesOfAvailability(plan).map(identifyCost));
  return {
    options: words,
    command: formatAdvisedCommand(listOptionsOfPlan(plan, input), words, listFileArguments(input.nodes)),
    costs: [
      ...listNewWarnings(plan, advised).map(({ summary, code }) => `${summary} (${code}).`),
      ...advised.manualSteps.flatMap(({ kind, instruction }) =>
        kind === 'failback' && !plan.manualSteps.some((step) => step.kind === kind) ? instruction : [],
      ),
      ...listLossesOfAvailability(advised).flatMap((cost) =>
        known.has(identifyCost(cost)) ? [] : cost.text,
      ),
    ],
  };
}

/**
 * Returns the command for an advice. The plan and the terminal differ only in how they name the files.
 * @param given The options so far, each as one word such as `--quorum=ignore`.
 */
export function formatAdvisedCommand(
  given: readonly string[],
  advised: readonly string[],
  files: readonly string[],
  output = 'migration',
): string {
  const kept = given.filter((option) => !advised.includes(option.replace(/=.*/s, '')));
  const separator = files.some((file) => /^-./.test(file)) ? ['--'] : [];
  return ['kp2pcm', ...kept, ...advised, '-o', output, ...separator, ...files].map(quoteText).join(' ');
}

/** One cost can have several wordings. But the label of a need for nodes omits the services that stop with the VIPs. */
const identifyCost = ({ kind, label, text }: Point): string =>
  kind === 'needs-majority' || kind === 'needs-both-nodes' ? text : label;

const deviceWords = ['--quorum-device', thirdMachine];
const deviceOptions: TranslateOptions = { quorumDevice: thirdMachine };

function proposeQuorum(plan: Plan): Candidate[] {
  const names = listOptionsAgainstSplitBrain(plan).map(({ option }) => option?.[0]);
  const hasEffect = (advised: Plan) => listNewAbilities(advised).some(({ kind }) => kind === 'quorum');
  const need = 'protection from split brain';
  if (names.includes('--quorum'))
    return [{ words: ['--quorum', 'stop'], options: { quorum: 'stop' }, need, hasEffect }];
  return names.includes('--quorum-device')
    ? [{ words: deviceWords, options: deviceOptions, need, hasEffect }]
    : [];
}

function proposeServices(plan: Plan, { manageServices }: TranslateOptions): Candidate[] {
  if (listOpenRisks(plan).length === 0) return [];
  // A database with a manager of its own needs no second one.
  if (plan.databases?.some(({ manager, isGalera }) => manager ?? isGalera)) return [];
  const words = [
    ...(manageServices ? [] : ['--manage-services']),
    ...(plan.heldBackChecks?.length ? ['--upgrade-services'] : []),
  ];
  const countServices = (one: Plan): number => getResourceLookupTables(one).services.length;
  // The checks fail over as well without the option, and no start or stop holds them up.
  const hasEffect = (advised: Plan) =>
    countServices(advised) > countServices(plan) &&
    listOpenRisks(advised).length < listOpenRisks(plan).length;
  const need = 'a cluster that recovers your service';
  return words.length > 0
    ? [{ words, options: { manageServices: true, upgradeServices: true }, need, hasEffect }]
    : [];
}

const namesDroppedCommands = ({ code }: PlanWarning): boolean =>
  code === scriptFindings.replacedCheckLosesCommands.code;

function listNewWarnings(plan: Plan, advised: Plan): PlanWarning[] {
  // The user will replace the placeholder for the third machine.
  const listOpen = ({ warnings = [] }: Plan): PlanWarning[] =>
    warnings.filter(
      ({ code, accepted }) => accepted === undefined && code !== quorumDeviceFindings.placeholderHost.code,
    );
  // Other warnings may only change their wording with the options.
  const identify = (warning: PlanWarning): string =>
    namesDroppedCommands(warning) ? warning.summary : warning.code;
  const known = listOpen(plan).map(identify);
  return listOpen(advised).filter((warning) => {
    const index = known.indexOf(identify(warning));
    if (index >= 0) known.splice(index, 1);
    return index < 0;
  });
}

/**
 * Returns the options with which a plan was made. Those that an output directory remembers are taken from the plan, so
 * that the result is the same whether or not the user has repeated them.
 */
function listOptionsOfPlan(plan: Plan, { options }: TranslateInput): string[] {
  const { companion } = options;
  const { name } = plan.cluster;
  const isFast = profileOf(plan) === 'fast';
  const holders = new Set(plan.instances.flatMap(({ nodes }) => nodes.map(({ node }) => node)));
  const values = {
    keepalived: options.keepalived ?? (options.ignoreReleaseInFacts && plan.isCollected ? '2.2' : undefined),
    companion: companion?.file === 'kp2pcm.yaml' ? undefined : companion?.file,
    'cluster-name':
      name === (companion?.cluster.name?.value ?? buildDefaultClusterName(plan.nodes)) ? undefined : name,
    agents: isFast ? 'fast' : undefined,
    quorum: options.quorum,
    'quorum-device': options.quorumDevice,
    fencing: options.fencing,
    lvs: options.lvs === 'ldirectord' ? options.lvs : undefined,
    vmac: options.vmac === 'macvlan' ? options.vmac : undefined,
    bystander:
      plan.nodes.flatMap((node) => (node.file && !holders.has(node.name) ? node.name : [])).join() ||
      undefined,
  };
  return [
    ...Object.entries(values).flatMap(([flag, value]) => (value === undefined ? [] : `--${flag}=${value}`)),
    ...(options.ignoresCompanion ? ['--no-companion'] : []),
    ...(options.manageServices ? ['--manage-services'] : []),
  ];
}

function listFileArguments(nodes: readonly NodeInput[]): string[] {
  return nodes.map(({ name, path, named }) => {
    // A name in angle brackets stands for a pipe.
    const file = /^<|^-$/.test(path) ? '-' : path.replace(/(?<=.\/)etc\/keepalived\/keepalived\.conf$/, '');
    const impliedName =
      nodes.length > 1 ? (nodeNameOfFile(path) ?? nodeNameOfDirectory(`/${path}`)) : undefined;
    if (named && name !== impliedName) return `${name}=${file}`;
    return file.includes('=') ? `./${file}` : file;
  });
}
