import { type Diagnostic, report } from '../../grammar/source/diagnostic.ts';
import type { FileContent } from '../../grammar/source/file-tree.ts';
import type { Colours } from '../diagnostics/render-human.ts';
import type { ShownSource } from '../keepalived/shown-source.ts';
import type { Invocation } from './parse-arguments.ts';

/** An output stream for text. */
export interface TextSink {
  write(text: string): void;
  readonly isTTY: boolean;
}

/**
 * The streams and environment that the command line uses. Tests pass their own, so that they can run kp2pcm in-process.
 */
export interface CliIo {
  readonly stdout: TextSink;
  readonly stderr: TextSink;
  readonly stdin: AsyncIterable<Uint8Array> & {
    readonly isTTY?: boolean;
    setRawMode?(isRaw: boolean): unknown;
    destroy?(): unknown;
  };
  /** Reads a password from the terminal. Returns undefined if there is no terminal or no answer. */
  readonly askPassword?: (prompt: string) => Promise<string | undefined>;
  /** The absolute path against which relative arguments are resolved. */
  readonly cwd: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Returns the text of kp2pcm.html for `kp2pcm page`, or undefined if that file is not installed. */
  readonly page?: () => string | undefined;
  /** Runs a function that signals such as SIGINT must not interrupt. */
  readonly withoutInterruption?: <T>(action: () => T) => Promise<T>;
}

/** The input of every command: its arguments, its options, and access to streams and the environment. */
export interface Session extends Pick<Invocation, 'words' | 'options'> {
  readonly io: CliIo;
  /** The colours for standard output. */
  readonly colours: Colours;
  /**
   * Reads a file, or standard input if the path is undefined. The content is cached, because a pipe can be read only
   * once and a command may translate twice.
   */
  readOnce(path: string | undefined): Promise<FileContent>;
}

export const exitCodes = {
  done: 0,
  /**
   * The exit code if `diff` or `--check` finds a difference, or if `--strict` or `--fail-on` fails the command.
   * `verify` and `rehearse` also exit with this code if they find an unexpected difference between Pacemaker and Keepalived.
   */
  different: 1,
  wrongUse: 2,
  notTranslatable: 3,
  /** Something that `collect`, `run`, `verify` or `rehearse` needs is not installed or has failed. */
  toolMissing: 4,
  bug: 70,
} as const;

/** The result of a command. It is printed once at the end, so that JSON or SARIF output is a single document. */
export interface CommandResult {
  readonly exitCode: number;
  /** The text for standard output. */
  readonly output?: string;
  /** A first line for human readers, printed on standard error before the messages. */
  readonly opening?: string;
  /** A closing text for human readers, printed on standard error after the messages. */
  readonly remark?: string;
  /** The messages for standard error. */
  readonly diagnostics?: readonly Diagnostic[];
  readonly sources?: readonly ShownSource[];
  /** The file at which SARIF shows a message without a place. The default is the first of `sources`. */
  readonly fileByMessage?: ReadonlyMap<Diagnostic, string>;
  /** Returns the path of a source file relative to the working directory, for SARIF output and GitHub annotations. */
  readonly pathOf?: (file: string) => string;
}

/** Returns the result of a command that failed because of its arguments. */
export function failWithUsageError(...message: Parameters<typeof report>): CommandResult {
  return { exitCode: exitCodes.wrongUse, diagnostics: [report(...message)] };
}

/**
 * Wraps the text that a command prints in a successful result.
 * An undefined text means that the configuration could not be translated. The result then has exit code 3.
 */
export function toCommandResult(output: string | undefined): CommandResult {
  return output === undefined
    ? { exitCode: exitCodes.notTranslatable }
    : { exitCode: exitCodes.done, output };
}
