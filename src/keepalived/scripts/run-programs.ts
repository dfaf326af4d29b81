import { areListedShellOptions, isListedWrapper } from './listed-syntax.ts';
import { maxScriptLength } from './parse-shell.ts';
import { type AssumedResult, getProgramName, type ScriptFile } from './script-run.ts';
import {
  type Context,
  enter,
  forgetOutput,
  type Locate,
  mayFailSince,
  recordCommand,
  recordDoubt,
  recordUnlistedSyntax,
  settings,
  spendSteps,
} from './shell-context.ts';
import { runCodeInString, runParsedScript, runSubshell } from './shell-process.ts';
import {
  addOutcome,
  continueAfter,
  endWith,
  getVariable,
  joinStates,
  mapOutcome,
  type Outcome,
  type State,
  setVariable,
} from './shell-state.ts';
import {
  createValue,
  isKnown,
  joinValues,
  limitTexts,
  listShortRange,
  unknownValue,
} from './shell-values.ts';
import { classifyInterpreter, findWrappedCommand, guessWrappedCommand } from './wrapper-programs.ts';

/** Runs a program, as opposed to a function or a built-in. Wrappers, shells and script files are followed. */
export function runProgram(words: readonly string[], state: State, context: Context): Outcome {
  const [program = '', ...args] = words;
  if (!isKnown(program)) {
    recordDoubt(context, 'unsupported', 'the name of a command is known only at run time');
    return runUnreadProgram(words, state, context);
  }
  const wrapped = findWrappedCommand(words);
  if (wrapped) {
    if (!isListedWrapper(words))
      recordUnlistedSyntax(
        context,
        `it runs a command through ${getProgramName(words)} in a way that no resource covers`,
      );
    const first = context.recording.commands.length;
    const start = wrapped.acts ? forgetOutput(recordCommand(words, state, context)) : state;
    const inner = enter(context, { isRemote: context.isRemote || wrapped.isRemote === true });
    const outcome =
      'code' in wrapped
        ? runInNewShell('sh', [], start, withShell('sh', inner), (own, shell) =>
            runCodeInString(wrapped.code, own, shell),
          )
        : runProgram(wrapped.words, start, inner);
    if (!mayFailSince(context, first)) return outcome;
    // A wrapper has a status of its own. `timeout` can fail, and `setsid -f` succeeds whatever the command does.
    const mayHideFailure = wrapped.acts || getProgramName(words) === 'setsid';
    const end = continueAfter(outcome) ?? start;
    return mayHideFailure ? endWith(end, undefined) : { ok: outcome.ok, failed: end };
  }
  const language = classifyInterpreter(program);
  if (language) return runInterpreter(words, language, state, withShell(program, context));
  // `service` and init scripts are shell scripts, but their meaning is known without reading them.
  const isServiceCommand =
    getProgramName(words) === 'service' || /^\/etc\/(?:rc\.d\/)?init\.d\//.test(program);
  const file = program.includes('/') && !isServiceCommand ? findFile(program, state, context) : undefined;
  if (!file) return runUnreadProgram(words, runCommandsThatProgramMayStart(words, state, context), context);
  const [, interpreter = 'sh', options = ''] =
    /^#![ \t]*(?:\S*\/env[ \t]+(?:-S[ \t]+)?)?(\S+)(.*)/.exec(file.text.slice(0, 256)) ?? [];
  const outcome = runScriptFile(
    file,
    classifyInterpreter(interpreter) ?? 'other',
    [options],
    args,
    state,
    withShell(interpreter, context),
  );
  return outcome ?? runUnreadProgram(words, state, context);
}

function withShell(interpreter: string, context: Context): Context {
  return { ...context, isBash: getProgramName([interpreter]) === 'bash' };
}

/**
 * Follows what a program that kp2pcm does not know may start, such as the script in `run-one /opt/promote.sh`. Whether
 * the program really does so is open, so none of these commands is certain.
 */
function runCommandsThatProgramMayStart(words: readonly string[], state: State, context: Context): State {
  const [program = '', ...args] = words;
  if (/^(?:at|batch|crontab)$/.test(getProgramName(words)))
    recordDoubt(context, 'unsupported', 'it runs code that is known only at run time');
  const isScript = (path: string) => {
    if (!isKnown(path) || context.isRemote) return false;
    const file = context.recording.readScript(path, true);
    return file !== undefined && (!('text' in file) || file.text.startsWith('#!') || path.endsWith('.sh'));
  };
  // These directories are in the PATH of Keepalived, and have the scripts of the administrator.
  const directories = /^[\w.-]+\.sh$/.test(program) ? ['/usr/local/sbin', '/usr/local/bin'] : [];
  const inPath = directories.map((directory) => `${directory}/${program}`).find(isScript);
  const inner = inPath === undefined ? guessWrappedCommand(words, isScript) : [inPath, ...args];
  if (!inner) return state;
  return joinStates(state, continueAfter(runProgram(inner, state, enter(context)))) ?? state;
}

