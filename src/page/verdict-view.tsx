import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { introduceAdvice, judgePlan, listGainsAndCostsOfAdvice, type Plan } from '../index.ts';

/** Shows whether the cluster should be migrated, and the risks behind that verdict. */
export function VerdictView({ plan }: { readonly plan: Plan }): JSX.Element {
  const { level, text, provisional, risks, advice } = useMemo(() => judgePlan(plan), [plan]);
  return (
    <section class={`migration-verdict ${level}`} aria-label="Verdict">
      <p>
        <strong>Verdict: {text}.</strong>
      </p>
      {provisional !== undefined && <p>This verdict is provisional. {provisional}</p>}
      {risks.map((risk) => (
        <p key={risk.text}>
          {risk.accepted === undefined ? 'Risk' : 'Accepted risk'} ({risk.code}): {risk.text}
        </p>
      ))}
      {advice && (
        // Open, it would push the buttons for the failures off a small screen.
        <details>
          <summary>{introduceAdvice(advice)}</summary>
          <p>
            <code>{advice.command}</code>
          </p>
          <ul>
            {listGainsAndCostsOfAdvice(advice).map((point) => (
              <li key={point}>{point}</li>
            ))}
          </ul>
        </details>
      )}
    </section>
  );
}
