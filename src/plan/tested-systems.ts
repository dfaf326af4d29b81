// The systems on which the gate runs. node_check_host in templates/scripts/migrate/preflight.sh has the same list.

export const testedSystems = 'Debian 12 and 13';

/**
 * Returns each system of the nodes that is not tested, such as `rhel 9.4`. The names go into comments and Markdown, so
 * they keep only the characters that os-release(5) allows.
 * @param distributions ID and VERSION_ID of each node that has facts.
 */
export function listUntestedSystems(distributions: readonly string[]): string[] {
  const names = distributions.map((text) => /^[\w.-]+(?: [\w.-]+)?/.exec(text)?.[0] ?? 'unknown');
  return [...new Set(names)].filter((name) => !/^debian 1[23]$/.test(name)).sort();
}
