import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import type { NodeConfiguration } from '../../keepalived/node-configuration.ts';
import { toIpAddressKey } from '../../keepalived/words/ip-address.ts';
import { pacemakerFindings } from '../findings.ts';
import type { MovingGroup } from '../model/moving-group.ts';

/**
 * Warns if no virtual server is on a VIP, as with the blocks of Keepalived's sample file. A firewall mark or a group
 * may match a VIP, and so counts as one.
 */
export function reportVirtualServersWithoutVip(
  configurations: readonly NodeConfiguration[],
  groups: readonly MovingGroup[],
): Diagnostic[] {
  const vips = new Set(
    groups.flatMap(({ addresses }) => addresses.map(({ address }) => toIpAddressKey(address.first.address))),
  );
  const servers = configurations.flatMap(({ virtualServers }) => virtualServers);
  const [first] = servers;
  if (
    !first ||
    servers.some(({ service }) => service.kind !== 'address' || vips.has(toIpAddressKey(service.address)))
  )
    return [];
  return [
    report(pacemakerFindings.serversWithoutVip, {
      summary: 'no virtual_server has the address of a VIP',
      detail:
        'The nodes keep a health checker for these blocks, even if they are only left from a sample file.',
      at: first.directive.directive.span,
      help: 'if no client uses them, delete the virtual_server blocks on every node before the migration',
    }),
  ];
}
