import { spawnSync } from 'node:child_process';
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Checksums } from './checksums.ts';
import type { Part } from './parts.ts';
import {
  describeOutcome,
  findCleanCommit,
  parseResultsPage,
  type Result,
  type Row,
  renderResultsPage,
} from './results-page.ts';

interface Sources {
  readonly commit: string;
  readonly checksums: Pick<Checksums, 'identify' | 'matches'>;
}

interface Run {
  readonly page: string;
  readonly logDirectory: string;
  /** All parts, also those that this run leaves out. */
  readonly parts: readonly Part[];
  /** It is called again around each part, because somebody can edit the sources during a run of many hours. */
  readonly readSources: () => Sources;
}

/** Runs parts, and keeps their logs and results. A result counts only for the inputs that it has tested. */
export class Results {
  readonly #run: Run;
  #sources: Sources;

  constructor(run: Run) {
    this.#run = run;
    this.#sources = run.readSources();
  }

  #readPage(): string {
    return existsSync(this.#run.page) ? readFileSync(this.#run.page, 'utf8') : '';
  }

  getRow(part: Part, results = parseResultsPage(this.#readPage())): Row {
    const result = results.get(part.name);
    const isValid = result !== undefined && this.#sources.checksums.matches(part, result.inputs);
    return { name: part.name, isWeekly: part.isWeekly ?? false, result, isValid };
  }

  /** Counts the results again, and returns all rows. The page keeps its commit if nothing else in it changes. */
  updatePage(results = parseResultsPage(this.#readPage())): Row[] {
    const { page, parts } = this.#run;
    const rows = parts.map((part) => this.getRow(part, results));
    const earlier = this.#readPage();
    const earlierCommit = findCleanCommit(earlier);
    if (earlierCommit && earlier === renderResultsPage(rows, earlierCommit)) return rows;
    writeFileSync(`${page}.new`, renderResultsPage(rows, this.#sources.commit));
    renameSync(`${page}.new`, page);
    return rows;
  }

  #execute(name: string, [program = '', ...words]: readonly string[]): boolean {
    const path = join(this.#run.logDirectory, `${name}.log`);
    mkdirSync(dirname(path), { recursive: true });
    const log = openSync(path, 'w');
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
    return status === 0;
  }

  /** Runs a part. If this process is killed meanwhile, the part keeps its earlier result. */
  run(part: Part): void {
    this.#sources = this.#run.readSources();
    const { commit, checksums } = this.#sources;
    const inputs = checksums.identify(part);
    const earlier = this.getRow(part);
    // Other inputs play other random events, and a repetition plays the same ones. The log has their list.
    const seed = Number.parseInt(inputs.slice(0, 5), 16) + 1;
    const beganMs = Date.now();
    const hasSucceeded = this.#execute(part.name, part.drawCommand?.(seed) ?? part.command);
    const seconds = Math.round((Date.now() - beganMs) / 1000);
    const hasFailedBefore = earlier.isValid && earlier.result?.outcome !== 'passed';
    const success = hasFailedBefore ? 'passed, but also FAILED' : 'passed';
    this.#sources = this.#run.readSources();
    const result: Result = {
      outcome: hasSucceeded ? success : 'FAILED',
      seconds,
      commit,
      inputs: this.#sources.checksums.matches(part, inputs) ? inputs : 'edited during the run',
    };
    this.updatePage(parseResultsPage(this.#readPage()).set(part.name, result));
  }

  describe(row: Row): string {
    const { name, result, isWeekly } = row;
    const duration = result ? `${result.seconds} s` : '';
    const log = result?.outcome === 'FAILED' ? `, see ${join(this.#run.logDirectory, name)}.log` : '';
    return `${describeOutcome(row).padEnd(17)}${duration.padStart(8)}  ${name}${isWeekly ? ' (weekly)' : ''}${log}`;
  }
}
