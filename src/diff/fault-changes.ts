import type { Plan } from '../plan/plan.ts';
import { visibleLine } from '../shell/quote-text.ts';

/** Returns a sentence for each fault of Keepalived's failover that the change adds or fixes. The cluster may stay the same. */
export function describeFaultChanges(before: Plan, after: Plan): string[] {
  const onlyIn = (plan: Plan, other: Plan) => {
    const known = new Set(other.faults?.map(({ summary }) => summary));
    return (plan.faults ?? []).map(({ summary }) => summary).filter((summary) => !known.has(summary));
  };
  return [
    ...onlyIn(after, before).map((summary) => `New problem in the Keepalived configuration: ${summary}.`),
    ...onlyIn(before, after).map((summary) => `No longer reported as a problem: ${summary}.`),
  ].map(visibleLine);
}
