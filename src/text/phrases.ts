/** Formats a count with its noun, such as `1 node` or `2 nodes`. */
export function formatCount(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}

/** Joins names for a sentence, such as `a, b and c`. Of more than six names, only the first five are shown. */
export function joinWithAnd(names: readonly string[]): string {
  if (names.length > 6) return `${names.slice(0, 5).join(', ')} and ${names.length - 5} more`;
  return names.length < 2 ? (names[0] ?? '') : `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;
}

export const askIfMeant = (name: string): string => `did you mean '${name}'?`;

/** Adds a full stop, unless the text already ends as a sentence or a question. */
export const endSentence = (text: string): string => text.replace(/(?<![.?])$/, '.');
