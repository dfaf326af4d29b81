import Handlebars from 'handlebars/runtime.js';
import backup from '../../templates/backup.sh.hbs';
import check from '../../templates/check.sh.hbs';
import configure from '../../templates/configure.sh.hbs';
import installFiles from '../../templates/install-files.sh.hbs';
import report from '../../templates/MIGRATION.md.hbs';
import manualPages from '../../templates/manual-pages.md.hbs';
import migrate from '../../templates/migrate.sh.hbs';
import runbook from '../../templates/RUNBOOK.md.hbs';
import rollback from '../../templates/rollback.sh.hbs';
import { type CommandWord, quoteWord } from './commands/words.ts';

/** The result of importing a template: its precompiled Handlebars form, and the partials that it includes. */
interface CompiledTemplate {
  readonly main: TemplateSpecification;
  readonly partials: Readonly<Record<string, CompiledTemplate>>;
}

export type TemplateName =
  | 'migrate.sh'
  | 'backup.sh'
  | 'rollback.sh'
  | 'check.sh'
  | 'configure.sh'
  | 'install-files.sh'
  | 'MIGRATION.md'
  | 'RUNBOOK.md'
  | 'manual-pages.md';

const templates: Readonly<Record<TemplateName, CompiledTemplate>> = {
  'migrate.sh': migrate,
  'backup.sh': backup,
  'rollback.sh': rollback,
  'check.sh': check,
  'configure.sh': configure,
  'install-files.sh': installFiles,
  'MIGRATION.md': report,
  'RUNBOOK.md': runbook,
  'manual-pages.md': manualPages,
};

/**
 * Renders a Handlebars template with the given data.
 * @param view The data must have every field that the template reads. Use null, false, '' or [] for "no value".
 * @throws An error is thrown if a field is missing or a template helper rejects a value. Both are bugs in kp2pcm.
 */
export function renderTemplate(name: TemplateName, view: object): string {
  const { main, partials } = templates[name];
  registerPartials(partials);
  return handlebars.template(main)(view);
}

const handlebars = Handlebars.create();
handlebars.registerHelper({
  sh: quoteShellWord,
  comment: assertSingleLineComment,
  md: escapeMarkdownKeepingCodeSpans,
  literal: escapeMarkdownIncludingBackticks,
  fenced: assertSafeInMarkdownCodeBlock,
  verbatim: assertSafeInHereDocument,
});

function registerPartials(partials: (typeof migrate)['partials']): void {
  for (const [name, template] of Object.entries(partials)) {
    if (handlebars.partials[name]) continue;
    handlebars.registerPartial(name, handlebars.template(template.main));
    registerPartials(template.partials);
  }
}

/** The template helper `{{sh word}}` quotes a value as one word of a shell command. */
function quoteShellWord(word: unknown, { data }: Handlebars.HelperOptions): string {
  if (!isStringOrShellVariable(word))
    throw new TypeError(`not a word for the shell: ${JSON.stringify(word)}`);
  // In bash, a word stays on one line. No value can then look like a line of the script, to a reviewer or to sed.
  return 'isBash' in data.root ? quoteWord(word).replaceAll('\n', () => "'$'\\n''") : quoteWord(word);
}

function isStringOrShellVariable(value: unknown): value is CommandWord {
  if (typeof value === 'string') return true;
  if (typeof value !== 'object' || value === null) return false;
  return 'variable' in value && 'value' in value && 'suffix' in value;
}

/**
 * Returns the text unchanged if it is safe inside a `#` comment of a shell script. Throws if the text has a line break
 * or a similar control character, because a second line would run as code. Templates call this as `{{comment text}}`.
 */
function assertSingleLineComment(text: unknown): string {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: they are what is refused
  if (typeof text !== 'string' || /[\u0000-\u0008\u000a-\u001f\u007f\u2028\u2029]/.test(text)) {
    throw new TypeError(`not one line for a comment: ${JSON.stringify(text)}`);
  }
  return text;
}

/**
 * Escapes the special Markdown characters in a sentence and joins its lines. Code between backticks stays formatted as
 * code. Templates call this function as `{{md text}}`.
 */
function escapeMarkdownKeepingCodeSpans(text: unknown): string {
  // Split the text so that the code spans can be left unescaped. Two things are not treated as a code span, and so get
  // escaped: backticks inside a word, and code with a `|`, which would end a Markdown table cell.
  const parts = collapseWhitespace(text).split(/((?<![\p{L}\p{N}\\`])`[^`|]+`(?![\p{L}\p{N}`]))/u);
  return parts.map((part, index) => (index % 2 === 1 ? part : escapeMarkdown(part))).join('');
}

/**
 * Escapes a text, including its backticks, so that Markdown shows it literally on a single line. Templates call this as
 * `{{literal text}}` for text that comes from keepalived.conf.
 */
export function escapeMarkdownIncludingBackticks(text: unknown): string {
  return escapeMarkdown(collapseWhitespace(text));
}

function collapseWhitespace(text: unknown): string {
  if (typeof text !== 'string') throw new TypeError(`not a text: ${JSON.stringify(text)}`);
  return text.replace(/\s+/g, ' ');
}

function escapeMarkdown(text: string): string {
  return (
    text
      // Dollar signs are escaped too, because GitHub renders the text between two of them as a formula.
      .replace(/[\\`*{}[\]<>|~&#$]/g, '\\$&')
      // An underscore between letters or digits never means emphasis, so it stays unescaped to keep names readable.
      .replace(/(?<![A-Za-z0-9])_|_(?![A-Za-z0-9])/g, '\\_')
      // A leading list marker is escaped only if a space follows it, so that 192.0.2.1 stays unchanged.
      .replace(/^([-+=]|\d{1,9}[.)])(?=\s|$)/, (marker) => `${marker.slice(0, -1)}\\${marker.slice(-1)}`)
  );
}

/**
 * Returns the text unchanged if it is safe as one line of a fenced Markdown code block. Throws if the text has a line
 * break or would close the code block. Templates call this as `{{fenced text}}`.
 */
function assertSafeInMarkdownCodeBlock(text: unknown): string {
  if (typeof text !== 'string' || /\n|^\s*(?:```|~~~)/.test(text)) {
    throw new TypeError(`not one line for a fenced block: ${JSON.stringify(text)}`);
  }
  return text;
}

/**
 * Returns the text unchanged if it can be the body of a shell here-document. Throws if the text contains a NUL
 * character, lacks a final line feed, or has a line equal to the delimiter. Templates call this as `{{verbatim text
 * "END"}}`, and must quote the delimiter so that the shell expands nothing.
 */
function assertSafeInHereDocument(text: unknown, delimiter: unknown): string {
  if (typeof text !== 'string' || typeof delimiter !== 'string') throw new TypeError('not a text');
  if (text.includes('\0')) throw new RangeError('a here-document cannot hold a NUL character');
  if (!text.endsWith('\n')) throw new RangeError('the last line of a here-document needs its end');
  if (text.split('\n').includes(delimiter)) throw new RangeError(`the text has a line ${delimiter}`);
  return text;
}
