import type {
  ArithmeticExpression,
  ParameterDefaultOperation,
  ParameterExpansionPart,
  ParsedScript,
  Word,
  WordPart,
} from 'unbash';
import { isListedEnvironmentVariable, isListedWordPart } from './listed-syntax.ts';
import { unknownText } from './script-run.ts';
import {
  assignVariable,
  type Context,
  enter,
  listCommandsSince,
  recordDoubt,
  recordUnlistedSyntax,
  settings,
  spendSteps,
} from './shell-context.ts';
import { runParsedScript, runProcess } from './shell-process.ts';
import {
  addOutcome,
  continueAfter,
  getVariable,
  joinStates,
  type State,
  setVariable,
} from './shell-state.ts';
import {
  combineAlternatives,
  createValue,
  escapePattern,
  failureStatus,
  isBelowOpenCount,
  isKnown,
  joinWords,
  limitTexts,
  listShortRange,
  matchesPattern,
  maxAlternatives,
  mergeInputs,
  type Truth,
  unknownValue,
  unknownWords,
  type Value,
} from './shell-values.ts';

/** Separates the words that an expansion produces, and the elements of a stored array. */
export const wordBreak = '\uE000';
/** Marks a quoted part, which gives a word even if it is empty. */
const quoteMark = '\uE001';

/** `words` splits the result like the arguments of a command, `text` does not, and `pattern` escapes quoted text. */
type Mode = 'words' | 'text' | 'pattern';
type Texts = readonly string[];

/** The variables that the shell itself changes. */
const changingVariable =
  /^(?:_|S?RANDOM|SECONDS|LINENO|REPLY|MAPFILE|OPTARG|OPTIND|OLDPWD|PIPESTATUS|FUNCNAME|EPOCH\w+|BASH(?!_SOURCE)\w*)$/;

const toLiteral = (text: string): string => text.replace(/[\uE000-\uE002]/g, unknownText);

/** Expands the words of one command. Substitutions run commands and may assign, so `state` changes along the way. */
export class WordExpansion {
  state: State;
  /** The commands whose output has become part of the words. */
  inputs: Value['inputs'] = [];
  hasRunCommands = false;
  /** The exit status of the last command substitution, which is also that of an assignment. */
  lastStatus: Truth;
  private context: Context;

  constructor(state: State, context: Context) {
    this.state = state;
    this.context = context;
  }

  /** Returns the possible lists of words that these words expand to. */
  expandToLists(words: readonly Word[]): string[][] {
    let lists: string[][] = [[]];
    for (const word of words) {
      const texts = this.expand(word, 'words');
      const choices = (lists.length * texts.length > maxAlternatives ? [unknownWords] : texts).map((text) =>
        text.split(wordBreak).flatMap((field) => (field === '' ? [] : field.replaceAll(quoteMark, ''))),
      );
      const [only, ...others] = choices;
      spendSteps(this.context, (lists.length * choices.flat().length) / 4);
      if (only && others.length === 0) for (const list of lists) list.push(...only);
      else lists = lists.flatMap((list) => choices.map((choice) => [...list, ...choice]));
    }
    return lists;
  }

  /** Returns the possible texts of a word. */
  expand(word: Word, mode: Mode): Texts {
    const parts = word.parts ?? [{ ...word, type: 'Literal', text: word.text, value: word.value }];
    const texts = this.expandParts(parts, mode, false);
    return word.text.startsWith('~') ? texts.map((text) => unknownText + text.slice(1)) : texts;
  }

  expandParts(parts: readonly WordPart[], mode: Mode, isQuoted: boolean): Texts {
    const outer = this.context;
    this.context = enter(outer);
    let texts: Texts = [''];
    for (const part of parts) {
      const endings = this.expandPart(part, mode, isQuoted);
      texts = limitTexts(texts.flatMap((text) => endings.map((ending) => text + ending)));
      spendSteps(outer, texts.reduce((sum, text) => sum + text.length + 32, part.text.length) / 256);
    }
    this.context = outer;
    return texts;
  }

  /** Runs the substitutions in an arithmetic expression, and forgets the variables that it assigns. */
  runArithmetic(expression: ArithmeticExpression | undefined): void {
    if (!expression) return;
    const outer = this.context;
    this.context = enter(outer);
    if (expression.type === 'ArithmeticWord') this.expandParts(expression.parts ?? [], 'text', true);
    else if (expression.type === 'ArithmeticCommandExpansion') this.substitute(expression.script);
    else if (expression.type === 'ArithmeticGroup') this.runArithmetic(expression.expression);
    else if (expression.type === 'ArithmeticUnary') {
      this.runArithmetic(expression.operand);
      if (/\+\+|--/.test(expression.operator)) this.forgetTarget(expression.operand);
    } else if (expression.type === 'ArithmeticBinary') {
      this.runArithmetic(expression.left);
      this.runPerhaps(() => this.runArithmetic(expression.right));
      if (/^(?:[-+*/%&|^]|<<|>>)?=$/.test(expression.operator)) this.forgetTarget(expression.left);
    } else {
      this.runArithmetic(expression.test);
      this.runPerhaps(() => this.runArithmetic(expression.consequent));
      this.runPerhaps(() => this.runArithmetic(expression.alternate));
    }
    this.context = outer;
  }

