import type { Plan } from '../../../plan/plan.ts';
import { joinWithAnd } from '../../../text/phrases.ts';
import { isMissingInclude } from '../outcomes.ts';
import { listNewAbilities } from './gains.ts';
import { hasDataBeyondFencing, listRisks, type Risk } from './risks.ts';
import { hasDeclinedFencing } from './situation.ts';

/** Lists the risks that the user has not accepted in kp2pcm.yaml. */
export function listOpenRisks(plan: Plan): Risk[] {
  return listRisks(plan).filter(({ isAccepted }) => !isAccepted);
}

/** Returns the verdict on a migration with open risks, such as "do not migrate yet: a failover is lost". */
export function judgeRisks(risks: readonly Risk[]): string | undefined {
  const kinds = new Set<string>(risks.map(({ kind }) => kind));
  if (kinds.size === 0) return undefined;
  // "Data may be at risk" adds nothing to "data is at risk".
  const stakes = [...kinds].filter(
    (kind) => !kind.includes(' may be ') || !kinds.has(kind.replace(' may be ', ' is ')),
  );
  const isWorse = risks.some(({ kind, isNew }) => isNew && !/ may be |differently/.test(kind));
  return `${isWorse ? 'do not migrate yet' : 'check before you migrate'}: ${joinWithAnd(stakes)}`;
}

/** Returns the first thing that the user should do, without an initial capital or a final full stop. */
export function chooseFirstStep(plan: Plan): string | undefined {
  const risks = listOpenRisks(plan);
  const faultCount = (plan.faults ?? []).length;
  if (plan.nodes.some(({ file }) => file === undefined))
    return 'run kp2pcm with the files of all nodes, because it had to assume the settings of the others';
  if (plan.fates.some(isMissingInclude)) return 'run kp2pcm with the included files that were missing';
  const [gravest] = risks;
  if (gravest?.code) return `resolve the warning ${gravest.code}`;
  if (gravest) return chooseStepForData(plan, gravest);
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
export function chooseStepForData(plan: Plan, risk: Risk | undefined): string | undefined {
  if (!risk || risk.firstStep) return risk?.firstStep;
  const oneWriter = 'make sure that only one node at a time can write to the data';
  if (plan.cluster.fencing !== 'none') return oneWriter;
  if (hasDataBeyondFencing(plan)) return `${oneWriter}, which needs more than fencing`;
  return hasDeclinedFencing(plan)
    ? `${oneWriter}, because you have decided against fencing`
    : 'decide on fencing to protect the data';
}

/**
 * Returns the lines with which a translation ends on the terminal. They contain no text of the configuration.
 * @param report Where the user finds MIGRATION.md.
 */
export function formatVerdictAndNextStep(plan: Plan, report: string): string {
  const gains = listNewAbilities(plan).map(({ label }) => label);
  const verdict =
    judgeRisks(listOpenRisks(plan)) ??
    (gains.length > 0
      ? `the migration is worth it if you need what it adds: ${gains.join(', ')}`
      : 'as configured, the migration gains almost nothing');
  const firstStep = chooseFirstStep(plan);
  const next = firstStep === undefined ? '' : `, and then ${firstStep}`;
  return `Verdict: ${verdict}.\nNext: read ${report}${next}\n`;
}
