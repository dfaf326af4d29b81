import type { Finding } from '../../grammar/source/diagnostic.ts';

/** Returns the generated part of docs/reference/messages.md, with a heading and an explanation for each message code. */
export function renderMessageList(catalogue: readonly Finding[]): string {
  return catalogue
    .map(
      ({ code, severity, title, explanation }) =>
        `### ${code}: ${title}\n\n*${severity}.* ${explanation.replaceAll('\n', '\n\n').replaceAll('<', '\\<')}`,
    )
    .join('\n\n');
}
