/** Takes the blocks vrrp_script and track_script out of a message, with a unit in place of the word SERVICE. */
export function readAdvisedCheck(message: string, unit: string): { before: string; lines: string[] } {
  const [, before, tracking] =
    /^(vrrp_script [^}]*\})[\s\S]*?^(track_script [^}]*\})/m.exec(
      message.replace(/^ +/gm, '').replaceAll('SERVICE', unit),
    ) ?? [];
  if (!before || !tracking) throw new Error(`no check in: ${message}`);
  return { before, lines: [tracking] };
}
