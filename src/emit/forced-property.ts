import type { Property } from '../plan/plan.ts';

/** pcs knows no milliseconds, and takes such a property only with --force. */
export function needsForce({ value }: Property): boolean {
  return /^\d+ms$/.test(value);
}
