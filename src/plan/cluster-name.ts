import { compareText } from '../../grammar/source/diagnostic.ts';

/** The maximum length of a cluster name. `pcs cluster setup` rejects longer names. */
const longestName = 32;

/**
 * Builds the default cluster name from the sorted host names without their domains, such as `lb1-lb2`. An IP address is
 * kept whole, with hyphens for dots. If the result is too long, the name is `FIRST-HOST-cluster`.
 */
export function buildDefaultClusterName(nodes: readonly { readonly name: string }[]): string {
  const hosts = nodes
    .map(({ name }) => (/^[\d.]+$/.test(name) ? name.replaceAll('.', '-') : name.replace(/\..*/, '')))
    .sort(compareText);
  const joined = [...new Set(hosts)].join('-');
  const suffix = '-cluster';
  return joined.length <= longestName
    ? joined
    : `${hosts[0]?.slice(0, longestName - suffix.length)}${suffix}`;
}

/**
 * True if `pcs cluster setup` accepts the cluster name without --force (tested with pcs 0.11.5). The name must not
 * start with a hyphen, because pcs would mistake it for an option.
 */
export function isClusterName(name: string): boolean {
  return /^[A-Za-z0-9_][A-Za-z0-9_-]*$/.test(name) && name.length <= longestName;
}
