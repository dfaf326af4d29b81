import type { Rewording } from './rewording.ts';

/**
 * The current and the earlier text of warnings about kp2pcm.yaml and the output formats. Add an entry when you change
 * such a warning, so that users who accepted it by its earlier text are not warned again.
 */
export const outputRewordings: readonly Rewording[] = [
  {
    code: 'KP461',
    now: ' was last written with {options}, but this time without it',
    earlier: ' was written with {options} before, and now without it',
  },
];
