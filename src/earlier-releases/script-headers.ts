// Several builds have the version number 0.2.0 and record no checksum of their script code in kp2pcm.sha256. They can
// only be told apart by a comment in their scripts.

/** True if two scripts of 0.2.0 come from different builds: they list the same fixed parts with different checksums. */
export function areFromDifferentBuilds(oneScript: string, otherScript: string): boolean {
  const [one, other] = [oneScript, otherScript].map(readPartHeader);
  return one !== undefined && one.parts === other?.parts && one.checksum !== other.checksum;
}

/** Reads the comment in which a script of 0.2.0 lists its fixed parts and their checksum. */
function readPartHeader(script: string): { readonly checksum: string; readonly parts: string } | undefined {
  const [, checksum, parts] = /^# Below this line.* (\w{64}):\n([\s\S]*?)^# ---/m.exec(script) ?? [];
  return checksum === undefined || parts === undefined ? undefined : { checksum, parts };
}
