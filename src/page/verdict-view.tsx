import type { JSX } from 'preact';
import {
  chooseFirstStep,
  introduceAdvice,
  listGainsAndCostsOfAdvice,
  type Plan,
  type Verdict,
} from '../index.ts';
import type { PageOptions } from './file-set.ts';

interface VerdictProps {
  readonly verdict: Verdict;
  readonly plan: Plan | undefined;
  readonly onTryOptions: (added: PageOptions) => void;
}

const toPageOptions = (words: readonly string[]): PageOptions => ({
  ...(words.includes('--quorum') && { quorum: 'stop' }),
  ...(words.includes('--quorum-device') && { quorumDevice: 'vote.example.com' }),
  ...(words.includes('--manage-services') && { manageServices: true }),
  ...(words.includes('--upgrade-services') && { upgradeServices: true }),
});

/** Shows whether the cluster should be migrated, the risks behind that verdict, and what to do next. */
export function VerdictView({ verdict, plan, onTryOptions }: VerdictProps): JSX.Element {
  const { level, text, provisional, risks, advice } = verdict;
  const firstStep = plan && chooseFirstStep(plan);
  return (
    <section class={`migration-verdict ${level}`} aria-label="Verdict">
      <p>
        <strong>Verdict: {text}.</strong>{' '}
        {plan && (
          <>
            Next: read <a href="#result">the report</a>
            {firstStep === undefined ? '' : `, and then ${firstStep}`}.
          </>
        )}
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
          <button type="button" onClick={() => onTryOptions(toPageOptions(advice.options))}>
            Try these options
          </button>
        </details>
      )}
    </section>
  );
}
