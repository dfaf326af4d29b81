/** A part of a warning's first line that has been reworded since a release. */
export interface Rewording {
  readonly code: string;
  /** Today's text. `{name}` stands for any text. At the start or the end, it reaches to that end of the line. */
  readonly now: string;
  /** The released text, with the same names in any order. */
  readonly earlier: string;
}

const placeholder = /\{(\w+)\}/g;

/** Returns the line with the released wording, or the unchanged line if it does not contain today's wording. */
export function undoRewording(line: string, { now, earlier }: Rewording): string {
  const [opening = '', ...rest] = now.split(placeholder);
  if (rest.length === 0) return line.replaceAll(now, () => earlier);

  // A search for each fixed part in turn takes linear time, which a regular expression would not.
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
