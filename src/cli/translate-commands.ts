import { join, resolve } from 'node:path';
import { doubtfulIncludes } from '../../grammar/reader/findings.ts';
import { type Diagnostic, report } from '../../grammar/source/diagnostic.ts';
import { useFindings } from '../diagnostics/catalogue.ts';
import type { ComparedArtefact } from '../diff/compare-plans.ts';
import { emitArtefacts } from '../emit/artefacts.ts';
import { thisBuild } from '../emit/build-identity.ts';
import { emitConfig } from '../emit/config-document.ts';
import { renderGitAttributes } from '../emit/git-attributes.ts';
import {
  countDirectivesByOutcome,
  formatDirectiveCounts,
  groupDirectivesByReason,
} from '../emit/report-outcomes.ts';
import { computeSha256 } from '../emit/scripts.ts';
import { emitTarget } from '../emit/target.ts';
import { reportsIgnoredOrMisreadLine } from '../keepalived/not-as-written.ts';
import type { Plan } from '../plan/plan.ts';
import { describeNodes, initCompanion } from '../translate.ts';
import { type Artefact, artefactNames, targetNames } from '../translation.ts';
import {
  listArgumentsToRecord,
  reportOptionsDroppedSinceLastRun,
  reportWhyOutputIsOutdated,
  restoreRecordedArguments,
} from './bundle-origin.ts';
import { renderOutputComparison } from './diff-command.ts';
import { addPlanFromOutputDirectory, loadOutputDirectory, readOutputDirectory } from './read-bundle.ts';
import {
  type CommandResult,
  exitCodes,
  failWithUsageError,
  type Session,
  toCommandResult,
} from './session.ts';
import { openInputFiles, type TranslationRequest, translateFiles } from './translate-files.ts';
import { describeChangedLines, type EditedFile, writeOutputDirectory } from './write-bundle.ts';

/** Runs `kp2pcm FILES…`, the translation itself. */
export async function runTranslate(given: Session): Promise<CommandResult> {
  const { emit, output, check } = given.options;
  const directory = output === undefined ? undefined : resolve(given.io.cwd, output);
  const isRemembered = check && directory !== undefined && given.words.length === 0;
  const session = isRemembered ? restoreRecordedArguments(given, directory) : given;
  if ('exitCode' in session) return session;
  if (emit === 'config')
    return runCommandOnInputFiles(session, (input) => {
      const { document, ...said } = describeNodes(input);
      return { ...said, ...(document && { text: emitConfig(document) }) };
    });
  const request = directory === undefined ? session : addPlanFromOutputDirectory(session, directory);
  const finish =
    directory === undefined
      ? printFileChosenByEmitOption
      : check
        ? checkOutputDirectory
        : replaceOutputDirectory;
  const result = await translateThenRunSubcommand(request, finish);
  // Hide messages that need no action from the terminal output, unless --strict or --fail-on is given. With those
  // options, any message may be the reason for the exit code.
  const { diagnostics: format = 'human', strict, failOn } = given.options;
  if (format !== 'human' || strict || failOn) return result;
  return { ...result, diagnostics: result.diagnostics?.filter(({ isMinor }) => !isMinor) ?? [] };
}

/**
 * Runs `kp2pcm check FILES…`. It counts the directives by translation outcome, and lists those that are approximated,
 * need manual work or are unknown.
 */
export function runCheck(session: Session): Promise<CommandResult> {
  return translateThenRunSubcommand(session, (plan) => {
    const named = (['approximate', 'manual', 'unknown'] as const).flatMap((kind) =>
      groupDirectivesByReason(plan.fates, kind).map(({ directives, moreCount }) => {
        const more = moreCount > 0 ? ` and ${moreCount} more` : '';
        return `${kind}: ${directives.map(({ path, places }) => `${path} (${places})`).join(', ')}${more}\n`;
      }),
    );
    return toCommandResult([`${formatDirectiveCounts(plan)}\n`, ...named].join(''));
  });
}

/** Runs `kp2pcm init FILES…`, which prints a draft of kp2pcm.yaml. */
export function runInit(session: Session): Promise<CommandResult> {
  return runCommandOnInputFiles(session, initCompanion);
}

