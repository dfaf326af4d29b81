import { type FateInWords, type FateKind, needsWorkaround } from './plan.ts';

/** What the administrator can do about a line that is not translated exactly. */
export interface WorkaroundFields {
  readonly wayOut: string;
  /** True if the workaround is only for a special need. It then stands in RUNBOOK.md instead of MIGRATION.md. */
  readonly isOptional?: true;
}

/** A text alone is a workaround that is not optional. */
export type Workaround = string | WorkaroundFields;

export function toWorkaroundFields(workaround: Workaround): WorkaroundFields {
  if (typeof workaround === 'string') return { wayOut: workaround };
  const { wayOut, isOptional } = workaround;
  return { wayOut, ...(isOptional && { isOptional }) };
}

/** Creates an optional workaround. The text names the special need, and then says what to do. */
export const needNoActionUnless = (text: string): WorkaroundFields => ({
  wayOut: `No action is needed unless ${text}`,
  isOptional: true,
});

/**
 * Builds the record that says how well a line of keepalived.conf was translated, and why. The workaround for the user
 * is included only if the line was approximated or needs manual work.
 */
export function buildDirectiveOutcome(
  outcome: FateKind,
  reason: string,
  workaround: Workaround,
): FateInWords {
  return needsWorkaround(outcome)
    ? { fate: outcome, reason, ...toWorkaroundFields(workaround) }
    : { fate: outcome, reason };
}

/** Joins the workarounds for several losses of one line. The result is optional only if all of them are. */
export function joinWorkarounds(workarounds: readonly Workaround[]): WorkaroundFields {
  const all = workarounds.map(toWorkaroundFields);
  return {
    wayOut: [...new Set(all.map(({ wayOut }) => wayOut))].join(' '),
    ...(all.every(({ isOptional }) => isOptional) && { isOptional: true }),
  };
}
