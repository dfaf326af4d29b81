import type { Rewording } from './rewording.ts';

/** The reworded warnings about the syntax and meaning of keepalived.conf. */
export const readingRewordings: readonly Rewording[] = [];
