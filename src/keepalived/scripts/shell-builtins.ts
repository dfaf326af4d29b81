import { getOwnProperty } from '../../../grammar/source/own-property.ts';
import { countKnownPositions } from './expand-words.ts';
import { isListedBuiltin } from './listed-syntax.ts';
import {
  applyShellOptions,
  canFollowFile,
  findFile,
  print,
  runFileInCurrentShell,
  runProgram,
} from './run-programs.ts';
import { unknownText } from './script-run.ts';
import {
  assignVariable,
  type Context,
  enter,
  forgetOutput,
  recordCommand,
  recordDoubt,
  recordUnlistedSyntax,
  settings,
} from './shell-context.ts';
import { runCodeInString } from './shell-process.ts';
import {
  addOutcome,
  endWith,
  getVariable,
  joinStates,
  mapOutcome,
  type Outcome,
  type State,
  setVariable,
} from './shell-state.ts';
import { evaluateTestArguments } from './shell-tests.ts';
import {
  createValue,
  failureStatus,
  isKnown,
  joinValues,
  joinWords,
  type Truth,
  unknownValue,
  unknownWords,
} from './shell-values.ts';

type Builtin = (args: readonly string[], state: State, context: Context, name: string) => Outcome;

/** Runs a command that is no function: a built-in of the shell, or else a program. */
export function runBuiltinOrProgram(words: readonly string[], state: State, context: Context): Outcome {
  const [name = '', ...args] = words;
  const builtin = getOwnProperty(builtins, name);
  if (!builtin) return runProgram(words, state, context);
  if (!isListedBuiltin(words))
    recordUnlistedSyntax(
      context,
      builtin === source ? 'it sources a file' : `it uses ${name} in a way that no resource covers`,
    );
  return builtin(args, state, context, name);
}

const succeed: Builtin = (_, state) => ({ ok: state });
const onlyPrint: Builtin = (_, state) => endWith(forgetOutput(state), undefined);

const giveUp: Builtin = (_, state, context, name) => {
  recordDoubt(context, 'unsupported', `it uses ${name} in a way that kp2pcm cannot follow`);
  return endWith(forgetOutput(state), undefined);
};

/** Returns whether `exit` or `return` with this argument reports a success. */
function readStatus([code]: readonly string[], state: State): Truth {
  if (code === undefined) return state.succeeded;
  if (code === failureStatus) return false;
  return /^\d{1,9}$/.test(code) ? Number(code) % 256 === 0 : undefined;
}

const leaveLoop: Builtin = (args, state, context, name) => {
  const [levels = '1'] = args;
  const { loops } = context;
  const loop = /^[1-9]$/.test(levels) ? loops[Math.min(Number(levels), loops.length) - 1] : undefined;
  if (!loop) return giveUp(args, state, context, name);
  addOutcome(name === 'break' ? loop.breaks : loop.continues, { ok: state });
  return {};
};

const test: Builtin = (args, state, context, name) => {
  const isClosed = name === 'test' || args.at(-1) === ']';
  const truth = isClosed ? evaluateTestArguments(name === '[' ? args.slice(0, -1) : args) : undefined;
  if (truth !== undefined) return endWith(state, truth);
  // A test that cannot be decided may look at a file, such as the pid file of Keepalived.
  const words = ['test', ...args];
  return endWith(recordCommand(words, state, context), context.recording.assumeTest?.(words, context.inputs));
};

/**
 * Records that the script sources a file that kp2pcm cannot identify. A relative path often means the file beside the
 * script. That file is added to the files of the run, so that its text is searched like any text that is not understood.
 */
