import type { Rewording } from './rewording.ts';

/** The reworded warnings about kp2pcm.yaml and the output formats. */
export const outputRewordings: readonly Rewording[] = [];
