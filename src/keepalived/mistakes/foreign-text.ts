import type { Directive, Word } from '../../../grammar/ast/nodes.ts';
import type { NodeText } from '../../../grammar/reader/read-node.ts';
import { type Diagnostic, joinSpans, report, type Span } from '../../../grammar/source/diagnostic.ts';
import { quoteText } from '../../shell/quote-text.ts';
import {
  type BoundDirective,
  buildIndentationForNewConfigLine,
  getPositionAndTextOfWords,
  getWordSourceText,
  walkDirectiveTree,
} from '../words/bound-directive.ts';
import { mistakeFindings } from './findings.ts';

/**
 * Maps each marker of a Git merge conflict to the text that explains it in a warning. Git writes the marker `|||||||`
 * only if merge.conflictStyle is diff3.
 */
const conflictMarkers = new Map([
  ['<<<<<<<', 'the conflict starts here'],
  ['|||||||', 'the common ancestor starts here'],
  ['=======', 'the other version starts here'],
  ['>>>>>>>', 'the conflict ends here'],
]);

interface ConflictMarker {
  readonly sign: string;
  readonly text: string;
  readonly at: Span;
}

function parseGitConflictMarker({ directive }: BoundDirective): ConflictMarker | undefined {
  const [{ value, quoted }] = directive.words;
  const text = quoted ? undefined : conflictMarkers.get(value);
  return text === undefined ? undefined : { sign: value, text, at: directive.span };
}

/** Reports each unresolved Git merge conflict once. A line `=======` without other markers is not reported. */
export function findMergeConflicts(directives: readonly BoundDirective[]): Diagnostic[] {
  const conflicts: [ConflictMarker, ...ConflictMarker[]][] = [];
  for (const mark of [...walkDirectiveTree(directives)].flatMap(
    (bound) => parseGitConflictMarker(bound) ?? [],
  )) {
    if (mark.sign === '<<<<<<<' || conflicts.length === 0) conflicts.push([mark]);
    else conflicts.at(-1)?.push(mark);
  }
  return conflicts
    .filter((conflict) => conflict.some(({ sign }) => /[<>]/.test(sign)))
    .map(reportMergeConflict);
}

function reportMergeConflict([first, ...others]: readonly [ConflictMarker, ...ConflictMarker[]]): Diagnostic {
  const last = others.at(-1) ?? first;
  return report(mistakeFindings.mergeConflict, {
    summary: `an unfinished merge: both versions of lines ${first.at.line} to ${last.at.line} are read`,
    detail:
      'Keepalived logs only the conflict markers, as unknown keywords. If both versions have a keyword, ' +
      'it usually uses the last line. It uses the list entries of both versions.',
    at: first.at.file === last.at.file ? joinSpans(first.at, last.at) : first.at,
    notes: others.map(({ text, at }) => ({ text, at })),
    help: 'keep one version, and delete the lines with <<<<<<<, ======= and >>>>>>>',
  });
}

/**
 * Reports characters that do not belong in keepalived.conf, such as typographic quotes or a trailing semicolon. Each
 * line gets at most one warning.
 */
export function findInvalidCharacters(directives: readonly BoundDirective[]): Diagnostic[] {
  return [...walkDirectiveTree(directives)].flatMap((bound) =>
    parseGitConflictMarker(bound)
      ? []
      : (checkTypographicQuotes(bound) ??
        checkForInvisibleOrFullWidthChars(bound) ??
        reportSingleQuotedValue(bound) ??
        reportCStyleComment(bound) ??
        checkForEqualsSignAfterKeyword(bound) ??
        checkForStrayCommas(bound) ??
        checkForTrailingSemicolon(bound) ??
        checkForDashBeforeListEntry(bound) ??
        []),
  );
}

const openers = /^[“”„‟«‘’‚‛]/;
const closers = /[“”‟»‘’‛];?$/;

