import { existsSync } from 'node:fs';
import { isAbsolute, join, posix, relative, resolve, sep } from 'node:path';
import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import { commandLineFindings } from '../../diagnostics/catalogue.ts';
import { comparePlans } from '../../diff/compare-plans.ts';
import { haveDifferentKeepalivedConfigs } from '../../diff/configuration-changes.ts';
import { isSameKp2pcmBuild } from '../../diff/script-changes.ts';
import { upgradeStoredArguments } from '../../earlier-releases/stored-arguments.ts';
import { type BuildIdentity, formatVersionWithChecksum, thisBuild } from '../../emit/build-identity.ts';
import { checksumsName } from '../../emit/scripts/scripts.ts';
import type { Plan } from '../../plan/plan.ts';
import { quoteText } from '../../shell/quote-text.ts';
import { type Options, toFlagName } from '../command-options.ts';
import { tryReadOrUndefined } from '../if-readable.ts';
import { detectBadEncodingOrMergeConflict, readNormalizedText } from '../input/disk-file-tree.ts';
import { shellPipe, splitNodeArgument } from '../input/inputs.ts';
import { parseArguments } from '../parse-arguments.ts';
import { type CommandResult, failWithUsageError, type Session } from '../session.ts';
import { findFilesFailingChecksum } from './write-output-directory.ts';

/** The options that are not recorded in an output directory, because they do not affect the generated files. */
export const unrecordedOptions: ReadonlySet<string> = new Set<keyof Options>([
  'output',
  'unset',
  'overwrite',
  'check',
  'emit',
  'strict',
  'failOn',
  'failOnRisk',
  'texts',
  'diagnostics',
  'color',
]);

/** Returns the command line arguments to record in an output directory. Any pipe is recorded as standard input. */
export function getCliArgumentsForRegeneration({ words, options, io }: Session): string[] {
  const files = words.map((word) => {
    const { file } = splitNodeArgument(word);
    return shellPipe.test(file) ? `${word.slice(0, -file.length)}-` : word;
  });
  return formatCommandLineArguments(files, options, io.cwd);
}

/** Returns the recorded options that the command line neither sets nor unsets. */
export function selectKeptOptions(recorded: Options, given: Options): Options {
  const replaced = [...Object.keys(given), ...(given.unset ?? [])];
  return Object.fromEntries(Object.entries(recorded).filter(([name]) => !replaced.includes(name)));
}

/** Returns the recorded command with the changes that the command line makes to it. */
export function changeRecordedCommand(
  { words, options }: Pick<Session, 'words' | 'options'>,
  given: Options,
): Pick<Session, 'words' | 'options'> {
  const removeName = (word: string): string => splitNodeArgument(word).file;
  return {
    words: given.unset?.includes('nodes') ? words.map(removeName) : words,
    options: { ...selectKeptOptions(options, given), ...given },
  };
}

export function formatCommandLineArguments(
  words: readonly string[],
  options: Options,
  cwd: string,
): string[] {
  const flags = Object.entries(options).flatMap(([name, value]) => {
    if (unrecordedOptions.has(name) || value === undefined) return [];
    const flag = toFlagName(name);
    if (typeof value === 'boolean') return [value ? `--${flag}` : `--no-${flag}`];
    return [`--${flag}=${name === 'companion' ? toRelativePath(value, cwd) : value}`];
  });
  const files = words
    .map(splitNodeArgument)
    .map(({ name, file }) => (name ? `${name}=` : '') + toRelativePath(file, cwd));
  return [...flags, ...(files.some((file) => file.startsWith('-')) ? ['--'] : []), ...files];
}

/**
 * Converts an absolute path to a path relative to the working directory. Paths are recorded in the output directory,
 * and must still work when the user's Git repository is checked out in another place.
 */
function toRelativePath(file: string, cwd: string): string {
  return isAbsolute(file) ? relative(cwd, file).split(sep).join('/') : file;
}

export function readChecksumFile(directory: string): string {
  return tryReadOrUndefined(() => readNormalizedText(join(directory, checksumsName))) ?? '';
}

/**
 * Reads the first line of kp2pcm.sha256 in an output directory. That line records the kp2pcm version and the command
 * line arguments that wrote the directory. kp2pcm 0.1.0 recorded neither, so both may be undefined.
 */
function readHeaderOfChecksumFile(directory: string) {
  const [, writtenBy, given] =
    /^# kp2pcm (\d[\w.+-]*)(?: (.+?))?\r?\n/.exec(readChecksumFile(directory)) ?? [];
  return { writtenBy, given };
}

/** Returns the version and template checksum of the kp2pcm that wrote an output directory, if they are recorded. */
export function readRecordedKp2pcmVersion(directory: string): BuildIdentity | undefined {
  const { writtenBy: version } = readHeaderOfChecksumFile(directory);
  const scriptCode = /^# script code ([0-9a-f]+)$/m.exec(readChecksumFile(directory))?.[1];
  return version === undefined ? undefined : { version, ...(scriptCode !== undefined && { scriptCode }) };
}

/**
 * Returns the input files and options of the kp2pcm command that wrote an output directory.
 * @param displayName The name of the directory in error messages.
 */
