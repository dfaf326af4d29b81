import type { Span } from '../../../grammar/source/diagnostic.ts';
import type { ReadScript } from '../tracking/keepalived-calls.ts';

/** The value of a shell condition. It is undefined if the value is known only when the script runs. */
type Truth = boolean | undefined;

const negateUnlessUndefined = (truth: Truth): Truth => (truth === undefined ? undefined : !truth);
const threeValuedAnd = (one: Truth, other: Truth): Truth =>
  one === false || other === false ? false : one === undefined || other === undefined ? undefined : true;
const threeValuedOr = (one: Truth, other: Truth): Truth =>
  negateUnlessUndefined(threeValuedAnd(negateUnlessUndefined(one), negateUnlessUndefined(other)));

/** An `if`, `case` or `{ … }` block of a shell script that encloses the command that kp2pcm is analysing. */
interface Block {
  /** The word that a `case` statement compares. It is absent for the other kinds of block. */
  readonly subject?: string;
  /** True if the shell would run the current branch of this `if`, `case` or brace group. */
  runs: Truth;
  /** True if an earlier branch of this `if` or `case` statement has matched, so that the shell skips the later ones. */
  hasEarlierMatch: Truth;
  /** True between two branches of a `case` statement, where a label such as `BACKUP)` must come next. */
  isBetween?: boolean;
}

const operator = /;;&?|;&|;|&&|\|\|?|&(?![>&\d])|$/;

/**
 * Returns the commands that a shell script would run with the given arguments. Variables in the commands are replaced
 * with their values. If a condition compares an argument with a fixed text, only the matching branch is included. For
 * any other condition, all branches are included.
 */
export function listCommandsRunByShellScript(script: string, args: readonly string[]): readonly Line[] {
  return new ScriptEvaluation(args).listCommandsThatWouldRun(script);
}

interface Line {
  readonly text: string;
  readonly line: number;
}

/** Matches a shell function definition, up to a closing brace at the end of a line. */
const functionDefinitionPattern =
  /^[ \t]*(?:function[ \t]+)?([\w-]+)[ \t]*(?:\(\))?[ \t]*\n?[ \t]*\{(.*\}|[\s\S]*?\n[ \t]*\})[ \t]*$/gm;

class ScriptEvaluation {
  private readonly variables: Map<string, string>;
  private readonly functions: Map<string, Line>;
  private readonly blocks: Block[] = [];
  private readonly found: Line[] = [];
  private hasEnded = false;
  /** The result of the previous commands, which decides whether a command after `&&` or `||` runs. */
  private status: Truth;

  /**
   * Creates the state for one simulated run of a shell script or shell function. `args` become $1, $2 and so on.
   * @param caller - The state of the calling script. A shell function inherits variables and functions from there.
   */
  constructor(args: readonly string[], caller?: ScriptEvaluation) {
    this.variables = new Map(caller?.variables);
    this.functions = new Map(caller?.functions);
    for (const [index, word] of args.entries()) this.variables.set(`${index + 1}`, word);
  }

