import { type Diagnostic, defineMessageTypes, report } from '../../../grammar/source/diagnostic.ts';
import { groupByKey } from '../../collections/group-by-key.ts';
import type { VrrpInstance } from '../../keepalived/node-configuration.ts';

export const strictModeFindings = defineMessageTypes({
  strictModeDrops: `KP540 warning today: strict mode drops all packets to the VIPs
    With vrrp_strict or strict_mode, the MASTER does not answer on its VIPs, unless it has priority 255, or accept
    with VRRP version 3. Many configurations have vrrp_strict only because Keepalived’s sample file has it.
    Their VIPs often answer anyway, because a reload of the firewall has removed Keepalived’s rules.
    The cluster keeps such rules loaded at all times, so it would cut off these VIPs.
    migrate.sh therefore stops if a VIP answers that the plan would silence. If the nodes must answer on the VIPs,
    remove vrrp_strict and strict_mode. Adding accept does not help with VRRP version 2.
    If the nodes only route packets, and must not answer, add no_accept to the instance.`,
});

/**
 * Warns that strict mode silences the VIPs. An instance with no_accept gets no warning, because its author wants that.
 * @param droppingInstances The instances whose VIPs the cluster silences, from all nodes.
 */
export function warnThatStrictModeDropsPackets(droppingInstances: readonly VrrpInstance[]): Diagnostic[] {
  const silenced = droppingInstances.filter(
    ({ accepts, addresses }) => !accepts.from && addresses.length > 0,
  );
  return [...groupByKey(silenced, ({ strict }) => strict.from)].flatMap(([line, instances]) => {
    if (!line) return [];
    const keyword = line.directive.words[0].value;
    const [first, ...others] = new Set(instances.map(({ name }) => name));
    return report(strictModeFindings.strictModeDrops, {
      summary: `${keyword} drops all packets to the VIPs of ${first}${others.length > 0 ? ` and ${others.length} more` : ''}`,
      detail:
        'Decide whether the nodes must answer on these VIPs. They may answer today, because a reload of the firewall removes Keepalived’s rules.',
      after: 'The cluster keeps such rules loaded at all times, and would cut off the clients.',
      at: line.directive.span,
      help: `if the nodes must answer, remove ${keyword} on all nodes; otherwise add no_accept to the instance`,
    });
  });
}
