// The outputs for an existing cluster must not weaken its fencing or replace its quorum policy.
import type { Plan, Property } from '../../plan/plan.ts';

/** The properties of a plan, sorted by the clusters that may get them. */
export interface PropertyGroups {
  /** With fencing in the plan, these turn it on, so every cluster gets them. */
  readonly forAnyCluster: readonly Property[];
  /** Without fencing in the plan, these turn it off, and set timers that are too short for a cluster with fencing. */
  readonly forUnfencedCluster: readonly Property[];
  readonly quorumPolicy: readonly Property[];
}

export function groupPropertiesByCluster({ properties }: Plan): PropertyGroups {
  const isPolicy = ({ name }: Property): boolean => name === 'no-quorum-policy';
  const others = properties.filter((property) => !isPolicy(property));
  const isUnfenced = others.some(({ name, value }) => name === 'stonith-enabled' && value === 'false');
  return {
    forAnyCluster: isUnfenced ? [] : others,
    forUnfencedCluster: isUnfenced ? others : [],
    quorumPolicy: properties.filter(isPolicy),
  };
}
