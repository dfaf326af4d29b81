import type { Rewording } from './rewording.ts';

/** The reworded warnings about shared disks and NFS. */
export const storageRewordings: readonly Rewording[] = [];
