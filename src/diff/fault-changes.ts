import type { Plan } from '../plan/plan.ts';
import { escapeToSingleLine } from '../shell/quote-text.ts';

/**
 * Compares the problems that kp2pcm found in the old and in the new keepalived.conf. Returns one sentence for each
 * problem that is new or has been fixed.
 */
export function describeNewAndFixedConfigProblems(before: Plan, after: Plan): string[] {
  const listProblemsOnlyIn = (plan: Plan, other: Plan) => {
    const otherPlanProblems = new Set(other.faults?.map(({ summary }) => summary));
    return (plan.faults ?? [])
      .map(({ summary }) => summary)
      .filter((summary) => !otherPlanProblems.has(summary));
  };
  return [
    ...listProblemsOnlyIn(after, before).map(
      (summary) => `New problem in the Keepalived configuration: ${summary}.`,
    ),
    ...listProblemsOnlyIn(before, after).map((summary) => `No longer reported as a problem: ${summary}.`),
  ].map(escapeToSingleLine);
}
