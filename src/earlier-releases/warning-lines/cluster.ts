import type { Rewording } from './rewording.ts';

/** The reworded warnings about differences between the nodes, and those of `verify` and `survey`. */
export const clusterRewordings: readonly Rewording[] = [];
