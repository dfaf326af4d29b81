/** A part of a warning's first line that has been reworded since a release. */
export interface Rewording {
  readonly code: string;
  /**
   * The current wording of a part of the warning. A placeholder such as `{name}` matches any text. A placeholder at the
   * start or the end matches the whole rest of the line on that side.
   */
  readonly now: string;
  /** The wording in earlier releases. It has the same `{name}` placeholders as the current wording, in any order. */
  readonly earlier: string;
}

const placeholder = /\{(\w+)\}/g;

/**
 * Returns the first line of a warning with one rewording undone. A line without the current wording stays unchanged.
 */
export function undoRewording(line: string, { now, earlier }: Rewording): string {
  const [opening = '', ...rest] = now.split(placeholder);
  if (rest.length === 0) return line.replaceAll(now, () => earlier);

  // The texts between the placeholders are searched for one after another. That takes linear time, which a regular
  // expression would not.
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
