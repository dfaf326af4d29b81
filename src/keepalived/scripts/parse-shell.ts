import { type ParsedScript, parse, type Word, type WordPart } from 'unbash';

/** The size of the largest script that is read, in characters. */
export const maxScriptLength = 65_536;

/** Parses shell code. Returns undefined if the code is too long or too deeply nested for the parser. */
export function parseShell(code: string): ParsedScript | undefined {
  if (code.length > maxScriptLength) return undefined;
  try {
    return parse(code);
  } catch (error) {
    if (isStackOverflow(error)) return undefined;
    throw error;
  }
}

/** V8 and JavaScriptCore throw a RangeError when the stack is full, and Firefox throws an InternalError. */
export function isStackOverflow(error: unknown): boolean {
  return error instanceof RangeError || (error instanceof Error && error.name === 'InternalError');
}

const isLiteralPart = (part: WordPart): boolean =>
  part.type === 'DoubleQuoted'
    ? part.parts.every(isLiteralPart)
    : /^(?:Literal|SingleQuoted)$/.test(part.type);

const isPlainWord = ({ parts = [], value }: Word): boolean =>
  /^[\w./@:+,=-]+$/.test(value) && parts.every(isLiteralPart);

/**
 * Returns the words of shell code that is one command with plain words, such as `exec pidof nginx >/dev/null`. Returns
 * undefined if the code might do anything else.
 */
export function parseSingleCommand(code: string): string[] | undefined {
  const script = parseShell(code);
  const [statement, ...others] = script?.commands ?? [];
  if (!statement || others.length > 0 || statement.background || script?.errors?.length) return undefined;
  const { command } = statement;
  if (command.type !== 'Command' || !command.name) return undefined;
  const words: string[] = [];
  for (const item of [...command.prefix, command.name, ...command.suffix]) {
    if (item.type === 'Word' && isPlainWord(item)) words.push(item.value);
    else if (item.type !== 'Redirect') return undefined;
    else if (!(item.operator === '>&' ? /^[12]$/ : /^\/dev\/null$/).test(item.target?.text ?? ''))
      return undefined;
  }
  return words[0] === 'exec' ? words.slice(1) : words;
}

/** Returns the plain words with which shell code starts, such as `/opt/check fast` for `/opt/check fast || exit 1`. */
export function parseFirstCommand(code: string): string[] {
  let node = parseShell(code)?.commands[0]?.command;
  while (node?.type === 'AndOr' || node?.type === 'Pipeline') node = node.commands[0];
  if (node?.type !== 'Command' || !node.name) return [];
  const words = [node.name, ...node.args];
  const end = words.findIndex((word) => word.type !== 'Word' || !isPlainWord(word));
  return words
    .slice(0, end < 0 ? undefined : end)
    .flatMap((word) => (word.type === 'Word' ? word.value : []));
}