  /**
   * Returns the commands that a shell script, or the body of a shell function, would run.
   * @param lineOffset - The number of lines above a function's body in the script file. It is added to all line
   * numbers.
   */
  listCommandsThatWouldRun(script: string, lineOffset = 0): readonly Line[] {
    // Shell lines that end in a backslash are joined with the next line. A blank line is added for each removed line
    // break, so that the following lines keep their numbers.
    const joined = script.replace(/(?:.*\\\n)+.*/g, (lines) => {
      const parts = lines.split('\\\n');
      return parts.join(' ') + '\n'.repeat(parts.length - 1);
    });
    const body = joined.replace(
      functionDefinitionPattern,
      (whole, name: string, text: string, at: number) => {
        const line = joined.slice(0, at + whole.indexOf('{')).split('\n').length - 1;
        this.functions.set(name, { text: text.slice(0, -1), line: lineOffset + line });
        return whole.replace(/[^\n]/g, '');
      },
    );
    for (const [index, line] of body.split('\n').entries()) {
      if (this.hasEnded) break;
      let rest = line.replace(/(?:^|\s)#.*/, '').trim();
      let precedingOperator = ';';
      while (rest !== '') {
        rest = this.parseLabelOfCaseBranch(rest);
        const { index: end, 0: next } = operator.exec(rest) ?? { index: rest.length, 0: '' };
        this.simulateShellStatement(
          this.expandVariables(rest.slice(0, end)),
          precedingOperator,
          lineOffset + index + 1,
        );
        if (next.startsWith(';') && next !== ';') this.markEndOfBranchInCaseStatement();
        precedingOperator = next;
        rest = rest.slice(end + next.length).trim();
      }
    }
    return this.found;
  }

  /**
   * Parses a label of a shell `case` statement, such as `BACKUP|FAULT)`, and records whether the commands under that
   * label would run. Returns the text after the label, or the whole text if it does not start with a label.
   */
  private parseLabelOfCaseBranch(text: string): string {
    const block = this.blocks.at(-1);
    const [whole, label] = (block?.isBetween && /^\(?([^()]*)\)\s*/.exec(text)) || [];
    if (!block || whole === undefined || label === undefined) return text;
    const matches = label
      .split('|')
      .map((pattern) => matchesShellPattern(block.subject ?? '', this.expandVariables(pattern)));
    this.enterConditionalBranch(block, matches.reduce(threeValuedOr));
    block.isBetween = false;
    return text.slice(whole.length);
  }

  private enterConditionalBranch(block: Block, condition: Truth): void {
    block.runs = threeValuedAnd(negateUnlessUndefined(block.hasEarlierMatch), condition);
    block.hasEarlierMatch = threeValuedOr(block.hasEarlierMatch, condition);
  }

  private markEndOfBranchInCaseStatement(): void {
    const block = this.blocks.at(-1);
    if (block?.subject !== undefined) Object.assign(block, { runs: false, isBetween: true });
  }

  private simulateShellStatement(text: string, precedingOperator: string, line: number): void {
    const [, first = '', more = ''] = /^(\S*)\s*(.*)$/.exec(text) ?? [];
    const top = this.blocks.at(-1);
    if (/^(?:fi|esac|\})$/.test(first)) this.blocks.pop();
    else if (first === 'case') {
      const [, subject = '', rest = ''] = /^(.*?) in\b\s*(.*)$/.exec(more) ?? [];
      this.blocks.push({ subject, runs: false, hasEarlierMatch: false, isBetween: true });
      this.simulateShellStatement(this.parseLabelOfCaseBranch(rest), ';', line);
    } else if (first === '{') {
      this.blocks.push({ runs: this.wouldNextShellCommandRun(precedingOperator), hasEarlierMatch: false });
      this.simulateShellStatement(more, ';', line);
    } else if (first === 'if') {
      this.blocks.push({ runs: true, hasEarlierMatch: false });
      this.simulateShellStatement(more, ';', line);
    } else if (first === 'elif' && top) {
      top.runs = negateUnlessUndefined(top.hasEarlierMatch);
      this.simulateShellStatement(more, ';', line);
    } else if (/^(?:then|else)$/.test(first) && top) {
      this.enterConditionalBranch(top, first === 'then' ? this.status : true);
      this.simulateShellStatement(more, ';', line);
    } else if (/^(?:do|!)$/.test(first)) {
      this.simulateShellStatement(more, precedingOperator, line);
      if (first === '!') this.status = negateUnlessUndefined(this.status);
    } else if (text !== '') this.evaluateSimpleCommand(text, precedingOperator, line);
  }

  /** True if the next command runs, given the operator before it and the result of the previous command. */
  private wouldNextShellCommandRun(precedingOperator: string): Truth {
    return precedingOperator === '&&'
      ? this.status
      : precedingOperator === '||'
        ? negateUnlessUndefined(this.status)
        : true;
  }

  private evaluateSimpleCommand(text: string, precedingOperator: string, line: number): void {
    const isAllowedByOperator = this.wouldNextShellCommandRun(precedingOperator);
    const runs = this.blocks.reduce((all, block) => threeValuedAnd(all, block.runs), isAllowedByOperator);
    const [, name, value = ''] = /^(?:(?:export|local|readonly) )?(\w+)=(\S*)$/.exec(text) ?? [];
    const [, each, values = ''] = /^for (\w+) in (.*)$/.exec(text) ?? [];
    if (runs !== false) {
      if (name !== undefined && !value.includes('$')) this.variables.set(name, value);
      else if (each !== undefined) this.variables.set(each, values);
      else if (this.functions.has(text.split(' ', 1)[0] ?? '')) this.callShellFunction(text.split(' '));
      // Commands that only print text, or that run on another host through ssh, are left out.
      else if (!/^(?:echo|printf|logger|ssh) /.test(text)) this.found.push({ text, line });
      if (runs && /^(?:exit|return)\b/.test(text)) this.hasEnded = true;
    }
    if (isAllowedByOperator === false) return;
    const truth = evaluateStringComparison(text);
    if (precedingOperator === '&&') this.status = threeValuedAnd(this.status, truth);
    else if (precedingOperator === '||') this.status = threeValuedOr(this.status, truth);
    else this.status = truth;
  }

