import * as fc from 'fast-check';

/**
 * Use a fixed seed, so that property tests get the same inputs in every run and fail only because of a code change. Use
 * `npm run tool -- fuzz` to try new inputs.
 */
fc.configureGlobal({ seed: Number(process.env['KP2PCM_SEED'] ?? 1) });