/** Records a program whose code is not read. It may succeed or fail. */
function runUnreadProgram(words: readonly string[], state: State, context: Context): Outcome {
  const first = context.recording.commands.length;
  const after = recordCommand(words, state, context);
  const printed = predictOutput(words, state);
  if (printed !== undefined) return { ok: print(after, printed) };
  const result = context.isRemote ? undefined : context.recording.assumeResult?.([words]);
  if (result) return endWithResult(after, result);
  const assumed = context.recording.assumeStatus?.(words, context.inputs);
  return endWith(forgetOutput(after), assumed ?? (mayFailSince(context, first) ? undefined : true));
}

/** Returns the output of the commands with which a script finds its own directory, or counts its tries. */
function predictOutput(words: readonly string[], state: State): string | undefined {
  const line = [getProgramName(words), ...words.slice(1)].join(' ');
  if (line.startsWith('seq ')) return listShortRange(/^seq (?:(\d) )?(\d+)$/.exec(line))?.join('\n');
  if (/^expr \d{1,9} \+ 1$/.test(line)) return `${Number(words[1]) + 1}`;
  const [path = '', ...others] = words.slice(1).filter((word) => !/^(?:--|-f)$/.test(word));
  if (others.length > 0 || !/^(?:\/[\w.@+-]+)+$/.test(path)) return undefined;
  const name = getProgramName(words);
  if (name === 'dirname') return path.slice(0, path.lastIndexOf('/')) || '/';
  if (name === 'basename') return path.slice(path.lastIndexOf('/') + 1);
  const resolvesLinks = name === 'realpath' || (name === 'readlink' && words.includes('-f'));
  return resolvesLinks && getVariable(state, 'BASH_SOURCE').texts.includes(path) ? path : undefined;
}

/** Adds a line to the output of the current command substitution. */
export function print(state: State, line: string): State {
  return printOneOf(state, [`${line}\n`]);
}

export function endWithResult(state: State, { texts, succeeds }: AssumedResult): Outcome {
  return endWith(printOneOf(state, texts), succeeds);
}

function printOneOf(state: State, endings: readonly string[]): State {
  const output = getVariable(state, settings.output);
  if (output === unknownValue) return state;
  const texts = limitTexts(output.texts.flatMap((text) => endings.map((ending) => text + ending)));
  return setVariable(state, settings.output, { ...output, texts });
}

type Language = NonNullable<ReturnType<typeof classifyInterpreter>>;

const unusualShellOptions = 'it starts a shell with other options than -e, -u and -x';

/** Runs `bash FILE`, `sh -c CODE`, `python3 FILE` and the like. */
function runInterpreter(
  words: readonly string[],
  language: Language,
  state: State,
  context: Context,
): Outcome {
  let index = 1;
  while (/^[-+]/.test(words[index] ?? '')) index += /^[-+]\w*[oO]$/.test(words[index] ?? '') ? 2 : 1;
  const options = words.slice(1, index);
  const [operand, ...args] = words.slice(index);
  if (language !== 'other' && operand !== undefined && options.some((option) => /^-\w*c/.test(option))) {
    if (language !== 'shell') recordDoubt(context, 'language', 'it is not written for sh or bash');
    if (!areListedShellOptions(options)) recordUnlistedSyntax(context, unusualShellOptions);
    // In `sh -c CODE`, the word after CODE is $0, so the arguments start one word later.
    return runInNewShell(args[0] ?? 'sh', args.slice(1), state, context, (own, shell) =>
      runCodeInString(operand, applyShellOptions(options, own), shell),
    );
  }
  const file = operand === undefined ? undefined : findFile(operand, state, context);
  if (language !== 'other' && (operand === undefined || !isKnown(operand)))
    recordDoubt(context, 'unsupported', 'it runs code that is known only at run time');
  const outcome = file && runScriptFile(file, language, options, args, state, context);
  return outcome ?? runUnreadProgram(words, state, context);
}

/** Applies options such as `-e`. Once `-e` may be set, it stays so, which only makes fewer commands certain. */
export function applyShellOptions(options: readonly string[], state: State): State {
  const exitsOnError = options.some((option) => /(?:^|\s)-[a-z]*e|errexit/i.test(option));
  return exitsOnError ? setVariable(state, settings.exitOnError, createValue('on')) : state;
}

type FoundFile = ScriptFile & { readonly path: string };