  private callShellFunction([name = '', ...args]: readonly string[]): void {
    const shellFunction = this.functions.get(name);
    const functionEvaluation = new ScriptEvaluation(args, this);
    // A shell function is treated as undefined inside its own body, so that a recursive function cannot make the
    // evaluation loop forever.
    functionEvaluation.functions.delete(name);
    if (shellFunction)
      this.found.push(...functionEvaluation.listCommandsThatWouldRun(shellFunction.text, shellFunction.line));
  }

  /** Replaces arguments and known variables with their values, and removes quotes. */
  private expandVariables(text: string): string {
    return text
      .replace(/\$\{?(\w+)(,,|\^\^)?\}?/g, (whole, name: string, caseModifier?: string) => {
        const value = this.variables.get(name) ?? whole;
        return caseModifier === ',,'
          ? value.toLowerCase()
          : caseModifier === '^^'
            ? value.toUpperCase()
            : value;
      })
      .replace(/["']/g, '')
      .replace(/\s+/g, ' ')
      .trim();
  }
}

/** Evaluates a single string comparison in `[ ]`, `[[ ]]` or `test`, such as `[ BACKUP = MASTER ]`. */
function evaluateStringComparison(text: string): Truth {
  const [, left = '', sign, right = ''] = /^(?:\[\[?|test) (\S+) (==?|!=) (\S+)(?: \]\]?)?$/.exec(text) ?? [];
  const isSame = matchesShellPattern(left, right);
  return sign === undefined ? undefined : sign === '!=' ? negateUnlessUndefined(isSame) : isSame;
}

/**
 * True if the text matches a shell pattern such as `BACK*`. Returns undefined if kp2pcm cannot decide, for example
 * because the text contains an unknown variable.
 */
function matchesShellPattern(text: string, pattern: string): Truth {
  if (/[$`]/.test(text + pattern) || !/^(?:[\w.*?-]|\[\w+\])*$/.test(pattern)) return undefined;
  const expression = pattern.replace(/[.*?]/g, (sign) => ({ '.': '\\.', '*': '.*', '?': '.' })[sign] ?? sign);
  return new RegExp(`^${expression}$`).test(text);
}

/** A command that a script runs. */
interface CommandRun {
  readonly words: readonly string[];
  /** The position of the command, if it is in a script file. */
  readonly at?: Span;
}

/** The maximum depth of nested script calls. It stops scripts that call each other in a cycle. */
const maxScriptDepth = 4;

/**
 * Returns the commands that a command line would run. If the line calls a shell script and kp2pcm has a copy of that
 * script, the call is replaced with the commands inside the script.
 */
export function listExecutedCommands(
  words: readonly string[],
  readScript: ReadScript,
  depth = 0,
): CommandRun[] {
  const shell = words.findIndex((word) => /^(?:\/(?:usr\/)?bin\/)?(?:ba|da|k|z)?sh$/.test(word));
  const inline = shell >= 0 && /^-\w*c$/.test(words[shell + 1] ?? '') ? words[shell + 2] : undefined;
  if (depth === maxScriptDepth) return [];
  if (inline !== undefined)
    // In `sh -c TEXT`, the word after TEXT is $0, so the arguments start one word later.
    return listCommandsRunByShellScript(inline, words.slice(shell + 4)).flatMap(({ text }) =>
      listExecutedCommands(text.split(' '), readScript, depth + 1),
    );
  for (const [index, word] of words.entries()) {
    const file = word.startsWith('/') ? readScript(word) : undefined;
    if (!file) continue;
    return listCommandsRunByShellScript(file.text, words.slice(index + 1)).flatMap(({ text, line }) => {
      const at = { file: file.name, line, column: 1, endLine: line, endColumn: 1 };
      return listExecutedCommands(text.split(' '), readScript, depth + 1).map((command) => ({
        at,
        ...command,
      }));
    });
  }
  return [{ words }];
}
