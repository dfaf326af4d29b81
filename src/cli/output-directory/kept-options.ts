// An output directory keeps the options and node names of its last translation, until the user changes or unsets them.
import { resolve, sep } from 'node:path';
import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import { commandLineFindings } from '../../diagnostics/catalogue.ts';
import { escapeToSingleLine, quoteText } from '../../shell/quote-text.ts';
import { type Options, toFlagName } from '../command-options.ts';
import { splitNodeArgument } from '../input/inputs.ts';
import { type TranslationRequest, translateFiles } from '../input/translate-files.ts';
import type { Session } from '../session.ts';
import { findCommandThatWroteOutputDirectory } from './output-directories.ts';
import {
  formatCommandLineArguments,
  readRecordedCommand,
  selectKeptOptions,
} from './output-directory-origin.ts';

interface KeptArguments {
  /** The given files, with the node names that the directory has recorded for them. */
  readonly words: readonly string[];
  /** The recorded options that the command line neither sets nor unsets. */
  readonly options: Options;
}

/** Returns what an output directory adds to a translation of these files. */
export async function readKeptArguments(
  directory: string,
  files: readonly string[],
  session: Session,
): Promise<KeptArguments> {
  const recorded = readRecordedCommand(directory, directory);
  if ('problem' in recorded) return { words: files, options: {} };
  const { nodes, ...options } = selectKeptOptions(recorded.options, session.options);
  const given = files.map(splitNodeArgument);
  const isSharedFile = given.length === 1 && given[0]?.name === undefined;
  const keepsNames = !session.options.nodes && !session.options.unset?.includes('nodes');
  const named = recorded.words.map(splitNodeArgument).filter(({ name }) => keepsNames && name !== undefined);
  const { cwd } = session.io;
  const hasPaths = options.companion || named.length > 0;
  const earlierCwd = hasPaths
    ? await findEarlierWorkingDirectory(directory, recorded.words, files, session)
    : cwd;
  return {
    words: given.map(({ name, file }) => {
      const node = name ?? named.find((one) => resolve(earlierCwd, one.file) === resolve(cwd, file))?.name;
      return node === undefined ? file : `${node}=${file}`;
    }),
    options: {
      ...options,
      ...(nodes && isSharedFile && { nodes }),
      ...(options.companion && { companion: resolve(earlierCwd, options.companion) }),
    },
  };
}

/** Returns the directory to which the recorded paths are relative. It is not recorded, because a checkout can move. */
async function findEarlierWorkingDirectory(
  directory: string,
  recordedWords: readonly string[],
  givenWords: readonly string[],
  session: Session,
): Promise<string> {
  const command = await findCommandThatWroteOutputDirectory(directory, { ...session, options: {} });
  if (!('exitCode' in command)) return command.io.cwd;
  // A recorded file has gone, or that directory is not above the output directory. The given files can still show it.
  for (const { file } of recordedWords.map(splitNodeArgument))
    for (const given of givenWords.map((word) => resolve(session.io.cwd, splitNodeArgument(word).file)))
      for (let end = given.lastIndexOf(sep); end > 0; end = given.lastIndexOf(sep, end - 1))
        if (resolve(given.slice(0, end), file) === given) return given.slice(0, end);
  return session.io.cwd;
}

/** Returns the line that tells the user which options were not on the command line, or nothing. */
export function describeKeptOptions(kept: Options, directory: string, cwd: string): string {
  const flags = formatCommandLineArguments([], kept, cwd).map(quoteText).join(' ');
  if (flags === '') return '';
  return `${escapeToSingleLine(`The files were translated with the options that '${directory}' records: ${flags}`)}\nTo translate without one of them, use --unset.\n`;
}

/** After a failed translation, names each kept option without which it succeeds. */
export async function reportConflictingOptions(
  kept: Options,
  request: TranslationRequest,
): Promise<Diagnostic[]> {
  const messages: Diagnostic[] = [];
  // A mistake in kp2pcm.yaml needs a correction, not a translation without that file.
  for (const name of Object.keys(kept).filter((one) => one !== 'companion') as (keyof Options)[]) {
    const { [name]: value, ...others } = request.options;
    const options = { ...others, unset: [...(request.options.unset ?? []), name] };
    if ('exitCode' in (await translateFiles({ ...request, options }))) continue;
    const [flag = ''] = formatCommandLineArguments([], { [name]: value }, request.io.cwd);
    messages.push(
      report(commandLineFindings.keptOptionConflicts, {
        summary: `the output directory keeps the option ${flag}, and the translation succeeds only without it`,
        help: `to remove the option, run the command again with --unset ${toFlagName(name)}`,
      }),
    );
  }
  return messages;
}
