// This file recognises typical mistakes in the file arguments, so that the help names the command that was meant.
import { basename, dirname, join, posix, resolve } from 'node:path';
import { findSimilarName } from '../../../grammar/directives/index.ts';
import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import { commandLineFindings } from '../../diagnostics/catalogue.ts';
import { quoteText } from '../../shell/quote-text.ts';
import { commandNames } from '../command-options.ts';
import { hasKp2pcmPlanFile } from '../output-directory/write-output-directory.ts';
import type { Session } from '../session.ts';
import {
  listDirectory,
  listSubdirectories,
  readFileContent,
  statIfExists,
  toRelativePath,
} from './disk-file-tree.ts';
import { companionFileName, findKeepalivedConf, splitNodeArgument } from './inputs.ts';

/**
 * Returns a hint for a file argument that is not a file. For a directory, the hint says what it contains. For a
 * missing path, it suggests a similar file name or subcommand.
 */
export function suggestIntendedPath(path: string, cwd: string): string | undefined {
  const status = statIfExists(path);
  if (status?.isDirectory()) return describeContents(path, cwd);
  if (status) return undefined;
  const directory = toRelativePath(cwd, dirname(path));
  const names = listDirectory(dirname(path));
  if (!names) return `there is no directory ${directory}`;
  const lowerCaseName = basename(path).toLowerCase();
  const similarName =
    names.find((name) => [lowerCaseName, `${lowerCaseName}.conf`].includes(name.toLowerCase())) ??
    findSimilarName(basename(path), names);
  const suggestion =
    similarName === undefined
      ? findSimilarName(basename(path), commandNames)
      : posix.join(directory, similarName);
  if (similarName === undefined && suggestion === 'translate')
    return 'leave this word out: a translation needs no command';
  return suggestion === undefined ? undefined : `did you mean ${suggestion}?`;
}

function describeContents(directory: string, cwd: string): string {
  const format = (names: readonly string[]): string =>
    names.map((name) => quoteText(toRelativePath(cwd, join(directory, name)) || '.')).join(' ');
  const nodes = listSubdirectories(directory).filter((name) => findKeepalivedConf(join(directory, name)));
  const files = (listDirectory(directory) ?? []).filter((name) => name.endsWith('.conf'));
  if (files.length > 0) return `name the files in it: ${format(files)}`;
  if (nodes.length > 0)
    return `name the directories of the nodes: ${format(nodes)}; if they form several clusters, run kp2pcm survey ${format([''])}`;
  return hasKp2pcmPlanFile(directory)
    ? `it is an output directory; name the files of the nodes, or run kp2pcm regenerate ${format([''])}`
    : 'the directory contains no configuration';
}

/**
 * Returns the errors to show for arguments that could not be translated. If one of them is a login or kp2pcm.yaml, the
 * errors about it as a node would mislead, and are replaced.
 */
export function explainFailedArguments(
  errors: readonly Diagnostic[],
  { words, io }: Session,
): readonly Diagnostic[] {
  const logins = words.filter(
    (word) =>
      /^[\w.-]+@[\w.:-]+$/.test(word) && !word.endsWith('.conf') && !statIfExists(resolve(io.cwd, word)),
  );
  if (logins.length > 0)
    return [
      report(commandLineFindings.wrongUse, {
        summary: `'${logins[0]}' looks like a login, but this command reads files`,
        help: `fetch the files first, and then name their directories: kp2pcm collect ${logins.map(quoteText).join(' ')}`,
      }),
    ];
  const settings = words.find((word) => isSettingsFile(resolve(io.cwd, word)));
  if (settings === undefined) return errors;
  return [
    report(commandLineFindings.wrongUse, {
      summary: `'${settings}' is not the configuration of a node`,
      help: `leave it out if it is the ${companionFileName} in the common directory of the other files, or write --companion ${quoteText(settings)}`,
    }),
  ];
}

/** Other YAML files, such as a ConfigMap or the variables of an Ansible role, have errors of their own. */
function isSettingsFile(path: string): boolean {
  if (!/\.ya?ml$/.test(path)) return false;
  const content = readFileContent(path, 'included');
  return (
    content.kind === 'text' &&
    (basename(path).startsWith('kp2pcm') || /^(?:accepted|fencing):/m.test(content.text))
  );
}

/**
 * Reports `-o lb1/ lb2/`, in which the first node has become the output directory. A directory that kp2pcm has written
 * before stays allowed.
 */
export function reportNodeAsOutputDirectory({
  words,
  options: { output = '' },
  io,
}: Session): Diagnostic | undefined {
  const directory = resolve(io.cwd, output);
  if (!findKeepalivedConf(directory) || hasKp2pcmPlanFile(directory)) return undefined;
  const inputs = words.map((word) => resolve(io.cwd, splitNodeArgument(word).file));
  const isBesideNode = inputs.some(
    (path) => dirname(path) === dirname(directory) && findKeepalivedConf(path),
  );
  if (!isBesideNode || inputs.includes(directory)) return undefined;
  return report(commandLineFindings.wrongUse, {
    summary: `'${output}' after -o is the directory of a node, so nothing was written`,
    help: `name the output directory first: -o migration ${[output, ...words].map(quoteText).join(' ')}`,
  });
}
