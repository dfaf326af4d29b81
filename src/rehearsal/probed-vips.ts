import type { NodeConfiguration } from '../keepalived/node-configuration.ts';
import type { Route } from '../keepalived/routing/routing-configuration.ts';
import { formatIpAddress } from '../keepalived/words/ip-address.ts';
import { formatFileAndLine, type Plan, type PlanInstance } from '../plan/plan.ts';
import type { Network } from './networks.ts';
import type { StandInUnit } from './services.ts';

/** A VIP that a client probes, with everything that its holder must have. */
export interface ProbedVip {
  readonly address: string;
  readonly segment: number;
  /** The TCP port on which the service of this VIP answers. */
  readonly port: number;
  readonly units: readonly string[];
  /** The virtual routes of its group, as `describeRoute` formats them. */
  readonly routes: readonly string[];
}

/** Linux does not choose the ports from here on for outgoing connections. */
const firstPort = 61_000;
const mainTable = 254;

export const findGroupOfVip = ({ instances }: Plan, address: string): PlanInstance | undefined =>
  instances.find(({ addresses }) => addresses.some((vip) => vip.address === address));

export function listProbedVips(
  plan: Plan,
  networks: readonly Network[],
  configurations: readonly NodeConfiguration[],
  units: readonly StandInUnit[],
): ProbedVip[] {
  const manualLines = new Set(plan.fates.filter(({ fate }) => fate === 'manual').map(formatFileAndLine));
  const isTranslated = ({ from }: Route): boolean => !manualLines.has(formatFileAndLine(from.directive.span));
  const listRoutes = (group: PlanInstance | undefined): string[] =>
    configurations
      .flatMap(({ instances }) => instances.filter(({ name }) => group?.instances.includes(name)))
      .flatMap(({ virtualRoutes }) => virtualRoutes.filter(isTranslated))
      .map(({ destination: { family, address, prefixLength }, table }) =>
        describeRoute(`${formatIpAddress(family, address?.value ?? 0n)}/${prefixLength}`, table),
      );
  return networks
    .flatMap(({ vips }, segment) => vips.map((address) => ({ address, segment })))
    .map((vip, at) => {
      const group = findGroupOfVip(plan, vip.address);
      return {
        ...vip,
        port: firstPort + at,
        units: units.filter(({ groups }) => groups.includes(group?.group ?? '')).map(({ name }) => name),
        routes: [...new Set(listRoutes(group))],
      };
    });
}

const describeRoute = (destination: string, table: number | string = mainTable): string =>
  `the route to ${destination}${[`${mainTable}`, 'main'].includes(`${table}`) ? '' : ` in table ${table}`}`;

export const describeUnit = (name: string): string => `the unit ${name}`;

/** Reads the output of `ip -json -Numeric route show table all` for one address family. */
export function parseRoutes(json: string, family: 'ipv4' | 'ipv6'): string[] {
  const [anywhere, hostLength] = family === 'ipv4' ? ['0.0.0.0/0', 32] : ['::/0', 128];
  const routes: readonly { readonly dst: string; readonly table?: string }[] = JSON.parse(json || '[]');
  return routes.map(({ dst, table }) =>
    describeRoute(dst === 'default' ? anywhere : dst.includes('/') ? dst : `${dst}/${hostLength}`, table),
  );
}