  /** True if each of the texts matches each of the patterns, and false if none does. */
  matchAll(texts: Texts, patterns: Texts): Truth {
    return combineAlternatives(
      texts.flatMap((text) =>
        patterns.map((pattern) => {
          spendSteps(this.context, Math.min((text.length + 8) * pattern.length, 4096) / 256);
          return matchesPattern(text, pattern);
        }),
      ),
    );
  }

  /** Runs a part of an expansion that the shell may skip. */
  runPerhaps<T>(run: () => T): T {
    const before = this.state;
    const result = run();
    this.state = joinStates(before, this.state) ?? before;
    return result;
  }

  private forgetTarget(target: ArithmeticExpression): void {
    const name =
      target.type === 'ArithmeticWord' ? /^[A-Za-z_]\w*(?=$|\[)/.exec(target.value)?.[0] : undefined;
    if (name === undefined) recordDoubt(this.context, 'unsupported', 'it computes the name of a variable');
    else this.state = assignVariable(this.state, name, unknownValue, this.context);
  }

  private expandPart(part: WordPart, mode: Mode, isQuoted: boolean): Texts {
    if (!isListedWordPart(part))
      recordUnlistedSyntax(this.context, 'it has an expansion that may hide a condition');
    switch (part.type) {
      case 'Literal':
        if (mode === 'pattern' && !isQuoted) return [toLiteral(part.text.replaceAll('\\\n', ''))];
        return this.insert([toLiteral(part.value)], mode, true);
      case 'SingleQuoted':
      case 'AnsiCQuoted':
        // Inside double quotes, as in "${a:-'b'}", single quotes are ordinary characters.
        if (isQuoted && /[$`]/.test(part.value))
          recordDoubt(this.context, 'unsupported', 'it nests quotes in an unusual way');
        if (isQuoted) return [unknownText];
        return this.insert([toLiteral(part.value)], mode, true).map((text) => markQuoted(text, mode));
      case 'DoubleQuoted':
      case 'LocaleString': {
        const texts = this.expandParts(part.parts, mode, true);
        // "$@" gives no word at all if there are no arguments.
        const isList = part.parts.some(
          ({ type, text }) => type !== 'Literal' && /^\$\{?(?:@|\w+\[@\])/.test(text),
        );
        if (!isList || mode !== 'words') return texts.map((text) => markQuoted(text, mode));
        return texts.map((text) => (text === '' && part.parts.length > 1 ? unknownWords : text));
      }
      case 'SimpleExpansion':
        return this.expandVariable(part.text.slice(1), undefined, mode, isQuoted);
      case 'ParameterExpansion':
        return this.expandParameter(part, mode, isQuoted);
      case 'CommandExpansion':
        if (part.text.startsWith('${'))
          recordDoubt(this.context, 'unsupported', 'it has a substitution that runs in the same shell');
        return this.insert(
          this.substitute(part.script, part.text.startsWith('`') && part.text.includes('\\')),
          mode,
          isQuoted,
        );
      case 'ProcessSubstitution':
        this.substitute(part.script);
        return [unknownText];
      case 'ArithmeticExpansion':
        this.runArithmetic(part.expression);
        return [unknownText];
      default:
        return this.expandPattern(part, mode, isQuoted);
    }
  }

  private expandPattern(
    part: Extract<WordPart, { type: 'Glob' | 'ExtendedGlob' | 'BraceExpansion' }>,
    mode: Mode,
    isQuoted: boolean,
  ): Texts {
    this.expandParts(part.parts ?? [], 'text', isQuoted);
    const range = this.context.isBash ? listShortRange(/^\{(\d)\.\.(\d+)\}$/.exec(part.text)) : undefined;
    if (mode === 'words' && !isQuoted) return [range?.join(wordBreak) ?? unknownWords];
    if (/[$`'"\\]/.test(part.text)) return [unknownText];
    return [mode === 'pattern' && isQuoted ? escapePattern(part.text) : toLiteral(part.text)];
  }

  /** Prepares the result of an expansion for its place in a word. Unquoted text is split, and may match files. */
  private insert(texts: Texts, mode: Mode, isQuoted: boolean): Texts {
    if (mode === 'pattern' && isQuoted) return texts.map(escapePattern);
    if (mode !== 'words' || isQuoted) return texts;
    const [separators = '', ...others] = getVariable(this.state, 'IFS').texts;
    const isSimple = others.length === 0 && isKnown(separators);
    return texts.map((text) => {
      if (!isSimple) return unknownWords;
      if ((text === failureStatus || isBelowOpenCount('0', text)) && !/\d/.test(separators)) return text;
      return (
        text.replace(/[^\w]/g, (sign) => {
          if (separators.includes(sign)) return /[ \t\n]/.test(sign) ? wordBreak : unknownWords;
          return '*?['.includes(sign) || sign === unknownText ? unknownWords : sign;
        }) + (/\w/.test(separators) ? unknownWords : '')
      );
    });
  }

  /** Runs a command substitution, and returns what it may print. */
  private substitute(script: ParsedScript | undefined, hasOwnOffsets = false): Texts {
    const { context } = this;
    const first = context.recording.commands.length;
    const start = setVariable(this.state, settings.output, createValue(''));
    const inner = hasOwnOffsets ? { ...context, locate: () => context.at } : context;
    const end = continueAfter(runProcess(start, inner, (state, own) => runParsedScript(script, state, own)));
    this.hasRunCommands = true;
    this.lastStatus = end?.succeeded;
    this.inputs = mergeInputs(this.inputs, listCommandsSince(context, first));
    this.state = { ...this.state, step: end?.step ?? this.state.step, succeeded: undefined };
    return end ? getVariable(end, settings.output).texts.map(removeFinalNewlines) : [unknownText];
  }

  private readVariable(name: string): Texts {
    const { args, succeeded } = this.state;
    const knownCount = countKnownPositions(args);
    if (name === '?')
      return succeeded === undefined ? ['0', failureStatus] : [succeeded ? '0' : failureStatus];
    if (name === '#') return [knownCount === args.length ? `${args.length}` : unknownText];
    if (/^[1-9]\d*$/.test(name))
      return [
        Number(name) > knownCount && knownCount < args.length ? unknownText : (args[Number(name) - 1] ?? ''),
      ];
    const value = changingVariable.test(name) ? unknownValue : getVariable(this.state, name);
    if (value === unknownValue && !isListedEnvironmentVariable(name))
      recordUnlistedSyntax(this.context, 'it reads a variable that it has not set');
    this.inputs = mergeInputs(this.inputs, value.inputs);
    return value.texts;
  }

  /** Expands `$NAME`, `$@` or an array. `index` is the text between the brackets. */
  private expandVariable(
    name: string,
    index: string | undefined,
    mode: Mode,
    isQuoted: boolean,
    skipped = 0,
  ): Texts {
    const sign = index ?? name;
    if (sign !== '@' && sign !== '*') {
      const isFirst = index === undefined || (index === '0' && name === 'BASH_SOURCE');
      return this.insert(isFirst ? this.readVariable(name) : [unknownText], mode, isQuoted);
    }
    const { args } = this.state;
    const lists =
      index === undefined
        ? [skipped > countKnownPositions(args) ? [unknownWords] : args.slice(skipped)]
        : this.readVariable(`${name}[]`).map((text) =>
            text === unknownText ? [unknownWords] : text.split(wordBreak).slice(0, -1),
          );
    return lists.map((list) => {
      spendSteps(this.context, list.length / 4);
      const items = this.insert(list, mode, isQuoted);
      if (mode === 'words' && !isQuoted) return items.join(wordBreak);
      if (mode === 'words' && sign === '@') return items.map((item) => quoteMark + item).join(wordBreak);
      const isUsual = getVariable(this.state, 'IFS').texts.every((text) => text.startsWith(' '));
      return joinWords(items, isUsual ? ' ' : unknownText);
    });
  }

  private expandParameter(part: ParameterExpansionPart, mode: Mode, isQuoted: boolean): Texts {
    const { parameter, prefix, index, operation } = part;
    if (index) this.expand(index, 'text');
    if (/\+\+|--|=/.test(index?.text ?? '') || operation?.type === 'Unknown' || /@P\}$/.test(part.text))
      recordDoubt(this.context, 'unsupported', 'it has an expansion that kp2pcm does not know');
    if (!prefix && !operation) return this.expandVariable(parameter, index?.text, mode, isQuoted);
    const isScalar = !prefix && !index && !/^[@*]$/.test(parameter);
    const values = isScalar ? this.readVariable(parameter) : [unknownWords];
    const giveUp = (...words: (Word | undefined)[]): Texts => {
      for (const word of words) if (word) this.runPerhaps(() => this.expand(word, 'text'));
      return this.insert([isScalar ? unknownText : unknownWords], mode, isQuoted);
    };
    switch (operation?.type) {
      case 'Default':
        return this.expandDefault(
          parameter,
          isScalar && this.takesDefaultPath(parameter, operation) ? [''] : values,
          operation,
          mode,
          isQuoted,
        );
      case 'Remove': {
        const patterns = this.runPerhaps(() => this.expand(operation.operand, 'pattern'));
        const texts = values.flatMap((text) =>
          patterns.map((pattern) => this.removeMatch(text, pattern, operation.operator)),
        );
        return this.insert(isScalar ? texts : values, mode, isQuoted);
      }
      case 'CaseModification':
        if (operation.operand?.text || !isScalar) return giveUp(operation.operand);
        return this.insert(
          values.map((text) => changeCase(text, operation.operator)),
          mode,
          isQuoted,
        );
      case 'Slice':
        if (parameter === '@' && !prefix && !operation.length && /^[1-9]$/.test(operation.offset.text))
          return this.expandVariable('@', undefined, mode, isQuoted, Number(operation.offset.text) - 1);
        return giveUp(operation.offset, operation.length);
      case 'Replace':
        return giveUp(operation.pattern, operation.replacement);
      default:
        return giveUp();
    }
  }

  /**
   * True for `${NAME:-/PATH}` if nothing in the script may have set NAME. The unit of Keepalived could still set it, but
   * preflight warns of that, and no resource replaces such a script unless kp2pcm.yaml says so.
   */
  private takesDefaultPath(name: string, { operator, operand }: ParameterDefaultOperation): boolean {
    return (
      /^[A-Za-z]\w*:[-=]\//.test(name + operator + operand.value) &&
      !this.state.numbers.has(name) &&
      !changingVariable.test(name) &&
      !isListedEnvironmentVariable(name) &&
      this.context.recording.doubts.length === 0
    );
  }

  /** Expands `${NAME:-WORD}` and its relatives. An empty variable and an unset one are not told apart. */
  private expandDefault(
    name: string,
    values: Texts,
    { operator, operand }: ParameterDefaultOperation,
    mode: Mode,
    isQuoted: boolean,
  ): Texts {
    const mayBeMissing = values.some((text) => text === '' || !isKnown(text));
    const present = values.filter((text) => text !== '' || !operator.startsWith(':'));
    const isAlternative = operator.endsWith('+');
    const kept = isAlternative ? (mayBeMissing ? [''] : []) : this.insert(present, mode, isQuoted);
    if (isAlternative ? present.length === 0 : !mayBeMissing) return kept;
    if (operator.endsWith('?')) addOutcome(this.context.exits, { failed: this.state });
    const parts = operand.parts ?? [
      { ...operand, type: 'Literal', text: operand.text, value: operand.value },
    ];
    const texts = this.runPerhaps(() => this.expandParts(parts, 'text', isQuoted));
    if (operator.endsWith('='))
      this.state = assignVariable(
        this.state,
        name,
        createValue(...limitTexts([...present, ...texts])),
        this.context,
      );
    // The quotes inside the word would decide how it is split or matched.
    const hasQuotes =
      /['"\\~@]/.test(operand.text) && mode !== 'text' && (!isQuoted || operand.text.includes('@'));
    return [...kept, ...(hasQuotes ? [unknownWords] : this.insert(texts, mode, isQuoted))];
  }

  /** Expands `${NAME%PATTERN}` and its relatives. */
  private removeMatch(text: string, pattern: string, operator: string): string {
    spendSteps(this.context, (text.length * Math.min(text.length * pattern.length, 4096)) / 2048);
    for (let tried = 0; tried <= text.length; tried++) {
      const length = operator.length === 2 ? text.length - tried : tried;
      const cut = operator.startsWith('#') ? length : text.length - length;
      const [start, end] = [text.slice(0, cut), text.slice(cut)];
      const matches = isKnown(text)
        ? matchesPattern(operator.startsWith('#') ? start : end, pattern)
        : undefined;
      if (matches === undefined) return unknownText;
      if (matches) return operator.startsWith('#') ? end : start;
    }
    return text;
  }
}

const markQuoted = (text: string, mode: Mode): string => (mode === 'words' ? quoteMark + text : text);

/** Returns how many arguments come before the first one that may be several words or none. */
export function countKnownPositions(args: readonly string[]): number {
  const index = args.findIndex((word) => word.includes(unknownWords));
  return index < 0 ? args.length : index;
}

function removeFinalNewlines(text: string): string {
  let end = text.length;
  while (text[end - 1] === '\n') end--;
  return text.slice(0, end);
}

function changeCase(text: string, operator: string): string {
  const length = operator.length === 2 ? text.length : 1;
  const start = text.slice(0, length);
  if (/[^ -~]/.test(start)) return unknownText;
  return (operator.startsWith('^') ? start.toUpperCase() : start.toLowerCase()) + text.slice(length);
}
