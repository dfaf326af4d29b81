import type { JSX } from 'preact';
import { type Plan, quoteText } from '../index.ts';

type Outcome = Plan['fates'][number];
type OutcomesByLine = ReadonlyMap<number, readonly Outcome[]>;

export function groupOutcomesByLine(plan: Plan | undefined, path: string): OutcomesByLine {
  return Map.groupBy(plan?.fates.filter(({ file }) => file === path) ?? [], ({ line }) => line);
}

/** The outcomes that need the user's attention, the gravest first. */
const graveOutcomes: readonly Outcome['fate'][] = ['manual', 'approximate', 'unknown', 'ignored'];

/** A line can have several directives, but the margin has room for only one outcome. */
export function chooseOutcomeForMargin(outcomes: readonly Outcome[] = []): string {
  return graveOutcomes.find((kind) => outcomes.some(({ fate }) => fate === kind)) ?? outcomes[0]?.fate ?? '';
}

interface LineOutcomeProps {
  readonly plan: Plan;
  readonly line: number | undefined;
  readonly outcomes: OutcomesByLine;
}

/** Explains what a line has become: its outcome, the reason, the workaround and the pcs commands. */
export function LineOutcome({ plan, line, outcomes }: LineOutcomeProps): JSX.Element {
  const ofLine = outcomes.get(line ?? 0) ?? [];
  const commands = plan.commands.filter(({ from }) =>
    from.some((place) => place.line === line && place.file === ofLine[0]?.file),
  );
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: it is scrolled by the keyboard too
    <div class="line-outcome" aria-live="polite" tabIndex={0}>
      {ofLine.length === 0 && <p class="hint">Put the cursor on a setting to see what it becomes.</p>}
      {ofLine.map(({ fate, reason, wayOut }, index) => (
        <p key={index}>
          <strong>
            Line {line}: <span class={`outcome ${fate}`}>{fate}</span>.
          </strong>{' '}
          <TextWithCode text={wayOut === undefined ? reason : `${reason} What to do: ${wayOut}`} />
        </p>
      ))}
      {commands.map(({ argv }, index) => (
        <pre key={index} class="commands">
          {argv.map(quoteText).join(' ')}
        </pre>
      ))}
    </div>
  );
}

/** The sentences of a plan put commands between backticks. */
function TextWithCode({ text }: { readonly text: string }): JSX.Element {
  return (
    <>{text.split(/`([^`]+)`/).map((part, index) => (index % 2 ? <code key={index}>{part}</code> : part))}</>
  );
}
