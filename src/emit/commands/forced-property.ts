import type { Property } from '../../plan/plan.ts';

/** True if pcs accepts the property only with --force, which is the case for a duration in milliseconds. */
export function needsPcsForceOption({ value }: Property): boolean {
  return /^\d+ms$/.test(value);
}
