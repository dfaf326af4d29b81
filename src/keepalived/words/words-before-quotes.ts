import {
  type ConfigurationAst,
  type Directive,
  mapDirectives,
  type Word,
} from '../../../grammar/ast/nodes.ts';
import { type Diagnostic, type Reported, report } from '../../../grammar/source/diagnostic.ts';
import { isAtLeast, type Release } from '../../../grammar/source/release.ts';
import { keepalivedFindings } from '../findings.ts';

/** Up to 1.2.19 only these keywords put the words between two quotes together again (read in its source). */
const joinsWords =
  /^(?:script|notify\w*|quorum_(?:up|down)|misc_path|path|digest|virtualhost|router_id|notification_email_from|smtp_server|lvs_id|plugin_dir|password|ca|certificate|key)$/;

/**
 * Up to 1.2.19 a double quote is a word by itself (measured with 1.2.13 and 1.2.19): the value of `auth_pass "x"` is `"`.
 * Later releases read the text as it is.
 */
export function wordsOfRelease(ast: ConfigurationAst, release: Release): Reported<ConfigurationAst> {
  if (isAtLeast(release, '1.2.20')) return { value: ast, diagnostics: [] };
  const diagnostics: Diagnostic[] = [];
  const statements = mapDirectives(ast.statements, undefined, (directive) => [
    splitWords(directive, diagnostics),
    undefined,
  ]);
  return { value: { ...ast, statements }, diagnostics };
}

function splitWords(directive: Directive, diagnostics: Diagnostic[]): Directive {
  const [first, ...rest] = directive.words;
  // A quoted } is a brace without effect; the reader has put the quotes there.
  const quoted = directive.words.find((word) => word.quoted && word.value !== '}');
  if (!quoted || joinsWords.test(first.value)) return directive;
  diagnostics.push(
    report(keepalivedFindings.quotesAreWords, {
      summary: `the quotes around "${quoted.value}" are read as separate words`,
      detail: `Up to 1.2.19 Keepalived uses the first " as the value of ${first.value}.`,
      at: quoted.span,
      help: 'remove the quotes',
    }),
  );
  return { ...directive, words: [first, ...rest.flatMap(unquoted)] };
}

function unquoted(word: Word): Word[] {
  if (!word.quoted || word.value === '}') return [word];
  const values = ['"', ...word.value.split(/[ \t]+/).filter((value) => value !== ''), '"'];
  return values.map((value) => ({ ...word, value, quoted: false }));
}
