import { doubtfulIncludes } from '../../grammar/reader/findings.ts';
import type { Diagnostic } from '../../grammar/source/diagnostic.ts';
import { isIgnoredOrMisreadByKeepalived } from '../keepalived/not-as-written.ts';
import type { FateKind, Plan } from './plan.ts';

/** Counts what keeps a translation from being exact, such as `2 approximate`. The list is empty if it is exact. */
export function listInexactParts({ fates }: Plan, diagnostics: readonly Diagnostic[]): string[] {
  const countOutcomes = (kind: FateKind): number => fates.filter(({ fate }) => fate === kind).length;
  const counts = [
    [countOutcomes('approximate'), 'approximate'],
    [countOutcomes('manual'), 'to be done manually'],
    [countOutcomes('unknown'), 'unknown'],
    [diagnostics.filter(isIgnoredOrMisreadByKeepalived).length, 'not used as written'],
    [
      diagnostics.filter(({ code }) => doubtfulIncludes.has(code)).length,
      'with included files that are missing or uncertain',
    ],
  ] as const;
  return counts.flatMap(([count, text]) => (count > 0 ? `${count} ${text}` : []));
}
