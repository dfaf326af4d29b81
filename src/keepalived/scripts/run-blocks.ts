import type {
  AndOr,
  ArithmeticFor,
  Case,
  CompoundList,
  For,
  Function as FunctionDefinition,
  If,
  ParsedScript,
  Pipeline,
  PipelineNode,
  Select,
  While,
} from 'unbash';
import { WordExpansion } from './expand-words.ts';
import { isListedNode, loopOrCalculation, loopOverUnknownList, syntaxOfBashOnly } from './listed-syntax.ts';
import { runSimpleCommand, runWithRedirections } from './run-commands.ts';
import { endWithResult } from './run-programs.ts';
import { isRedirection, unknownText } from './script-run.ts';
import {
  assignVariable,
  type Context,
  enter,
  listCommandsSince,
  mayFailSince,
  recordCommand,
  recordDoubt,
  recordUnlistedSyntax,
  settings,
  spendSteps,
} from './shell-context.ts';
import { runSubshell } from './shell-process.ts';
import {
  addOutcome,
  continueAfter,
  createStep,
  endWith,
  getVariable,
  joinStates,
  type Outcome,
  type State,
  setVariable,
  widenValues,
} from './shell-state.ts';
import { evaluateTestExpression } from './shell-tests.ts';
import { createValue, mergeInputs, unknownValue, unknownWords } from './shell-values.ts';

/** Runs a list of statements, and returns the states in which the list can end. */
export function runList({ commands }: ParsedScript | CompoundList, start: State, context: Context): Outcome {
  let outcome: Outcome = { ok: start };
  let state: State | undefined = start;
  for (const { command, background } of commands) {
    if (!state) break;
    const run = (own: State, inner: Context) => runNode(command, own, inner);
    if (background)
      recordUnlistedSyntax({ ...context, at: context.locate(command.pos) }, 'it starts a background job');
    outcome = background
      ? { ok: continueAfter(runSubshell(state, context, run)) ?? state }
      : run(state, context);
    state = continueAfter(outcome);
  }
  return outcome;
}

function runNode(node: PipelineNode | AndOr | CompoundList, state: State, outer: Context): Outcome {
  const context = enter(outer, { at: outer.locate(node.pos) });
  if (!isListedNode(node.type)) recordUnlistedSyntax(context, loopOrCalculation);
  if (node.type === 'TestCommand' && !context.isBash) recordUnlistedSyntax(context, syntaxOfBashOnly);
  const outcome = dispatchNode(node, state, context);
  // With `set -e`, a failure may end the shell. The exceptions to that rule differ between shells, so the commands
  // after the failure still may run.
  const { failed } = outcome;
  const hasOwnStatus = /^(?:Command|Pipeline|Subshell|TestCommand|ArithmeticCommand)$/.test(node.type);
  if (
    failed &&
    hasOwnStatus &&
    !context.isCondition &&
    getVariable(failed, settings.exitOnError) !== unknownValue
  ) {
    addOutcome(context.exits, { failed });
    // A caller that decides the tests asks which commands are sure to run.
    if (context.recording.assumeTest) return { ok: outcome.ok };
  }
  return outcome;
}

function dispatchNode(node: PipelineNode | AndOr | CompoundList, state: State, context: Context): Outcome {
  switch (node.type) {
    case 'Command':
      return runSimpleCommand(node, state, context, runNode);
    case 'CompoundList':
      return runList(node, state, context);
    case 'BraceGroup':
      return runList(node.body, state, context);
    case 'Subshell':
      return runSubshell(state, context, (own, inner) => runList(node.body, own, inner));
    case 'Redirected':
      return runWithRedirections(node.redirects, state, context, (own, inner) =>
        runNode(node.command, own, inner),
      );
    case 'AndOr':
      return runAndOr(node, state, context);
    case 'Pipeline':
      return runPipeline(node, state, context);
    case 'If':
      return runIf(node, state, context);
    case 'Case':
      return runCase(node, state, context);
    case 'While':
      return runWhile(node, state, context);
    case 'For':
    case 'Select':
      return runFor(node, state, context);
    case 'ArithmeticFor':
      return runArithmeticFor(node, state, context);
    case 'Function':
      return defineFunction(node, state, context);
    case 'TestCommand': {
      const expansion = new WordExpansion(state, context);
      const operands: string[] = [];
      const truth = evaluateTestExpression(
        node.expression,
        expansion,
        operands,
        context.recording.assumeTest,
      );
      if (truth !== undefined) return endWith(expansion.state, truth);
      const fed = { ...context, inputs: mergeInputs(context.inputs, expansion.inputs) };
      return endWith(recordCommand(['test', ...operands], expansion.state, fed), undefined);
    }
    case 'ArithmeticCommand': {
      const expansion = new WordExpansion(state, context);
      expansion.runArithmetic(node.expression);
      return endWith(expansion.state, undefined);
    }
    case 'Coproc':
      recordDoubt(context, 'unsupported', 'it starts a coprocess');
      return {
        ok:
          continueAfter(runSubshell(state, context, (own, inner) => runNode(node.body, own, inner))) ?? state,
      };
  }
}

