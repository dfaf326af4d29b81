import { type ConfigurationAst, type Directive, mapDirectives, type Word } from '../../grammar/ast/nodes.ts';
import { formatFileLineAndColumn } from '../../grammar/source/diagnostic.ts';

/** The text that replaces every password, so that no later stage can print one. */
export const maskedSecret = '********';

/** Matches keywords that introduce a password, including common misspellings of auth_pass. */
const secretKeyword = /^(?:auth[_-]?pass\w*|\w*passw(?:or)?d\w*)$/i;

/**
 * Replaces the passwords in keepalived.conf with asterisks, and returns the real passwords separately. A password is
 * any word after auth_pass, or after `key` in an auth_hmac block.
 * All blocks are searched, because a missing brace can move a password line into any block.
 */
export function maskSecrets(ast: ConfigurationAst) {
  /** Maps the position of each password in keepalived.conf to the password, so that nodes can be compared later. */
  const passwords = new Map<string, string>();
  // Mask the passwords in every line. `block` is the keyword of the block around the line, such as auth_hmac.
  const statements = mapDirectives<string>(ast.statements, '', (directive, block) => {
    const { words } = directive;
    // Also mask the text inside a block that follows a password keyword. For example, the b in `auth_pass a{b}c`
    // belongs to the password, although the parser sees {b} as a block.
    const last = words.at(-1)?.value ?? '';
    const childBlockKeyword = secretKeyword.test(block) || secretKeyword.test(last) ? last : words[0].value;
    return [maskPasswordsInDirective(directive, block, passwords), childBlockKeyword];
  });
  return { ast: { ...ast, statements }, secrets: [...new Set(passwords.values())], passwords };
}

function maskPasswordsInDirective(
  directive: Directive,
  block: string,
  secrets: Map<string, string>,
): Directive {
  const { words } = directive;
  const keyword = words.findIndex(
    ({ value, quoted }, index) =>
      !quoted && (secretKeyword.test(value) || (index === 0 && value === 'key' && block === 'auth_hmac')),
  );
  const from = secretKeyword.test(block) ? 0 : keyword < 0 ? words.length : keyword + 1;
  if (from >= words.length) return directive;
  const masked = words.map((word, index) => {
    if (index >= from) secrets.set(formatFileLineAndColumn(word.span), word.value);
    return index < from ? word : { ...word, value: maskedSecret };
  });
  const text = masked.map(({ value, quoted }) => (quoted ? `"${value}"` : value)).join(' ');
  return { ...directive, words: masked as [Word, ...Word[]], text };
}

/**
 * Matches the password itself in a command line, with or without quotes. A word that starts like a variable, a path or
 * an option (`$`, `/`, `-`) is not taken for a password.
 */
const passwordValuePattern = String.raw`(?!["']?[-/$<{@*])(?:"[^"]+"|'[^']+'|[^\s"']+)`;

const passwordNamePattern = 'pass(?:w(?:or)?d|phrase)?|pwd|secret|token|api[-_]?key';

const buildPasswordPattern = (before: string, flags = 'gi') =>
  new RegExp(`(${before})${passwordValuePattern}`, flags);

/** Builds a pattern for an option that takes a password only in certain programs, such as -p in mysql. */
const buildPasswordOptionPattern = (programs: string, letter: string) =>
  buildPasswordPattern(String.raw`\b(?:${programs})\S*\s(?:[^|;&]*?\s)?-${letter}`, 'g');

/** The patterns that find passwords in a command. The first group of each is the text before the password. */
const passwordPatterns = [
  buildPasswordPattern(String.raw`(?:^|[\s"'])--?[\w-]*(?:${passwordNamePattern})(?:=|\s+)`),
  buildPasswordPattern(String.raw`\b\w*(?:${passwordNamePattern}|rediscli_auth)=`),
  buildPasswordPattern(String.raw`[\s"'](?:pass|pwd|secret|token)\s+`),
  buildPasswordPattern(String.raw`\b(?:authorization:\s*\w+|x-[\w-]*(?:token|key):)\s+`),
  /(:\/\/[^\s/:@]*:)[^\s/@]+(?=@)/g,
  buildPasswordOptionPattern('curl|wget', String.raw`(?:u|-(?:proxy-)?user)[\s=]*["']?[^\s:"']+:`),
  buildPasswordOptionPattern('mysql|maria', 'p'),
  buildPasswordOptionPattern('redis-cli|valkey-cli|keydb-cli', String.raw`a\s+`),
  // Galera's clustercheck takes the user as its first argument and the password as its second.
  buildPasswordPattern(String.raw`\bclustercheck\s+[^\s"'-]\S*\s+`),
  buildPasswordOptionPattern('sshpass|mongo|rabbitmqadmin|cqlsh', String.raw`p\s*`),
  buildPasswordOptionPattern('ldap', String.raw`w\s*`),
];

/** Masks the passwords in a command line, as far as they can be recognised from options and variable names. */
export function maskCommandPasswords(line: string): string {
  // Return early if the line has no option, assignment or word that could introduce a password. This is true of most
  // lines, and it saves running the slower regular expressions.
  if (!/\s-|[=:]|["\s](?:pass|pwd|secret|token)\s|clustercheck\s/i.test(line)) return line;
  return passwordPatterns.reduce((text, pattern) => text.replace(pattern, `$1${maskedSecret}`), line);
}

export function commandContainsPassword(text: string): boolean {
  return maskCommandPasswords(text) !== text;
}

/** Matches a password keyword and the value after it. Common misspellings of the keyword match too. */
const secretLine =
  /((?:^|[\s{])(?:auth[_-]?pass\w*|\w*passw(?:or)?d\w*|key\s+\d+)[\s=]+)(?:"[^"]*"?|[^\s{}]+)/gi;

/** Masks the passwords in a line of a configuration or in a command. The terminal and MIGRATION.md both use this. */
export function maskPasswordsInLine(line: string): string {
  return maskCommandPasswords(line.replace(secretLine, `$1${maskedSecret}`));
}

const commandWord = /[^\s'"]+/g;

export function splitCommandAtSpacesAndQuotes(command: string): string[] {
  return command.match(commandWord) ?? [];
}

/** Masks the given words in a command. They are words as `splitCommandAtSpacesAndQuotes` returns them. */
export function maskWordsInCommand(command: string, words: ReadonlySet<string>): string {
  return command.replace(commandWord, (word) => (words.has(word) ? maskedSecret : word));
}
