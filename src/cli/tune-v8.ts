// Node has a code cache for its own modules, and V8 rejects that cache once a flag has changed. So the modules that
// every run needs are loaded first.
import 'node:crypto';
import { setFlagsFromString } from 'node:v8';

/** Turns off the parts of V8 that pay off only in a long run. Call it before a code cache is read or written. */
export function tuneV8ForShortRuns(): void {
  // Node loads the modules of these streams at their first use.
  void [process.stdout, process.stderr];
  // Incremental garbage collection would start just before a typical run ends, and cost 5% of the time.
  setFlagsFromString('--no-incremental-marking');
  // Most functions that the baseline compiler compiles are hardly called again.
  setFlagsFromString('--no-sparkplug');
  // V8 would compile each regular expression to bytecode, and to machine code at its second use.
  setFlagsFromString('--no-regexp-tier-up');
}
