import { judgePlan, type Verdict } from '../emit/report/gain-and-cost/verdict.ts';
import type { Plan } from '../plan/plan.ts';
import { escapeToSingleLine } from '../shell/quote-text.ts';

/** Returns sentences about a changed verdict, and about the warnings that kp2pcm.yaml did not accept before. */
export function describeVerdictChanges(before: Plan, after: Plan): string[] {
  // Releases before 0.5.0 gave no verdict, and did not store what was accepted.
  if (!before.warnings && !before.unreadScripts) return [];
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

/** Returns what a verdict rests on: the input that was not read, and each risk. */
export function explainVerdict({ provisional, risks }: Verdict): string[] {
  return [
    ...(provisional === undefined ? [] : [`This verdict is provisional. ${provisional}`]),
    ...risks.map(
      ({ code, text, accepted }) => `${accepted === undefined ? 'Risk' : 'Accepted risk'} (${code}): ${text}`,
    ),
  ].map(escapeToSingleLine);
}
