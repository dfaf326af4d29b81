import type { Plan } from './plan.ts';

/** The title of the manual step for an NFS server that the user's scripts check or control. */
export const unmanagedNfsServerTitle = 'Decide whether the cluster should manage the NFS server';

export function hasUnmanagedNfsServer({ manualSteps }: Pick<Plan, 'manualSteps'>): boolean {
  return manualSteps.some(({ title }) => title === unmanagedNfsServerTitle);
}
