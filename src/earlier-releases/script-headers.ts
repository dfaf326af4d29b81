/**
 * True if two generated scripts come from different builds of kp2pcm 0.2.0. Several builds have that version number, so
 * the function compares the checksum of the script templates, which each script states in a comment.
 */
export function areFromDifferentBuilds(oneScript: string, otherScript: string): boolean {
  const [one, other] = [oneScript, otherScript].map(parseChecksumComment);
  return one !== undefined && one.parts === other?.parts && one.checksum !== other.checksum;
}

/**
 * Reads the checksum comment of a script from kp2pcm 0.2.0. The comment names the script's template files and gives one
 * checksum for all of them.
 */
function parseChecksumComment(
  script: string,
): { readonly checksum: string; readonly parts: string } | undefined {
  const [, checksum, parts] = /^# Below this line.* (\w{64}):\n([\s\S]*?)^# ---/m.exec(script) ?? [];
  return checksum === undefined || parts === undefined ? undefined : { checksum, parts };
}
