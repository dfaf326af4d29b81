/** A phrase in the first line of a warning, as kp2pcm prints it now and as earlier releases printed it. */
export interface Rewording {
  readonly code: string;
  /**
   * A phrase of a warning as the current release prints it, such as `no node holds {vip}, because`. A placeholder in
   * braces matches any text. A placeholder at the start or end of the phrase extends to the start or end of the line.
   */
  readonly now: string;
  /** The wording in earlier releases. It has the same `{name}` placeholders as the current wording, in any order. */
  readonly earlier: string;
}

const placeholder = /\{(\w+)\}/g;

/**
 * Replaces one phrase in the first line of a warning with the phrase that earlier kp2pcm releases printed, for example
 * "has no VIP" with "has no address". If the line does not contain the phrase, it is returned unchanged.
 */
export function restoreOldPhraseInWarning(line: string, { now, earlier }: Rewording): string {
  const [opening = '', ...rest] = now.split(placeholder);
  if (rest.length === 0) return line.replaceAll(now, () => earlier);

  // Match a pattern such as `no node holds {vip}, because` by searching for its literal parts one after another. A
  // regular expression is not used, because it could be very slow on a long line.
  const start = line.indexOf(opening);
  if (start < 0) return line;
  const values = new Map<string, string>();
  let position = start + opening.length;
  for (let index = 0; index < rest.length; index += 2) {
    const [name = '', following = ''] = rest.slice(index, index + 2);
    const end = following === '' ? line.length : line.indexOf(following, position);
    if (end < 0) return line;
    values.set(name, line.slice(position, end));
    position = end + following.length;
  }
  const restored = earlier.replace(placeholder, (whole, name: string) => values.get(name) ?? whole);
  return line.slice(0, start) + restored + line.slice(position);
}
