import { type ConfigurationAst, type Directive, mapDirectives, type Word } from '../../grammar/ast/nodes.ts';
import { formatFileLineAndColumn } from '../../grammar/source/diagnostic.ts';

/** The text that replaces every password, so that no later stage can print one. */
export const maskedSecret = '********';

/** Matches keywords that introduce a password, including common misspellings of auth_pass. */
export const secretKeyword = /^(?:auth[_-]?pass\w*|\w*passw(?:or)?d\w*)$/i;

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

/** Matches the start of a variable or of a placeholder in a template, which only stands for a password. */
const placeholderPattern = '[$<{]';

/** Matches the start of an option, a path, curl's `@FILE` or a wildcard. After most options, these are no password. */
const otherArgumentPattern = String.raw`[-/]|@[-/.]|\*(?![^\s"'])`;

/** Matches the rest of a word that began with a single quote, as in `'-pa b'`. The code after `sh -c` is no such word. */
const restOfQuotedWordPattern = String.raw`(?<=(?<!\s-[a-z]*c)\s'[^\s']*)[^']+(?=')`;

/** Matches a word with quoted and escaped parts. A quote before a space ends a text around the word. */
const wordPattern = String.raw`"[^"]+"|(?:\\"[^"]*\\"|'[^'\s][^']*'|\\[^"]|[^\s"'])+|'[^']+'`;

const passwordNamePattern = 'pass(?:w(?:or)?d|phrase)?|pwd|secret|token|api[-_]?key';

/** Matches the rest of a name such as PASS_FILE or TOKEN_TTL, whose value describes a secret and is none itself. */
const propertyNamePattern = String.raw`(?:\w{0,40}_)?(?:file|path|dir|ur[il]|cmd|command|ttl|name|user|host|port|type|mode|len|length|count|max|min|timeout|msg|message|text|str|string|regex|pattern|status|state|code|colou?r|header|args|opts|through|thru)s?[_=]`;

/** Matches the user in `user:password`, after an option. */
const userPattern = String.raw`[\s=]*\\?["']?[^\s:"']+:`;

/** Matches the options of curl that take no value, so that another one can follow in the same word, as in -fsu. */
const curlFlagsPattern = '[#0-46aBfgGiIjJklLnNOpqRsSvZ]{0,20}';

const oraclePrograms = 'sqlplus|sqlldr|rman|dgmgrl|expdp|impdp';

/** Matches the options and the user of `radtest USER PASSWORD SERVER PORT SECRET`. */
const radtestUserPattern = String.raw`\s+(?:-[dtP]\s+\S+\s+|-[^dtP\s]\s+){0,9}[^\s|;&<>-]\S*\s+`;

/** Matches the password, the server and the port of radtest. The port tells the command from a sentence about it. */
const radtestMiddlePattern = String.raw`(?:"[^"]*"|'[^']*'|\S+)\s+\S+\s+["']?(?:\d+|[$~]\S+)["']?\s+`;

/** One way to give a password to a command. */
interface PasswordForm {
  /** A short pattern that matches in every line in which `pattern` does. */
  readonly sign: string;
  /** Finds the password. The first group is the text before it. */
  readonly pattern: RegExp;
  /** Matches only the text before the password. Absent if the password is a part of a word, as in a URL. */
  readonly before?: RegExp;
}

/** @param exceptions Matches the start of the values that are not taken for a password. */
const buildPasswordPatterns = (
  before: string,
  flags = 'gi',
  exceptions = `${placeholderPattern}|${otherArgumentPattern}`,
): Omit<PasswordForm, 'sign'> => ({
  pattern: new RegExp(
    `(${before})(?!["']?(?:${exceptions}))(?:${restOfQuotedWordPattern}|${wordPattern})`,
    flags,
  ),
  before: new RegExp(before, flags),
});

/** Describes a password that follows one of some names. `start` and `end` match the text around the name. */
const afterName = (start: string, names: string, end: string): PasswordForm => ({
  sign: names,
  ...buildPasswordPatterns(`${start}(?:${names})${end}`),
});

/** Describes an option that takes a password only in certain programs, such as -p in mysql. */
const afterOption = (programs: string, letter: string, exceptions?: string): PasswordForm => ({
  sign: programs,
  ...buildPasswordPatterns(String.raw`\b(?:${programs})\S*\s(?:[^|;&]*?\s)??'?-${letter}`, 'g', exceptions),
});

/** Matches a value that only says whether there is a secret. */
export const switchValuePattern = String.raw`yes|no|true|false|on|off|none|\d|%s`;

