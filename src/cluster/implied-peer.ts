import { ownerPriority } from '../keepalived/instances/vrrp-instance.ts';
import type { VrrpInstance } from '../keepalived/node-configuration.ts';
import { findLinesByKeyword, getKeywordArgument } from '../keepalived/words/bound-directive.ts';

/** The priority of a peer minus that of the given node. It is so small that any weight above 1 causes a failover. */
export type PeerLead = -1 | 0 | 1;

/**
 * Returns the lead that one node's instance implies for its peers: the peer of a MASTER is lower, and the only peer of
 * a BACKUP is higher. The state counts as it is written, even where Keepalived overrules it, as in strict mode.
 * Returns 0 if the instance implies no order, or if the order causes no failback.
 */
export function findImpliedLead(
  { state, priority, directive }: VrrpInstance,
  peerCount: number,
  failsBack: boolean,
): PeerLead {
  if (state.value === 'MASTER') return -1;
  if (!failsBack) return 0;
  const written = findLinesByKeyword(directive, 'state').map((line) =>
    getKeywordArgument(line).toUpperCase(),
  );
  if (written.includes('MASTER') || priority.value === ownerPriority) return -1;
  return peerCount === 1 && (written.includes('BACKUP') || written.includes('SLAVE')) ? 1 : 0;
}
