import { setFlagsFromString } from 'node:v8';

/** Turns off the parts of V8 that pay off only in a long run. Call it before a code cache is read or written. */
export function tuneV8ForShortRuns(): void {
  // Node has a code cache for its own modules, and V8 rejects that cache once a flag has changed. So first load the
  // modules that every run needs. Those of the streams are loaded at their first use.
  void [require('node:crypto'), process.stdout, process.stderr];
  // Incremental garbage collection would start just before a typical run ends, and cost 5% of the time.
  setFlagsFromString('--no-incremental-marking');
  // Most functions that the baseline compiler compiles are hardly called again.
  setFlagsFromString('--no-sparkplug');
  // V8 would compile each regular expression to bytecode, and to machine code at its second use.
  setFlagsFromString('--no-regexp-tier-up');
}

/**
 * Turns incremental garbage collection on again before Node exits. Without it, a compiler thread that finds the heap
 * full waits for a collection by the main thread, while the exiting main thread waits for the compiler, and the process
 * hangs (https://github.com/nodejs/node/issues/54918). With it, V8 lets the heap grow instead.
 */
export function resumeIncrementalMarkingSoon(): void {
  setImmediate(() => setFlagsFromString('--incremental-marking'));
}
