import { type Profiler, Session } from 'node:inspector';

const projectSourcePath = /\/(?:grammar|src)\//;

/** Uses V8's block coverage to detect when a fuzz input reaches code of kp2pcm that no earlier input has reached. */
export class Coverage {
  private readonly session = new Session();
  private readonly seen = new Set<string>();

  constructor() {
    this.session.connect();
    this.session.post('Profiler.enable');
    this.session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true });
  }

  /**
   * True if a code block has run for the first time since the previous call. A known block also counts as new if its
   * execution count falls into a new range (1, 2 to 3, 4 to 7, and so on).
   */
  hasNewCoverage(): boolean {
    let found = false;
    for (const { url, functions } of this.takeCoverageSnapshot()) {
      if (!projectSourcePath.test(url)) continue;
      for (const { ranges } of functions) {
        for (const { startOffset, endOffset, count } of ranges) {
          if (count === 0) continue;
          const key = `${url}:${startOffset}-${endOffset}:${Math.min(8, Math.floor(Math.log2(count)))}`;
          if (this.seen.has(key)) continue;
          this.seen.add(key);
          found = true;
        }
      }
    }
    return found;
  }

  get size(): number {
    return this.seen.size;
  }

  private takeCoverageSnapshot(): readonly Profiler.ScriptCoverage[] {
    let result: readonly Profiler.ScriptCoverage[] = [];
    // The inspector session is connected to this same thread, so the callback sets `result` before `post` returns.
    this.session.post('Profiler.takePreciseCoverage', (error, answer) => {
      if (!error) result = answer.result;
    });
    return result;
  }
}
