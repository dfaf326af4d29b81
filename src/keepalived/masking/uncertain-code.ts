// This file finds the places in shell code where text of the script can reach a program that may log in somewhere.

import type { Command, CommandArgument, For, Pipeline, SyntaxNode, WordPart } from 'unbash';
import { getFileName } from '../../../grammar/reader/paths.ts';
import { groupByKey } from '../../collections/group-by-key.ts';
import {
  commandWithSecret,
  commandWrapper,
  isHarmlessArgument,
  isHarmlessValue,
  programThatTakesMessage,
  programWithoutSecrets,
  shellWrapper,
} from '../harmless-arguments.ts';
import { isStackOverflow, parseShell } from '../scripts/parse-shell.ts';

/** Matches the standard streams, and a file or a variable that has the name of a log or of a state. */
const harmlessTarget =
  /^(?:[12-]|\/dev\/(?:null|stdout|stderr|tty|console)|\/proc\/1\/fd\/[12]|\/var\/log\/.*)$|(?:log|stat(?:e|us))(?:_?(?:file|path))?\}?$/i;

/** These stand for a value that is not written in the script, and for one that may be any text of the script. */
const [foreignValue, unknownValue] = ['0', '\0'];

/** Variables can define each other, and so grow without a limit. */
const maxValueLength = 1000;

/**
 * Returns the positions of all that may pass a secret to a program, or undefined if the code is not valid shell code.
 * @param isSourced True if another script can pass on the variables of this code, and what its functions print.
 */
export function findUncertainCode(code: string, isSourced = false): number[] | undefined {
  const script = parseShell(code);
  if (!script || script.errors?.length) return undefined;
  try {
    const nodes = listNodes(script);
    const flow = new TextFlow(code, nodes, isSourced);
    return nodes.filter((node) => flow.isUncertain(node)).map(({ pos }) => pos);
  } catch (error) {
    if (isStackOverflow(error)) return undefined;
    throw error;
  }
}

/** Lists every node of a syntax tree, also in functions and branches that never run. */
function listNodes(tree: SyntaxNode): SyntaxNode[] {
  const nodes: SyntaxNode[] = [];
  JSON.stringify(tree, (_, node) => {
    if (node?.type) nodes.push(node);
    return node;
  });
  return nodes;
}

const isInlineInput = ({ type }: SyntaxNode): boolean => type === 'HereDoc' || type === 'HereString';

const listArguments = ({ suffix }: Command): CommandArgument[] =>
  suffix.filter((part) => part.type === 'Word' || part.type === 'Assignment');

/** A loop without a list of words takes the arguments. */
type Value = CommandArgument | For;

/** Follows the text of one script through its variables, functions and pipes, whatever the order of its lines. */
class TextFlow {
  private readonly code: string;
  private readonly isSourced: boolean;
  private readonly functions: ReadonlyMap<string, readonly SyntaxNode[]>;
  private readonly usedVariables: ReadonlySet<string | undefined>;
  /** The words that each variable can get. `NAME()` stands for all arguments of a function. */
  private readonly assigned: ReadonlyMap<string, readonly { readonly word: Value }[]>;
  private readonly values = new Map<string, string>();

