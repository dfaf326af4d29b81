import { join, resolve } from 'node:path';
import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import { reportUnmaskedSecrets } from '../../collect/unmasked-secrets.ts';
import { commandLineFindings } from '../../diagnostics/catalogue.ts';
import { type ComparedArtefact, diffArtefacts, differOnlyInMode } from '../../diff/compare-plans.ts';
import { emitArtefacts } from '../../emit/artefacts.ts';
import { thisBuild } from '../../emit/build-identity.ts';
import { emitConfig } from '../../emit/config-document.ts';
import { renderGitAttributes } from '../../emit/git-attributes.ts';
import { type Artefact, generatedFileNames, targetNames } from '../../emit/output-files.ts';
import { reportUnacceptedRisks } from '../../emit/report/gain-and-cost/risk-messages.ts';
import { formatVerdictAndNextStep } from '../../emit/report/gain-and-cost/verdict.ts';
import { formatDirectiveCounts, groupDirectivesByReason } from '../../emit/report/outcomes.ts';
import { computeSha256 } from '../../emit/scripts/scripts.ts';
import { emitTarget } from '../../emit/targets/target.ts';
import { describeTranslation } from '../../pipeline/comparable-result.ts';
import { describeNodes, initCompanion } from '../../pipeline/run-stages.ts';
import type { Plan } from '../../plan/plan.ts';
import { renderOutputComparison } from '../diff/diff-command.ts';
import { openInputFiles, type TranslationRequest, translateFiles } from '../input/translate-files.ts';
import { reportNodeAsOutputDirectory } from '../input/wrong-arguments.ts';
import {
  describeKeptOptions,
  readKeptArguments,
  reportConflictingOptions,
} from '../output-directory/kept-options.ts';
import {
  getCliArgumentsForRegeneration,
  loadCliArgumentsFromOutputDirectory,
  reportChangedModes,
  reportWhyOutputIsOutdated,
} from '../output-directory/output-directory-origin.ts';
import { describeOwnRunbook, hasOwnRunbook, omitOwnRunbook } from '../output-directory/own-runbook.ts';
import {
  loadPreviousPlanIntoSession,
  readOutputDirectory,
  readOutputDirectoryOrReportError,
} from '../output-directory/read-output-directory.ts';
import {
  describeChangedLines,
  type EditedFile,
  writeOutputDirectory,
} from '../output-directory/write-output-directory.ts';
import {
  type CommandResult,
  exitCodes,
  failWithUsageError,
  type Session,
  toCommandResult,
} from '../session.ts';
import { adaptAdviceToCommandLine } from './advised-command.ts';
import { explainPrintedScript } from './script-instructions.ts';

/** Runs `kp2pcm FILES…`, the translation itself. */
export async function runTranslateCommand(originalSession: Session): Promise<CommandResult> {
  const { emit, output, check } = originalSession.options;
  const directory = output === undefined ? undefined : resolve(originalSession.io.cwd, output);
  const usesRecordedArguments = check && directory !== undefined && originalSession.words.length === 0;
  const session = usesRecordedArguments
    ? loadCliArgumentsFromOutputDirectory(originalSession, directory)
    : originalSession;
  if ('exitCode' in session) return session;
  if (emit === 'config')
    return runCommandOnInputFiles(session, (input) => {
      const { document, ...messages } = describeNodes(input);
      return { ...messages, ...(document && { text: emitConfig(document) }) };
    });
  const wrongOutput = directory === undefined || check ? undefined : reportNodeAsOutputDirectory(session);
  if (wrongOutput) return { exitCode: exitCodes.wrongUse, diagnostics: [wrongOutput] };
  const result =
    directory === undefined
      ? await translateFilesThenPrintOrWriteResult(session, printOneGeneratedFile)
      : await translateForOutputDirectory(session, directory);
  // Hide the messages on which the user does not have to act, unless they may explain why --strict or --fail-on fails.
  // GitHub shows only ten notices, so it gets no accepted warnings either. JSON and SARIF always get all messages.
  const { diagnostics: format = 'human', strict, failOn } = originalSession.options;
  if (format === 'json' || format === 'sarif' || strict || failOn === 'note') return result;
  const isShown = (message: Diagnostic): boolean =>
    message.isMinor ? failOn === message.severity : format === 'human' || !message.isAccepted;
  return { ...result, diagnostics: result.diagnostics?.filter(isShown) ?? [] };
}

/** Writes or checks an output directory, with the options that it keeps. */
async function translateForOutputDirectory(session: Session, directory: string): Promise<CommandResult> {
  const { output = '', check } = session.options;
  const { words, options: kept } = await readKeptArguments(directory, session.words, session);
  const request = loadPreviousPlanIntoSession(
    { ...session, words, options: { ...kept, ...session.options } },
    directory,
  );
  const result = await translateFilesThenPrintOrWriteResult(
    request,
    check ? checkOutputDirectory : replaceOutputDirectory,
  );
  const conflicts =
    result.exitCode === exitCodes.notTranslatable ? await reportConflictingOptions(kept, request) : [];
  return {
    ...result,
    diagnostics: [...(result.diagnostics ?? []), ...conflicts],
    remark: describeKeptOptions(kept, output, session.io.cwd) + (result.remark ?? ''),
  };
}

