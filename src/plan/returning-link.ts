import type { Origin } from './plan.ts';

/** The rule that makes a node wait for the others when its link returns. */
export const returningLinkRule = 'returning-link';

/** Corosync needs up to a second for ARP, and then a few of its pings. */
export const rejoinS = 2;

/** True for the clone and the constraints of that wait. They delay a move, but decide nothing about where a group runs. */
export const isPartOfLinkWait = ({ origin }: { readonly origin: Origin }): boolean =>
  origin.rule === returningLinkRule;