const withStatus = (state: State, succeeded: boolean): State => ({ ...state, succeeded });

function runAndOr({ commands, operators }: AndOr, state: State, context: Context): Outcome {
  let outcome: Outcome = { ok: state };
  for (const [index, command] of commands.entries()) {
    const needsSuccess = operators[index - 1] !== '||';
    const start = needsSuccess ? outcome.ok : outcome.failed;
    if (!start) continue;
    const inner = index < commands.length - 1 ? { ...context, isCondition: true } : context;
    const skipped = needsSuccess ? { failed: outcome.failed } : { ok: outcome.ok };
    outcome = addOutcome(
      skipped,
      runNode(command, index === 0 ? start : withStatus(start, needsSuccess), inner),
    );
  }
  return outcome;
}

function runPipeline({ prefixes, commands }: Pipeline, state: State, outer: Context): Outcome {
  const negations = prefixes.filter(({ type }) => type === 'Negation').length;
  const context = negations > 0 ? { ...outer, isCondition: true } : outer;
  const [only, ...others] = commands;
  let outcome: Outcome = { ok: state };
  if (only && others.length === 0) outcome = runNode(only, state, context);
  else {
    const first = context.recording.commands.length;
    let mayFail = false;
    for (const command of commands) {
      const inputs = mergeInputs(context.inputs, listCommandsSince(context, first));
      const start = { ...(continueAfter(outcome) ?? state), succeeded: state.succeeded };
      outcome = runSubshell(start, { ...context, inputs }, (own, inner) => runNode(command, own, inner));
      mayFail ||= outcome.failed !== undefined;
    }
    // Only a caller that decides the tests has decided every command of the pipeline.
    mayFail ||= context.recording.assumeTest === undefined && mayFailSince(context, first);
    // With `set -o pipefail`, any command can make the pipeline fail.
    if (mayFail) outcome = { ok: outcome.ok, failed: continueAfter(outcome) ?? state };
    const result = findAssumedResult(commands, first, context);
    if (result) outcome = endWithResult({ ...state, step: (continueAfter(outcome) ?? state).step }, result);
  }
  return negations % 2 === 1 ? { ok: outcome.failed, failed: outcome.ok } : outcome;
}

/** Asks the caller for the result of a pipeline of single programs, whose records start at this index. */
function findAssumedResult(commands: Pipeline['commands'], index: number, { recording }: Context) {
  if (!recording.assumeResult) return undefined;
  const stages = recording.commands.slice(index).filter(({ words }) => !isRedirection(words));
  const isPlain = stages.length === commands.length && stages.every(({ isRemote }) => !isRemote);
  return isPlain ? recording.assumeResult(stages.map(({ words }) => words)) : undefined;
}

function runIf(node: If, state: State, context: Context): Outcome {
  const all: Outcome = {};
  let remaining: State | undefined = state;
  for (const { clause, then } of [node, ...node.elif]) {
    if (!remaining) break;
    const { ok, failed } = runList(clause, remaining, { ...context, isCondition: true });
    if (ok) addOutcome(all, runList(then, withStatus(ok, true), context));
    remaining = failed && withStatus(failed, false);
  }
  return addOutcome(all, remaining && node.else ? runList(node.else, remaining, context) : { ok: remaining });
}

function runCase({ word, items }: Case, state: State, context: Context): Outcome {
  const subject = new WordExpansion(state, context);
  const texts = subject.expand(word, 'text');
  const all: Outcome = {};
  let unmatched: State | undefined = subject.state;
  let fallsThrough: State | undefined;
  for (const [index, { pattern: alternatives, body, terminator }] of items.entries()) {
    let matched = fallsThrough;
    for (const pattern of alternatives) {
      if (!unmatched) break;
      const expansion: WordExpansion = new WordExpansion(unmatched, context);
      const patterns = expansion.expand(pattern, 'pattern');
      const matches = expansion.matchAll(texts, patterns);
      // A pattern that cannot be decided is a test. It may search the output of a command, as in `case $(ps) in *nginx*)`.
      if (matches === undefined)
        expansion.state = recordCommand(['test', ...patterns], expansion.state, {
          ...context,
          inputs: subject.inputs,
        });
      if (matches !== false) matched = joinStates(matched, expansion.state);
      unmatched = matches ? undefined : expansion.state;
    }
    const outcome: Outcome = matched ? runList(body, matched, context) : {};
    const isLast = index === items.length - 1;
    fallsThrough = terminator === ';&' && !isLast ? continueAfter(outcome) : undefined;
    if (terminator === ';;&') unmatched = joinStates(unmatched, continueAfter(outcome));
    // After `;;&`, the status of this branch remains if no later pattern matches.
    if (!fallsThrough) addOutcome(all, outcome);
  }
  return addOutcome(all, { ok: unmatched });
}

