import type { Origin } from './plan.ts';

/** The rule that makes a node wait for the others when its link returns. */
export const returningLinkRule = 'returning-link';

/** True for the clone and the constraints of that wait. They delay a move, but decide nothing about where a group runs. */
export const isPartOfLinkWait = ({ origin }: { readonly origin: Origin }): boolean =>
  origin.rule === returningLinkRule;
