import type { Span } from '../../grammar/source/diagnostic.ts';
import { readNodeConfigurations } from '../keepalived/read-nodes.ts';
import type { BoundDirective } from '../keepalived/words/bound-directive.ts';
import type { TranslateInput } from '../pipeline/input-and-result.ts';

/** Matches the keywords that make Keepalived or the cluster use IPVS. */
const lvsKeyword = /^(?:virtual_server(?:_group)?|lvs_(?:timeouts|flush\w*|sync_daemon\w*|notify_fifo\w*))$/;

/**
 * Returns the input with its virtual servers blanked out, because the nodes have neither IPVS nor the real servers. All
 * other lines keep their numbers. Returns undefined if the input has no virtual server.
 */
export function removeVirtualServers(input: TranslateInput): TranslateInput | undefined {
  const { configurations } = readNodeConfigurations(input);
  if (configurations.every(({ virtualServers }) => virtualServers.length === 0)) return undefined;
  const spans = configurations.flatMap(({ directives }) => directives.flatMap(listLvsSpans));
  const read: TranslateInput['files']['read'] = (path) => {
    const content = input.files.read(path);
    const own = spans.filter(({ file }) => file === path);
    return content.kind === 'text' && own.length > 0
      ? { ...content, text: blankLines(content.text, own) }
      : content;
  };
  return { ...input, files: { read, match: (pattern) => input.files.match(pattern) } };
}

function listLvsSpans({ directive, kind, children }: BoundDirective): Span[] {
  if (kind !== 'keyword' || !lvsKeyword.test(directive.words[0].value)) return children.flatMap(listLvsSpans);
  const { span, block } = directive;
  // A block that is not closed in its own file lasts to the end of that file.
  const closeLine = block?.close?.file === span.file ? block.close.endLine : Number.POSITIVE_INFINITY;
  return [{ ...span, endLine: block ? closeLine : span.endLine }];
}

function blankLines(text: string, spans: readonly Span[]): string {
  const lines = text.split('\n');
  for (const { line, endLine } of spans) lines.fill('', line - 1, endLine);
  return lines.join('\n');
}
