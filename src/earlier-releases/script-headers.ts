// Several different builds of kp2pcm have the version number 0.2.0, and this file tells them apart. They did not write
// a checksum of their code to kp2pcm.sha256. The checksum is therefore read from a comment in their generated scripts.

/**
 * True if two scripts come from different builds of kp2pcm 0.2.0: their header comments list the same files of
 * templates/scripts, but with different checksums.
 */
export function areFromDifferentBuilds(oneScript: string, otherScript: string): boolean {
  const [one, other] = [oneScript, otherScript].map(parseChecksumComment);
  return one !== undefined && one.parts === other?.parts && one.checksum !== other.checksum;
}

/**
 * Parses a comment in a script that kp2pcm 0.2.0 generated. The comment lists the files of templates/scripts from which
 * the script was assembled, and gives their checksum.
 */
function parseChecksumComment(
  script: string,
): { readonly checksum: string; readonly parts: string } | undefined {
  const [, checksum, parts] = /^# Below this line.* (\w{64}):\n([\s\S]*?)^# ---/m.exec(script) ?? [];
  return checksum === undefined || parts === undefined ? undefined : { checksum, parts };
}