/**
 * Runs the rounds of a loop until they bring no new values.
 * @param runRound Runs one round. It returns the state for the next round, and adds the ways out to `ends`.
 */
function repeat(
  state: State,
  context: Context,
  runRound: (state: State, ends: Outcome) => State | undefined,
): Outcome {
  const ends: Outcome = {};
  let head = state;
  for (let round = 0; ; round++) {
    spendSteps(context, 1 + head.numbers.size / 64);
    head = { ...head, step: createStep(head.step), succeeded: undefined };
    const next = runRound(head, ends);
    const joined = next && joinStates(head, next, round > 0 ? widenValues : undefined);
    if (!next || !joined) return ends;
    if (joined.variables === head.variables && joined.args === head.args) {
      head.step.previous.push(next.step);
      return ends;
    }
    head = { ...joined, step: next.step };
  }
}

/** Runs the body of a loop once. Returns the states in which the loop continues, and adds `break` to `ends`. */
function runLoopBody(body: CompoundList, state: State, ends: Outcome, context: Context): Outcome {
  const continues: Outcome = {};
  return addOutcome(
    continues,
    runList(body, state, { ...context, loops: [{ breaks: ends, continues }, ...context.loops] }),
  );
}

function runWhile({ kind, clause, body }: While, state: State, context: Context): Outcome {
  const outcome = repeat(state, context, (head, ends) => {
    const continues: Outcome = {};
    const loops = [{ breaks: ends, continues }, ...context.loops];
    const { ok, failed } = runList(clause, head, { ...context, isCondition: true, loops });
    const [enters, leaves] = kind === 'while' ? [ok, failed] : [failed, ok];
    addOutcome(ends, endWith(leaves, undefined));
    if (enters) addOutcome(continues, runLoopBody(body, withStatus(enters, kind === 'while'), ends, context));
    return continueAfter(continues);
  });
  // A loop without an end is left only by a signal.
  if (!outcome.ok && !outcome.failed && !context.exits.ok && !context.exits.failed && !context.returns)
    addOutcome(context.exits, { failed: state });
  return outcome;
}

function runFor(node: For | Select, state: State, context: Context): Outcome {
  const expansion = new WordExpansion(state, context);
  const lists = node.wordlist ? expansion.expandToLists(node.wordlist) : [state.args];
  const ends: Outcome = {};
  const runRound = (start: State, text: string) => {
    const value = { texts: [text], inputs: expansion.inputs };
    return runLoopBody(node.body, assignVariable(start, node.name.value, value, context), ends, context);
  };
  for (const list of node.type === 'Select' ? [[unknownWords]] : lists) {
    let outcome: Outcome = { ok: expansion.state };
    for (const [index, word] of list.entries()) {
      const start = index === 0 ? expansion.state : continueAfter(outcome);
      if (!start) break;
      const isOneWord = !word.includes(unknownWords);
      if (!isOneWord) recordUnlistedSyntax(context, loopOverUnknownList);
      outcome = isOneWord
        ? runRound(start, word)
        : repeat(start, context, (head, rounds) => {
            const next = continueAfter(runRound(head, unknownText));
            addOutcome(rounds, endWith(joinStates(head, next), undefined));
            return next;
          });
    }
    addOutcome(ends, outcome);
  }
  return ends;
}

function runArithmeticFor(node: ArithmeticFor, state: State, context: Context): Outcome {
  const evaluate = (start: State, expression: ArithmeticFor['test']) => {
    const expansion = new WordExpansion(start, context);
    expansion.runArithmetic(expression);
    return expansion.state;
  };
  return repeat(evaluate(state, node.initialize), context, (head, ends) => {
    const tested = evaluate(head, node.test);
    addOutcome(ends, endWith(tested, undefined));
    const next = continueAfter(runLoopBody(node.body, tested, ends, context));
    return next && evaluate(next, node.update);
  });
}

function defineFunction(definition: FunctionDefinition, state: State, context: Context): Outcome {
  const { functions } = context.recording;
  const key = `${definition.name.value}()`;
  // A handler is analysed only with the last definition of each function.
  if (context.signalTraps.size > 0 && getVariable(state, key) !== unknownValue)
    recordDoubt(context, 'unsupported', 'it redefines a function after it has set a trap');
  const index = functions.push({ definition, locate: context.locate }) - 1;
  return { ok: setVariable(state, key, createValue(`${index}`)) };
}
