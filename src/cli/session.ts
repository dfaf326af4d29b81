import { type Diagnostic, report } from '../../grammar/source/diagnostic.ts';
import type { FileContent } from '../../grammar/source/file-tree.ts';
import type { Colours } from '../diagnostics/render-human.ts';
import type { ShownSource } from '../translation.ts';
import type { Invocation } from './parse-arguments.ts';

/** A stream that text goes to. */
export interface TextSink {
  write(text: string): void;
  readonly isTTY: boolean;
}

/** Everything of the outside world that the command line sees, so that tests can run it in their own process. */
export interface CliIo {
  readonly stdout: TextSink;
  readonly stderr: TextSink;
  readonly stdin: AsyncIterable<Uint8Array> & { readonly isTTY?: boolean };
  /** Absolute path that relative arguments are resolved against. */
  readonly cwd: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** The page that is installed with the program. */
  readonly page?: () => string | undefined;
}

/** What every command works with: its arguments and options, and the outside world. */
export interface Session extends Pick<Invocation, 'words' | 'options'> {
  readonly io: CliIo;
  /** For stdout. */
  readonly colours: Colours;
  /** The content of a file, without a path of standard input. A pipe gives it only once, and a command may translate twice. */
  readOnce(path: string | undefined): Promise<FileContent>;
}

export const exitCodes = {
  done: 0,
  /** `diff` and `--check`: something differs. `--strict`: something is not exact. `verify`: unannounced differences. */
  different: 1,
  wrongUse: 2,
  notTranslatable: 3,
  /** `verify`: a program is not installed, or has failed. */
  toolMissing: 4,
  bug: 70,
} as const;

/** The result of a command: printed once, at the end, so that JSON or SARIF is one document. */
export interface CommandResult {
  readonly exitCode: number;
  /** For stdout. */
  readonly output?: string;
  /** For a person, on stderr below the messages. */
  readonly remark?: string;
  /** For stderr. */
  readonly diagnostics?: readonly Diagnostic[];
  readonly sources?: readonly ShownSource[];
  /** The path of a source seen from the working directory, for formats that annotate files. */
  readonly pathOf?: (file: string) => string;
}

/** A command that failed because of its arguments. */
export function wrongUse(...said: Parameters<typeof report>): CommandResult {
  return { exitCode: exitCodes.wrongUse, diagnostics: [report(...said)] };
}

/** A command with its output; without output, the input could not be translated. */
export function printed(output: string | undefined): CommandResult {
  return output === undefined
    ? { exitCode: exitCodes.notTranslatable }
    : { exitCode: exitCodes.done, output };
}
