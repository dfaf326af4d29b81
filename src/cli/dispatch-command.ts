import { resolve } from 'node:path';
import type { Diagnostic, Severity } from '../../grammar/source/diagnostic.ts';
import type { FileContent } from '../../grammar/source/file-tree.ts';
import { catalogue, commandLineFindings } from '../diagnostics/catalogue.ts';
import { renderGithubAnnotations, renderJson, renderSarif } from '../diagnostics/render-for-programs.ts';
import { noColours, renderHuman, terminalColours } from '../diagnostics/render-human.ts';
import { riskFindings } from '../diagnostics/risk-findings.ts';
import { escapeInvisibleCharacters } from '../shell/quote-text.ts';
import { version } from '../version.ts';
import { runCollectCommand } from './collect/collect-command.ts';
import { severities } from './command-options.ts';
import { runDiff } from './diff/diff-command.ts';
import { runRecursiveDiff } from './diff/diff-trees-command.ts';
import { runExplainCommand } from './explain-command.ts';
import { examples } from './help-texts.ts';
import { readFileContent, readStandardInput, statIfExists } from './input/disk-file-tree.ts';
import { findKeepalivedConf } from './input/inputs.ts';
import { runPageCommand } from './page/page-command.ts';
import { type Presentation, parseArguments } from './parse-arguments.ts';
import { runRehearseCommand } from './rehearse/rehearse-command.ts';
import { runScriptCommand } from './run-script/run-script-command.ts';
import {
  type CliIo,
  type CommandResult,
  exitCodes,
  failWithUsageError,
  type Session,
  type TextSink,
} from './session.ts';
import { runSurveyCommand } from './survey-command.ts';
import { runRegenerateCommand } from './translate/regenerate-command.ts';
import { renderMessagesOfPrintedScript } from './translate/script-instructions.ts';
import { runCheckCommand, runInitCommand, runTranslateCommand } from './translate/translate-commands.ts';
import { runVerifyCommand } from './verify/verify-command.ts';

const commands = {
  translate: runTranslateCommand,
  collect: runCollectCommand,
  run: runScriptCommand,
  check: runCheckCommand,
  diff: (session: Session) => (session.options.recursive ? runRecursiveDiff(session) : runDiff(session)),
  regenerate: runRegenerateCommand,
  survey: runSurveyCommand,
  init: runInitCommand,
  verify: runVerifyCommand,
  rehearse: runRehearseCommand,
  explain: runExplainCommand,
  page: runPageCommand,
};

/**
 * Runs one command line.
 * @param argv the arguments without the program name
 * @returns the exit code. This function never throws.
 */
export async function runCli(argv: readonly string[], io: CliIo): Promise<number> {
  try {
    const parsed = parseArguments(argv, (word) => isConfigurationPath(resolve(io.cwd, word)));
    if (parsed.kind === 'show') {
      io.stdout.write(parsed.text);
      return exitCodes.done;
    }
    const { presentation } = parsed;
    if (argv.length === 0) {
      io.stderr.write(
        `Usage: kp2pcm [options] [NODE=]FILE...\n\n${examples}\nFor all options and commands, run kp2pcm --help\n`,
      );
      return exitCodes.wrongUse;
    }
    const result =
      parsed.kind === 'wrong'
        ? failWithUsageError(commandLineFindings.wrongUse, { summary: parsed.problem, help: parsed.help })
        : await commands[parsed.invocation.command]({
            ...parsed.invocation,
            io,
            colours: chooseColours(io.stdout, io, presentation),
            readOnce: createCachingFileReader(io),
          });
    const { diagnostics = [], output, opening, remark, exitCode } = result;
    // On a terminal, print the command's output before the warnings and errors. If a long script came last, it would
    // scroll them off the screen.
    if (output && io.stdout.isTTY) io.stdout.write(output);
    const messages = renderDiagnostics(result, presentation, io);
    if (opening !== undefined && presentation.diagnostics === 'human')
      io.stderr.write(messages === '' ? opening : `${opening}\n`);
    if (messages !== '') io.stderr.write(messages);
    if (output && !io.stdout.isTTY) io.stdout.write(output);
    // The remark may advise running the output. A failed write to a file has ended the process by now.
    if (remark !== undefined && presentation.diagnostics === 'human') io.stderr.write(remark);
    const { failOn } = parsed.kind === 'run' ? parsed.invocation.options : {};
    const hasFailingMessage = diagnostics.some(
      ({ code, severity }) =>
        code === riskFindings.riskNotAccepted.code ||
        (failOn !== undefined && isAtLeastAsSevere(severity, failOn)),
    );
    return exitCode === exitCodes.done && hasFailingMessage ? exitCodes.different : exitCode;
  } catch (error) {
    // Bad input produces diagnostics and never an exception, so any exception is a bug in kp2pcm.
    const { message, stack = '' } = error instanceof Error ? error : { message: String(error) };
    const trace = io.env['KP2PCM_DEBUG'] === undefined || stack === '' ? '' : `${stack}\n`;
    const bugNotice = 'this is a bug in kp2pcm (please report it with a configuration that shows it)';
    io.stderr.write(escapeInvisibleCharacters(`${bugNotice}: ${message}\n${trace}`));
    return exitCodes.bug;
  }
}

/** True if a command line argument names a non-empty file, a pipe, or a directory with a keepalived.conf. */
function isConfigurationPath(path: string): boolean {
  const status = statIfExists(path);
  if (status?.isDirectory()) return findKeepalivedConf(path) !== undefined;
  // Ignore empty files. The shell creates one for `kp2pcm survey hosts/ > survey`, and kp2pcm would then mistake the
  // subcommand `survey` for the name of a configuration file.
  return status !== undefined && (status.size > 0 || !status.isFile());
}

function createCachingFileReader(io: CliIo): Session['readOnce'] {
  const contents = new Map<string | undefined, FileContent>();
  return async (path) => {
    const content =
      contents.get(path) ??
      (path === undefined ? await readStandardInput(io.stdin) : readFileContent(path, 'named'));
    contents.set(path, content);
    return content;
  };
}

function isAtLeastAsSevere(severity: Severity, limit: Severity): boolean {
  return severities.indexOf(severity) <= severities.indexOf(limit);
}

/**
 * Chooses whether the output to a stream is coloured. NO_COLOR applies if it is set and not empty (see no-color.org).
 */
function chooseColours(stream: TextSink, { env }: CliIo, { color }: Presentation) {
  const isWanted = stream.isTTY && (env['NO_COLOR'] ?? '') === '' && env['TERM'] !== 'dumb';
  return color === 'always' || (color === 'auto' && isWanted) ? terminalColours : noColours;
}

function renderDiagnostics(result: CommandResult, presentation: Presentation, io: CliIo): string {
  const { diagnostics = [], sources = [], pathOf = (file) => file, fileByMessage } = result;
  switch (presentation.diagnostics) {
    case 'json':
      return renderJson(diagnostics);
    case 'github':
      return renderGithubAnnotations(diagnostics, pathOf);
    case 'sarif':
      return renderSarif(diagnostics, {
        version,
        findings: catalogue,
        pathOf,
        mainFile: sources[0]?.name,
        fileByMessage,
      });
    case 'human': {
      const render = (messages: readonly Diagnostic[]): string =>
        renderHuman(messages, { sources, colours: chooseColours(io.stderr, io, presentation) });
      return result.opening === undefined
        ? render(diagnostics)
        : renderMessagesOfPrintedScript(result, render);
    }
  }
}
