import type { ParsedScript } from 'unbash';
import { isStackOverflow, parseShell } from './parse-shell.ts';
import { runList } from './run-blocks.ts';
import { runProgram } from './run-programs.ts';
import type { Doubt, ReadCommandLine, ReadScript, ScriptCommand, ScriptRun } from './script-run.ts';
import { type Context, LimitExceeded, type ReaderSetup, type Recording } from './shell-context.ts';
import { continueAfter, createStep, type Outcome, type Step } from './shell-state.ts';
import { simplifyUnknownText } from './shell-values.ts';

/**
 * Creates the reader for the check and notify scripts of one node. It follows a script as bash would, but runs nothing.
 * Where a condition depends on the node, it follows both branches.
 */
export function createScriptReader(readFile: ReadScript): ReadCommandLine {
  const files = new Map<string, ReturnType<ReadScript>>();
  const readScript: ReadScript = (path, isGuess) => {
    const key = isGuess ? `?${path}` : path;
    if (!files.has(key)) files.set(key, readFile(path, isGuess));
    return files.get(key);
  };
  const runs = new Map<string, ScriptRun>();
  const parsed = new Map<string, ParsedScript | undefined>();
  const parse = (code: string) => {
    if (!parsed.has(code)) parsed.set(code, parseShell(code));
    return parsed.get(code);
  };
  // Many instances may call one script, each in several states. A script that was too much work once is not tried again.
  const abandoned = new Map<string, ScriptRun>();
  return (argv, assumptions) => {
    if (assumptions) return readCommandLine(argv, { readScript, parse, ...assumptions });
    const key = JSON.stringify(argv);
    const file = argv.find((word) => word.startsWith('/') && abandoned.has(word));
    const known = runs.get(key) ?? abandoned.get(file ?? '');
    if (known) return known;
    const run = readCommandLine(argv, { readScript, parse });
    runs.set(key, run);
    if (run.doubts.some(({ reason }) => reason === tooMuchWork))
      for (const word of argv)
        if (word.startsWith('/') && (files.get(word) ?? readScript(word, true))) abandoned.set(word, run);
    return run;
  };
}

const tooMuchWork = 'following it is too much work';

function readCommandLine(argv: readonly string[], setup: ReaderSetup): ScriptRun {
  const recording: Recording = {
    ...setup,
    ...{ commands: [], doubts: [], unlistedSyntax: [], functions: [], steps: 0 },
    ...{ files: new Map(), trapPositions: new Map(), exported: new Set() },
  };
  const context: Context = {
    ...{ recording, runScript: runList, locate: () => undefined, at: undefined, exits: {} },
    ...{
      signalTraps: new Set(),
      loops: [],
      inputs: [],
      calls: [],
      depth: 0,
      isCondition: false,
      isRemote: false,
    },
  };
  let outcome: Outcome | undefined;
  try {
    const start = { numbers: new Map(), variables: [], args: [], step: createStep(), succeeded: true };
    outcome = runProgram(argv, start, context);
  } catch (error) {
    // The parser reads the parts of a word only when they are used, so it can run out of stack here too.
    if (!(error instanceof LimitExceeded || isStackOverflow(error))) throw error;
    const [file] = recording.files.keys();
    recording.doubts.unshift({ kind: 'limit', reason: tooMuchWork, file });
  }
  const describe = ({ reason, file, at }: Doubt) => `${reason} ${file} ${at?.file} ${at?.line}`;
  return {
    commands: summariseCommands(recording, outcome),
    doubts: [...new Map(recording.doubts.map((doubt) => [describe(doubt), doubt])).values()],
    unlistedSyntax: recording.unlistedSyntax,
    files: [...recording.files.values()],
    succeeds: outcome && continueAfter(outcome)?.succeeded,
  };
}

/** Decides for each recorded command on which paths it lies. A command that was passed several times is listed once. */
function summariseCommands({ commands }: Recording, outcome: Outcome | undefined): ScriptCommand[] {
  const end = outcome && continueAfter(outcome);
  const certain = collectSteps(end?.step, ({ dominator }) => (dominator ? [dominator] : []));
  const needed = collectSteps((outcome?.ok ?? end)?.step, ({ dominator }) => (dominator ? [dominator] : []));
  const beforeSuccess = collectSteps(outcome?.ok?.step, ({ previous }) => previous);
  const published = new Map<readonly string[], readonly string[]>();
  const publish = (words: readonly string[]) => {
    const shown = published.get(words) ?? words.map(simplifyUnknownText);
    published.set(words, shown);
    return shown;
  };
  const measureSleep = createSleepMeter(commands);
  const distinct = new Map<string, ScriptCommand>();
  for (const { words, at, inputs, isRemote, step } of commands) {
    const key = JSON.stringify([words, at?.file, at?.line, isRemote]);
    const earlier = distinct.get(key);
    // The last pass decides the order, because the last start or stop of a service counts.
    distinct.delete(key);
    distinct.set(key, {
      words: publish(words),
      at,
      inputs: [...new Set([...(earlier?.inputs ?? []), ...inputs.map(publish)])].slice(-32),
      isRemote,
      isCertain: certain.has(step) || earlier?.isCertain === true,
      isNeededForSuccess: needed.has(step) || earlier?.isNeededForSuccess === true,
      leadsToFailure: end !== undefined && !beforeSuccess.has(step) && earlier?.leadsToFailure !== false,
      passes: (earlier?.passes ?? 0) + 1,
      sleptMs: Math.min(measureSleep(step), earlier?.sleptMs ?? Number.POSITIVE_INFINITY),
    });
  }
  return [...distinct.values()];
}

/** Returns a function that adds up the calls of `sleep` that lie on every path to a step, in milliseconds. */
function createSleepMeter(commands: Recording['commands']): (step: Step) => number {
  const sleepsMs = new Map<Step, number>();
  for (const { words, step } of commands) {
    const seconds = /^(?:\/(?:usr\/)?bin\/)?sleep (\d+(?:\.\d+)?)s?$/.exec(words.slice(0, 3).join(' '))?.[1];
    if (seconds) sleepsMs.set(step, Number(seconds) * 1000);
  }
  const sumsMs = new Map<Step | undefined, number>();
  return (step) => {
    let sumMs = 0;
    let passed: Step | undefined = step;
    for (; passed && !sumsMs.has(passed); passed = passed.dominator) sumMs += sleepsMs.get(passed) ?? 0;
    sumMs += sumsMs.get(passed) ?? 0;
    sumsMs.set(step, sumMs);
    return sumMs;
  };
}

function collectSteps(start: Step | undefined, listNext: (step: Step) => readonly Step[]): Set<Step> {
  const steps = new Set(start ? [start] : []);
  // A set is iterated in the order of insertion, including the steps that are added on the way.
  for (const step of steps) for (const next of listNext(step)) steps.add(next);
  return steps;
}
