import {
  type ConfigurationAst,
  type Directive,
  mapDirectives,
  type Word,
} from '../../../grammar/ast/nodes.ts';
import { type Diagnostic, type Reported, report } from '../../../grammar/source/diagnostic.ts';
import { isReleaseAtLeast, type Release } from '../../../grammar/source/release.ts';
import { keepalivedFindings } from '../findings.ts';

/**
 * Matches the keywords whose value may be in double quotes even in Keepalived 1.2.19 and older. The list comes from
 * Keepalived's source code.
 */
const keywordsAcceptingQuotes =
  /^(?:script|notify\w*|quorum_(?:up|down)|misc_path|path|digest|virtualhost|router_id|notification_email_from|smtp_server|lvs_id|plugin_dir|password|ca|certificate|key)$/;

/**
 * Imitates Keepalived up to 1.2.19, which reads each double quote as a separate word (measured with 1.2.13 and 1.2.19).
 * For example, `auth_pass "x"` sets the password to `"`. For later releases, the syntax tree is returned unchanged.
 */
export function splitQuotesLikeOldKeepalived(
  ast: ConfigurationAst,
  release: Release,
): Reported<ConfigurationAst> {
  if (isReleaseAtLeast(release, '1.2.20')) return { value: ast, diagnostics: [] };
  const diagnostics: Diagnostic[] = [];
  const statements = mapDirectives(ast.statements, undefined, (directive) => [
    splitQuotedWords(directive, diagnostics),
    undefined,
  ]);
  return { value: { ...ast, statements }, diagnostics };
}

function splitQuotedWords(directive: Directive, diagnostics: Diagnostic[]): Directive {
  const [first, ...rest] = directive.words;
  // Find the first word that the user has put in quotes. A quoted } does not count, because kp2pcm may have added those
  // quotes itself. Before Keepalived 1.4, a } after other words on a line does not close a block. kp2pcm imitates that
  // by putting such a } in quotes before parsing.
  const quoted = directive.words.find((word) => word.quoted && word.value !== '}');
  if (!quoted || keywordsAcceptingQuotes.test(first.value)) return directive;
  diagnostics.push(
    report(keepalivedFindings.quotesAreWords, {
      summary: `the quotes around "${quoted.value}" are read as separate words`,
      detail: `Up to 1.2.19 Keepalived uses the first " as the value of ${first.value}.`,
      at: quoted.span,
      help: 'remove the quotes',
    }),
  );
  return { ...directive, words: [first, ...rest.flatMap(splitQuotedStringIntoWords)] };
}

function splitQuotedStringIntoWords(word: Word): Word[] {
  if (!word.quoted || word.value === '}') return [word];
  const values = ['"', ...word.value.split(/[ \t]+/).filter((value) => value !== ''), '"'];
  return values.map((value) => ({ ...word, value, quoted: false }));
}
