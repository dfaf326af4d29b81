import { findSimilarName } from '../../../grammar/directives/index.ts';
import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import { keepalivedFindings } from '../findings.ts';
import { type BoundDirective, walkDirectiveTree } from '../words/bound-directive.ts';

const checkerKeywords = [
  ...['HTTP_GET', 'SSL_GET', 'TCP_CHECK', 'UDP_CHECK', 'SMTP_CHECK'],
  ...['DNS_CHECK', 'MISC_CHECK', 'PING_CHECK', 'FILE_CHECK', 'BFD_CHECK'],
];

/** Reports health checks that Keepalived ignores because their keyword is misspelt, misplaced or too new. */
export function findIgnoredHealthChecks(blocks: readonly BoundDirective[]): Diagnostic[] {
  const virtualServers = blocks.filter(
    ({ keywords, verdict }) => keywords[0] === 'virtual_server' && !verdict,
  );
  return [...walkDirectiveTree(virtualServers)].flatMap(({ verdict, directive }) => {
    const [{ value: word, span }] = directive.words;
    const isChecker = verdict?.kind === 'unknown' && findSimilarName(word, checkerKeywords) !== undefined;
    if (!isChecker) return [];
    return report(keepalivedFindings.checkerDropped, {
      summary: `this ${word} checks no real server: Keepalived does not know the keyword here`,
      detail: 'The real server counts as up without this check.',
      isMinor: true,
      at: span,
      help: 'correct the keyword, and write the block inside its real_server',
    });
  });
}