export function readRecordedCommand(
  directory: string,
  displayName: string,
): ReturnType<typeof parseRecordedArguments> {
  const { given } = readHeaderOfChecksumFile(directory);
  if (given === undefined) {
    const damage = detectBadEncodingOrMergeConflict(readChecksumFile(directory));
    const reason = damage === undefined ? 'does not record the input files' : `cannot be used: ${damage}`;
    return { problem: `${checksumsName} in '${displayName}' ${reason}` };
  }
  const found = parseRecordedArguments(given);
  return 'problem' in found
    ? { problem: `the first line of ${checksumsName} in '${displayName}' cannot be used: ${found.problem}` }
    : found;
}

/** Returns the recorded command if it can be repeated, which is not so if an input file came through a pipe. */
export function readRecordedArguments(
  directory: string,
  displayName: string,
): ReturnType<typeof parseRecordedArguments> {
  const found = readRecordedCommand(directory, displayName);
  return 'words' in found && found.words.some((word) => splitNodeArgument(word).file === '-')
    ? { problem: `${checksumsName} in '${displayName}' does not record the input files` }
    : found;
}

/**
 * Fills in the input files and options when the user runs `kp2pcm --check -o DIR` without files. They are taken from
 * kp2pcm.sha256, which records the command that wrote DIR.
 */
export function loadCliArgumentsFromOutputDirectory(
  session: Session,
  directory: string,
): Session | CommandResult {
  const { output = '' } = session.options;
  const defaultHelp = `name the files: kp2pcm --check -o ${quoteText(output)} lb1.conf lb2.conf`;
  const refuse = (summary: string, help = defaultHelp) =>
    failWithUsageError(commandLineFindings.notRemembered, { summary, help });
  const found = readRecordedArguments(directory, output);
  if ('problem' in found) return refuse(found.problem);
  const missing = found.words.find(
    (word) => !existsSync(resolve(session.io.cwd, splitNodeArgument(word).file)),
  );
  if (missing !== undefined)
    return refuse(
      `'${output}' was written from ${missing}, which is not in the working directory`,
      'run kp2pcm in the same working directory as before, or name the files',
    );
  return { ...session, ...changeRecordedCommand(found, session.options) };
}

/**
 * Parses the arguments recorded in kp2pcm.sha256. They are validated like a command line, because anybody may have
 * edited the file.
 */
function parseRecordedArguments(
  text: string,
): Pick<Session, 'words' | 'options'> | { readonly problem: string } {
  const words = tryReadOrUndefined((): unknown => JSON.parse(text));
  if (!Array.isArray(words) || !words.every((word) => typeof word === 'string'))
    return { problem: 'it has no list of arguments' };
  // kp2pcm.sha256 records the command line of an earlier translation, whose input file may be named "survey". That word
  // is also a subcommand, and the argument parser takes it as a file name only if such a file exists. So tell the
  // parser that every file exists.
  const parsed = parseArguments(upgradeStoredArguments(words), () => true);
  if (parsed.kind === 'wrong') return { problem: parsed.problem };
  if (parsed.kind === 'show' || parsed.invocation.command !== 'translate')
    return { problem: 'its arguments are not those of a translation' };
  const { invocation } = parsed;
  const forbiddenOption = Object.keys(invocation.options).find((name) => unrecordedOptions.has(name));
  return forbiddenOption === undefined
    ? invocation
    : { problem: `'--${forbiddenOption}' is not allowed in that line` };
}

/**
 * Explains why an output directory is out of date: a generated file was edited, the configuration has changed, or the
 * directory was written by another version of kp2pcm.
 */
export function reportWhyOutputIsOutdated(
  directory: string,
  output: string,
  storedPlan: Plan | undefined,
  plan: Plan,
): Diagnostic[] {
  const messages: Diagnostic[] = [];
  const regenerate = 'write the directory again with kp2pcm regenerate, and review the difference';
  const addReason = (summary: string, help = regenerate) =>
    messages.push(report(commandLineFindings.bundleDiffers, { summary, help }));
  const build = readRecordedKp2pcmVersion(directory);
  const editedFiles = findFilesFailingChecksum(directory).join(', ');
  if (editedFiles !== '')
    addReason(`edited or missing in '${output}': ${editedFiles}`, 'restore the file, or use --overwrite');
  const changed = `the configuration or an option has changed since '${output}' was written`;
  if (isSameKp2pcmBuild(build, thisBuild)) {
    if (editedFiles === '' || (storedPlan && comparePlans(storedPlan, plan).length > 0)) addReason(changed);
    return messages;
  }
  // Check whether the user has changed the Keepalived configuration. Do not compare the whole migration plans here,
  // because the stored plan comes from another kp2pcm version, which may translate the same input differently.
  const hasChanged = storedPlan !== undefined && haveDifferentKeepalivedConfigs(storedPlan, plan);
  if (hasChanged) addReason(changed);
  const describe = (one: BuildIdentity): string =>
    build?.version === thisBuild.version ? formatVersionWithChecksum(one) : one.version;
  const other = build ? `kp2pcm ${describe(build)}` : 'an earlier release of kp2pcm';
  const current = describe(thisBuild);
  addReason(
    `${other} wrote '${output}', and this is ${current}${hasChanged ? '' : ': this alone may explain the difference'}`,
  );
  return messages;
}

/** Reports an output directory whose files have the right contents, but not the right modes. */
export function reportChangedModes(output: string): Diagnostic {
  return report(commandLineFindings.bundleDiffers, {
    summary: `the execute permission of files in '${output}' has changed`,
    detail: 'A ZIP archive or a commit from Windows can cause this. The scripts still run with bash.',
    help: `run kp2pcm regenerate, or on Windows: git add --chmod=+x ${quoteText(posix.join(output, '*.sh'))}`,
  });
}
