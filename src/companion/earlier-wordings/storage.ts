import type { Rewording } from './rewording.ts';

/** The current and the earlier text of warnings about shared disks and NFS. */
export const storageRewordings: readonly Rewording[] = [
  { code: 'KP501', now: ' may mount ', earlier: ' mounts ' },
  { code: 'KP502', now: ' may mount ', earlier: ' mounts ' },
];
