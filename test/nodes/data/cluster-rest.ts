import { pause } from '../harness/live-cluster.ts';
import { nodeNames } from './data-nodes.ts';
import type { DataPair } from './data-pair.ts';

/** Prints the number of members, if the node takes part in the cluster and the cluster has nothing to do. */
const readState = `case $(systemctl is-active pacemaker) in
    inactive | failed) ;;
    *) timeout 5 crmadmin -S "$(timeout 5 crmadmin -D -q 2>&1)" 2>&1 | grep -q S_IDLE && crm_node -p | wc -w || echo busy ;;
  esac`;

/**
 * Waits until each running Pacemaker knows which nodes are left, and has finished its reaction.
 * @param restMs The cluster must do nothing for this long. By default, its monitors have the time to notice a change.
 */
export async function waitForRest(pair: DataPair, restMs = 5000): Promise<void> {
  let busyAtMs = Date.now();
  await pair.waitUntil('the cluster comes to rest', 300, async () => {
    await pause(1500 * pair.product.slowness);
    const results = await Promise.all(nodeNames.map((node) => pair.nodes.tryRun(node, readState)));
    const states = results.map(({ stdout }) => stdout.trim()).filter(Boolean);
    if (states.some((state) => state !== `${states.length}`)) busyAtMs = Date.now();
    return Date.now() - busyAtMs > restMs * pair.product.slowness;
  });
}

/** Waits for the reaction to a command or to the loss of a node, which depends on no monitor. */
export const waitForReaction = (pair: DataPair): Promise<void> => waitForRest(pair, 2500);