/** Opens the input files and passes them to `produceOutput`, which returns the text to print. */
async function runCommandOnInputFiles(session: Session, show: typeof initCompanion): Promise<CommandResult> {
  const given = await openInputFiles(session);
  if ('exitCode' in given) return given;
  const { text, diagnostics, sources } = show(given.input);
  return { ...toCommandResult(text), diagnostics, sources, pathOf: given.pathOf };
}

/**
 * Translates the input files into a migration plan. Then calls `produceOutput` with that plan, for example to print
 * migrate.sh or to write the output directory.
 */
async function translateThenRunSubcommand(
  session: TranslationRequest,
  finish: (plan: Plan, session: TranslationRequest) => CommandResult | Promise<CommandResult>,
): Promise<CommandResult> {
  const translated = await translateFiles(session);
  if ('exitCode' in translated) return translated;
  const { plan, diagnostics, sources, pathOf } = translated;
  const finished = await finish(plan, session);
  const { strict } = session.options;
  const notStrict =
    strict && finished.exitCode === exitCodes.done ? reportInexactTranslation(plan, diagnostics) : [];
  return {
    ...finished,
    ...(notStrict.length > 0 && { exitCode: exitCodes.different }),
    diagnostics: [...diagnostics, ...(finished.diagnostics ?? []), ...notStrict],
    sources,
    pathOf,
  };
}

/** For `--strict`: returns one message that counts everything that is not translated exactly. */
function reportInexactTranslation(plan: Plan, said: readonly Diagnostic[]): Diagnostic[] {
  const fates = countDirectivesByOutcome(plan);
  const counts = [
    [fates.get('approximate') ?? 0, 'approximate'],
    [fates.get('manual') ?? 0, 'to be done manually'],
    [fates.get('unknown') ?? 0, 'unknown'],
    [said.filter(reportsIgnoredOrMisreadLine).length, 'not used as written'],
    [
      said.filter(({ code }) => doubtfulIncludes.has(code)).length,
      'with included files that are missing or uncertain',
    ],
  ] as const;
  const found = counts.filter(([count]) => count > 0).map((words) => words.join(' '));
  if (found.length === 0) return [];
  const summary = `the translation is not exact: ${found.join(', ')}`;
  return [
    report(useFindings.notStrict, {
      summary,
      help: 'see the other messages and MIGRATION.md (--emit report) for details',
    }),
  ];
}

/** Prints the file that --emit selects. */
function printFileChosenByEmitOption(
  plan: Plan,
  { options: { emit = 'migrate.sh', pcs } }: Session,
): CommandResult {
  const target = targetNames.find((name) => name === emit);
  if (target) {
    const { value, diagnostics } = emitTarget(plan, target, pcs);
    return { ...toCommandResult(value), diagnostics };
  }
  const wanted = artefactNames.filter((name) => name === emit);
  return toCommandResult(emitArtefacts(plan, wanted, pcs)[0]?.text);
}

/** For `-o DIR`: writes all generated files, or none of them. */
async function replaceOutputDirectory(plan: Plan, session: TranslationRequest): Promise<CommandResult> {
  const { options, io } = session;
  const { output = '', overwrite, pcs } = options;
  const directory = resolve(io.cwd, output);
  const artefacts = emitArtefacts(plan, undefined, pcs);
  const missed = await reportOptionsDroppedSinceLastRun(plan, directory, session);
  const result = writeOutputDirectory(directory, artefacts, {
    overwrite,
    given: listArgumentsToRecord(session),
    gitAttributes: renderGitAttributes(plan.plain ?? false),
  });
  switch (result.kind) {
    case 'written': {
      const names = artefacts.map(({ name }) => name).join(', ');
      const remark = `Written to ${output}: ${names}\n${formatDirectiveCounts(plan)}\nNext: read ${join(output, 'MIGRATION.md')}\n`;
      return {
        exitCode: exitCodes.done,
        diagnostics: [...result.copies.map(reportBackupOfReplacedFile), ...missed],
        remark,
      };
    }
    case 'edited': {
      const { plan: former } = readOutputDirectory(directory);
      const names = result.files.map(({ name }) => name);
      const written = former ? emitArtefacts(former, names, pcs) : [];
      const diagnostics = result.files.map((file) => reportEditedFile(file, output, written, artefacts));
      return { exitCode: exitCodes.wrongUse, diagnostics };
    }
    case 'failed':
      return failWithUsageError(useFindings.notWritten, {
        summary: `'${output}' cannot be written: ${result.reason}`,
      });
    case 'foreign':
      return failWithUsageError(useFindings.foreignFile, {
        summary: `'${result.name}' in '${output}' was not written by kp2pcm`,
        detail: 'The directory has no plan.json from kp2pcm, so nothing was written.',
        help: 'choose another directory, or move the file',
      });
  }
}

