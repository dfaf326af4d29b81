/** A phrase in the first line of a warning, as kp2pcm prints it now and as earlier releases printed it. */
export interface Rewording {
  readonly code: string;
  /**
   * The phrase as the current release prints it, such as `no node holds {vip}`. A placeholder in braces stands for any
   * text. A placeholder at the start or end of the phrase matches everything up to that end of the line.
   */
  readonly now: string;
  /** The wording in earlier releases. It may use the `{name}` placeholders of the current wording, in any order. */
  readonly earlier: string;
}

const placeholder = /\{(\w+)\}/g;

/**
 * Replaces one phrase in the first line of a warning with the phrase that earlier kp2pcm releases printed, for example
 * "has no VIP" with "has no address". If the line does not contain the phrase, it is returned unchanged.
 */
export function convertWarningToEarlierWording(warningLine: string, { now, earlier }: Rewording): string {
  const [opening = '', ...rest] = now.split(placeholder);
  if (rest.length === 0) return warningLine.replaceAll(now, () => earlier);

  // A phrase such as `no node holds {vip} now` has to be matched against a warning such as "no node holds 10.0.0.1
  // now", to get the value of {vip}. A regular expression could be very slow on a long warning. So search for the fixed
  // parts, "no node holds " and " now", one after the other.
  const start = warningLine.indexOf(opening);
  if (start < 0) return warningLine;
  const values = new Map<string, string>();
  let position = start + opening.length;
  for (let index = 0; index < rest.length; index += 2) {
    const [name = '', following = ''] = rest.slice(index, index + 2);
    const end = following === '' ? warningLine.length : warningLine.indexOf(following, position);
    if (end < 0) return warningLine;
    values.set(name, warningLine.slice(position, end));
    position = end + following.length;
  }
  const restored = earlier.replace(placeholder, (whole, name: string) => values.get(name) ?? whole);
  return warningLine.slice(0, start) + restored + warningLine.slice(position);
}
