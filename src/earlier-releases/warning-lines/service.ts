import type { Rewording } from './rewording.ts';

/** The reworded warnings about services, checks, notify scripts and load balancers. */
export const serviceRewordings: readonly Rewording[] = [];
