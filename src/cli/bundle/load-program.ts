import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { Script } from 'node:vm';
import { tryReadOrUndefined } from '../if-readable.ts';
import { tuneV8ForShortRuns } from './tune-v8.ts';

/** The exports of src/cli/bundle/program.ts. */
type Program = typeof import('./program.ts');

const programName = 'program.cjs';
export const codeCacheName = 'program.cache';

/**
 * Loads program.cjs, the bundled code of kp2pcm, from a directory. V8's code cache is used if it exists, because
 * compiling takes over a third of a short run (see "Run time of kp2pcm" in docs/design/proofs.md).
 * @returns the program, and the script object from which the build creates the cache
 */
export function loadBundledProgram(directory: string): {
  readonly program: Program;
  readonly script: Script;
} {
  tuneV8ForShortRuns();
  const filename = join(directory, programName);
  // The bundled program is pure ASCII, and Latin-1 is the fastest way to decode it.
  const source = readFileSync(filename, 'latin1');
  const cachedData = tryReadOrUndefined(() => readFileSync(join(directory, codeCacheName)));
  // Pass the code cache to V8. If another V8 version wrote the cache, V8 ignores it and compiles as usual.
  const script = new Script(source, { filename, ...(cachedData && { cachedData }) });
  const module = { exports: {} as Program };
  // Run the program. The build has wrapped it in a function that takes `require`, `module` and `exports`.
  script.runInThisContext()(createRequire(filename), module, module.exports);
  return { program: module.exports, script };
}