/** Describes a password after a text that is also common without one, so that fewer values count. */
const afterText = (sign: string, { source, flags }: RegExp, exceptions = '[|&;>)]'): PasswordForm => ({
  sign,
  ...buildPasswordPatterns(
    source,
    flags,
    String.raw`${placeholderPattern}|${otherArgumentPattern}|[~.]/|(?:${switchValuePattern})(?![^\s"';&])|${exceptions}`,
  ),
});

const secretName = String.raw`(?:(?<!by)pass(?:w(?:or)?d|phrase)?|pwd?|psk|secret|token|auth|credentials?|creds|community|(?:api|access|secret|[_-])key|hook(?:_?url)?)_?\d*`;

const afterSecretName = (start: string, end: string): PasswordForm =>
  afterText(secretName, new RegExp(start + secretName + end, 'gi'));

/** All outputs use this list: the plan, the messages, the reports, the page and the copies of `kp2pcm collect`. */
export const passwordForms: readonly PasswordForm[] = [
  afterName(String.raw`(?:^|[\s"'])--?[\w-]*`, passwordNamePattern, String.raw`(?:=|\s+)`),
  afterName(String.raw`\b\w*`, `${passwordNamePattern}|rediscli_auth`, '='),
  // The name may also begin with the word, as in PASS_DB. A short number is a counter or a switch.
  afterName(
    String.raw`(?:^|[\s"';(])(?:[a-z\d]{1,40}_){0,3}`,
    passwordNamePattern,
    String.raw`_(?!${propertyNamePattern})\w{1,40}=(?!["']?(?:\d{1,4}|yes|no|true|false|on|off)(?![^\s"';])|["']?[(\`])`,
  ),
  afterName(String.raw`[\s"']`, 'pass|pwd|secret|token', String.raw`\s+`),
  afterName(String.raw`\b`, String.raw`authorization:\s*\w+|x-[\w-]*(?:token|key):`, String.raw`\s+`),
  // This header may also have a token without a scheme before it.
  afterName(
    String.raw`(?:^|(?:\s-[a-z]{0,9}[Hk]|--header|=)\s*\\?["']?)(?:proxy-)?`,
    'authorization:',
    String.raw`\s*(?!(?:basic|bearer|digest|negotiate|token)(?![\w.-]))(?=\w[^\s"'~]*(?:["']|$))`,
  ),
  { sign: '@', pattern: /(:\/\/[^\s/:@]*:)[^\s/@]+(?=@)/g },
  // If the password in a URL has an @ of its own, the host follows the last one.
  { sign: '@', pattern: /(:\/\/[^\s/:@]*:)[^\s/@]*@[^\s/"']*(?=@)/g },
  // Whoever knows the path of a webhook can use it. The health check of a server for webhooks is no secret.
  {
    sign: 'hook|hc-ping',
    pattern:
      /(https:\/\/(?:[\w.-]{0,99}(?:hook|hc-ping)[\w.:-]{0,99}|[\w.:/-]{1,200}?hooks?)\/)(?![\w/]{0,99}(?:health|ready|live|status|ping)z?\b)[\w/@%=?.:+-]+/gi,
  },
  // These are the tokens of chat services, such as a bot of Telegram.
  { sign: String.raw`/bot\d`, pattern: /(\/bot)\d+:[\w-]+/g },
  { sign: 'key=|sig=', pattern: /([?&~](?:key|sig)=)[\w%+-]{16,}/g },
  afterName(String.raw`\b`, String.raw`identified\s+(?:with\s+\w+\s+)?by`, String.raw`\s+(?:password\s+)?`),
  // A command can have several of these options, and each pattern finds one password in a command.
  afterOption('curl|wget', `(?:${curlFlagsPattern}u|-user)${userPattern}`),
  afterOption('curl', `${curlFlagsPattern}U${userPattern}`),
  afterOption('curl|wget', `-proxy-user${userPattern}`),
  afterOption('etcdctl', `(?:u|-user(?:name)?)${userPattern}`),
  // These are monitoring plugins. In a script with a similar name, -a may be an address and -p a port.
  afterOption(String.raw`check_(?:http|curl)(?![\w.-])`, `(?:a|-authorization)${userPattern}`),
  afterOption(String.raw`check_(?:http|curl)(?![\w.-])`, `(?:b|-proxy-authorization)${userPattern}`),
  afterOption(
    String.raw`check_(?:mysql|mysql_query|pgsql|radius)(?![\w.-])`,
    String.raw`p\s*(?!\s|\d{4}(?![^\s"']))`,
  ),
  afterOption('smbclient|smbget|rpcclient', String.raw`(?:U|-user)[\s=]*\\?["']?[^\s%"'{]+%`),
  // Oracle's programs take user/password@database.
  {
    sign: oraclePrograms,
    pattern: new RegExp(
      String.raw`(\b(?:${oraclePrograms})\s+(?:-\w+\s+|target\s+|userid=){0,9}\\?["']?[\w#{}$]+/\\?["']?)(?!${placeholderPattern})[^\s@"'\\\`|;&<>)]+`,
      'g',
    ),
  },
  afterName(String.raw`\b`, 'radtest', `${radtestUserPattern}(?=${radtestMiddlePattern})`),
  afterName(String.raw`\b`, 'radtest', radtestUserPattern + radtestMiddlePattern),
  // The password follows -p without a space, so it cannot be mistaken for another argument.
  afterOption('mysql|maria', 'p', placeholderPattern),
  afterOption('redis-cli|valkey-cli|keydb-cli', String.raw`a\s+`),
  // Galera's clustercheck takes the user as its first argument and the password as its second.
  afterName(String.raw`\b`, 'clustercheck', String.raw`\s+[^\s"'-]\S*\s+`),
  afterOption('sshpass|fence_|mongo|rabbitmqadmin|cqlsh|(?:az|docker|podman) login', String.raw`p\s*`),
  afterOption(String.raw`ipmitool|sqlcmd|mosquitto_(?:pub|sub|rr)|check_ldaps?(?![\w.-])`, String.raw`P\s*`),
  afterOption('ldap', String.raw`w\s*`),
  // An assignment in a shell or a URL, the default of a variable, and a setting in another language.
  afterSecretName('', String.raw`(?:=(?:"?\$\{\w+:[-=])?(?!=)|:[-=])`),
  afterSecretName('', String.raw`(?<!\$\{?\w{1,40}|//[\w.-]{1,99})\\?["']?\]?(?: *: *| +=>? *|=> *)`),
  afterSecretName(String.raw`^\s*(?:my |our )?\$\w*`, ' += *'),
  afterText(secretName, /(?:password|passwd|secret|token)_(?!file|path|dir|url|cmd|ttl)\w{1,80}=/gi),
  // KEY often names a file or an entry of a database. A secret has six characters or more, mixes letters with digits or
  // the two cases, and is no path.
  afterText(
    'key=',
    /(?:^|[\s;])(?:KEY|key)=(?=["']?(?=[^\s"';]*(?:[a-z][A-Z]|\d[a-zA-Z]|[a-zA-Z]\d))[^\s"'/:.;$`]{6,}(?![^\s"';]))/g,
  ),
  afterText(
    'auth|pass|bearer',
    /\b(?:auth[_-]?pass\w*|masterauth|requirepass|bearer|login\s+\S+\s+password)[ \t]+/gi,
  ),
  // This is a command of Redis or an option, and not the end of a path or of a name.
  afterText('auth', /(?:(?<![\w$/.-])|\s--?(?:\w{1,20}-){0,3})AUTH +(?!weight\b| )/gi),
  afterText('pass|key ', /\bpassword(?:\s+|\()(?=\\?')|^[\s#!]*(?:password|key +\d+) +(?=\S+\s*$)/gi),
  afterText('login|auth', /(?:\.login|\bauth ?= ?)\([^,()]*, *(?=["'])/g),
  // The program may be unknown, or in a variable. After a user, -p is a password, unless it has the form of a port.
  afterText(
    '-p',
    /(?:[\s"']-u|\$\{?\w*(?:MYSQL|MARIA))[^|;&]{0,200}?\s-p(?!\s)/g,
    String.raw`\d{1,5}(?![^\s"';])`,
  ),
  afterText('-p', /\s-u ?[^\s|;&]{1,99}(?: -[a-zA-Z] [^\s|;&]{1,99}){0,4} -p +(?![\d:]{1,11}(?![^\s"';]))/g),
  afterText('redis|valkey', /\$\{?\w*(?:REDIS|VALKEY|redis|valkey)[^|;&]{0,200}?\s-a\s+/g),
  ...[...'cAX'].map((letter) =>
    afterText('snmp', new RegExp(String.raw`\bsnmp\w+\s(?:[^|;&]{0,200}?\s)??-${letter}\s*`, 'g')),
  ),
  afterText('sendemail', /\bsend[eE]mail\s[^|;&]{0,200}?-xp\s+/g),
  afterText('fs_cli|alias', /\bfs_cli\s[^|;&]{0,200}?-p\s+|\bmc\s+alias\s+set\s+\S+\s+[^\s:]+:\S+\s+\S+\s+/g),
  afterText('<<<', /\b(?:kinit|cryptsetup|chpasswd)\b[^|;&<]{0,200}<<<\s*/g),
  afterText(String.raw`https?\s`, /\bhttps?\s[^|;&]{0,200}?-(?:a|-auth)[\s=]+["']?[^\s:"']+:/g),
  // A line of .pgpass, but not the groups of an IPv6 address.
  afterText(String.raw`:[\d*]+:`, /[\w*]:(?:\d{4,5}|\*):(?!(?:[\da-fA-F]{1,4}:){2})[\w*-]+:[\w*-]+:/g),
  // The command LOGIN of IMAP follows a tag, such as a1.
  { sign: 'login', pattern: /((?:^|["'])(?:\.|[a-zA-Z]\d{0,4}) LOGIN \S+ )[^\s"'\\]+/g },
  // A hash of crypt(3), as in /etc/shadow.
  { sign: String.raw`\$\w+\$`, pattern: /(\$(?:[1567]|2[abxy]|g?y|apr1)\$)[\w./=]+\$[\w./$]+/g },
  {
    sign: 'sudo|kinit|cryptsetup|chpasswd|stdin',
    pattern:
      /(\becho\s+(?:-n\s+)?["']?)[^\s"'$][^\s"']*(?=["']?\s*\|\s*(?:sudo\s+-S|kinit|cryptsetup|chpasswd|[^|]*--(?:password-)?stdin))/g,
  },
];

export const passwordSigns: string = [...new Set(passwordForms.map(({ sign }) => sign))].join('|');

const anyPasswordSign = new RegExp(passwordSigns, 'i');

/** Masks the passwords in a command line, as far as they can be recognised from options and variable names. */
export function maskCommandPasswords(line: string): string {
  // Most lines have no sign of a password. That saves compiling and running the slower regular expressions.
  if (!anyPasswordSign.test(line)) return line;
  return passwordForms.reduce((text, { pattern }) => text.replace(pattern, `$1${maskedSecret}`), line);
}

/** A password such as `nginx`, `8080` or `k8s-vip` is an ordinary word elsewhere. Masking it there would reveal it. */
export function isDistinctive(secret: string): boolean {
  if (/^(?=.*[a-z])(?=.*\d)[a-z\d-]{10,}$/.test(secret)) return true;
  return secret.length >= 6 && !/^(?:[A-Z]?[a-z_]+|[A-Z_]+|[a-z\d]+(?:[.-][a-z\d]+)+)$/.test(secret);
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

/** Returns the names of the variables that a line uses as the password of a command, such as PW in `mysql -p${PW}`. */
export function listVariablesUsedAsPasswords(line: string): string[] {
  if (!line.includes('$')) return [];
  const marked = line.replace(/\$\{(\w+)\}|\$(\w+)/g, '~$1$2~');
  const listMarks = (text: string) => [...text.matchAll(/~(\w+)~/g)].map(([, name = '']) => name);
  const shown = new Set(listMarks(maskCommandPasswords(marked)));
  return listMarks(marked).filter((name) => !shown.has(name));
}

/** The characters that end a password in a line, or make it look like a variable. In an argument they are plain text. */
const syntaxCharacter = /[\s"'\\|;&$<{}]/g;

/**
 * Masks the passwords in a command that is split into its arguments. A password reaches to the end of its argument,
 * whatever characters it has. The result has one word for each argument.
 */
export function maskPasswordsInArguments(argv: readonly string[]): string[] {
  const isShellCode = (word: string, index: number) =>
    /^-[a-z]*c$/.test(argv[index - 1] ?? '') && /^[^-].*\s/s.test(word);
  // Each replacement has the length of the original, so that a position in the line is also one in the argument.
  const plainWords = argv.map((word, index) =>
    isShellCode(word, index) ? '_' : word.replace(syntaxCharacter, '~') || '_',
  );
  const maskedPlainWords = maskPasswordsInLine(plainWords.join(' ')).split(' ');
  return argv.map((word, index) => {
    const masked = maskedPlainWords[index] ?? maskedSecret;
    const shown = masked === plainWords[index] ? word : copyMaskToWord(masked, word);
    // An argument can be a line of its own, such as shell code or an HTTP header.
    return /\s/.test(shown) ? maskPasswordsInLine(shown) : shown;
  });
}

/** Masks the part of a word that lies between the first and the last asterisks of its masked copy. */
function copyMaskToWord(masked: string, word: string): string {
  const endLength = masked.length - masked.lastIndexOf(maskedSecret) - maskedSecret.length;
  return word.slice(0, masked.indexOf(maskedSecret)) + maskedSecret + word.slice(word.length - endLength);
}

const commandWord = /[^\s'"]+/g;

export function splitCommandAtSpacesAndQuotes(command: string): string[] {
  return command.match(commandWord) ?? [];
}

/** Masks the given words in a command. They are words as `splitCommandAtSpacesAndQuotes` returns them. */
export function maskWordsInCommand(command: string, words: ReadonlySet<string>): string {
  return command.replace(commandWord, (word) => (words.has(word) ? maskedSecret : word));
}
