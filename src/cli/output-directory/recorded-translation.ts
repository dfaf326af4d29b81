// An output directory records the files and options of its translation. This file lets other commands use them.
import { resolve } from 'node:path';
import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import { unusedInputFindings } from '../../diagnostics/unused-input-findings.ts';
import type { Plan } from '../../plan/plan.ts';
import { quoteText } from '../../shell/quote-text.ts';
import type { Options } from '../command-options.ts';
import { findKeepalivedConf } from '../input/inputs.ts';
import { type TranslatedFiles, translateFiles } from '../input/translate-files.ts';
import type { CommandResult, Session } from '../session.ts';
import { findCommandThatWroteOutputDirectory, formatRelativePath } from './output-directories.ts';
import { loadPreviousPlanIntoSession, readOutputDirectoryOrReportError } from './read-output-directory.ts';
import { hasSamePlan } from './stored-plan.ts';
import { hasKp2pcmPlanFile } from './write-output-directory.ts';

export interface TranslatedArguments extends TranslatedFiles {
  /** The files, options and working directory of the translation. */
  readonly command: Session;
  /** The warning that the output directory has another plan or edited files, if that is so. */
  readonly directoryWarnings: readonly Diagnostic[];
}

/** Translates the given files, or those that a given output directory has recorded. */
export async function translateFilesOrOutputDirectory(
  session: Session,
): Promise<TranslatedArguments | CommandResult> {
  const [word = '', ...others] = session.words;
  const directory = resolve(session.io.cwd, word);
  // The directory of a node stands for that node, even if somebody has written the output into it.
  if (word === '' || others.length > 0 || !hasKp2pcmPlanFile(directory) || findKeepalivedConf(directory)) {
    const translated = await translateFiles(session);
    return 'exitCode' in translated ? translated : { ...translated, command: session, directoryWarnings: [] };
  }
  const stored = readOutputDirectoryOrReportError(word, session);
  if ('exitCode' in stored) return stored;
  const isStoredPlan = (plan: Plan): boolean => hasSamePlan(stored, plan);
  // The recorded command may have another working directory.
  const options = resolveCompanion(session.options, session.io.cwd);
  const command = await findCommandThatWroteOutputDirectory(directory, { ...session, options }, isStoredPlan);
  if ('exitCode' in command) return command;
  const translated = await translateFiles(loadPreviousPlanIntoSession(command, directory));
  const pathOf = (file: string): string =>
    formatRelativePath(session.io.cwd, resolve(command.io.cwd, translated.pathOf?.(file) ?? file));
  if ('exitCode' in translated) return { ...translated, pathOf };
  const causes = [
    ...(isStoredPlan(translated.plan) ? [] : ['the files and options now give another plan']),
    ...(stored.edited ?? []).map((file) => `${file} is edited or missing`),
  ];
  const warning = report(unusedInputFindings.storedFilesNotUsed, {
    summary: `this result is not about the scripts in '${word}': ${causes.join(', ')}`,
    help: `see what differs: kp2pcm regenerate --check ${quoteText(word)}`,
  });
  return { ...translated, pathOf, command, directoryWarnings: causes.length > 0 ? [warning] : [] };
}

function resolveCompanion(options: Options, cwd: string): Options {
  return options.companion ? { ...options, companion: resolve(cwd, options.companion) } : options;
}
