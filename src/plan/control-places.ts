// A warning about what controls Keepalived ends with its places on the nodes. The scripts take the accepted places from
// that sentence, because a stored plan has them nowhere else.

import { groupByKey } from '../collections/group-by-key.ts';
import { joinWithAnd } from '../text/phrases.ts';
import type { Plan } from './plan.ts';
import { findWarnings } from './warnings.ts';

export function describeControlPlaces(
  controls: readonly { readonly node: string; readonly file: string; readonly line: number }[],
): string {
  const places = [...groupByKey(controls, ({ file, line }) => `${file}:${line}`)].map(
    ([place, found]) => `${place} on ${joinWithAnd([...new Set(found.map(({ node }) => node))])}`,
  );
  return `See ${places.join(', ')}.`;
}

/** Lists each accepted place as FILE:LINE. A dependency is FILE:LINE=UNIT, because its line can name several units. */
export function listAcceptedControls(plan: Plan): string[] {
  return findWarnings(plan, 'KP730', 'KP731').flatMap(({ accepted, summary, detail = '' }) => {
    if (accepted === undefined) return [];
    const unit = /^systemd stops Keepalived together with (\S+)$/.exec(summary)?.[1];
    return (detail.match(/\/.*?:\d+(?= on )/g) ?? []).map((place) => (unit ? `${place}=${unit}` : place));
  });
}
