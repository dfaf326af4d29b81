import type { Span } from '../../../grammar/source/diagnostic.ts';
import type { ReadScript } from '../tracking/keepalived-calls.ts';

/** Whether a condition holds; undefined where only a run can tell. */
type Truth = boolean | undefined;

const not = (truth: Truth): Truth => (truth === undefined ? undefined : !truth);
const both = (one: Truth, other: Truth): Truth =>
  one === false || other === false ? false : one === undefined || other === undefined ? undefined : true;
const either = (one: Truth, other: Truth): Truth => not(both(not(one), not(other)));

/** An `if`, a `case` or a group in braces that has begun. */
interface Block {
  /** What `case` compares; the others have none. */
  readonly subject?: string;
  /** Whether the branch runs. */
  runs: Truth;
  /** Whether an earlier branch did. */
  earlier: Truth;
  /** A label comes next. */
  isBetween?: boolean;
}

const operator = /;;&?|;&|;|&&|\|\|?|&(?![>&\d])|$/;

/**
 * The commands of a shell script that run with these arguments, each on one line, with variables replaced. Branches that
 * compare an argument with a text are decided; of any other all branches count.
 */
export function linesRun(script: string, given: readonly string[]): readonly Line[] {
  return new Run(given).follow(script);
}

interface Line {
  readonly text: string;
  readonly line: number;
}

/** A function up to a brace at the end of its line. */
const definition =
  /^[ \t]*(?:function[ \t]+)?([\w-]+)[ \t]*(?:\(\))?[ \t]*\n?[ \t]*\{(.*\}|[\s\S]*?\n[ \t]*\})[ \t]*$/gm;

class Run {
  private readonly variables: Map<string, string>;
  private readonly functions: Map<string, Line>;
  private readonly blocks: Block[] = [];
  private readonly found: Line[] = [];
  private hasEnded = false;
  /** Of the commands before `&&` or `||`. */
  private status: Truth;

  /** @param caller of a function */
  constructor(given: readonly string[], caller?: Run) {
    this.variables = new Map(caller?.variables);
    this.functions = new Map(caller?.functions);
    for (const [index, word] of given.entries()) this.variables.set(`${index + 1}`, word);
  }

  /** @param before lines before it in its file */
  follow(script: string, before = 0): readonly Line[] {
    // A line that continues, with empty ones behind it for those that it takes.
    const joined = script.replace(/(?:.*\\\n)+.*/g, (lines) => {
      const parts = lines.split('\\\n');
      return parts.join(' ') + '\n'.repeat(parts.length - 1);
    });
    const body = joined.replace(definition, (whole, name: string, text: string, at: number) => {
      const line = joined.slice(0, at + whole.indexOf('{')).split('\n').length - 1;
      this.functions.set(name, { text: text.slice(0, -1), line: before + line });
      return whole.replace(/[^\n]/g, '');
    });
    for (const [index, line] of body.split('\n').entries()) {
      if (this.hasEnded) break;
      let rest = line.replace(/(?:^|\s)#.*/, '').trim();
      let joint = ';';
      while (rest !== '') {
        rest = this.afterLabel(rest);
        const { index: end, 0: next } = operator.exec(rest) ?? { index: rest.length, 0: '' };
        this.command(this.replaced(rest.slice(0, end)), joint, before + index + 1);
        if (next.startsWith(';') && next !== ';') this.endBranch();
        joint = next;
        rest = rest.slice(end + next.length).trim();
      }
    }
    return this.found;
  }

  /** In a `case`, the text behind `BACKUP|FAULT)`. */
  private afterLabel(text: string): string {
    const block = this.blocks.at(-1);
    const [whole, label] = (block?.isBetween && /^\(?([^()]*)\)\s*/.exec(text)) || [];
    if (!block || whole === undefined || label === undefined) return text;
    const matches = label.split('|').map((pattern) => isLike(block.subject ?? '', this.replaced(pattern)));
    this.branch(block, matches.reduce(either));
    block.isBetween = false;
    return text.slice(whole.length);
  }

  private branch(block: Block, condition: Truth): void {
    block.runs = both(not(block.earlier), condition);
    block.earlier = either(block.earlier, condition);
  }

  private endBranch(): void {
    const block = this.blocks.at(-1);
    if (block?.subject !== undefined) Object.assign(block, { runs: false, isBetween: true });
  }

  private command(text: string, joint: string, line: number): void {
    const [, first = '', more = ''] = /^(\S*)\s*(.*)$/.exec(text) ?? [];
    const top = this.blocks.at(-1);
    if (/^(?:fi|esac|\})$/.test(first)) this.blocks.pop();
    else if (first === 'case') {
      const [, subject = '', rest = ''] = /^(.*?) in\b\s*(.*)$/.exec(more) ?? [];
      this.blocks.push({ subject, runs: false, earlier: false, isBetween: true });
      this.command(this.afterLabel(rest), ';', line);
    } else if (first === '{') {
      this.blocks.push({ runs: this.isNext(joint), earlier: false });
      this.command(more, ';', line);
    } else if (first === 'if') {
      this.blocks.push({ runs: true, earlier: false });
      this.command(more, ';', line);
    } else if (first === 'elif' && top) {
      top.runs = not(top.earlier);
      this.command(more, ';', line);
    } else if (/^(?:then|else)$/.test(first) && top) {
      this.branch(top, first === 'then' ? this.status : true);
      this.command(more, ';', line);
    } else if (/^(?:do|!)$/.test(first)) {
      this.command(more, joint, line);
      if (first === '!') this.status = not(this.status);
    } else if (text !== '') this.simple(text, joint, line);
  }

