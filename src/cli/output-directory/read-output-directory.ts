import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { commandLineFindings } from '../../diagnostics/catalogue.ts';
import type { Compared } from '../../diff/compare-output-directories.ts';
import type { ComparedArtefact } from '../../diff/compare-plans.ts';
import { upgradeStoredPlan } from '../../earlier-releases/stored-plans.ts';
import { formerPageName, generatedFileNames, runbookName } from '../../emit/output-files.ts';
import { type Plan, planFormat } from '../../plan/plan.ts';
import { tryReadOrUndefined } from '../if-readable.ts';
import { detectBadEncodingOrMergeConflict, readNormalizedText } from '../input/disk-file-tree.ts';
import type { TranslationRequest } from '../input/translate-files.ts';
import { type CommandResult, failWithUsageError, type Session } from '../session.ts';
import { readRecordedCommand, readRecordedKp2pcmVersion } from './output-directory-origin.ts';
import { hasOwnRunbook } from './own-runbook.ts';
import { statIfExists } from './stat-if-exists.ts';
import { findFilesFailingChecksum } from './write-output-directory.ts';

/**
 * Reads the plan.json of an existing output directory and adds it to the input of a new translation. This lets the new
 * translation keep the previous --agents profile, cluster name and Corosync token timeout.
 */
export function loadPreviousPlanIntoSession(session: Session, directory: string): TranslationRequest {
  const earlierPlan = tryReadOrUndefined(() => readOutputDirectory(directory).plan);
  return { ...session, earlierPlan, ...compareWithRecordedCommand(session, directory) };
}

/** Returns what a translation must know about the command that wrote an output directory. */
export function compareWithRecordedCommand(
  { options }: Session,
  directory: string,
): Pick<TranslationRequest, 'asksForServices' | 'earlierRecord'> {
  const recorded = readRecordedCommand(directory, directory);
  if ('problem' in recorded) return { earlierRecord: 'lost' };
  return {
    earlierRecord: 'usable',
    asksForServices: options.manageServices === true && !recorded.options.manageServices,
  };
}

/** Reads an output directory that the command line names, or returns a usage error if it cannot be read. */
export function readOutputDirectoryOrReportError(
  directory: string,
  { io }: Session,
): OutputDirectory | CommandResult {
  try {
    const path = resolve(io.cwd, directory);
    const edited = findFilesFailingChecksum(path).map((name) => join(directory, name));
    const build = readRecordedKp2pcmVersion(path);
    return { ...readOutputDirectory(path), ...(build && { build }), ...(edited.length > 0 && { edited }) };
  } catch (error) {
    const detail = error instanceof Error ? error.message : String(error);
    return failWithUsageError(commandLineFindings.notComparable, {
      summary: `the directory '${directory}' cannot be read`,
      detail,
    });
  }
}

/** The generated files that were read from an output directory, and the parsed plan.json if it is usable. */
interface OutputDirectory extends Compared {
  /** The reason why an existing plan.json cannot be used. */
  readonly planProblem?: string;
}

/**
 * Reads the generated files of an output directory. Missing files are left out. Throws if a file exists but cannot be
 * read.
 */
export function readOutputDirectory(directory: string): OutputDirectory {
  const artefacts = [...generatedFileNames, formerPageName].flatMap((name): ComparedArtefact[] => {
    const path = join(directory, name);
    const stats = statIfExists(path);
    if (!stats || (name === runbookName && hasOwnRunbook(directory))) return [];
    // Read the scripts exactly as they are. Windows line endings or UTF-16 break a script, so a comparison must show
    // them as a difference. Only plan.json has its encoding and line endings normalised.
    const text = name === 'plan.json' ? readNormalizedText(path) : readFileSync(path, 'utf8');
    // Windows has no executable bit to compare.
    const mode = process.platform === 'win32' ? {} : { executable: (stats.mode & 0o111) !== 0 };
    return [{ name, text, ...mode }];
  });
  const plan = artefacts.find(({ name }) => name === 'plan.json');
  return { artefacts, ...(plan && parsePlan(plan.text)) };
}

/** Parses plan.json. Only the format version and the presence of the required lists are checked, not their contents. */
function parsePlan(text: string): Pick<OutputDirectory, 'plan' | 'planProblem'> {
  const plan = tryReadOrUndefined((): Plan | null => JSON.parse(text));
  if (plan === undefined) return { planProblem: detectBadEncodingOrMergeConflict(text) ?? 'it is not JSON' };
  if (plan?.format !== planFormat) return { planProblem: `its format is not ${planFormat}` };
  const names = 'nodes instances properties resources constraints files manualSteps fates commands';
  const isList = (list: unknown) => Array.isArray(list) && list.every((element) => element instanceof Object);
  const hasLists = names.split(' ').every((name) => isList(plan[name as keyof Plan]));
  return hasLists && typeof plan.cluster?.origins?.token?.why === 'string'
    ? { plan: upgradeStoredPlan(plan) }
    : { planProblem: 'parts of it are missing' };
}
