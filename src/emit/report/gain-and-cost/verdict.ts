import type { Plan } from '../../../plan/plan.ts';
import { joinWithAnd } from '../../../text/phrases.ts';
import { isMissingInclude } from '../outcomes.ts';
import { listLinesOfAdvice, readAdvice, type ShownAdvice } from './advice-text.ts';
import { listNewAbilities } from './gains.ts';
import { type RiskKind, riskKinds } from './risk-kinds.ts';
import { forbidsMigration, getCodeOfRisk, hasDataBeyondFencing, listRisks, type Risk } from './risks.ts';
import { hasDeclinedFencing, mustStay } from './situation.ts';
import { explainProvisionalVerdict } from './unseen-input.ts';

/** The name of each level of a verdict, with the gravest first. */
export const verdictLevels = {
  stay: 'stay with Keepalived',
  'do-not-migrate-yet': 'do not migrate yet',
  'check-first': 'check before you migrate',
  'little-gain': 'gains almost nothing',
  'worth-it': 'worth it',
} as const;

/** Says whether a cluster should be migrated. */
export interface Verdict {
  readonly level: keyof typeof verdictLevels;
  /** The verdict in words, without an initial capital or a final full stop. */
  readonly text: string;
  /** Says what kp2pcm has not read. Absent if the verdict is not provisional. */
  readonly provisional?: string;
  /** The options that would make the migration worth it. Absent if it is already, or if no option would. */
  readonly advice?: ShownAdvice;
  /** The risks, with the gravest first. One that has the user's reason in `accepted` does not decide the level. */
  readonly risks: readonly {
    readonly kind: RiskKind;
    readonly code: string;
    readonly text: string;
    readonly accepted?: string;
  }[];
}

/** Returns the verdict on a plan. */
export function judgePlan(plan: Plan): Verdict {
  const risks = listRisks(plan);
  // No further file can change the verdict "stay".
  const provisional = mustStay(plan) ? undefined : explainProvisionalVerdict(plan);
  const advice = readAdvice(plan);
  return {
    ...(judgeRisks(risks.filter(isOpen)) ?? judgeGains(plan)),
    ...(provisional !== undefined && { provisional }),
    ...(advice && { advice }),
    risks: risks.map((risk) => ({
      kind: risk.kind,
      code: getCodeOfRisk(risk),
      text: risk.text,
      ...(risk.accepted !== undefined && { accepted: risk.accepted }),
    })),
  };
}

/** Returns a verdict in a few words for a table, such as "worth it (provisional)". */
export function abbreviateVerdict({ level, provisional }: Verdict): string {
  return `${verdictLevels[level]}${provisional === undefined ? '' : ' (provisional)'}`;
}

const isOpen = ({ accepted }: Risk): boolean => accepted === undefined;

/** Lists the risks that the user has not accepted in kp2pcm.yaml. */
export function listOpenRisks(plan: Plan): Risk[] {
  return listRisks(plan).filter(isOpen);
}

/**
 * Lists the codes of the open risks that forbid the migration. Those that preflight checks itself are left out, so that
 * the same script runs once the node is fixed.
 */
export function listCodesThatStopMigration(plan: Plan): string[] {
  const risks = listOpenRisks(plan).filter(({ kind }) => kind !== 'refused-by-preflight');
  return [...new Set(risks.filter(forbidsMigration).map(getCodeOfRisk))];
}

/** Returns one line that says what stops migrate.sh, or no line if nothing does. */
export function announceStopOfMigration(plan: Plan): string[] {
  const codes = listCodesThatStopMigration(plan);
  if (codes.length === 0) return [];
  return [
    `migrate.sh stops until you resolve ${joinWithAnd(codes)}, or accept the risk in kp2pcm.yaml or with its option --accept-risk.`,
  ];
}