  constructor(code: string, nodes: readonly SyntaxNode[], isSourced: boolean) {
    this.code = code;
    this.isSourced = isSourced;
    this.functions = groupByKey(
      nodes.filter((node) => node.type === 'Function'),
      ({ name }) => name.value,
    );
    this.usedVariables = new Set([...code.matchAll(/\$\{?(\w+)/g)].map(([, name]) => name));
    const assignments = nodes.flatMap((node) => {
      const [name, words] = this.readAssignment(node);
      return words.map((word) => ({ name, word }));
    });
    this.assigned = groupByKey(assignments, ({ name }) => name);
  }

  isUncertain(node: SyntaxNode): boolean {
    switch (node.type) {
      case 'Command':
        return this.passesText(node) || this.writesText(node, [...node.prefix, ...node.suffix]);
      case 'Redirected':
        return node.redirects.some(isInlineInput) || this.writesText(node.command, node.redirects);
      case 'Pipeline':
        return this.pipesText(node);
      case 'Assignment':
        // A variable that this file does not use is meant for another file or program.
        return (this.isSourced || !this.usedVariables.has(node.name)) && !isHarmlessValue(this.expand(node));
      default:
        return false;
    }
  }

  private readAssignment(node: SyntaxNode): readonly [string, readonly Value[]] {
    if (node.type === 'Assignment')
      return [node.name, node.value.type === 'Word' ? [node.value] : node.value.elements];
    if (node.type === 'For') return [node.name.value, node.wordlist ?? [node]];
    if (node.type === 'ParameterExpansion' && node.operation?.type === 'Default')
      return [this.nameVariable(node.parameter, node), [node.operation.operand]];
    if (node.type !== 'Command') return ['', []];
    const [program, words] = [node.name?.value ?? '', listArguments(node)];
    if (program === 'printf' && words[0]?.text === '-v') return [words[1]?.text ?? '', words.slice(2)];
    const setsArguments = program === 'set' && !/^[-+]\w/.test(words[0]?.text ?? '');
    if (setsArguments) return [this.nameVariable('1', node), words];
    return [`${program}()`, this.functions.has(program) ? words : []];
  }

  private nameVariable(variable: string, place: SyntaxNode): string {
    if (!/^(?:[1-9]\d*|[@*]|OPTARG)$/.test(variable)) return variable;
    const contains = ({ pos, end }: SyntaxNode): boolean => pos <= place.pos && place.pos < end;
    return `${[...this.functions].findLast(([, definitions]) => definitions.some(contains))?.[0] ?? ''}()`;
  }

  private getValue(name: string): string {
    const known = this.values.get(name);
    if (known !== undefined) return known;
    this.values.set(name, foreignValue);
    const all = new Set(this.assigned.get(name)?.map(({ word }) => this.expand(word)));
    const [first, second] = [...all].filter(
      (text) => !isHarmlessValue(text) && !isHarmlessValue(`${name}=${text}`),
    );
    // The path of a program is harmless, but its name decides about its arguments.
    const path = all.size === 1 ? [...all].find((text) => /bin\/[\w-]+$/.test(text)) : undefined;
    const text = second === undefined ? (first ?? path ?? foreignValue) : unknownValue;
    const value = text.length > maxValueLength ? unknownValue : text;
    this.values.set(name, value);
    return value;
  }

  private expand(node: Value | WordPart): string {
    const join = (parts: readonly WordPart[]): string => parts.map((part) => this.expand(part)).join('');
    switch (node.type) {
      case 'Assignment':
        return `${node.name}=${node.value.type === 'Word' ? this.expand(node.value) : unknownValue}`;
      case 'Word':
        return node.parts ? join(node.parts) : node.value;
      case 'For':
        return this.getValue(this.nameVariable('@', node));
      case 'DoubleQuoted':
        return join(node.parts);
      case 'SimpleExpansion':
        return this.getValue(this.nameVariable(node.text.slice(1), node));
      case 'ParameterExpansion':
        return node.prefix === '!' || node.operation?.type === 'Replace'
          ? unknownValue
          : this.getValue(this.nameVariable(node.parameter, node));
      case 'CommandExpansion':
      case 'ProcessSubstitution':
        return this.printsText(node) ? unknownValue : foreignValue;
      case 'ArithmeticExpansion':
        return foreignValue;
      default:
        return 'value' in node ? node.value : node.text;
    }
  }

  /** Returns the name of the program and its arguments, without a wrapper such as sudo. */
  private listWords(command: Command): string[] {
    const start = command.name ? this.expand(command.name).split(' ') : [':'];
    let words = [...start, ...listArguments(command).map((word) => this.expand(word))];
    for (;;) {
      words[0] = getFileName(words[0] ?? '');
      const wrapper = commandWrapper.exec(words.map((word) => word.replaceAll(' ', '_')).join(' '))?.[0];
      if (wrapper === undefined) return words;
      words = words.slice(wrapper.split(' ').length - 1);
    }
  }

  private passesText(command: Command): boolean {
    const words = this.listWords(command);
    const [program = '', ...rest] = words;
    const showsInput =
      programThatTakesMessage.test(program) || (!this.isSourced && /^(?:cat|e?grep|logger)$/.test(program));
    if ([...command.prefix, ...command.suffix].some(isInlineInput) && !showsInput) return true;
    if (this.functions.has(program) || (/^(?:\.|source)$/.test(program) && rest.length === 1)) return false;
    const printsToCaller =
      this.isSourced && !command.suffix.some((part) => part.type === 'Redirect' && !part.descriptor);
    if (printsToCaller && /^(?:echo|printf)$/.test(program)) return !rest.every(isHarmlessValue);
    if (programWithoutSecrets.test(program)) return commandWithSecret.test(words.join(' '));
    if (command.prefix.some((part) => part.type === 'Assignment' && !isHarmlessValue(this.expand(part))))
      return true;
    const last = rest.at(-1) ?? '';
    if (shellWrapper.test(words.slice(0, -1).join(' ')))
      return last.length >= this.code.length || findUncertainCode(last)?.length !== 0;
    const isHarmless = (word: string, index: number): boolean =>
      isHarmlessArgument(program, words[index] ?? '', word);
    return !/^[\w.-]+$/.test(program) || !rest.every(isHarmless);
  }

  /** True if the output of this code can have text of the script that is not known to be harmless. */
  private printsText(tree: SyntaxNode): boolean {
    return listNodes(tree).some((node) => {
      if (node.type !== 'Command') return isInlineInput(node);
      const [program = '', ...rest] = this.listWords(node);
      if (this.functions.has(program) || /^(?:(?:ba)?sh|su|runuser|eval)$/.test(program)) return true;
      if (/^(?:g?awk|jq)$/.test(program)) return /"[^"]{4}|\w=[^\s=]/.test(rest.join(' '));
      return /^(?:echo|printf|sed)$/.test(program) && !rest.every(isHarmlessValue);
    });
  }

