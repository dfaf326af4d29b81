import { type ConfigurationAst, type Directive, mapDirectives, type Word } from '../../grammar/ast/nodes.ts';
import { placeKey } from '../../grammar/source/diagnostic.ts';

/** The replacement of a password from here on: no later stage has one that it could print. */
export const maskedSecret = '********';

/** The keyword, with the misspellings that people make. */
const secretKeyword = /^(?:auth[_-]?pass\w*|\w*passw(?:or)?d\w*)$/i;

/**
 * Masks every word after auth_pass and after the keys of auth_hmac, wherever in the text they are: where braces are
 * missing Keepalived reads them as entries of a list, or as surplus words. Returns the passwords separately.
 */
export function maskSecrets(ast: ConfigurationAst) {
  /** Each secret word by its place, so that nodes can be compared. */
  const passwords = new Map<string, string>();
  // With the keyword of the block around it.
  const statements = mapDirectives<string>(ast.statements, '', (directive, block) => {
    const { words } = directive;
    // Braces in a password break it up: `auth_pass a{b}c`.
    const last = words.at(-1)?.value ?? '';
    const inside = secretKeyword.test(block) || secretKeyword.test(last) ? last : words[0].value;
    return [maskDirective(directive, block, passwords), inside];
  });
  return { ast: { ...ast, statements }, secrets: [...new Set(passwords.values())], passwords };
}

function maskDirective(directive: Directive, block: string, secrets: Map<string, string>): Directive {
  const { words } = directive;
  const keyword = words.findIndex(
    ({ value, quoted }, index) =>
      !quoted && (secretKeyword.test(value) || (index === 0 && value === 'key' && block === 'auth_hmac')),
  );
  const from = secretKeyword.test(block) ? 0 : keyword < 0 ? words.length : keyword + 1;
  if (from >= words.length) return directive;
  const masked = words.map((word, index) => {
    if (index >= from) secrets.set(placeKey(word.span), word.value);
    return index < from ? word : { ...word, value: maskedSecret };
  });
  const text = masked.map(({ value, quoted }) => (quoted ? `"${value}"` : value)).join(' ');
  return { ...directive, words: masked as [Word, ...Word[]], text };
}

/** A word, with or without quotes, that is no variable, file or other option. */
const value = String.raw`(?!["']?[-/$<{@*])(?:"[^"]+"|'[^']+'|[^\s"']+)`;

const name = 'pass(?:w(?:or)?d|phrase)?|pwd|secret|token|api[-_]?key';

const after = (before: string, flags = 'gi') => new RegExp(`(${before})${value}`, flags);

/** An option of some programs, which means something else to others. */
const option = (programs: string, letter: string) =>
  after(String.raw`\b(?:${programs})\S*\s(?:[^|;&]*?\s)?-${letter}`, 'g');

/** A password that a command is given, and what stands before it. */
const places = [
  after(String.raw`(?:^|[\s"'])--?[\w-]*(?:${name})(?:=|\s+)`),
  after(String.raw`\b\w*(?:${name}|rediscli_auth)=`),
  after(String.raw`[\s"'](?:pass|pwd|secret|token)\s+`),
  after(String.raw`\b(?:authorization:\s*\w+|x-[\w-]*(?:token|key):)\s+`),
  /(:\/\/[^\s/:@]*:)[^\s/@]+(?=@)/g,
  option('curl|wget', String.raw`(?:u|-(?:proxy-)?user)[\s=]*["']?[^\s:"']+:`),
  option('mysql|maria', 'p'),
  option('redis-cli|valkey-cli|keydb-cli', String.raw`a\s+`),
  // Of Galera clusters: user, password, and whether a donor counts.
  after(String.raw`\bclustercheck\s+[^\s"'-]\S*\s+`),
  option('sshpass|mongo|rabbitmqadmin|cqlsh', String.raw`p\s*`),
  option('ldap', String.raw`w\s*`),
];

/** A line without the passwords that commands get in it, as far as their options and variables say so. */
export function withoutCommandPasswords(line: string): string {
  // Most lines are no commands.
  if (!/\s-|[=:]|["\s](?:pass|pwd|secret|token)\s|clustercheck\s/i.test(line)) return line;
  return places.reduce((text, place) => text.replace(place, `$1${maskedSecret}`), line);
}

export function hasCommandPassword(text: string): boolean {
  return withoutCommandPasswords(text) !== text;
}
