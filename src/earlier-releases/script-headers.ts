/**
 * True if two generated scripts come from different builds of kp2pcm 0.2.0. Several builds have that version number, so
 * the function compares the checksum of the script templates, which each script states in a comment.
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
