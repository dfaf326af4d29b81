import type { Function as FunctionDefinition, ParsedScript } from 'unbash';
import type { Span } from '../../../grammar/source/diagnostic.ts';
import type { Assumptions, Doubt, Obstacle, ReadScript, ScriptFile } from './script-run.ts';
import { createStep, getVariable, type Outcome, type State, type Step, setVariable } from './shell-state.ts';
import { mergeInputs, unknownValue, type Value } from './shell-values.ts';

/**
 * The most work that one run of a script may cause. A step is about one word or one command, each time that the
 * analysis passes it. The limit also keeps the number of variables within what `State` can store.
 */
const maxSteps = 10_000;

/** The deepest nesting of blocks, substitutions, function calls and script files. */
const maxDepth = 100;

/** Ends the analysis of a script that has exceeded a limit. */
export class LimitExceeded extends Error {}

/** Returns the position of an offset in the code that is being read. Code in keepalived.conf has no position. */
export type Locate = (offset: number) => Span | undefined;

export interface RecordedCommand {
  readonly words: readonly string[];
  readonly at: Span | undefined;
  readonly inputs: Value['inputs'];
  readonly isRemote: boolean;
  readonly step: Step;
}

export interface ReaderSetup extends Assumptions {
  readonly readScript: ReadScript;
  /** Parses code, or returns the result from an earlier call. */
  readonly parse: (code: string) => ParsedScript | undefined;
}

/** Everything that the analysis of one command line has collected. */
export interface Recording extends ReaderSetup {
  readonly commands: RecordedCommand[];
  readonly doubts: Doubt[];
  readonly unlistedSyntax: Obstacle[];
  readonly files: Map<string, ScriptFile>;
  /** The function definitions. The variable `NAME()` holds the index of the definition of NAME. */
  readonly functions: { readonly definition: FunctionDefinition; readonly locate: Locate }[];
  /** The position at which each handler was passed to `trap`. */
  readonly trapPositions: Map<string, Span | undefined>;
  readonly exported: Set<string>;
  steps: number;
}

/** The surroundings of a command: where the shell goes after `exit`, `return` or `break`, and what it reads. */
export interface Context {
  readonly recording: Recording;
  /** Runs parsed code in the current shell. It is passed here because words, built-ins and blocks contain each other. */
  readonly runScript: (script: ParsedScript, state: State, context: Context) => Outcome;
  readonly locate: Locate;
  /** The position of the current command. */
  readonly at: Span | undefined;
  /** Collects the states in which the current process ends. */
  readonly exits: Outcome;
  /** The handlers that the current process has set for signals and errors. */
  readonly signalTraps: Set<string>;
  /** Collects the states in which the current function or sourced file returns. */
  readonly returns?: Outcome | undefined;
  /** The local variables of the current function, and a name for this call of it. */
  readonly frame?: { readonly id: number; readonly locals: Set<string> } | undefined;
  /** The enclosing loops, innermost first. */
  readonly loops: readonly { readonly breaks: Outcome; readonly continues: Outcome }[];
  /** True where `set -e` has no effect, as in the condition of an `if`. */
  readonly isCondition: boolean;
  /** The commands whose output reaches the current command. */
  readonly inputs: Value['inputs'];
  readonly isRemote: boolean;
  /** True if the current shell is known to be bash. `sh` may be dash, which reads some syntax differently. */
  readonly isBash?: boolean;
  /** The functions and files that are running, each with its arguments. */
  readonly calls: readonly string[];
  readonly depth: number;
}

/** The names under which the settings of a shell are stored among its variables. */
export const settings = {
  /** What the current command substitution has printed so far. */
  output: '(output)',
  exitTrap: '(exit trap)',
  exitOnError: '(errexit)',
} as const;

export function spendSteps({ recording }: Context, steps: number): void {
  recording.steps += steps;
  if (recording.steps > maxSteps) throw new LimitExceeded();
}

/** Returns the context for something that is nested in the current command. */
export function enter(context: Context, changes: Partial<Context> = {}): Context {
  spendSteps(context, 1);
  if (context.depth >= maxDepth) throw new LimitExceeded();
  return { ...context, ...changes, depth: context.depth + 1 };
}

export function recordDoubt(
  { recording, at }: Context,
  kind: Doubt['kind'],
  reason: string,
  file?: string,
): void {
  recording.doubts.push({ kind, reason, file, at });
}

/** Records syntax that `listed-syntax.ts` does not list. The reader still follows it. */
export function recordUnlistedSyntax({ recording, at }: Context, reason: string): void {
  recording.unlistedSyntax.push({ reason, at });
}

/** Records that a command runs, and returns the state after it. */
export function recordCommand(words: readonly string[], state: State, context: Context): State {
  const { recording, at, inputs, isRemote } = context;
  const step = createStep(state.step);
  recording.commands.push({ words, at, inputs, isRemote, step });
  return { ...state, step };
}

/** True unless the caller rules out a failure of the current command, whose records start at this index. */
export function mayFailSince({ recording, at }: Context, index: number): boolean {
  const listWords = () => recording.commands.slice(index).map(({ words }) => words);
  return recording.assumeFailure?.(at, listWords()) ?? true;
}

/** Returns the words of the commands that were recorded from an index on, and of the commands that they read. */
export function listCommandsSince({ recording }: Context, index: number): Value['inputs'] {
  const latest = recording.commands.slice(Math.max(index, recording.commands.length - 8));
  return mergeInputs(
    [],
    latest.flatMap(({ words, inputs }) => [...inputs, words]),
  );
}

/** Assigns to a variable of the script. An array of that name is no longer known afterwards. */
export function assignVariable(state: State, name: string, value: Value, context: Context): State {
  if (getVariable(state, `readonly ${name}`) !== unknownValue)
    recordDoubt(context, 'unsupported', 'it assigns to a read-only variable');
  const isArray = state.numbers.has(`${name}[]`);
  return setVariable(isArray ? setVariable(state, `${name}[]`, unknownValue) : state, name, value);
}

export function forgetOutput(state: State): State {
  return getVariable(state, settings.output) === unknownValue
    ? state
    : setVariable(state, settings.output, unknownValue);
}
