import { requireRoot, requireTool } from '../require-tool.ts';
import { RoutingHost } from './routing-host.ts';

export const isPossible = requireTool('ip') && requireRoot('addresses are added in a network namespace');

const hosts: RoutingHost[] = [];

export async function openHost(): Promise<RoutingHost> {
  const host = await RoutingHost.open();
  hosts.push(host);
  return host;
}

export async function closeHosts(): Promise<void> {
  for (const host of hosts.splice(0)) await host.close();
}

/** All addresses in the order of the kernel, as ip shows them. A lifetime goes down while it is read. */
export function addresses(host: RoutingHost): string[] {
  return host
    .run(['ip', '-d', '-o', 'address', 'show'])
    .output.trimEnd()
    .split('\n')
    .map((line) => line.replace(/^\d+: /, '').replace(' tentative', ''))
    .map((line) => line.replace(/preferred_lft [1-9]\d*sec/, 'preferred_lft some'));
}

export type Parameters = Readonly<Record<string, string>>;

/** An address with an option. */
export const settings = { ip: '198.51.100.10', cidr_netmask: '24', nic: 'eth0', scope: 'link' };

/** @param parameters or a list of addresses */
export function call(host: RoutingHost, action: string, parameters: Parameters | string) {
  const own = typeof parameters === 'string' ? { ip: parameters, nic: 'eth0', nodad: 'true' } : parameters;
  return host.call('vip', action, 'ip-VI_1', own);
}

/** Those that the tests add, with their prefix lengths. */
export const ownOf = (host: RoutingHost) =>
  addresses(host).flatMap((line) => /(?:198\.51\.\d+\.\d+|2001:db8:9::\S+)\/\d+/.exec(line)?.[0] ?? []);
