import { execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { InputFinder, type Project } from './inputs.ts';
import type { Part } from './parts.ts';
import { resultsPage } from './results-page.ts';

/** The page is no input, so that its commit outdates no result. */
const git = (words: string): string =>
  execFileSync('git', [...words.split(' '), '--', '.', `:!${resultsPage}`], {
    encoding: 'utf8',
    maxBuffer: 2 ** 28,
  });

/** Returns the commit, with a plus sign if there are uncommitted changes. */
export const identifyCommit = (): string =>
  execFileSync('git', ['rev-parse', '--short=8', 'HEAD'], { encoding: 'utf8' }).trim() +
  (git('status --porcelain') === '' ? '' : '+');

/** Reads the working tree, without the files that git ignores. Latin-1 keeps every byte of an archive. */
export const readProject = (): Project =>
  new Map(
    git('ls-files -z --cached --others --exclude-standard')
      .split('\0')
      .filter((path) => path !== '' && statSync(path, { throwIfNoEntry: false })?.isFile())
      .map((path) => [path, readFileSync(path, 'latin1')]),
  );

/** The runner sets the first two. The others only add tests, or adapt the clock of an emulator to the host. */
const neutralVariables = /^KP2PCM_(?:ALL|CLUSTER|CORPUS|HA_CLUSTER_ROLE|SLOWDOWN)$/;

const shorten = (value: unknown): string => hash('sha256', JSON.stringify(value)).slice(0, 8);

/** The checksums of the parts for one state of the project. */
export class Checksums {
  readonly #project: Project;
  readonly #finder: InputFinder;
  readonly #variables: readonly unknown[];
  readonly #checksumByPath = new Map<string, string>();
  readonly #checksumByScripts = new Map<() => unknown, string>();

  constructor(project: Project, env: NodeJS.ProcessEnv = process.env) {
    this.#project = project;
    this.#finder = new InputFinder(project);
    this.#variables = Object.entries(env)
      .filter(([name]) => name.startsWith('KP2PCM_') && !neutralVariables.test(name))
      .sort();
  }

  #identifyFiles({ command, generateScripts }: Part): string {
    const files = this.#finder
      .listInputs(command, generateScripts !== undefined)
      .map((path) =>
        this.#checksumByPath.getOrInsertComputed(path, () =>
          hash('sha256', `${path}\0${this.#project.get(path)}`),
        ),
      );
    return shorten([command, this.#variables, files]);
  }

  identify(part: Part): string {
    const { generateScripts } = part;
    const files = this.#identifyFiles(part);
    if (!generateScripts) return files;
    return `${files}-${this.#checksumByScripts.getOrInsertComputed(generateScripts, () => shorten(generateScripts()))}`;
  }

  /** Generating scripts takes a second, so that happens only if the files still match. */
  matches(part: Part, checksum: string): boolean {
    return checksum.startsWith(this.#identifyFiles(part)) && checksum === this.identify(part);
  }
}
