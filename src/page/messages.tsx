import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { Diagnostic, Span } from '../index.ts';
import type { TranslatedFiles } from './translated.ts';

/** The number of messages shown at first. The user can request more, in batches that keep the page responsive. */
const initialMessageCount = 5;
const messageBatchSize = 100;

interface Props {
  readonly diagnostics: readonly Diagnostic[];
  readonly onOpen: (place: Span) => void;
}

/** Shows the detail of a message. Lines after the first one, such as a table, keep their layout. */
function DetailText({ text }: { readonly text: string }) {
  const [first, ...others] = text.split('\n');
  return (
    <>
      <p>{first}</p>
      {others.length > 0 && (
        // biome-ignore lint/a11y/noNoninteractiveTabindex: it is scrolled by the keyboard too
        <pre tabIndex={0}>{others.join('\n')}</pre>
      )}
    </>
  );
}

/** Names the first error, for the places where its result is missing. */
export function ErrorSummary({ translated }: { readonly translated: TranslatedFiles }): JSX.Element {
  const error = translated.translation.diagnostics.find(({ severity }) => severity === 'error');
  return (
    <>
      Error {error?.code}
      {error?.at && ` in ${error.at.file}:${error.at.line}`}: {error?.summary}.
      {error?.help !== undefined && ` What to do: ${error.help}`}
    </>
  );
}

/** Lists the messages with their advice. A click on a message's position opens that line in the editor. */
export function DiagnosticList({ diagnostics, onOpen }: Props) {
  const [shownCount, setShownCount] = useState(initialMessageCount);
  const bySeverity = (['error', 'warning', 'note'] as const).map((severity) =>
    diagnostics
      .filter((diagnostic) => diagnostic.severity === severity)
      // A typing error comes first, because it usually causes other messages.
      .sort((a, b) => Number(!a.suggestion) - Number(!b.suggestion)),
  );
  const counts = bySeverity.flatMap((some) =>
    some[0] ? `${some.length} ${some[0].severity}${some.length === 1 ? '' : 's'}` : [],
  );
  const more = diagnostics.length - shownCount;
  return (
    <div class="messages">
      <p role="status">{counts.join(', ')}</p>
      <ul>
        {bySeverity
          .flat()
          .slice(0, shownCount)
          .map(({ at, severity, code, summary, detail, help, suggestion }, index) => (
            <li key={index} class={severity}>
              {at && (
                <button type="button" class="place" onClick={() => onOpen(at)}>
                  {at.file}:{at.line}
                </button>
              )}
              <details open={severity === 'error'}>
                <summary>
                  {summary} <small>{code}</small>
                </summary>
                {detail !== undefined && <DetailText text={detail} />}
                {suggestion && (
                  <p>
                    Write <code>{suggestion.text}</code>
                  </p>
                )}
                {help !== undefined && <p>What to do: {help}</p>}
              </details>
            </li>
          ))}
      </ul>
      {more > 0 && (
        <button type="button" onClick={() => setShownCount(shownCount + messageBatchSize)}>
          Show {Math.min(more, messageBatchSize)} more
        </button>
      )}
    </div>
  );
}
