import type { Origin } from './plan.ts';

/** The rule that moves a group off a node that is cut off from the network of its VIPs. */
export const cutOffNodeRule = 'cut-off-node';

/** True for the clones and the constraints of that rule. */
export const isPartOfCutOffRule = ({ origin }: { readonly origin: Origin }): boolean =>
  origin.rule === cutOffNodeRule;
