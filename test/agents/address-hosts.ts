import { requireRoot, requireTool } from '../require-tool.ts';
import { RoutingHost } from './routing-host.ts';

export const canUseNetworkNamespaces =
  requireTool('ip') && requireRoot('addresses are added in a network namespace');

const hosts: RoutingHost[] = [];

export async function createTestHost(): Promise<RoutingHost> {
  const host = await RoutingHost.open();
  hosts.push(host);
  return host;
}

export async function destroyTestHosts(): Promise<void> {
  for (const host of hosts.splice(0)) await host.close();
}

/**
 * Returns all IP addresses of the host as lines of `ip address show`, in the kernel's order. Details that change over
 * time, such as the remaining preferred lifetime, are masked so that results can be compared.
 */
export function listHostAddresses(host: RoutingHost): string[] {
  return host
    .run(['ip', '-d', '-o', 'address', 'show'])
    .output.trimEnd()
    .split('\n')
    .map((line) => line.replace(/^\d+: /, '').replace(' tentative', ''))
    .map((line) => line.replace(/preferred_lft [1-9]\d*sec/, 'preferred_lft some'));
}

export type Parameters = Readonly<Record<string, string>>;

/** Sample parameters of the vip agent: a single VIP with the option `scope link`. */
export const sampleVipParameters = { ip: '198.51.100.10', cidr_netmask: '24', nic: 'eth0', scope: 'link' };

/**
 * Runs an action of the vip agent on the host. `parameters` is either the agent's parameters or a space-separated list
 * of VIPs for eth0.
 */
export function runVipAgent(host: RoutingHost, action: string, parameters: Parameters | string) {
  const agentParameters =
    typeof parameters === 'string' ? { ip: parameters, nic: 'eth0', nodad: 'true' } : parameters;
  return host.runAgent('vip', action, 'ip-VI_1', agentParameters);
}

/** Returns the host's addresses in the ranges that the tests use for VIPs, such as `198.51.100.1/24`. */
export const listTestVips = (host: RoutingHost) =>
  listHostAddresses(host).flatMap(
    (line) => /(?:198\.51\.\d+\.\d+|2001:db8:9::\S+)\/\d+/.exec(line)?.[0] ?? [],
  );