function recordUncertainSource(path: string, state: State, context: Context): void {
  const name = /^[\w./-]{1,200}$/.test(path) ? path : undefined;
  const isRelative = name !== undefined && !name.startsWith('/');
  const [script = ''] = getVariable(state, 'BASH_SOURCE').texts;
  if (isRelative)
    findFile(script.slice(0, script.lastIndexOf('/') + 1) + name.replace(/^\.\//, ''), state, context);
  const reason = isRelative
    ? `it sources ${name} by a relative path, but Keepalived starts scripts in the directory /`
    : `it sources ${name ? `${name}, which` : 'a file that'} is not among the given files`;
  recordDoubt(context, 'unsupported', reason);
}

const source: Builtin = ([path = '', ...args], state, context) => {
  // A name without a slash is searched in PATH first.
  const file = findFile(path, state, context);
  if (!file || !path.includes('/')) recordUncertainSource(path, state, context);
  if (!file || !canFollowFile(file, args, context))
    return endWith(forgetOutput(recordCommand(['.', path, ...args], state, context)), undefined);
  const returns: Outcome = {};
  const start = args.length > 0 ? { ...state, args } : state;
  addOutcome(returns, runFileInCurrentShell(file, args, start, { ...context, returns }));
  if (args.length === 0) return returns;
  return mapOutcome(returns, (end) => ({ ...end, args: end.args === args ? state.args : [unknownWords] }));
};

/** Runs `read` and the like, which set the variables that they name to what they read. */
const readIntoVariables: Builtin = (args, state, context, name) => {
  if (args.some((word) => word.includes(unknownWords)) || (name !== 'read' && args.includes('-C')))
    return giveUp(args, state, context, name);
  const value = { texts: [unknownText], inputs: context.inputs };
  const names = args.filter((word) => /^[A-Za-z_]\w*$/.test(word));
  // Some of these words may be the values of options, so each variable may also keep its value.
  const assigned = names.reduce(
    (before, variable) =>
      assignVariable(before, variable, joinValues(value, getVariable(before, variable)), context),
    state,
  );
  return endWith(assigned, undefined);
};

const trap: Builtin = (args, state, context) => {
  const [code = '', ...signals] = args[0] === '--' ? args.slice(1) : args;
  if (/^-[lp]$/.test(code) || args.length === 0) return endWith(forgetOutput(state), true);
  const isExit = (signal: string) => /^(?:0|(?:SIG)?EXIT)$/i.test(signal);
  // `trap - EXIT` and `trap EXIT` remove the handler.
  const handler = code === '-' || signals.length === 0 ? '' : code;
  context.recording.trapPositions.set(handler, context.at);
  if (handler !== '' && !signals.every(isExit)) context.signalTraps.add(handler);
  const setsExitTrap = (signals.length === 0 ? [code] : signals).some(isExit);
  return { ok: setsExitTrap ? setVariable(state, settings.exitTrap, createValue(handler)) : state };
};

const set: Builtin = (args, state, context, name) => {
  let index = 0;
  while (/^[-+][A-Za-z]+$/.test(args[index] ?? '')) index += args[index]?.endsWith('o') ? 2 : 1;
  const options = args.slice(0, index);
  // `set -n` runs nothing more, and `set -k` turns arguments into assignments.
  if (!options.every(isKnown) || options.some((word) => /^-\w*[nkt]|^(?:noexec|keyword|onecmd)$/.test(word)))
    return giveUp(args, state, context, name);
  const changed = applyShellOptions(options, state);
  const rest = args.slice(index);
  if (rest.length === 0) return { ok: args.length === 0 ? forgetOutput(state) : changed };
  const isPlain = rest[0] === '--' || /^[\w/]/.test(rest[0] ?? '');
  return { ok: { ...changed, args: isPlain ? rest.slice(rest[0] === '--' ? 1 : 0) : [unknownWords] } };
};

const shift: Builtin = ([count = '1'], state) => {
  const knownCount = countKnownPositions(state.args);
  if (/^\d+$/.test(count) && Number(count) <= knownCount)
    return { ok: { ...state, args: state.args.slice(Number(count)) } };
  if (/^\d+$/.test(count) && knownCount === state.args.length) return { failed: state };
  return endWith({ ...state, args: [unknownWords] }, undefined);
};

const unset: Builtin = (args, state, context, name) => {
  if (!args.every((word) => /^(?:-[vf]|\w+)$/.test(word))) return giveUp(args, state, context, name);
  let after = state;
  for (const variable of args.filter((word) => !word.startsWith('-'))) {
    const withoutFunction = setVariable(after, `${variable}()`, unknownValue);
    if (args.includes('-f')) after = withoutFunction;
    else {
      // Without an option, `unset` removes a function if no variable has that name. Inside a function, it may uncover
      // the variable of a caller.
      const value = context.frame ? unknownValue : createValue(variable === 'IFS' ? ' \t\n' : '');
      after = assignVariable(joinStates(after, withoutFunction) ?? after, variable, value, context);
    }
  }
  return { ok: after };
};

const changeDirectory: Builtin = (args, state, _, name) => {
  const [path = '', ...others] = args.filter((word) => !/^(?:--|-[LP])$/.test(word));
  const isPlain = name === 'cd' && path.startsWith('/') && others.length === 0;
  // The directory of the script exists. Any other directory may be missing.
  const exists =
    isPlain && getVariable(state, 'BASH_SOURCE').texts.every((file) => file.startsWith(`${path}/`));
  const ok = setVariable(
    isPlain ? state : forgetOutput(state),
    'PWD',
    isPlain ? createValue(path) : unknownValue,
  );
  return { ok, failed: exists ? undefined : state };
};

const builtins: Readonly<Record<string, Builtin>> = {
  ':': succeed,
  true: succeed,
  false: (_, state) => ({ failed: state }),
  '[': test,
  test,
  exit(args, state, context) {
    addOutcome(context.exits, endWith(state, readStatus(args, state)));
    return {};
  },
  return(args, state, { returns, exits }) {
    addOutcome(returns ?? exits, endWith(state, readStatus(args, state)));
    // Outside a function, dash exits, and bash prints an error and continues.
    return returns ? {} : { failed: state };
  },
  break: leaveLoop,
  continue: leaveLoop,
  '.': source,
  source,
  eval: (args, state, context) => runCodeInString(args.join(' '), state, context),
  exec(args, state, context, name) {
    if (args.length === 0) return { ok: state };
    if (args[0]?.startsWith('-')) return giveUp(args, state, context, name);
    // The program replaces the shell, so the EXIT trap runs only if the program cannot be started.
    const trapOrNone = joinValues(getVariable(state, settings.exitTrap), createValue(''));
    addOutcome(context.exits, runProgram(args, setVariable(state, settings.exitTrap, trapOrNone), context));
    return {};
  },
  command(args, state, context, name) {
    if (/^-p?[vV]$/.test(args[0] ?? '')) return onlyPrint(args, state, context, name);
    const words = /^(?:-p|--)$/.test(args[0] ?? '') ? args.slice(1) : args;
    return words.length === 0 ? { ok: state } : runBuiltinOrProgram(words, state, enter(context));
  },
  builtin: (args, state, context) => runBuiltinOrProgram(args, state, enter(context)),
  echo(args, state, context) {
    const after = recordCommand(['echo', ...args], state, context);
    const isPlain = /^[\w/]/.test(args[0] ?? '') && !args.some((word) => word.includes('\\'));
    return { ok: isPlain ? print(after, joinWords(args, ' ')) : forgetOutput(after) };
  },
  printf(args, state, context, name) {
    if (!args[0]?.startsWith('-v')) return runProgram([name, ...args], state, context);
    return (/^\w+$/.test(args[1] ?? '') && args[0] === '-v' ? readIntoVariables : giveUp)(
      args.slice(1, 2),
      state,
      context,
      name,
    );
  },
  pwd(_, state) {
    const [directory = '', ...others] = getVariable(state, 'PWD').texts;
    return { ok: others.length === 0 ? print(state, directory) : forgetOutput(state) };
  },
  let(args, state, context, name) {
    if (!args.every((word) => /^(?:\+\+|--)?[A-Za-z_]/.test(word))) return giveUp(args, state, context, name);
    return readIntoVariables(args.join(' ').match(/[A-Za-z_]\w*/g) ?? [], state, context, name);
  },
  shopt: (args, state, context, name) =>
    (args.every((word) => /^(?:-[squ]+|\w+glob|globstar)$/.test(word)) ? succeed : giveUp)(
      args,
      state,
      context,
      name,
    ),
  read: readIntoVariables,
  mapfile: readIntoVariables,
  readarray: readIntoVariables,
  getopts: readIntoVariables,
  wait: readIntoVariables,
  trap,
  set,
  shift,
  unset,
  cd: changeDirectory,
  pushd: changeDirectory,
  popd: changeDirectory,
  type: onlyPrint,
  umask: onlyPrint,
  ulimit: onlyPrint,
  alias: giveUp,
  enable: giveUp,
  hash: giveUp,
  // These built-ins come here only if their name is computed or follows `command`.
  local: giveUp,
  declare: giveUp,
  typeset: giveUp,
  export: giveUp,
  readonly: giveUp,
};
