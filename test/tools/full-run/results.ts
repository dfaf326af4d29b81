import { spawnSync } from 'node:child_process';
import {
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import type { Part } from './parts.ts';

interface Result {
  readonly hasPassed: boolean;
  readonly seconds: number;
  readonly sources: string;
}

/** A directory with the log and the result of each part. A result counts only for the sources that it has tested. */
export class Results {
  readonly #directory: string;
  readonly #sources: string;
  readonly #sourcesByPart = new Map<Part, string>();

  constructor(directory: string, sources: string) {
    this.#directory = directory;
    this.#sources = sources;
  }

  #read({ name }: Part): Result | undefined {
    const path = join(this.#directory, `${name}.json`);
    return existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : undefined;
  }

  #identify(part: Part): string {
    const sources = this.#sourcesByPart.get(part) ?? part.identifySources?.() ?? this.#sources;
    this.#sourcesByPart.set(part, sources);
    return sources;
  }

  hasPassed(part: Part, acceptsOtherSources = false): boolean {
    const result = this.#read(part);
    return result?.hasPassed === true && (acceptsOtherSources || result.sources === this.#identify(part));
  }

  /** Runs a part. If this process is killed meanwhile, the part has no result. */
  run(part: Part): void {
    const [program = '', ...words] = part.command;
    const sources = this.#identify(part);
    const path = join(this.#directory, part.name);
    mkdirSync(dirname(path), { recursive: true });
    rmSync(`${path}.json`, { force: true });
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
    const result: Result = { hasPassed: status === 0, seconds, sources };
    writeFileSync(`${path}.new`, JSON.stringify(result));
    renameSync(`${path}.new`, `${path}.json`);
  }

  describe(part: Part): string {
    const result = this.#read(part);
    if (!result) return `${'not run'.padEnd(16)}${part.name}`;
    const { hasPassed, seconds, sources } = result;
    const age = sources === this.#identify(part) ? '' : ` (with ${sources})`;
    const log = hasPassed ? '' : `, see ${join(this.#directory, part.name)}.log`;
    return `${hasPassed ? 'passed' : 'FAILED'}${`${seconds} s`.padStart(8)}  ${part.name}${age}${log}`;
  }
}
