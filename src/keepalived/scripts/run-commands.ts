import type { Assignment, Command, CommandNode, CompoundList, Redirection } from 'unbash';
import { WordExpansion, wordBreak } from './expand-words.ts';
import { isListedAssignment, isListedExport, syntaxOfBashOnly } from './listed-syntax.ts';
import { unknownText } from './script-run.ts';
import { runBuiltinOrProgram } from './shell-builtins.ts';
import {
  assignVariable,
  type Context,
  enter,
  forgetOutput,
  listCommandsSince,
  mayFailSince,
  recordCommand,
  recordDoubt,
  recordUnlistedSyntax,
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
import {
  createValue,
  joinValues,
  limitTexts,
  mergeInputs,
  unknownValue,
  unknownWords,
  type Value,
} from './shell-values.ts';

/** Runs the body of a function. */
type RunBody = (body: CommandNode | CompoundList, state: State, context: Context) => Outcome;

/** Runs a simple command: assignments, redirections, and a function, a built-in or a program. */
export function runSimpleCommand(command: Command, state: State, outer: Context, runBody: RunBody): Outcome {
  const assignments = command.prefix.filter((item) => item.type === 'Assignment');
  const { name, args, redirects } = command;
  if (name && /^(?:local|declare|typeset|export|readonly)$/.test(name.text) && assignments.length === 0)
    return runWithRedirections(redirects, state, outer, (start, context) => declare(command, start, context));
  const first = outer.recording.commands.length;
  const expansion = new WordExpansion(state, outer);
  const words = [...(name ? [name] : []), ...args].filter((item) => item.type === 'Word');
  if (args.some(({ type }) => type === 'Assignment'))
    recordDoubt(outer, 'unsupported', 'it declares variables in a way that kp2pcm cannot follow');
  const lists = expansion.expandToLists(words);
  const before = expansion.state;
  for (const assignment of assignments) {
    assign(assignment, expansion, outer);
    if (name) exportVariable(assignment.name, outer);
  }
  const fed = { ...outer, inputs: mergeInputs(outer.inputs, expansion.inputs) };
  const outcome = runWithRedirections(redirects, expansion.state, fed, (start, context) => {
    const all: Outcome = {};
    for (const list of lists) {
      if (list.length > 0) addOutcome(all, runFunctionOrCommand(list, start, context, runBody));
      else if (expansion.hasRunCommands && context.recording.assumeResult)
        addOutcome(all, endWith(start, expansion.lastStatus));
      else
        addOutcome(
          all,
          endWith(start, expansion.hasRunCommands && mayFailSince(context, first) ? undefined : true),
        );
    }
    return all;
  });
  if (!name || assignments.length === 0) return outcome;
  // An assignment in front of a command lasts only for that command. Functions and special built-ins are an exception
  // in some shells, so both values are possible after them.
  const mayLast = lists.some(
    ([program = ':']) =>
      state.numbers.has(`${program}()`) || /^(?:[:.]|source|eval|exec|set|shift|trap|unset)$/.test(program),
  );
  return mapOutcome(outcome, (end) =>
    assignments.reduce((restored, { name: variable }) => {
      const old = getVariable(before, variable);
      return assignVariable(
        restored,
        variable,
        mayLast ? joinValues(old, getVariable(end, variable)) : old,
        outer,
      );
    }, end),
  );
}

const changesEnvironment = 'it changes the environment of its commands';

function exportVariable(name: string, context: Context): void {
  if (!isListedExport(name)) recordUnlistedSyntax(context, changesEnvironment);
  context.recording.exported.add(name);
}

/** Runs an assignment. Returns the state just before it, with the effects of a value such as `$((a = 1))`. */
function assign(assignment: Assignment, expansion: WordExpansion, context: Context): State {
  const { name, value, append, index } = assignment;
  if (!isListedAssignment(assignment)) recordUnlistedSyntax(context, changesEnvironment);
  if (index) expansion.expand(index, 'text');
  const lists = value.type === 'ArrayValue' ? expansion.expandToLists(value.elements) : undefined;
  const written = value.type === 'Word' ? expansion.expand(value, 'text') : [unknownText];
  const concatenate = (variable: string, endings: readonly string[]): Value => ({
    texts: limitTexts(
      (append ? getVariable(expansion.state, variable).texts : ['']).flatMap((start) =>
        endings.map((ending) => start + ending),
      ),
    ),
    inputs: expansion.inputs,
  });
  const hasKeys = value.type === 'ArrayValue' && value.elements.some(({ text }) => text.startsWith('['));
  const elements = lists?.map((list) => list.map((element) => element + wordBreak).join(''));
  const isExtendable =
    !append || getVariable(expansion.state, `${name}[]`).texts.every((text) => text !== unknownText);
  const array = elements && !hasKeys && isExtendable && concatenate(`${name}[]`, elements);
  const scalar = index || lists ? unknownValue : concatenate(name, written);
  const expanded = expansion.state;
  expansion.state = assignVariable(expanded, name, scalar, context);
  if (array && !array.texts.includes(unknownWords))
    expansion.state = setVariable(expansion.state, `${name}[]`, array);
  return expanded;
}

function hasBraceExpansion({ value }: Assignment): boolean {
  return value.type === 'Word' && (value.parts ?? []).some(({ type }) => type === 'BraceExpansion');
}

/** Runs `local`, `export` and the other built-ins whose arguments are assignments. */
function declare({ name, args }: Command, state: State, context: Context): Outcome {
  const builtin = name?.text;
  const options = args.flatMap(({ text }) => (/^[-+]/.test(text) ? [text] : [])).join('');
  const items = args.filter(({ text }) => !/^[-+]/.test(text));
  // Other options make references, convert values, or concern functions.
  if (/[^-aAgrx]/.test(options) || items.some((item) => item.type === 'Word' && !/^\w+$/.test(item.text)))
    recordDoubt(context, 'unsupported', 'it declares variables in a way that kp2pcm cannot follow');
  const frame =
    builtin === 'export' || builtin === 'readonly' || options.includes('g') ? undefined : context.frame;
  const expansion = new WordExpansion(state, context);
  // The shell expands all values before it assigns the first one.
  const results = items.map((item) => {
    const variable = item.type === 'Word' ? item.text : item.name;
    if (item.type === 'Word') expansion.expand(item, 'text');
    const expanded = item.type === 'Word' ? expansion.state : assign(item, expansion, context);
    // Unlike a plain assignment, `export a={x,y}` is expanded by bash to `export a=x a=y`.
    if (item.type === 'Assignment' && hasBraceExpansion(item))
      expansion.state = assignVariable(expansion.state, variable, unknownValue, context);
    const [value, array] = [variable, `${variable}[]`].map((key) => getVariable(expansion.state, key));
    expansion.state = copyVariable(expanded, variable, expansion.state, variable);
    return {
      variable,
      value: value ?? unknownValue,
      array: array ?? unknownValue,
      hasValue: item.type !== 'Word',
    };
  });
  let after = items.length === 0 ? forgetOutput(expansion.state) : expansion.state;
  for (const { variable, value, array, hasValue } of results) {
    if (frame) after = saveForReturn(after, variable, frame);
    // A local variable without a value is empty in bash, and keeps the outer value in dash. At the top level, `local`
    // fails and assigns nothing.
    const other =
      frame && !hasValue
        ? createValue('')
        : builtin === 'local' && !frame
          ? getVariable(after, variable)
          : value;
    after = setVariable(after, variable, joinValues(value, other));
    if (after.numbers.has(`${variable}[]`))
      after = setVariable(after, `${variable}[]`, other === value ? array : unknownValue);
    if (builtin === 'export' || options.includes('x')) exportVariable(variable, context);
    if (!frame && (builtin === 'readonly' || options.includes('r')))
      after = setVariable(after, `readonly ${variable}`, createValue('yes'));
  }
  return endWith(after, builtin === 'local' && !frame ? undefined : true);
}

/** Copies a variable, and the array of the same name, from one state and name to another. */
function copyVariable(from: State, name: string, to: State, target: string): State {
  const copied = setVariable(to, target, getVariable(from, name));
  const isArray = from.numbers.has(`${name}[]`) || from.numbers.has(`${target}[]`);
  return isArray ? setVariable(copied, `${target}[]`, getVariable(from, `${name}[]`)) : copied;
}

type Frame = NonNullable<Context['frame']>;

/** Saves the outer value of a variable that becomes local. `local ID NAME` says on which paths that has happened. */
function saveForReturn(state: State, name: string, { id, locals }: Frame): State {
  const { texts } = getVariable(state, `local ${id} ${name}`);
  locals.add(name);
  const saved = setVariable(
    copyVariable(state, name, state, `outer ${id} ${name}`),
    `local ${id} ${name}`,
    createValue('yes'),
  );
  if (!texts.includes('yes')) return saved;
  return texts.length === 1 ? state : (joinStates(state, saved) ?? state);
}

function restoreOuterVariables(end: State, caller: State, { id, locals }: Frame): State {
  let state: State = { ...end, args: caller.args };
  for (const name of locals) {
    const { texts } = getVariable(state, `local ${id} ${name}`);
    const restored = copyVariable(state, `outer ${id} ${name}`, state, name);
    if (texts.some((text) => text !== unknownText))
      state = texts.join() === 'yes' ? restored : (joinStates(state, restored) ?? state);
    for (const key of [`local ${id} ${name}`, `outer ${id} ${name}`])
      state = setVariable(state, key, unknownValue);
  }
  return state;
}

function runFunctionOrCommand(
  words: readonly string[],
  state: State,
  context: Context,
  runBody: RunBody,
): Outcome {
  const [name = '', ...args] = words;
  const all: Outcome = {};
  // A function that is defined under a condition has several possible definitions, or none.
  for (const index of getVariable(state, `${name}()`).texts) {
    const found = context.recording.functions[Number(index)];
    const call = `${name}() ${args.join(' ')}`;
    if (index === unknownText) addOutcome(all, runBuiltinOrProgram(words, state, context));
    else if (!found || context.calls.includes(call)) {
      recordDoubt(
        context,
        'unsupported',
        found ? 'a function calls itself' : 'it redefines a function too often',
      );
      addOutcome(all, endWith(state, undefined));
    } else {
      const returns: Outcome = {};
      const frame = { id: context.calls.length, locals: new Set<string>() };
      const inner = enter(context, {
        locate: found.locate,
        returns,
        frame,
        loops: [],
        calls: [...context.calls, call],
      });
      addOutcome(returns, runBody(found.definition.body, { ...state, args }, inner));
      spendSteps(context, frame.locals.size);
      addOutcome(
        all,
        mapOutcome(returns, (end) => restoreOuterVariables(end, state, frame)),
      );
    }
  }
  return all;
}

/** Records the files that redirections open, and then runs the command. */
export function runWithRedirections(
  redirections: readonly Redirection[],
  state: State,
  context: Context,
  run: (state: State, context: Context) => Outcome,
): Outcome {
  if (redirections.length === 0) return run(state, context);
  const expansion = new WordExpansion(state, context);
  let { inputs } = context;
  let mayFail = false;
  for (const redirection of redirections) {
    if (/^(?:&>|<<<)/.test(redirection.operator) && !context.isBash)
      recordUnlistedSyntax(context, syntaxOfBashOnly);
    const first = context.recording.commands.length;
    const { sign, texts } = expandRedirection(redirection, expansion, context);
    const fed = { ...context, inputs: expansion.inputs };
    const records = texts.map((text) => recordCommand([sign, text], expansion.state, fed));
    expansion.state =
      records.reduce<State | undefined>((one, other) => joinStates(one, other), undefined) ?? expansion.state;
    if (sign.startsWith('<')) inputs = mergeInputs(inputs, listCommandsSince(context, first));
    mayFail ||= sign !== '<<' && texts.length > 0;
  }
  const keepsOutput = redirections.every(({ descriptor, operator }) =>
    descriptor?.type === 'FileDescriptor'
      ? descriptor.value !== 1 && operator !== '>&'
      : operator.startsWith('<'),
  );
  const start = keepsOutput ? expansion.state : forgetOutput(expansion.state);
  const firstCommand = context.recording.commands.length;
  const outcome = run(start, { ...context, inputs });
  if (!mayFail || !mayFailSince(context, firstCommand)) return outcome;
  // If a file cannot be opened, the command fails without running. It still counts as certain, because otherwise
  // every command that writes to a log would be doubtful.
  const step = continueAfter(outcome)?.step;
  return addOutcome({ ...outcome }, { failed: { ...start, step: step ?? start.step } });
}

/** Returns the files that a redirection may open, except /dev/null and file descriptors, or the text that it passes. */
function expandRedirection(redirection: Redirection, expansion: WordExpansion, context: Context) {
  if (redirection.descriptor?.type === 'FileDescriptorVariable')
    expansion.state = assignVariable(expansion.state, redirection.descriptor.name, unknownValue, context);
  if (redirection.type === 'HereDoc') {
    const { parts, text } = redirection.body;
    return { sign: '<<', texts: parts ? expansion.expandParts(parts, 'text', true) : limitTexts([text]) };
  }
  const texts = redirection.target ? expansion.expand(redirection.target, 'text') : [];
  if (redirection.type === 'HereString') return { sign: '<<', texts };
  const { operator } = redirection;
  const isFile = (text: string) =>
    text !== '/dev/null' && !(operator.endsWith('&') && /^(?:\d+-?|-)$/.test(text));
  const writes = operator.endsWith('>>') ? '>>' : '>';
  return {
    sign: operator === '<' || operator === '<&' ? '<' : writes,
    texts: texts.some(isFile) ? texts : [],
  };
}
