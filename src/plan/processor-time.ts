import { getResourceLookupTables, profileOf } from './contents.ts';
import type { AgentProfile, Plan } from './plan.ts';

/** The CPU time per minute that the agent ethmonitor uses to monitor one network interface. */
export const linkCostMs = 1300;

/**
 * The CPU time per minute of an idle node with one VIP and one monitored link. To measure it, run
 * `npm run tool -- cluster:prove profiles`.
 */
const idleCostMs: Readonly<Record<AgentProfile, number>> = { standard: 3000, fast: 1700 };

/** Returns the highest number of links that ethmonitor polls on one node. */
export function countPolledLinks(plan: Plan): number {
  const { clones, primitive, locations } = getResourceLookupTables(plan);
  const monitors = clones.filter(({ of }) => primitive(of)?.agent === 'ocf:heartbeat:ethmonitor');
  const isBanned = (id: string, node: string): boolean =>
    (locations.get(id) ?? []).some((location) => location.kind === 'avoids' && location.node === node);
  return Math.max(
    0,
    ...plan.nodes.map(({ name }) => monitors.filter(({ id }) => !isBanned(id, name)).length),
  );
}

/** Estimates the CPU time per minute of an idle node, without the cost of the user's checks and services. */
export function estimateIdleProcessorTimeMs(plan: Plan): number {
  const profile = profileOf(plan);
  const { primitives } = getResourceLookupTables(plan);
  // The agent neighbours costs about as much for each network as ethmonitor does for a link.
  const networks = primitives.filter(({ agent }) => agent === 'ocf:kp2pcm:neighbours').length;
  const furtherLinks = profile === 'standard' ? countPolledLinks(plan) - 1 : 0;
  return idleCostMs[profile] + (furtherLinks + networks) * linkCostMs;
}