/**
 * Runs `kp2pcm check FILES…`. It counts the directives by translation outcome, and lists those that are approximated,
 * need manual work or are unknown.
 */
export function runCheckCommand(session: Session): Promise<CommandResult> {
  return translateFilesThenPrintOrWriteResult(session, (plan) => {
    const directiveLines = (['approximate', 'manual', 'unknown'] as const).flatMap((kind) =>
      groupDirectivesByReason(plan.fates, kind).map(({ directives, moreCount }) => {
        const more = moreCount > 0 ? ` and ${moreCount} more` : '';
        return `${kind}: ${directives.map(({ path, places }) => `${path} (${places})`).join(', ')}${more}\n`;
      }),
    );
    return toCommandResult([`${formatDirectiveCounts(plan)}\n`, ...directiveLines].join(''));
  });
}

/** Runs `kp2pcm init FILES…`, which prints a draft of kp2pcm.yaml. */
export function runInitCommand(session: Session): Promise<CommandResult> {
  return runCommandOnInputFiles(session, initCompanion);
}

/** Opens the input files and passes them to `produceOutput`, which returns the text to print. */
async function runCommandOnInputFiles(
  session: Session,
  produceOutput: typeof initCompanion,
): Promise<CommandResult> {
  const inputFiles = await openInputFiles(session);
  if ('exitCode' in inputFiles) return inputFiles;
  const { text, diagnostics, sources } = produceOutput(inputFiles.input);
  return { ...toCommandResult(text), diagnostics, sources, pathOf: inputFiles.pathOf };
}

/**
 * Translates the input files into a migration plan. Then calls `printOrWritePlan` with that plan, for example to print
 * migrate.sh or to write the output directory.
 */
async function translateFilesThenPrintOrWriteResult(
  session: TranslationRequest,
  printOrWritePlan: (plan: Plan, session: TranslationRequest) => CommandResult | Promise<CommandResult>,
): Promise<CommandResult> {
  const translated = await translateFiles(session);
  if ('exitCode' in translated) return translated;
  const { plan, diagnostics, sources, pathOf } = translated;
  const result = await printOrWritePlan(plan, session);
  const { strict, failOnRisk, check } = session.options;
  const strictModeWarnings =
    strict && result.exitCode === exitCodes.done ? reportInexactTranslation(plan) : [];
  const risks = failOnRisk ? reportUnacceptedRisks(plan, diagnostics) : [];
  // --check usually runs in a repository.
  const secrets = check ? reportUnmaskedSecrets(translated.input, describeTranslation, pathOf) : [];
  return {
    ...result,
    ...(strictModeWarnings.length > 0 && { exitCode: exitCodes.different }),
    diagnostics: [...diagnostics, ...(result.diagnostics ?? []), ...strictModeWarnings, ...risks, ...secrets],
    sources,
    pathOf,
  };
}

/**
 * Returns a list with one message for `--strict`, which says how many directives were not translated exactly. Returns
 * an empty list if the translation is exact.
 */
function reportInexactTranslation({ inexact }: Plan): Diagnostic[] {
  if (inexact === undefined) return [];
  return [
    report(commandLineFindings.notStrict, {
      summary: `the translation is not exact: ${inexact.join(', ')}`,
      help: 'see the other messages and MIGRATION.md (--emit report) for details',
    }),
  ];
}

/** Prints the file that --emit selects. */
function printOneGeneratedFile(plan: Plan, session: Session): CommandResult {
  const { emit = 'migrate.sh', pcs } = session.options;
  const wanted = generatedFileNames.filter((name) => name === emit);
  const [file] = emitArtefacts(plan, wanted, pcs);
  if (file?.name === 'migrate.sh')
    return {
      ...toCommandResult(file.text),
      // Without this line, the warnings that follow would look as if the command had failed.
      opening: 'The configuration is translated.\n',
      remark: explainPrintedScript(file.text, plan),
    };
  const reportName =
    emit === 'MIGRATION.md' ? 'the report' : 'the report (add --emit report, or -o DIRECTORY)';
  const remark = formatVerdictAndNextStep(adaptAdviceToCommandLine(plan, session), reportName);
  const target = targetNames.find((name) => name === emit);
  if (target) {
    const { value, diagnostics } = emitTarget(plan, target, pcs);
    return { ...toCommandResult(value), diagnostics, ...(value !== undefined && { remark }) };
  }
  return { ...toCommandResult(file?.text), remark };
}

