/**
 * Returns the first lines of the separate warnings that an earlier release printed in place of one current warning.
 * Release 0.2.0 had one KP215 for each address that a unicast_peer block lacks.
 */
export function splitMergedWarning(code: string, summary: string): string[] {
  const [, instance, gaps] = /^unicast_peer of (\S+) is not complete: (.*)$/.exec(summary) ?? [];
  if (code !== 'KP215' || gaps === undefined) return [];
  return gaps.split('; ').flatMap((gap) => {
    const [, node, missing] = /^(\S+) (?:lists itself and )?lacks (.*)$/.exec(gap) ?? [];
    return (missing?.split(', ') ?? []).map(
      (peer) =>
        `${node} does not list ${peer.replace(' of ', ', the address of ')}, as a peer of ${instance}`,
    );
  });
}
