import { compareText } from '../../grammar/source/diagnostic.ts';

/** `pcs cluster setup` refuses longer names. */
const longestName = 32;

/** `lb1-lb2`: the host names without their domain, sorted. An IP address stays whole. If that is too long, `lb1-cluster`. */
export function nameAfterNodes(nodes: readonly { readonly name: string }[]): string {
  const hosts = nodes
    .map(({ name }) => (/^[\d.]+$/.test(name) ? name.replaceAll('.', '-') : name.replace(/\..*/, '')))
    .sort(compareText);
  const joined = [...new Set(hosts)].join('-');
  const suffix = '-cluster';
  return joined.length <= longestName
    ? joined
    : `${hosts[0]?.slice(0, longestName - suffix.length)}${suffix}`;
}

/** The rule of `pcs cluster setup`, which refuses other names without --force (measured with 0.11.5) and treats a leading hyphen as an option. */
export function isClusterName(name: string): boolean {
  return /^[A-Za-z0-9_][A-Za-z0-9_-]*$/.test(name) && name.length <= longestName;
}
