import { spawnSync } from 'node:child_process';
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Part } from './parts.ts';
import { parseResultsPage, type Result, renderResultsPage } from './results-page.ts';

interface Run extends Pick<Result, 'commit' | 'sources'> {
  readonly page: string;
  readonly logDirectory: string;
  /** All parts, also those that this run leaves out. */
  readonly parts: readonly Part[];
}

/** Runs parts, and keeps their logs and results. A result counts only for the sources that it has tested. */
export class Results {
  readonly #run: Run;
  readonly #sourcesByPart = new Map<Part, string>();

  constructor(run: Run) {
    this.#run = run;
  }

  #readPage(): Map<string, Result> {
    return parseResultsPage(existsSync(this.#run.page) ? readFileSync(this.#run.page, 'utf8') : '');
  }

  #record({ name }: Part, result?: Result): void {
    const { page, parts } = this.#run;
    const results = this.#readPage();
    if (result) results.set(name, result);
    else results.delete(name);
    const names = parts.map((part) => part.name);
    writeFileSync(`${page}.new`, renderResultsPage(names, results));
    renameSync(`${page}.new`, page);
  }

  #identify(part: Part): string {
    const sources = this.#sourcesByPart.get(part) ?? part.identifySources?.() ?? this.#run.sources;
    this.#sourcesByPart.set(part, sources);
    return sources;
  }

  hasPassed(part: Part, acceptsOtherSources = false): boolean {
    const result = this.#readPage().get(part.name);
    return result?.hasPassed === true && (acceptsOtherSources || result.sources === this.#identify(part));
  }

  /** Runs a part. If this process is killed meanwhile, the part has no result, or keeps its failure with these sources. */
  run(part: Part): void {
    const [program = '', ...words] = part.command;
    const sources = this.#identify(part);
    const path = join(this.#run.logDirectory, part.name);
    mkdirSync(dirname(path), { recursive: true });
    const earlier = this.#readPage().get(part.name);
    const hasFailed = earlier?.sources === sources && !earlier.hasPassed;
    if (!hasFailed) this.#record(part);
    const [log, beganMs] = [openSync(`${path}.log`, 'w'), Date.now()];
    // With CI, a test fails if a program is missing. It would otherwise be skipped.
    const env = {
      ...process.env,
      KP2PCM_ALL: '1',
      CI: 'true',
      NO_COLOR: '1',
      KP2PCM_CLUSTER: `all-${process.pid}`,
    };
    const { status, error } = spawnSync(program, words, { env, stdio: ['ignore', log, log] });
    if (error) writeFileSync(log, `${error.message}\n`);
    closeSync(log);
    const seconds = Math.round((Date.now() - beganMs) / 1000);
    const hasPassed = status === 0;
    this.#record(part, {
      hasPassed,
      hasAlsoFailed: hasPassed && hasFailed,
      seconds,
      commit: this.#run.commit,
      sources,
    });
  }

  describe(part: Part): string {
    const result = this.#readPage().get(part.name);
    if (!result) return `${'not run'.padEnd(16)}${part.name}`;
    const { hasPassed, hasAlsoFailed, seconds, commit, sources } = result;
    const age = sources === this.#identify(part) ? '' : ` (with the sources of ${commit})`;
    const log = hasPassed ? '' : `, see ${join(this.#run.logDirectory, part.name)}.log`;
    const mark = hasAlsoFailed ? ', but has also FAILED with the same sources' : '';
    return `${hasPassed ? 'passed' : 'FAILED'}${`${seconds} s`.padStart(8)}  ${part.name}${age}${log}${mark}`;
  }
}
