import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { omitDefaultSeries } from '../src/cli/command-options.ts';
import { runCli } from '../src/cli/dispatch-command.ts';
import { type CommandLineFile, createDiskFileTree } from '../src/cli/input/disk-file-tree.ts';
import { companionFileName, parseFileArgumentsIntoNodes } from '../src/cli/input/inputs.ts';
import { parseArguments } from '../src/cli/parse-arguments.ts';
import { type Companion, readCompanion } from '../src/companion/companion.ts';
import type { ArtefactName } from '../src/emit/output-files.ts';
import type { TranslateInput } from '../src/pipeline/input-and-result.ts';

/**
 * A test case in the directory `fixtures/THEME/CASE`. The directory contains the input files, a description (case.md),
 * an optional options.json, and the expected output.
 */
export interface FixtureCase {
  /** The path of the fixture below fixtures/, such as `start/haproxy-pair`. */
  readonly name: string;
  readonly folder: string;
  /** The command-line arguments for kp2pcm. File names are relative to the fixture's directory. */
  readonly arguments: readonly string[];
  readonly exitCode: number;
  /**
   * The output files that are stored in the fixture's `expected` directory, in addition to the summary expected.txt.
   */
  readonly kept: readonly ExpectedFileName[];
}

/**
 * The name of an expected file of a fixture: either an output file of kp2pcm, or scripts.diff. That file lists the
 * lines in which the fixture's migrate.sh differs from the migrate.sh of the fixture start/haproxy-pair.
 */
export type ExpectedFileName = ArtefactName | 'scripts.diff';

interface CaseOptions {
  /** The command-line arguments for kp2pcm. The default is all `*.conf` files of the fixture, sorted by name. */
  readonly arguments?: readonly string[];
  /** The expected exit code of kp2pcm. The default is 0. */
  readonly exitCode?: number;
  /** The output files to store and compare in addition to expected.txt. By default there are none. */
  readonly kept?: readonly ExpectedFileName[];
}

const root = fileURLToPath(new URL('../fixtures/', import.meta.url));

/** All test cases in the fixtures directory, sorted by name. */
export const cases: readonly FixtureCase[] = listSubdirectories(root).flatMap((theme) =>
  listSubdirectories(join(root, theme)).map((name) => readFixtureCase(`${theme}/${name}`)),
);

/** The fixtures that kp2pcm is expected to translate successfully (exit code 0). */
export const translatedCases = cases.filter(({ exitCode }) => exitCode === 0);

function listSubdirectories(folder: string): string[] {
  return readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => name)
    .sort();
}

function readFixtureCase(name: string): FixtureCase {
  const folder = join(root, name);
  const file = join(folder, 'options.json');
  const options: CaseOptions = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {};
  const configurations = readdirSync(folder).filter((entry) => entry.endsWith('.conf'));
  return {
    name,
    folder,
    arguments: options.arguments ?? configurations.sort(),
    exitCode: options.exitCode ?? 0,
    kept: options.kept ?? [],
  };
}

/**
 * Converts a fixture's command-line arguments into the input for `translate()`, as the CLI does. This lets a test
 * inspect the translation itself instead of the output files.
 */
export function buildTranslateInputForFixture({
  arguments: words,
  folder,
  name,
}: FixtureCase): TranslateInput {
  const parsed = parseArguments(words);
  if (parsed.kind !== 'run' || parsed.invocation.command !== 'translate')
    throw new Error(`${name}: not a translation`);
  const { words: files, options: cliOptions } = parsed.invocation;
  const { nodes, companion: yamlOption, ...options } = omitDefaultSeries(cliOptions);
  const { value: inputs, diagnostics } = parseFileArgumentsIntoNodes({ words: files, cwd: folder, nodes });
  if (diagnostics.length > 0) throw new Error(`${name}: ${diagnostics[0]?.summary}`);
  const inputFiles = new Map<string, CommandLineFile>(
    [...inputs.files].flatMap(([path, absolute]) =>
      absolute === undefined ? [] : [[path, { path: absolute }]],
    ),
  );
  const companion = readCompanionIfPresent(folder, yamlOption);
  return {
    nodes: inputs.nodes,
    files: createDiskFileTree({ root: inputs.root, given: inputFiles }),
    options: { ...options, ...(companion && { companion }) },
  };
}

function readCompanionIfPresent(
  folder: string,
  yamlOption: string | false | undefined,
): Companion | undefined {
  const name = yamlOption ?? companionFileName;
  if (name === false || !existsSync(join(folder, name))) return undefined;
  return readCompanion(readFileSync(join(folder, name), 'utf8'), name).value;
}

export interface CommandRun {
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs kp2pcm in a fixture's directory, with the given extra arguments followed by the fixture's arguments. */
export function runCliOnFixture(
  { arguments: words, folder }: FixtureCase,
  ...extraArguments: string[]
): Promise<CommandRun> {
  return runCliInDirectory(folder, [...extraArguments, ...words]);
}

/** Runs kp2pcm on a fixture from another working directory. The fixture's input files are passed as absolute paths. */
export function runCliOnFixtureFromDirectory(
  cwd: string,
  fixture: FixtureCase,
  ...extraArguments: string[]
): Promise<CommandRun> {
  const parsed = parseArguments(fixture.arguments);
  const files = parsed.kind === 'run' ? parsed.invocation.words : [];
  const words = fixture.arguments.map((word) => {
    if (!files.includes(word)) return word;
    const [, name = '', path = ''] = /^([^=/]+=)?(.*)$/s.exec(word) ?? [];
    return name + join(fixture.folder, path);
  });
  return runCliInDirectory(cwd, [...extraArguments, ...words]);
}

async function runCliInDirectory(cwd: string, words: readonly string[]): Promise<CommandRun> {
  const output = { stdout: '', stderr: '' };
  const createCapturingStream = (stream: keyof typeof output) => ({
    write: (text: string) => {
      output[stream] += text;
    },
    isTTY: false,
  });
  const exitCode = await runCli(words, {
    stdout: createCapturingStream('stdout'),
    stderr: createCapturingStream('stderr'),
    stdin: createEmptyStdin(),
    cwd,
    env: {},
  });
  return { exitCode, ...output };
}

async function* createEmptyStdin(): AsyncGenerator<Uint8Array> {}