function checkTypographicQuotes({ directive }: BoundDirective): Diagnostic | undefined {
  const { words } = directive;
  const first = words.findIndex(({ value, quoted }) => !quoted && openers.test(value));
  if (first < 0) return undefined;
  const closer = words.findLastIndex(({ value }, index) => index >= first && closers.test(value));
  const found = getPositionAndTextOfWords(directive, first, closer < 0 ? first : closer);
  const inner = found?.text.replace(openers, '').replace(closers, '');
  const isSure = closer >= 0 && inner !== undefined && !/["“”„‟«»]/.test(inner);
  const sign = words[first]?.value.slice(0, 1) ?? '';
  const at = found?.at ?? words[first]?.span ?? directive.span;
  return report(mistakeFindings.typographicQuotes, {
    summary: `Keepalived does not treat ${sign} as a quote`,
    detail: `Keepalived recognises only " as a quote. ${sign} becomes part of the word, and spaces after it still separate words.`,
    at,
    help: 'write straight quotes',
    suggestion: { at, text: isSure ? `"${inner}"` : undefined },
  });
}

function checkForInvisibleOrFullWidthChars(bound: BoundDirective): Diagnostic | undefined {
  const isScript = bound.kind === 'keyword' && bound.spec?.type === 'script';
  for (const [index, word] of bound.directive.words.entries()) {
    const found = word.quoted && !isScript ? undefined : detectHiddenCharacters(word.value);
    // A byte order mark at the start of the file is reported by another message.
    const isMark = word.span.line === 1 && word.span.column === 1 && word.value.startsWith('\uFEFF');
    if (!found || isMark) continue;
    const run = word.quoted ? undefined : findWordsWithHiddenCharacters(bound.directive, index);
    const { meant } = (run && detectHiddenCharacters(run.text)) ?? found;
    const text = index === 0 ? meant.replace(/^([\w-]+)[:=](?=.)/, '$1 ') : meant;
    return report(mistakeFindings.hiddenCharacter, {
      summary: `'${word.value}' contains ${found.name}`,
      detail: 'Keepalived treats this character as part of the word. It does not separate words.',
      at: word.span,
      help: 'type the word again',
      suggestion: {
        at: run?.at ?? word.span,
        text: getWordSourceText(word) && (word.quoted ? `"${text}"` : text),
      },
    });
  }
  return undefined;
}

/**
 * Returns the position and text of the word at index `first`, together with the words directly after it that also
 * contain invisible or lookalike characters. Text copied from a web page often has several such words in a row.
 */
function findWordsWithHiddenCharacters(directive: Directive, first: number) {
  const isPlain = ({ value, quoted }: Word) => quoted || detectHiddenCharacters(value) === undefined;
  const endIndex = directive.words.findIndex((word, index) => index > first && isPlain(word));
  return getPositionAndTextOfWords(directive, first, (endIndex < 0 ? directive.words.length : endIndex) - 1);
}

function reportSingleQuotedValue({ kind, spec, directive }: BoundDirective): Diagnostic | undefined {
  const { words } = directive;
  if (kind === 'keyword' && (!spec || spec.type === 'script')) return undefined;
  const first = words.findIndex(({ value, quoted }) => !quoted && value.startsWith("'"));
  if (first < 0) return undefined;
  const closer = words.findIndex(
    ({ value }, index) => index >= first && /.'$/.test(index === first ? value : `.${value}`),
  );
  const found = getPositionAndTextOfWords(directive, first, closer < 0 ? first : closer);
  const inner = found?.text.slice(1, -1) ?? '';
  const isSure = found !== undefined && closer >= 0 && !/['"]/.test(inner);
  const text = /^[^\s#!{}]+$/.test(inner) ? inner : `"${inner}"`;
  const at = found?.at ?? words[first]?.span ?? directive.span;
  return report(mistakeFindings.singleQuotes, {
    summary: `the single quotes are part of the value: ${found?.text ?? words[first]?.value}`,
    subject: found?.text,
    detail: 'Keepalived removes single quotes only inside the command of a script.',
    at,
    help: 'write double quotes, or none',
    suggestion: { at, text: isSure ? text : undefined },
  });
}

function reportCStyleComment({ kind, verdict, directive }: BoundDirective): Diagnostic | undefined {
  const index = directive.words.findIndex(({ value, quoted }) => !quoted && /^\/[/*]/.test(value));
  const word = directive.words[index];
  // Do not report `//` after the value of a keyword. It does no harm there, because Keepalived ignores extra words.
  if (!word || (kind === 'keyword' && (index > 0 || !verdict))) return undefined;
  return reportInvalidPunctuation(
    word.span,
    `${word.value.slice(0, 2)} does not start a comment`,
    'a comment starts with # or !',
    word.value.startsWith('//') ? word.value.replace(/^\/+/, '#') : undefined,
  );
}

function checkForEqualsSignAfterKeyword({
  kind,
  verdict,
  directive,
}: BoundDirective): Diagnostic | undefined {
  const [head, second, third] = directive.words;
  if (kind === 'entry') return undefined;
  const help = 'write the keyword, a space and the value';
  const keywordWithSign = /^([A-Za-z_][\w-]*)[=:](.*)$/.exec(head.value);
  if (verdict?.kind === 'unknown' && keywordWithSign) {
    const rest = keywordWithSign[2] ?? '';
    // Suggest `priority 100` for a mistake such as `priority=100`, `priority:100` or `priority= 100`. Add a space only
    // if there is none yet.
    const isValueAdjacent = second?.span.column === head.span.endColumn;
    const text = rest === '' && !isValueAdjacent ? keywordWithSign[1] : `${keywordWithSign[1]} ${rest}`;
    const sign = head.value[keywordWithSign[1]?.length ?? 0] ?? '=';
    const isSecret = /pass/i.test(keywordWithSign[1] ?? '') && rest !== '';
    return reportInvalidPunctuation(
      head.span,
      `'${sign}' is part of the word here`,
      help,
      isSecret ? undefined : text,
    );
  }
  if (!second?.value.startsWith('=') || second.quoted) return undefined;
  const value = second.value === '=' ? third && getWordSourceText(third) : second.value.slice(1);
  const end = second.value === '=' && third ? third : second;
  const at = second.span.line === end.span.endLine ? joinSpans(second.span, end.span) : second.span;
  return reportInvalidPunctuation(at, `Keepalived reads '=' as the value of ${head.value}`, help, value);
}

function checkForStrayCommas({ kind, directive }: BoundDirective): Diagnostic | undefined {
  const { words } = directive;
  if (!words.some(({ value, quoted }) => !quoted && value.includes(','))) return undefined;
  const last = words.length - 1;
  if (kind === 'keyword') {
    const word = words[last];
    if (!word || word.quoted || !/[^,],$/.test(word.value) || last === 0) return undefined;
    return reportInvalidPunctuation(
      word.span,
      `the comma is part of '${word.value}'`,
      'remove the comma',
      word.value.slice(0, -1),
    );
  }
  const found = getPositionAndTextOfWords(directive, 0, last);
  const parts = (found?.text ?? '').split(',').flatMap((part) => part.trim() || []);
  const at = found?.at ?? directive.span;
  return reportInvalidPunctuation(
    at,
    parts.length > 1 ? 'commas do not separate entries' : `the comma is part of '${words[last]?.value}'`,
    parts.length > 1 ? 'write each entry on a line of its own' : 'remove the comma',
    found ? parts.join(`\n${buildIndentationForNewConfigLine(at)}`) : undefined,
  );
}

function checkForTrailingSemicolon({ kind, spec, directive }: BoundDirective): Diagnostic | undefined {
  const word = directive.words.at(-1);
  if (!word || word.quoted || !word.value.endsWith(';')) return undefined;
  const isAlone = word.value === ';' && directive.words.length > 1;
  // Do not report a `;` that is a separate word after a value, because it is harmless. Also skip a `;` at the end of a
  // script command, because the warning about shell syntax covers it.
  if (kind === 'keyword' && (spec?.type === 'script' ? directive.words.length === 2 : isAlone))
    return undefined;
  return reportInvalidPunctuation(
    word.span,
    word.value === ';' ? "';' has no meaning here" : `the ; is part of '${word.value}'`,
    'remove it',
    getWordSourceText(word) === undefined ? undefined : word.value.replace(/;+$/, ''),
  );
}

function checkForDashBeforeListEntry({ kind, directive }: BoundDirective): Diagnostic | undefined {
  const [head, second] = directive.words;
  if (kind !== 'entry' || head.value !== '-' || !second) return undefined;
  const found = getPositionAndTextOfWords(directive, 0, directive.words.length - 1);
  const text = found?.text.replace(/^-[ \t]+/, '');
  return reportInvalidPunctuation(
    found?.at ?? head.span,
    "Keepalived reads '-' as the entry",
    'remove the dash',
    text,
  );
}

function reportInvalidPunctuation(
  at: Span,
  summary: string,
  help: string,
  text: string | undefined,
): Diagnostic {
  const detail = 'Keepalived treats this punctuation as part of the word.';
  return report(mistakeFindings.foreignPunctuation, { summary, detail, at, help, suggestion: { at, text } });
}

/** Matches characters that look like spaces but do not separate words in Keepalived. */
const blanks = /[\u00a0\u1680\u2000-\u200a\u202f\u205f\u3000]/g;
/** Matches invisible characters, such as the zero-width space. */
const invisible = /[\u00ad\u200b-\u200f\u2060\ufeff]/g;
const fullWidth = /[\uff01-\uff5e]/;

const names: Readonly<Record<string, string>> = {
  '\u00a0': 'a no-break space',
  '\u3000': 'an ideographic space',
  '\u200b': 'a zero-width space',
  '\u00ad': 'a soft hyphen',
  '\ufeff': 'a byte order mark',
};

/**
 * Detects an invisible character, an unusual space or a full-width character in a word. Returns the name of the first
 * such character and the corrected word, or undefined if the word has none.
 */
function detectHiddenCharacters(word: string): { name: string; meant: string } | undefined {
  const visibleText = word.replace(blanks, ' ').replace(invisible, '');
  const narrow = visibleText.replace(/[\uff01-\uff5e]/g, (character) => character.normalize('NFKC'));
  // Replace full-width characters with ASCII only if the whole word then becomes ASCII. Otherwise the word may be a
  // Chinese or Japanese name, in which such characters are normal.
  const meant = /^[ -~]*$/.test(narrow) ? narrow : visibleText;
  if (meant === word) return undefined;
  const [character = ''] = /[\u00a0\u1680\u2000-\u200f\u202f\u205f\u3000\u00ad\u2060\ufeff]/.exec(word) ??
    fullWidth.exec(word) ?? [''];
  const code = (character.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0');
  const kind = fullWidth.test(character)
    ? `the full-width ${character}`
    : character.search(blanks) === 0
      ? 'a space that does not separate words'
      : 'an invisible character';
  return { name: `${names[character] ?? kind} (U+${code})`, meant };
}

interface TextMatch {
  readonly text: string;
  readonly at: Span;
}

/**
 * Returns an error if the configuration is an unrendered template, or was pasted with a prefix such as a line number on
 * each line. No other message is useful for such a file.
 */
export function detectTemplateOrPastedText(
  { sources }: NodeText,
  node: string,
  hasAllIncludedFiles: boolean,
): Diagnostic | undefined {
  const lines = [...sources].flatMap(([file, text]) =>
    mayBeTemplateOrCopy.test(text)
      ? text.split('\n').map((content, index) => ({ file, line: index + 1, content }))
      : [],
  );
  const findFirstMatch = (sign: RegExp): TextMatch | undefined => {
    for (const { file, line, content } of lines) {
      // Search only the first 1000 characters of the line, because Keepalived's maximum line length is about the same.
      const [, before = '', text] = sign.exec(content.slice(0, 1000)) ?? [];
      if (text === undefined) continue;
      const column = before.length + 1;
      return { text, at: { file, line, column, endLine: line, endColumn: column + text.trimEnd().length } };
    }
    return undefined;
  };
  for (const [language, sign] of languages) {
    const found = findFirstMatch(sign);
    if (found) return reportUnrenderedTemplate(found, language, node);
  }
  const mayDefineVariables =
    !hasAllIncludedFiles || [...sources.values()].some((text) => keepalivedVariableSyntax.test(text));
  const shellVariableMatch = mayDefineVariables ? undefined : findFirstMatch(variable);
  if (shellVariableMatch) return reportUnrenderedTemplate(shellVariableMatch, shellTemplateLanguage, node);
  const prefixMatch = lines.some(({ content }) => /^\s*vrrp_instance\b/.test(content))
    ? undefined
    : findFirstMatch(pastedLinePrefix);
  return prefixMatch && reportPastedTextWithLinePrefixes(prefixMatch, node);
}

const shellTemplateLanguage = 'envsubst or a shell';

const mayBeTemplateOrCopy = /\{[{%]|<%|\$|^[ \t]*[^\s#!@].*vrrp_instance/m;

/**
 * A prefix for regular expressions that search keepalived.conf for template syntax such as `{{`. The prefix prevents
 * false matches in comments, quoted text, commands, passwords and the router_id.
 */
const textBeforeTemplateSyntax =
  '^(?!\\s*(?:script|notify\\w*|misc_path|quorum_(?:up|down)|auth_pass|password|router_id)\\b)((?:"[^"]*"|[^"#!])*?)';

const languages: readonly (readonly [string, RegExp])[] = [
  ['ERB', new RegExp(`${textBeforeTemplateSyntax}(<%.*)`)],
  ['Jinja', new RegExp(`${textBeforeTemplateSyntax}(\\{%.*%\\})`)],
  [
    'Go',
    new RegExp(
      `${textBeforeTemplateSyntax}(\\{\\{-?\\s*(?:[.$]|(?:if|range|end|with|else|define|template)\\b|\\w+\\s+").*\\}\\})`,
    ),
  ],
  ['Jinja', new RegExp(`${textBeforeTemplateSyntax}(\\{\\{.*\\}\\})`)],
];

/** Matches a shell variable: `${NAME}` anywhere, or `$NAME` as a whole value. */
const variable = new RegExp(
  `${textBeforeTemplateSyntax}(\\$\\{[A-Za-z]\\w*(?::?[-=?+][^}]*)?\\}|(?<=^\\s*(?:\\w+\\s+)?)\\$[A-Za-z]\\w*(?=(?:/\\d+)?\\s*$))`,
);

/**
 * Matches Keepalived's `$NAME=value` definitions and its ~SEQ and ~LST loops. A file that uses them is not treated as
 * an envsubst template.
 */
const keepalivedVariableSyntax = /^\s*(?:@\S+\s+)?\$\w+=|~(?:SEQ|LST)/m;

/**
 * Matches extra text in front of `vrrp_instance`, such as a line number, `+`, `>`, a vertical bar or a file name. Such
 * text shows that the configuration was pasted from a listing, a diff or an email.
 */
const pastedLinePrefix =
  /^(\s*)(\d+[:.)|]?[ \t]+|[+>|][ \t]*|[^\s:#!@"]+:(?:\d+:)?[ \t]*)(?=vrrp_instance\s)/;

function reportUnrenderedTemplate({ at }: TextMatch, language: string, node: string): Diagnostic {
  const { file } = at;
  const rendered = `/tmp/${node}.conf`;
  const commands: Readonly<Record<string, string>> = {
    Jinja: `ansible ${quoteText(node)} -c local -m template -a ${quoteText(`src=${file} dest=${rendered}`)}`,
    [shellTemplateLanguage]: `envsubst < ${quoteText(file)} > ${quoteText(rendered)}, with its variables in the environment`,
  };
  const command = commands[language];
  return report(mistakeFindings.template, {
    summary: `${file} is a template that has not been rendered (${language})`,
    detail: 'Keepalived would read the template syntax as keywords and values.',
    at,
    help: `give the rendered file, as it is in /etc/keepalived on ${node}${command ? `; to render it: ${command}` : ''}`,
  });
}

function reportPastedTextWithLinePrefixes({ text, at }: TextMatch, node: string): Diagnostic {
  const sign = text.trim();
  return report(mistakeFindings.copiedText, {
    summary: `${at.file} is a copy with ${/^\d+\W?$/.test(sign) ? 'line numbers' : `'${sign}' before its lines`}`,
    detail: `Keepalived reads '${sign}' as the keyword, so it recognises no line of the file.`,
    at,
    help: `copy the file itself: scp ${quoteText(`${node}:/etc/keepalived/keepalived.conf`)} ${quoteText(`${node}.conf`)}`,
  });
}
