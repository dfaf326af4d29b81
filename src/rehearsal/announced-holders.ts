import { simulate } from '../verify/simulate.ts';
import { simulatedCauses } from '../verify/simulated-events.ts';
import type { FailureEvent } from './events.ts';
import type { Layout } from './layout.ts';
import type { AnnouncedHolder } from './result.ts';
import { chooseFileValues } from './stand-ins.ts';

/** A failure of a rehearsal, and the node on which it was caused. */
export interface CausedFailure {
  readonly event: FailureEvent;
  readonly node: string;
}

/**
 * Simulates the failures as `verify` does. Returns, for the last failure and for its repair, the VIPs that a message of
 * the translation puts on other nodes than Keepalived would.
 */
export function findAnnouncedHolders(
  layout: Layout,
  failures: readonly CausedFailure[],
): AnnouncedHolder[][] {
  const events = failures.flatMap(({ event: { kind, check, segment = 0 }, node }) => {
    const at = layout.nodes.findIndex(({ name }) => name === node);
    const configured = layout.nodes[at]?.configured;
    const object =
      check ?? ({ kind: 'interface', name: layout.networks[segment]?.interfaces[at] ?? '' } as const);
    const value =
      check?.kind === 'file' && configured ? chooseFileValues(configured, check.name)?.failing : undefined;
    const { breaks, heals } = simulatedCauses[kind](node, { object, ...(value !== undefined && { value }) });
    return [breaks, heals];
  });
  return simulate(layout.subject, events)
    .slice(-2)
    .map(({ groups }) =>
      groups.flatMap(({ group, pacemaker, announcedBy = [] }) => {
        const vips = layout.plan.instances.find((instance) => instance.group === group)?.addresses ?? [];
        if (announcedBy.length === 0) return [];
        return vips.map(({ address }) => ({ address, holders: pacemaker.nodes, by: announcedBy }));
      }),
    );
}