/** For `-o DIR`: writes all generated files, or none of them. */
async function replaceOutputDirectory(plan: Plan, session: TranslationRequest): Promise<CommandResult> {
  const { options, io } = session;
  const { output = '', overwrite, pcs } = options;
  const directory = resolve(io.cwd, output);
  const artefacts = omitOwnRunbook(directory, emitArtefacts(plan, undefined, pcs));
  const write = () =>
    writeOutputDirectory(directory, artefacts, {
      overwrite,
      given: getCliArgumentsForRegeneration(session),
      gitAttributes: renderGitAttributes(hasOwnRunbook(directory)),
    });
  const result = await (io.withoutInterruption?.(write) ?? write());
  switch (result.kind) {
    case 'written': {
      const names = artefacts.map(({ name }) => name).join(', ');
      const verdict = formatVerdictAndNextStep(
        adaptAdviceToCommandLine(plan, session),
        join(output, 'MIGRATION.md'),
      );
      const remark = `Written to ${output}: ${names}\n${describeOwnRunbook(directory)}${formatDirectiveCounts(plan)}\n${verdict}`;
      return {
        exitCode: exitCodes.done,
        diagnostics: result.copies.map(reportBackupOfReplacedFile),
        remark,
      };
    }
    case 'edited': {
      const { plan: previousPlan } = readOutputDirectory(directory);
      const previousFiles = previousPlan ? emitArtefacts(previousPlan, undefined, pcs) : [];
      const diagnostics = result.files.map((file) =>
        reportFileEditedByUser(file, output, previousFiles, artefacts),
      );
      return { exitCode: exitCodes.wrongUse, diagnostics };
    }
    case 'failed':
      return failWithUsageError(commandLineFindings.notWritten, {
        summary: `'${output}' cannot be written: ${result.reason}`,
      });
    case 'foreign':
      return failWithUsageError(commandLineFindings.foreignFile, {
        summary: `'${result.name}' in '${output}' was not written by kp2pcm`,
        detail: 'The directory has no plan.json from kp2pcm, so nothing was written.',
        help: 'choose another directory, or move the file',
      });
  }
}

function reportBackupOfReplacedFile(copy: string): Diagnostic {
  const summary = `${copy} is a copy of the replaced file, which may have been edited`;
  return report(commandLineFindings.copyKept, {
    summary,
    help: 'copy your changes to the new file, then delete the copy',
  });
}

/**
 * Reports a generated file that the user has edited, and lists the changed lines.
 * To find those lines, the file is compared with its unedited version, which is regenerated from the old plan.json. If
 * that version cannot be reproduced, the file is compared with the text that kp2pcm would write now.
 */
function reportFileEditedByUser(
  { name, text, checksum }: EditedFile,
  directory: string,
  previousFiles: readonly Artefact[],
  newFiles: readonly Artefact[],
): Diagnostic {
  const isOriginal = (artefact: Artefact) =>
    artefact.name === name && computeSha256(artefact.text) === checksum;
  const original = previousFiles.find(isOriginal) ?? newFiles.find((artefact) => artefact.name === name);
  return report(commandLineFindings.editedFile, {
    summary: `'${name}' in '${directory}' was edited: ${describeChangedLines(text, original?.text ?? '')}`,
    detail: 'Nothing was written.',
    help: `choose another directory, or use --overwrite: a copy is kept as ${name}.old`,
  });
}

/** For `--check -o DIR`: compares the files in the directory with those that would be written now. */
function checkOutputDirectory(plan: Plan, session: Session): CommandResult {
  const { output = '', pcs } = session.options;
  const storedOutput = readOutputDirectoryOrReportError(output, session);
  if ('exitCode' in storedOutput) return storedOutput;
  const artefacts = omitOwnRunbook(resolve(session.io.cwd, output), emitArtefacts(plan, undefined, pcs));
  if (differsOnlyInWindowsLineEndings(storedOutput.artefacts, artefacts))
    return {
      exitCode: exitCodes.different,
      diagnostics: [
        report(commandLineFindings.bundleDiffers, {
          summary: `the files in '${output}' have Windows line endings, so the scripts cannot run`,
          detail: 'Git converts the line endings if core.autocrlf is set.',
          help: `write "* text eol=lf" to ${join(output, '.gitattributes')}, then write the directory again with -o`,
        }),
      ],
    };
  const result = renderOutputComparison(storedOutput, { plan, artefacts, build: thisBuild }, session);
  if (result.exitCode === exitCodes.done) return { exitCode: exitCodes.done };
  const directory = resolve(session.io.cwd, output);
  if (storedOutput.artefacts.length === 0) return result;
  if (differOnlyInMode(diffArtefacts(storedOutput.artefacts, artefacts)))
    return { ...result, diagnostics: [reportChangedModes(output)] };
  // Tell the user the likely reason why the generated files differ, such as a changed keepalived.conf.
  return { ...result, diagnostics: reportWhyOutputIsOutdated(directory, output, storedOutput.plan, plan) };
}

/** True if Windows line endings are the only difference between the stored and the new files. */
function differsOnlyInWindowsLineEndings(
  storedFiles: readonly ComparedArtefact[],
  newFiles: readonly Artefact[],
): boolean {
  const texts = new Map(storedFiles.map(({ name, text }) => [name, text]));
  return (
    newFiles.some(({ name, text }) => texts.get(name) !== text) &&
    newFiles.every(({ name, text }) => texts.get(name)?.replaceAll('\r\n', '\n') === text)
  );
}