/** Returns the verdict on a migration with open risks, such as "do not migrate yet: a failover is lost". */
export function judgeRisks(risks: readonly Risk[]): Pick<Verdict, 'level' | 'text'> | undefined {
  if (risks.length === 0) return undefined;
  const describe = (level: Verdict['level'], reasons: readonly Risk[]): Pick<Verdict, 'level' | 'text'> => {
    const all = new Set(reasons.flatMap(({ kind, phrases }) => phrases ?? riskKinds[kind].phrase));
    return { level, text: `${verdictLevels[level]}: ${joinWithAnd([...all])}` };
  };
  const owners = risks.filter(({ kind }) => kind === 'owned-by-product');
  if (owners.length > 0) return describe('stay', owners);
  // "Data may be at risk" adds nothing to "data is at risk".
  const isCertain = ({ kind }: Risk): boolean => riskKinds[kind].harm === 'certain';
  const certain = new Set(risks.filter(isCertain).map(({ kind }) => riskKinds[kind].stake));
  const named = risks.filter((risk) => isCertain(risk) || !certain.has(riskKinds[risk.kind].stake));
  return describe(risks.some(forbidsMigration) ? 'do-not-migrate-yet' : 'check-first', named);
}

function judgeGains(plan: Plan): Pick<Verdict, 'level' | 'text'> {
  const gains = listNewAbilities(plan).map(({ label }) => label);
  return gains.length > 0
    ? { level: 'worth-it', text: `the migration is worth it if you need what it adds: ${gains.join(', ')}` }
    : { level: 'little-gain', text: 'as configured, the migration gains almost nothing' };
}

/** Returns the first thing that the user should do, without an initial capital or a final full stop. */
export function chooseFirstStep(plan: Plan): string | undefined {
  if (mustStay(plan)) return undefined;
  const risks = listOpenRisks(plan);
  const faultCount = (plan.faults ?? []).length;
  if (plan.nodes.some(({ file }) => file === undefined))
    return 'run kp2pcm with the files of all nodes, because it had to assume the settings of the others';
  if (plan.fates.some(isMissingInclude)) return 'run kp2pcm with the included files that were missing';
  const [gravest] = risks;
  if (gravest?.code) return `resolve the warning ${gravest.code}`;
  if (gravest) return adviseHowToProtectData(plan, gravest);
  if (faultCount === 0) return undefined;
  const codes = new Set(
    plan.warnings?.flatMap(({ code, isExisting, accepted }) =>
      isExisting && accepted === undefined ? code : [],
    ),
  );
  const problems = faultCount === 1 ? 'the existing problem' : `the ${faultCount} existing problems`;
  return `look at ${problems}${codes.size > 0 ? ` (${joinWithAnd([...codes])})` : ''}, which you can fix without a migration`;
}

/** Returns what the user should do about a risk to data that has no warning of its own. */
export function adviseHowToProtectData(plan: Plan, risk: Risk | undefined): string | undefined {
  if (!risk || risk.firstStep) return risk?.firstStep;
  const oneWriter = 'make sure that only one node at a time can write to the data';
  if (plan.cluster.fencing !== 'none') return oneWriter;
  if (hasDataBeyondFencing(plan)) return `${oneWriter}, which needs more than fencing`;
  return hasDeclinedFencing(plan)
    ? `${oneWriter}, because you have decided against fencing`
    : 'decide on fencing to protect the data';
}

/**
 * Returns the lines with which a translation ends on the terminal.
 * @param report Where the user finds MIGRATION.md.
 */
export function formatVerdictAndNextStep(plan: Plan, report: string): string {
  const firstStep = chooseFirstStep(plan);
  const next = firstStep === undefined ? '' : `, and then ${firstStep}`;
  const verdict = judgePlan(plan);
  const lines = [
    ...listLinesOfVerdict(verdict),
    ...announceStopOfMigration(plan),
    ...(verdict.advice ? listLinesOfAdvice(verdict.advice, ['Its report has the gains and costs.']) : []),
  ];
  return `${lines.join('\n')}\nNext: read ${report}${next}\n`;
}

/** Returns one line with the verdict, and a second one if it is provisional. */
export function listLinesOfVerdict({ text, provisional }: Verdict): string[] {
  return [
    `Verdict: ${text}.`,
    ...(provisional === undefined ? [] : [`This verdict is provisional. ${provisional}`]),
  ];
}
