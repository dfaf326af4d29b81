import type { TestExpression } from 'unbash';
import type { WordExpansion } from './expand-words.ts';
import type { AssumeStatus } from './script-run.ts';
import {
  combineAlternatives,
  failureStatus,
  isBelowOpenCount,
  isKnown,
  negate,
  type Truth,
  unknownWords,
} from './shell-values.ts';

/** Evaluates the arguments of `test` or `[`. Only comparisons of known texts and numbers are decided. */
export function evaluateTestArguments(words: readonly string[]): Truth {
  if (words.some((word) => word.includes(unknownWords))) return undefined;
  const [first = '', second = '', third = ''] = words;
  if (words.length <= 1) return evaluateUnary('-n', first);
  if (words.length === 3 && /^(?:!?=|==|-eq|-ne|-[lg][te])$/.test(second))
    return compare(first, second, third);
  // `-a` and `-o` join two tests, each of which may be an error.
  if (words.includes('-a') || words.includes('-o')) return evaluateJoinedComparisons(words);
  if (first === '!' && words.length <= 4) {
    // An error gives a failure with and without `!`, so only a success can be negated without a closer look.
    const inner = evaluateTestArguments(words.slice(1));
    return inner === undefined || (!inner && words.length === 4 && !/=/.test(third)) ? undefined : !inner;
  }
  return words.length === 2 ? evaluateUnary(first, second) : undefined;
}

/** Evaluates `A = B -o C = D`, or the same with `-a`. */
function evaluateJoinedComparisons(words: readonly string[]): Truth {
  const joiner = words[3];
  if (words.length % 4 !== 3 || words.some((word) => !isKnown(word) || /^[!()]$/.test(word)))
    return undefined;
  const truths: Truth[] = [];
  for (let index = 0; index < words.length; index += 4) {
    const [left = '', sign = '', right = '', next = joiner] = words.slice(index, index + 4);
    if (next !== joiner || !/^(?:!?=|==)$/.test(sign)) return undefined;
    truths.push(compare(left, sign, right));
  }
  if (joiner === '-o') return truths.includes(true);
  return joiner === '-a' ? !truths.includes(false) : undefined;
}

function evaluateUnary(operator: string, text: string): Truth {
  if (!isKnown(text) || !/^-[nz]$/.test(operator)) return undefined;
  return (text === '') === (operator === '-z');
}

function compare(left: string, operator: string, right: string): Truth {
  // Every status of a failure compares with 0 as 1 does.
  if (left === failureStatus && right === '0') return compare('1', operator, right);
  if (left === '0' && right === failureStatus) return compare(left, operator, '1');
  if (isBelowOpenCount(right, left)) return compare(`${Number(right) + 1}`, operator, right);
  if (isBelowOpenCount(left, right)) return compare(left, operator, `${Number(left) + 1}`);
  if (!isKnown(left + right)) return undefined;
  if (operator.endsWith('=')) return (left === right) === (operator !== '!=');
  if (![left, right].every((text) => /^(?:0|-?[1-9]\d{0,14})$/.test(text))) return undefined;
  const order = Math.sign(Number(left) - Number(right));
  const accepted = { '-eq': [0], '-ne': [-1, 1], '-lt': [-1], '-le': [-1, 0], '-gt': [1], '-ge': [0, 1] };
  return (accepted as Readonly<Record<string, readonly number[]>>)[operator]?.includes(order);
}

/**
 * Evaluates the expression in `[[ ]]`, and runs the substitutions in it.
 * @param operands Collects the operator of each test that cannot be decided, with its file or pattern.
 */
export function evaluateTestExpression(
  expression: TestExpression,
  expansion: WordExpansion,
  operands: string[],
  assumeTest?: AssumeStatus,
): Truth {
  switch (expression.type) {
    case 'TestGroup':
      return evaluateTestExpression(expression.expression, expansion, operands, assumeTest);
    case 'TestNot': {
      const truth = evaluateTestExpression(expression.operand, expansion, operands, assumeTest);
      return expression.negations.length % 2 === 1 ? negate(truth) : truth;
    }
    case 'TestUnary': {
      const texts = expansion.expand(expression.operand, 'text');
      const truth = combineAlternatives(
        texts.map(
          (text) =>
            evaluateUnary(expression.operator, text) ??
            assumeTest?.(['test', expression.operator, text], expansion.inputs),
        ),
      );
      if (truth === undefined) operands.push(expression.operator, ...texts);
      return truth;
    }
    case 'TestBinary': {
      const { operator } = expression;
      const isPattern = /^(?:!?=|==)$/.test(operator);
      const lefts = expansion.expand(expression.left, 'text');
      const rights = expansion.expand(expression.right, isPattern ? 'pattern' : 'text');
      const truth = isPattern
        ? expansion.matchAll(lefts, rights)
        : combineAlternatives(lefts.flatMap((left) => rights.map((right) => compare(left, operator, right))));
      // A comparison may search the output of a command, as in `[[ $(ps) == *nginx* ]]`.
      if (truth === undefined) operands.push(operator, ...(expansion.inputs.length > 0 ? rights : []));
      return operator === '!=' ? negate(truth) : truth;
    }
    case 'TestLogical': {
      const decisive = expression.operator === '||';
      let isOpen = false;
      for (const operand of expression.operands) {
        const evaluate = () => evaluateTestExpression(operand, expansion, operands, assumeTest);
        const truth: Truth = isOpen ? expansion.runPerhaps(evaluate) : evaluate();
        if (truth === decisive) return decisive;
        isOpen ||= truth === undefined;
      }
      return isOpen ? undefined : !decisive;
    }
  }
}
