import type { ParsedScript } from 'unbash';
import {
  type Context,
  enter,
  forgetOutput,
  LimitExceeded,
  recordDoubt,
  settings,
  spendSteps,
} from './shell-context.ts';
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
import { createValue, isKnown, unknownValue, unknownWords } from './shell-values.ts';

/** Runs a parsed script in the current shell. After a syntax error, the part that the parser has recovered is run. */
export function runParsedScript(script: ParsedScript | undefined, state: State, context: Context): Outcome {
  if (!script) throw new LimitExceeded();
  const [error] = script.errors ?? [];
  if (!error) return context.runScript(script, state, context);
  recordDoubt({ ...context, at: context.locate(error.pos) }, 'syntax', 'it has a syntax error');
  addOutcome(context.exits, { failed: state });
  return context.runScript(script, state, context);
}

/** Runs code that is a string in the script, as for `eval`. Its commands get the position of the current command. */
export function runCodeInString(code: string, state: State, context: Context): Outcome {
  spendSteps(context, code.length / 16);
  if (!isKnown(code)) recordDoubt(context, 'unsupported', 'it runs code that is known only at run time');
  return runParsedScript(context.recording.parse(code), state, enter(context, { locate: () => context.at }));
}

/** Runs something in a process of its own, with that process's traps. Returns the states in which the process ends. */
export function runProcess(
  state: State,
  outer: Context,
  run: (state: State, context: Context) => Outcome,
): Outcome {
  const exits: Outcome = {};
  const context = enter(outer, { exits, signalTraps: new Set(), loops: [], returns: outer.returns && exits });
  addOutcome(exits, run(setVariable(state, settings.exitTrap, createValue('')), context));
  const ended = runExitTrap(exits, context);
  const last = continueAfter(ended);
  if (!last) return ended;
  for (const code of context.signalTraps) {
    const handled = runSignalTrap(code, last, context);
    // The handler may have ended the process at any point, so no command of the process is certain.
    if (handled) addOutcome(ended, endWith(handled.mayExit ? state : undefined, undefined));
    if (handled) addOutcome(ended, { failed: { ...last, step: handled.state.step } });
  }
  return ended;
}

/** Runs something in a subshell. Only its commands and its status have an effect on the caller. */
export function runSubshell(
  state: State,
  context: Context,
  run: (state: State, context: Context) => Outcome,
): Outcome {
  return mapOutcome(runProcess(state, context, run), ({ step }) => ({ ...forgetOutput(state), step }));
}

function runExitTrap({ ok, failed }: Outcome, context: Context): Outcome {
  const ended: Outcome = {};
  for (const [state, succeeded] of [[ok, true] as const, [failed, false] as const]) {
    for (const code of state ? getVariable(state, settings.exitTrap).texts : []) {
      if (!state || code === '') {
        addOutcome(ended, endWith(state, succeeded));
        continue;
      }
      const at = context.recording.trapPositions.get(code);
      // `exit` inside a function runs the handler with that function's arguments.
      const start = { ...state, succeeded, args: [unknownWords] };
      const after = runCodeInString(code, start, { ...context, at, exits: ended, returns: undefined });
      addOutcome(ended, endWith(continueAfter(after), succeeded));
    }
  }
  return ended;
}

/** Runs the handler of a signal. It can run at any time, so it sees the functions, but no known variable. */
function runSignalTrap(code: string, last: State, context: Context) {
  spendSteps(context, last.numbers.size / 4);
  let start: State = { ...last, args: [unknownWords], succeeded: undefined };
  const names = [...last.numbers.keys()].filter((name) => /^[A-Za-z_]\w*(?:\[\])?$/.test(name));
  for (const name of names) start = setVariable(start, name, unknownValue);
  const exits: Outcome = {};
  const inner = { ...context, at: context.recording.trapPositions.get(code), exits, returns: undefined };
  const returned = continueAfter(runCodeInString(code, start, inner));
  const changesVariables =
    returned && [...last.numbers.keys()].some((name) => isChangedByHandler(name, start, returned));
  if (changesVariables) recordDoubt(inner, 'unsupported', 'a trap changes its variables');
  const state = joinStates(returned, continueAfter(exits));
  return state && { state, mayExit: continueAfter(exits) !== undefined };
}

function isChangedByHandler(name: string, before: State, after: State): boolean {
  return name !== settings.output && getVariable(before, name) !== getVariable(after, name);
}
