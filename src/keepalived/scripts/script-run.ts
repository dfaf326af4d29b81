import type { Span } from '../../../grammar/source/diagnostic.ts';

/** Stands for text that is known only when the script runs. A word that contains it may be any number of words. */
export const unknownText = '…';

/** A command of a user's script, after the shell has expanded its words. */
export interface ScriptCommand {
  /**
   * The program and its arguments. A redirection is a command of its own: `> FILE` overwrites a file, `>> FILE`
   * appends to one, `< FILE` reads one, and `<< TEXT` is a here-document or a here-string.
   */
  readonly words: readonly string[];
  /** The position of the command, if it is in a script file. */
  readonly at?: Span | undefined;
  /** The words of the commands whose output reaches this command, through a pipe, a substitution or a variable. */
  readonly inputs: readonly (readonly string[])[];
  /** True if ssh runs the command on another host. */
  readonly isRemote: boolean;
  /** True if every run of the script reaches this command. Otherwise the command only may run. */
  readonly isCertain: boolean;
  /** True if the script cannot exit with 0 unless it has run this command. */
  readonly isNeededForSuccess: boolean;
  /** True if the script always exits with an error once it has run this command. */
  readonly leadsToFailure: boolean;
  /** How often the reader has passed this command, for example in several calls of a function. */
  readonly passes: number;
  /** How long the script is certain to have slept before it reaches this command. */
  readonly sleptMs: number;
}

/** The reason why a script, or a part of it, is not understood. */
export interface Doubt {
  readonly kind: 'unreadable' | 'language' | 'syntax' | 'limit' | 'unsupported';
  /** A clause for messages, such as "it has a syntax error". It quotes at most a path, because of secrets. */
  readonly reason: string;
  /** The file that the reason is about, if it is not the file of `at`. */
  readonly file?: string | undefined;
  readonly at?: Span | undefined;
}

/** Something in a script that no resource covers, so that the cluster must go on running the script. */
export interface Obstacle {
  /** A clause for messages, such as "it starts a background job". It never quotes the script. */
  readonly reason: string;
  readonly at?: Span | undefined;
}

/** A script file from the copy of a node's files. */
export interface ScriptFile {
  readonly name: string;
  readonly text: string;
}

/** What a command line does when Keepalived runs it. */
export interface ScriptRun {
  /** The commands that may run, in the order of the script. With a doubt, other commands may run too. */
  readonly commands: readonly ScriptCommand[];
  /** The script is understood only if this list is empty. */
  readonly doubts: readonly Doubt[];
  /** The syntax that the script may use, and that `listed-syntax.ts` does not list. */
  readonly unlistedSyntax: readonly Obstacle[];
  /** The files that the command line runs or sources, as far as kp2pcm has a copy. */
  readonly files: readonly ScriptFile[];
  /** The exit status: true if it is always 0, false if it never is, and undefined if both are possible. */
  readonly succeeds: boolean | undefined;
}

/**
 * Reads a file from the copy of a node's files that the user gave to kp2pcm. Returns undefined if the file was not
 * copied, or is a compiled program. For a file that cannot be read, it returns the problem instead of a text.
 * @param isGuess True if the path is only an argument, whose file matters only if it is a script.
 */
export type ReadScript = (
  path: string,
  isGuess?: boolean,
) => ScriptFile | { readonly name: string; readonly problem: string } | undefined;

/** Says whether a command with these words and inputs succeeds. Undefined means that it may also fail. */
export type AssumeStatus = (words: readonly string[], inputs: ScriptCommand['inputs']) => boolean | undefined;

/**
 * Says whether something may fail whose result nothing else decides: a program, a wrapper, a redirection to a file, a
 * pipeline, or the assignment of a command's output. It gets the words of the commands that belong to it.
 */
export type AssumeFailure = (at: Span | undefined, commands: readonly (readonly string[])[]) => boolean;

/** The exit status of a command or a pipeline, and each text that it may print. */
export interface AssumedResult {
  readonly succeeds: boolean | undefined;
  readonly texts: readonly string[];
}

/** Gets the words of a command, or of each command of a pipeline. Returns undefined if the result is not known. */
type AssumeResult = (pipeline: readonly (readonly string[])[]) => AssumedResult | undefined;

export interface Assumptions {
  /** Decides the results of programs. */
  readonly assumeStatus?: AssumeStatus;
  /** Decides the shell's own tests of files and of unknown texts. Their words start with `test`. */
  readonly assumeTest?: AssumeStatus;
  /** Rules out some of the remaining failures. Without it, all of them are possible. */
  readonly assumeFailure?: AssumeFailure | undefined;
  /** Decides the output of programs and pipelines too. */
  readonly assumeResult?: AssumeResult;
}

/** Returns what a command line does, as Keepalived runs it: with these words, and without a shell. */
export type ReadCommandLine = (argv: readonly string[], assumptions?: Assumptions) => ScriptRun;

/** Returns the name of a program without a directory of the system, such as `mount` for /bin/mount. */
export function getProgramName([program = '']: readonly string[]): string {
  return program.replace(/^\/(?:usr\/)?s?bin\//, '');
}

/** True for a command that only prints or logs its arguments. */
export function isMessageCommand(words: readonly string[]): boolean {
  return /^(?:echo|printf|logger)$/.test(getProgramName(words));
}

export function isRedirection([first = '']: readonly string[]): boolean {
  return /^(?:>>?|<<?)$/.test(first);
}

/** True for a redirection that overwrites a file or appends to it. */
export function isWrite([first]: readonly string[]): boolean {
  return first === '>' || first === '>>';
}
