import { getResourceLookupTables } from './contents.ts';
import type { Plan } from './plan.ts';
import { unwrapAgent } from './wrapped-agents.ts';

/** True if the user's scripts check or control an NFS server. */
export function hasUnmanagedNfsServer({ manualSteps }: Pick<Plan, 'manualSteps'>): boolean {
  return manualSteps.some(({ kind }) => kind === 'nfs-server');
}

/** Lists the directories that the cluster exports, but that are on none of the file systems that it mounts. */
export function listExportsWithoutDisk(plan: Plan): string[] {
  const { primitives } = getResourceLookupTables(plan);
  const select = (name: string) =>
    primitives.filter(({ agent }) => unwrapAgent(agent) === `ocf:heartbeat:${name}`);
  // The plan does not say where a pool is mounted.
  if (select('ZFS').length > 0) return [];
  const mounts = select('Filesystem').flatMap(({ attributes }) => attributes['directory'] ?? []);
  const isBelow = (path: string, parent: string): boolean =>
    `${path}/`.startsWith(parent.replace(/\/*$/, '/'));
  // The root of the exports of NFS 4 may only lead to the disks.
  const directories = select('exportfs').flatMap(({ attributes: { directory = '' } }) =>
    mounts.some((mount) => isBelow(directory, mount) || isBelow(mount, directory)) ? [] : directory,
  );
  return [...new Set(directories)];
}