  /** Whether a command is run after what came before it. */
  private isNext(joint: string): Truth {
    return joint === '&&' ? this.status : joint === '||' ? not(this.status) : true;
  }

  private simple(text: string, joint: string, line: number): void {
    const needs = this.isNext(joint);
    const runs = this.blocks.reduce((all, block) => both(all, block.runs), needs);
    const [, name, value = ''] = /^(?:(?:export|local|readonly) )?(\w+)=(\S*)$/.exec(text) ?? [];
    const [, each, values = ''] = /^for (\w+) in (.*)$/.exec(text) ?? [];
    if (runs !== false) {
      if (name !== undefined && !value.includes('$')) this.variables.set(name, value);
      else if (each !== undefined) this.variables.set(each, values);
      else if (this.functions.has(text.split(' ', 1)[0] ?? '')) this.call(text.split(' '));
      // What is only said, and what another node does.
      else if (!/^(?:echo|printf|logger|ssh) /.test(text)) this.found.push({ text, line });
      if (runs && /^(?:exit|return)\b/.test(text)) this.hasEnded = true;
    }
    if (needs === false) return;
    const truth = comparisonIn(text);
    if (joint === '&&') this.status = both(this.status, truth);
    else if (joint === '||') this.status = either(this.status, truth);
    else this.status = truth;
  }

  private call([name = '', ...given]: readonly string[]): void {
    const called = this.functions.get(name);
    const inside = new Run(given, this);
    // One that calls itself would never end.
    inside.functions.delete(name);
    if (called) this.found.push(...inside.follow(called.text, called.line));
  }

  /** Without quotes, and with the values of arguments and variables. */
  private replaced(text: string): string {
    return text
      .replace(/\$\{?(\w+)(,,|\^\^)?\}?/g, (whole, name: string, letters?: string) => {
        const value = this.variables.get(name) ?? whole;
        return letters === ',,' ? value.toLowerCase() : letters === '^^' ? value.toUpperCase() : value;
      })
      .replace(/["']/g, '')
      .replace(/\s+/g, ' ')
      .trim();
  }
}

/** `[ BACKUP = MASTER ]` and `test`, with one comparison. */
function comparisonIn(text: string): Truth {
  const [, left = '', sign, right = ''] = /^(?:\[\[?|test) (\S+) (==?|!=) (\S+)(?: \]\]?)?$/.exec(text) ?? [];
  const isSame = isLike(left, right);
  return sign === undefined ? undefined : sign === '!=' ? not(isSame) : isSame;
}

/** A pattern of the shell; undefined if text or pattern are known only when the script runs. */
function isLike(text: string, pattern: string): Truth {
  if (/[$`]/.test(text + pattern) || !/^(?:[\w.*?-]|\[\w+\])*$/.test(pattern)) return undefined;
  const expression = pattern.replace(/[.*?]/g, (sign) => ({ '.': '\\.', '*': '.*', '?': '.' })[sign] ?? sign);
  return new RegExp(`^${expression}$`).test(text);
}

/** A command that a script comes to. */
interface CommandRun {
  readonly words: readonly string[];
  /** Its place, if it is in a file. */
  readonly at?: Span;
}

/** Scripts that call each other in a circle end here. */
const deepest = 4;

/** What a command line comes to, in the files that it starts too, as far as they are among the node's files. */
export function commandsRun(words: readonly string[], read: ReadScript, depth = 0): CommandRun[] {
  const shell = words.findIndex((word) => /^(?:\/(?:usr\/)?bin\/)?(?:ba|da|k|z)?sh$/.test(word));
  const inline = shell >= 0 && /^-\w*c$/.test(words[shell + 1] ?? '') ? words[shell + 2] : undefined;
  if (depth === deepest) return [];
  if (inline !== undefined)
    // The word after the text is $0.
    return linesRun(inline, words.slice(shell + 4)).flatMap(({ text }) =>
      commandsRun(text.split(' '), read, depth + 1),
    );
  for (const [index, word] of words.entries()) {
    const file = word.startsWith('/') ? read(word) : undefined;
    if (!file) continue;
    return linesRun(file.text, words.slice(index + 1)).flatMap(({ text, line }) => {
      const at = { file: file.name, line, column: 1, endLine: line, endColumn: 1 };
      return commandsRun(text.split(' '), read, depth + 1).map((command) => ({ at, ...command }));
    });
  }
  return [{ words }];
}
