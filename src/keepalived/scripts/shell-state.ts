import { joinValues, type Truth, unknownValue, unknownWords, type Value } from './shell-values.ts';

/** A point in the flow of a script: a command, or a place where several paths meet. */
export interface Step {
  /** The steps from which the script can come here. */
  readonly previous: Step[];
  /** The latest step that lies on every path to this one. */
  readonly dominator: Step | undefined;
  /** The length of the chain of dominators. */
  readonly depth: number;
  /** An earlier dominator, chosen as in a skew-binary list, so that a search along the chain takes logarithmic time. */
  readonly shortcut: Step | undefined;
}

export function createStep(dominator?: Step, previous: Step[] = dominator ? [dominator] : []): Step {
  const near = dominator?.shortcut;
  const far = near?.shortcut;
  const isDouble = dominator && near && far && dominator.depth - near.depth === near.depth - far.depth;
  return { previous, dominator, depth: (dominator?.depth ?? 0) + 1, shortcut: isDouble ? far : dominator };
}

function findCommonDominator(first: Step, second: Step): Step | undefined {
  let [one, other]: (Step | undefined)[] = [first, second];
  while (one && other && one !== other) {
    if (one.depth < other.depth) [one, other] = [other, one];
    if (one.depth > other.depth)
      one = (one.shortcut?.depth ?? 0) >= other.depth ? one.shortcut : one.dominator;
    else if (one.shortcut === other.shortcut) [one, other] = [one.dominator, other.dominator];
    else [one, other] = [one.shortcut, other.shortcut];
  }
  return one;
}

/**
 * An immutable tree of variables, indexed by the hexadecimal digits of a variable's number. Two branches of a script
 * share all parts that neither has changed, so an assignment and a join do not depend on the number of variables.
 */
type VariableTree = readonly (VariableTree | Value | undefined)[];
const topShift = 12;

/** What is known about a shell at one point of a script. */
export interface State {
  /** The number of each variable name. All states of one run share this map. */
  readonly numbers: Map<string, number>;
  /** The variables. Functions and settings of the shell are stored here too, under names that no variable can have. */
  readonly variables: VariableTree;
  /** $1, $2 and so on. */
  readonly args: readonly string[];
  readonly step: Step;
  /** True if the last command has succeeded. */
  readonly succeeded: Truth;
}

/** The states in which a command can end. A field is absent if the command cannot end in that way. */
export interface Outcome {
  ok?: State | undefined;
  failed?: State | undefined;
}

/** Returns a variable. One that the script has not set is unknown, because it may come from the environment. */
export function getVariable({ numbers, variables }: State, name: string): Value {
  const number = numbers.get(name);
  if (number === undefined) return unknownValue;
  let node: VariableTree[number] = variables;
  for (let shift = topShift; shift >= 0; shift -= 4)
    node = (node as VariableTree | undefined)?.[(number >> shift) & 15];
  return (node as Value | undefined) ?? unknownValue;
}

export function setVariable(state: State, name: string, value: Value): State {
  const number = state.numbers.get(name) ?? state.numbers.size;
  state.numbers.set(name, number);
  const replace = (tree: VariableTree | undefined, shift: number): VariableTree => {
    const copy = [...(tree ?? [])];
    const index = (number >> shift) & 15;
    copy[index] = shift === 0 ? value : replace(copy[index] as VariableTree | undefined, shift - 4);
    return copy;
  };
  return { ...state, variables: replace(state.variables, topShift) };
}

type JoinValues = (one: Value, other: Value) => Value;

/** Returns `one` itself if the join changes nothing. */
function joinTrees(one: VariableTree, other: VariableTree, shift: number, join: JoinValues): VariableTree {
  let copy: VariableTree[number][] | undefined;
  for (let index = 0; one !== other && index < Math.max(one.length, other.length); index++) {
    if (one[index] === other[index]) continue;
    const empty = shift === 0 ? unknownValue : [];
    const [left, right] = [one[index] ?? empty, other[index] ?? empty];
    const joined =
      shift === 0
        ? join(left as Value, right as Value)
        : joinTrees(left as VariableTree, right as VariableTree, shift - 4, join);
    if (joined === left) continue;
    copy ??= [...one];
    copy[index] = joined;
  }
  return copy ?? one;
}

/** Returns a state that covers both states. An absent state stands for a path that the script cannot take. */
export function joinStates(one: State | undefined, other: State | undefined, join: JoinValues = joinValues) {
  if (!one || !other || one === other) return one ?? other;
  const hasSameArgs =
    one.args === other.args ||
    one.args[0] === unknownWords ||
    (one.args.length === other.args.length && one.args.every((word, index) => word === other.args[index]));
  const joined: State = {
    numbers: one.numbers,
    variables: joinTrees(one.variables, other.variables, topShift, join),
    args: hasSameArgs ? one.args : [unknownWords],
    step:
      one.step === other.step
        ? one.step
        : createStep(findCommonDominator(one.step, other.step), [one.step, other.step]),
    succeeded: one.succeeded === other.succeeded ? one.succeeded : undefined,
  };
  return joined;
}

/** Joins the values of two rounds of a loop. A value that still changes becomes unknown, so that the analysis ends. */
export function widenValues(one: Value, other: Value): Value {
  const isCovered = one.texts.includes(unknownWords) || other.texts.every((text) => one.texts.includes(text));
  return isCovered ? one : joinValues(one, { ...other, texts: [unknownWords] });
}

/** Returns the outcome of a command that changes nothing, and whose success is `truth`. */
export function endWith(state: State | undefined, truth: Truth): Outcome {
  return { ok: truth === false ? undefined : state, failed: truth === true ? undefined : state };
}

/** Adds the states of an outcome to `target`, and returns `target`. */
export function addOutcome(target: Outcome, { ok, failed }: Outcome): Outcome {
  target.ok = joinStates(target.ok, ok);
  target.failed = joinStates(target.failed, failed);
  return target;
}

export function mapOutcome({ ok, failed }: Outcome, change: (state: State) => State): Outcome {
  const changed = ok && change(ok);
  return { ok: changed, failed: failed === ok ? changed : failed && change(failed) };
}

/** Returns the state in which the next command starts, whatever the status of the last one. */
export function continueAfter({ ok, failed }: Outcome): State | undefined {
  const state = joinStates(ok, failed);
  return state && { ...state, succeeded: ok && failed ? undefined : ok !== undefined };
}