function reportBackupOfReplacedFile(copy: string): Diagnostic {
  const summary = `${copy} is a copy of the replaced file, which may have been edited`;
  return report(useFindings.copyKept, {
    summary,
    help: 'copy your changes to the new file, then delete the copy',
  });
}

/**
 * Reports a generated file that the user has edited, and lists the changed lines. To find those lines, kp2pcm generates
 * the original text again from the stored plan.json. If that does not reproduce the original, the file is compared with
 * the newly generated text.
 */
function reportEditedFile(
  { name, text, checksum }: EditedFile,
  directory: string,
  former: readonly Artefact[],
  next: readonly Artefact[],
): Diagnostic {
  const isOriginal = (artefact: Artefact) =>
    artefact.name === name && computeSha256(artefact.text) === checksum;
  const original = former.find(isOriginal) ?? next.find((artefact) => artefact.name === name);
  return report(useFindings.editedFile, {
    summary: `'${name}' in '${directory}' was edited: ${describeChangedLines(text, original?.text ?? '')}`,
    detail: 'Nothing was written.',
    help: `choose another directory, or use --overwrite: a copy is kept as ${name}.old`,
  });
}

/** For `--check -o DIR`: compares the files in the directory with those that would be written now. */
function checkOutputDirectory(plan: Plan, session: Session): CommandResult {
  const { output = '', pcs } = session.options;
  const committed = loadOutputDirectory(output, session);
  if ('exitCode' in committed) return committed;
  const artefacts = emitArtefacts(plan, undefined, pcs);
  if (differsOnlyInWindowsLineEndings(committed.artefacts, artefacts))
    return {
      exitCode: exitCodes.different,
      diagnostics: [
        report(useFindings.bundleDiffers, {
          summary: `the files in '${output}' have Windows line endings, so the scripts cannot run`,
          detail: 'Git converts the line endings if core.autocrlf is set.',
          help: `write "* text eol=lf" to ${join(output, '.gitattributes')}, then write the directory again with -o`,
        }),
      ],
    };
  const result = renderOutputComparison(committed, { plan, artefacts, build: thisBuild }, session);
  if (result.exitCode === exitCodes.done) return { exitCode: exitCodes.done };
  const directory = resolve(session.io.cwd, output);
  // Check whether all files have the expected text, so that only an executable bit differs. In that case, leave out the
  // message that names a new kp2pcm version or a changed configuration as the cause.
  const isOnlyMode = artefacts.every(({ name, text }) =>
    committed.artefacts.some((artefact) => artefact.name === name && artefact.text === text),
  );
  if (committed.artefacts.length === 0 || isOnlyMode) return result;
  return { ...result, diagnostics: reportWhyOutputIsOutdated(directory, output, committed.plan, plan) };
}

/** True if Windows line endings are the only difference between the stored and the new files. */
function differsOnlyInWindowsLineEndings(
  committed: readonly ComparedArtefact[],
  written: readonly Artefact[],
): boolean {
  const texts = new Map(committed.map(({ name, text }) => [name, text]));
  return (
    written.some(({ name, text }) => texts.get(name) !== text) &&
    written.every(({ name, text }) => texts.get(name)?.replaceAll('\r\n', '\n') === text)
  );
}
