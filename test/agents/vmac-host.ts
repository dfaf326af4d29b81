// What the tests of the agent vmac and of its cutover share.
import { getVirtualInterfaceOfEachInstance } from '../../src/keepalived/instances/interfaces.ts';
import { parseKeepalivedConf } from '../keepalived/understand-text.ts';
import { requireRoot, requireTool } from '../require-tool.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';
import type { RoutingHost } from './routing-host.ts';

export const success = 0;
export const failed = 1;
export const notConfigured = 6;
export const notRunning = 7;
export const canRunKeepalived =
  ['ip', 'keepalived'].every(requireTool) && requireRoot('interfaces are made in a network namespace');

/**
 * Returns a keepalived.conf with one VRRP instance. `vmacLines` is its use_vmac directive, and `addressBlocks` has its
 * blocks of VIPs.
 */
export const buildKeepalivedConf = (
  vmacLines: string,
  addressBlocks: string,
  state = 'MASTER',
  priority = 255,
) =>
  renderVrrpInstance({
    id: 51,
    priority,
    lines: [`state ${state}`, vmacLines, addressBlocks],
    addresses: [],
  });

export const oneAddress = 'virtual_ipaddress {\n192.0.2.10/24\n}';

/** Returns the parameters of the vmac agent for the first VMAC interface in a keepalived.conf. */
export function getVmacAgentParameters(configuration: string, families = 'ipv4'): Record<string, string> {
  const [vmacInterface] = getVirtualInterfaceOfEachInstance(
    parseKeepalivedConf(configuration).value,
  ).values();
  if (vmacInterface?.mac === undefined) throw new Error('no virtual MAC address is read');
  return { interface: vmacInterface.name, base: vmacInterface.base, mac: vmacInterface.mac, families };
}

export const runVmacAgent = (host: RoutingHost, action: string, parameters: Record<string, string>) =>
  host.runAgent('vmac', action, 'vmac-1', parameters);