/** Looks for a file in the copy of the node's files. A file that is there but cannot be read causes a doubt. */
export function findFile(written: string, state: State, context: Context): FoundFile | undefined {
  const [directory = '', ...others] = getVariable(state, 'PWD').texts;
  const path = written.startsWith('/') ? written : `${directory}/${written.replace(/^\.\//, '')}`;
  if (context.isRemote || !isKnown(path) || (others.length > 0 && path !== written)) return undefined;
  spendSteps(context, 4);
  const file = context.recording.readScript(path);
  if (!file) return undefined;
  if ('text' in file) {
    context.recording.files.set(file.name, file);
    return { ...file, path };
  }
  recordDoubt(context, 'unreadable', file.problem, file.name);
  return undefined;
}

const tooLong = `it has more than ${maxScriptLength} characters`;

/** Runs a script file in a new shell. Returns undefined if the file cannot be followed. */
function runScriptFile(
  file: FoundFile,
  language: Language,
  options: readonly string[],
  args: readonly string[],
  state: State,
  context: Context,
): Outcome | undefined {
  if (language !== 'shell') recordDoubt(context, 'language', 'it is not written for sh or bash', file.name);
  if (language === 'other' || !canFollowFile(file, args, context)) return undefined;
  if (!areListedShellOptions(options)) recordUnlistedSyntax(context, unusualShellOptions);
  return runInNewShell(file.path, args, state, context, (own, shell) =>
    runFileInCurrentShell(file, args, applyShellOptions(options, own), shell),
  );
}

const describeCall = ({ name }: ScriptFile, args: readonly string[]): string => [name, ...args].join(' ');

export function canFollowFile(file: ScriptFile, args: readonly string[], context: Context): boolean {
  if (file.text.length > maxScriptLength) recordDoubt(context, 'limit', tooLong, file.name);
  else if (context.calls.includes(describeCall(file, args)))
    recordDoubt(context, 'unsupported', 'it calls itself', file.name);
  else return true;
  return false;
}

export function runFileInCurrentShell(
  file: FoundFile,
  args: readonly string[],
  state: State,
  outer: Context,
): Outcome {
  spendSteps(outer, file.text.length / 64);
  // For a shell, a file whose lines end with a carriage return alone is a single line, and usually a comment.
  // Only some of its lines may end that way. A return before a quote is rather an argument, as for tr.
  const hasOnlyReturns = /^[^\r\n]*\r[^\n]|\r[^\r\n'"]/.test(file.text);
  const code = file.text.replace(hasOnlyReturns ? /\r\n?/g : /\r\n/g, '\n');
  const reason = hasOnlyReturns ? 'its lines end with a carriage return' : 'it has Windows line endings';
  if (code !== file.text) recordDoubt(outer, 'syntax', reason, file.name);
  const locate = createLocator(file.name, code);
  const context = enter(outer, { locate, calls: [...outer.calls, describeCall(file, args)] });
  const start = setVariable(state, 'BASH_SOURCE', createValue(file.path));
  const outcome = runParsedScript(context.recording.parse(code), start, context);
  return mapOutcome(outcome, (end) => setVariable(end, 'BASH_SOURCE', getVariable(state, 'BASH_SOURCE')));
}

function createLocator(file: string, code: string): Locate {
  const lineEnds: number[] = [];
  for (let end = code.indexOf('\n'); end >= 0; end = code.indexOf('\n', end + 1)) lineEnds.push(end);
  return (offset) => {
    let [low, high] = [0, lineEnds.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((lineEnds[middle] ?? 0) < offset) low = middle + 1;
      else high = middle;
    }
    return { file, line: low + 1, column: 1, endLine: low + 1, endColumn: 1 };
  };
}

/** Runs something in a newly started shell, which has no functions and sees only exported variables. */
function runInNewShell(
  name: string,
  args: readonly string[],
  state: State,
  outer: Context,
  run: (state: State, context: Context) => Outcome,
): Outcome {
  const context = { ...outer, returns: undefined, frame: undefined, isCondition: false };
  spendSteps(context, context.recording.exported.size);
  let start: State = { ...state, variables: [], args, succeeded: true };
  // sudo, su and env may reset an exported variable.
  for (const variable of context.recording.exported)
    start = setVariable(start, variable, joinValues(getVariable(state, variable), unknownValue));
  start = setVariable(start, 'PWD', getVariable(state, 'PWD'));
  start = setVariable(setVariable(start, '0', createValue(name)), 'IFS', createValue(' \t\n'));
  const outcome = mapOutcome(runSubshell(start, context, run), ({ step }) => ({
    ...forgetOutput(state),
    step,
  }));
  // A script that never ends still has run its commands.
  return outcome.ok || outcome.failed ? outcome : addOutcome(outcome, { failed: state });
}
