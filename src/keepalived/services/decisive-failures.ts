// A command that is dropped with its script can still be a condition, as in `date >>LOG || exit 1`. No resource
// tests whether that log can be written, so the script is kept.
import type { Span } from '../../../grammar/source/diagnostic.ts';
import type { AssumeFailure, Obstacle } from '../scripts/script-run.ts';

const formatLine = (at: Span | undefined): string => `${at?.line} ${at?.file}`;

/**
 * Returns what keeps a script if its commands may fail. If the script would be replaced without any failure, the result
 * names the first line whose failure makes a difference.
 * @param findObstacle Follows the script with the given failures.
 */
export function findObstacleWithFailures(
  findObstacle: (assumeFailure: AssumeFailure) => Obstacle | undefined,
): Obstacle | undefined {
  const positions = new Map<string, Span | undefined>();
  const withAllFailures = findObstacle((at) => {
    positions.set(formatLine(at), at);
    return true;
  });
  if (!withAllFailures || positions.size === 0) return withAllFailures;
  const withoutFailures = findObstacle(() => false);
  if (withoutFailures) return withoutFailures;
  // The script is replaced if only the first `low` lines may fail, and is kept if the first `high` lines may fail.
  const lines = [...positions.keys()];
  let [low, high] = [0, lines.length];
  while (high - low > 1) {
    const middle = (low + high) >> 1;
    const failing = new Set(lines.slice(0, middle));
    if (findObstacle((at) => failing.has(formatLine(at)))) high = middle;
    else low = middle;
  }
  return {
    reason: 'it depends on the success of a command or a redirection that no resource covers',
    at: [...positions.values()][low],
  };
}
