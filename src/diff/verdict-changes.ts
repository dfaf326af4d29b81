import { judgePlan, type Verdict } from '../emit/report/gain-and-cost/verdict.ts';
import type { Plan } from '../plan/plan.ts';
import { escapeToSingleLine } from '../shell/quote-text.ts';
import { endSentence } from '../text/phrases.ts';

/** Returns sentences about a changed verdict, and about the warnings that kp2pcm.yaml did not accept before. */
export function describeVerdictChanges(before: Plan, after: Plan): string[] {
  if (before.unrecorded === 'warnings') return [];
  const [oldText, text] = [judgePlan(before).text, judgePlan(after).text];
  const known = new Set(describeAcceptedWarnings(before));
  return [
    ...(oldText === text ? [] : [`The verdict changes from “${oldText}” to “${text}”.`]),
    ...describeAcceptedWarnings(after).filter((sentence) => !known.has(sentence)),
  ];
}

export function describeAcceptedWarnings({ warnings = [] }: Plan): string[] {
  return warnings.flatMap(({ code, summary, accepted }) =>
    accepted === undefined
      ? []
      : escapeToSingleLine(`kp2pcm.yaml accepts ${code} (${summary}). Reason: ${accepted}`),
  );
}

export function hasOpenRisk({ risks }: Verdict): boolean {
  return risks.some(({ accepted }) => accepted === undefined);
}

/** True if a reviewer must decide on the migration: for the first time, or again because its risks have changed. */
export function needsDecision(verdict: Verdict, earlierPlan: Plan | undefined): boolean {
  return !earlierPlan || (hasOpenRisk(verdict) && judgePlan(earlierPlan).text !== verdict.text);
}

/**
 * Compares the problems that kp2pcm found in the old and in the new keepalived.conf. Returns one sentence for each
 * problem that is new or has been fixed.
 */
export function describeChangedFaults(before: Plan, after: Plan): string[] {
  const listProblemsOnlyIn = (plan: Plan, other: Plan) => {
    const otherPlanProblems = new Set(other.faults?.map(({ summary }) => summary));
    return (plan.faults ?? [])
      .map(({ summary }) => summary)
      .filter((summary) => !otherPlanProblems.has(summary));
  };
  return [
    ...listProblemsOnlyIn(after, before).map(
      (summary) => `New problem in the Keepalived configuration: ${endSentence(summary)}`,
    ),
    ...listProblemsOnlyIn(before, after).map(
      (summary) => `No longer reported as a problem: ${endSentence(summary)}`,
    ),
  ].map(escapeToSingleLine);
}
