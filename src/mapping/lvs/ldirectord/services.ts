import type { VirtualServer } from '../../../keepalived/lvs/settle-virtual-server.ts';
import { formatIpAddress, type IpAddress } from '../../../keepalived/words/ip-address.ts';
import type { Losses } from './losses.ts';

/** More services than a file should list one by one. */
export const mostServices = 256;

/** `ADDRESS:PORT` as ldirectord names a server in its file and to the commands that it runs. */
export function serverName({ family, value }: IpAddress, port: number): string {
  const text = formatIpAddress(family, value);
  return `${family === 'ipv6' ? `[${text}]` : text}:${port}`;
}

/** Of the services of a virtual server: a firewall mark. */
export function isMark(service: string): boolean {
  return !service.includes(':');
}

/** The services that a virtual server is: several for a group. */
export function servicesOf({ service }: VirtualServer): string[] {
  if (service.kind === 'fwmark') return [`${service.mark}`];
  if (service.kind === 'address') return [serverName(service.address, service.port)];
  const addresses = service.group.ranges.flatMap(({ first, last, port }) => {
    const count = Math.min(Number(last.value - first.value) + 1, mostServices + 1);
    return Array.from({ length: count }, (_, index) =>
      serverName({ ...first, value: first.value + BigInt(index) }, port),
    );
  });
  return [...addresses, ...service.group.marks.map(({ mark }) => `${mark}`)];
}

/** As ldirectord names it for a service. */
export function protocolOf({ protocol = 'TCP' }: VirtualServer, service: string): string {
  return isMark(service) ? 'fwm' : protocol.toLowerCase();
}

export type Served = ReturnType<typeof servicesOnce>[number];

/** Each with those of its services that no other above has: ldirectord refuses a whole file that names a service twice. */
export function servicesOnce(servers: readonly VirtualServer[], losses: Losses) {
  const taken = new Set<string>();
  return servers.map((server) => {
    const keyOf = (service: string) => `${protocolOf(server, service)} ${server.families[0]} ${service}`;
    const all = servicesOf(server);
    const services = [...new Set(all)].filter((service) => !taken.has(keyOf(service)));
    for (const service of services) taken.add(keyOf(service));
    const [twice, ...more] = all.filter((service) => !services.includes(service));
    if (twice !== undefined) {
      const which = more.length === 0 ? twice : `${twice} and ${more.length} more`;
      const what = `ldirectord accepts a service only once, and uses an earlier virtual_server for ${which}`;
      if (services.length === 0) losses.drop(server.directive, what);
      else losses.add(server.directive, what);
    }
    return { server, services };
  });
}
