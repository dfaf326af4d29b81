import type { Rewording } from './rewording.ts';

/** The reworded warnings about VIPs, placement, networks and cluster settings. */
export const mappingRewordings: readonly Rewording[] = [];