  private writesText(command: SyntaxNode, parts: readonly SyntaxNode[]): boolean {
    return parts.some((part) => {
      if (part.type !== 'Redirect' || !part.target) return false;
      if (part.operator === '<') return this.expand(part.target).includes(unknownValue);
      return !this.isLogOrState(part.target) && this.printsText(command);
    });
  }

  private isLogOrState({ text }: CommandArgument): boolean {
    const variable = /^"?\$\{?(\w+)\}?"?$/.exec(text)?.[1] ?? '';
    const paths = [
      text,
      ...(this.assigned.get(variable) ?? []).map(({ word }) => this.code.slice(word.pos, word.end)),
    ];
    return paths.some((path) => harmlessTarget.test(path.replace(/["']/g, '')));
  }

  private pipesText({ commands }: Pipeline): boolean {
    const keepsInput = (command: SyntaxNode): boolean => {
      if (command.type !== 'Command') return false;
      const [program = ''] = this.listWords(command);
      const files = [
        ...command.suffix.flatMap((part) => (part.type === 'Redirect' && part.target) || []),
        ...(program === 'tee' ? listArguments(command).filter(({ text }) => text !== '-a') : []),
      ];
      const isKnown = programWithoutSecrets.test(program) || programThatTakesMessage.test(program);
      return (isKnown || program === 'tee') && files.every((file) => this.isLogOrState(file));
    };
    const first = commands.findIndex((command) => this.printsText(command));
    return first >= 0 && !commands.slice(first + 1).every(keepsInput);
  }
}
