// Counts the requests that fail while migrate.sh or rollback.sh runs, and says when they have failed.
import { countHttpRequestsDuring, type RequestCounts } from '../harness/web-servers.ts';
import type { Pair, TimedOutput } from './pair.ts';

/** Returns the result for each service of the form. */
export async function countRequestsDuring(
  pair: Pair,
  action: () => Promise<unknown>,
  [service, ...others] = pair.form.services,
): Promise<RequestCounts[]> {
  let later: RequestCounts[] = [];
  if (!service) return action().then(() => later);
  const first = await countHttpRequestsDuring(pair.cluster, service.vip, [service.port], async () => {
    later = await countRequestsDuring(pair, action, others);
  });
  return [...first, ...later];
}

/** The scripts begin a step with `== NAME`, and the plain ones of 1.0.0 with its number. */
function findStepAt(timeMs: number, output: readonly TimedOutput[]): string {
  const printed = output.flatMap((piece) => (piece.timeMs <= timeMs ? piece.text : [])).join('');
  const step = printed.match(/^(?:==|\d+\.) .*/gm)?.at(-1);
  if (output.every((piece) => piece.timeMs < timeMs)) return 'after the last output of the script';
  return step ? `in the step "${step}"` : 'before the first step';
}

/** A loss of both pairs within this time points to the host rather than to the script. */
const sameMomentMs = 1000;

export function describeGaps(
  gaps: RequestCounts['gaps'],
  gapsOfWitness: RequestCounts['gaps'],
  output: readonly TimedOutput[],
): string[] {
  return gaps.map(([fromMs, toMs]) => {
    const isShared = gapsOfWitness.some(
      ([from, to]) => from < toMs + sameMomentMs && to > fromMs - sameMomentMs,
    );
    return (
      `Requests failed at ${new Date(fromMs).toISOString()} for ${toMs - fromMs} ms, ${findStepAt(fromMs, output)}. ` +
      `The Keepalived pair lost ${isShared ? 'requests too' : 'none'} at that time.`
    );
  });
}
