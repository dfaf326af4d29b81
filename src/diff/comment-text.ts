import { escapeLiteralText } from '../emit/render.ts';

/** GitHub accepts comments of at most 65,536 characters; the rest is for text that a workflow adds. */
export const commentCharacters = 60_000;

/**
 * Quotes a text for one line of a comment on GitHub or GitLab. Both notify the user behind `@name`, also if the `@` is
 * escaped, but not if it is in a code span.
 */
export function quoteForComment(text: string): string {
  const parts = text.split(/((?<![A-Za-z0-9])@[\w@./-]*\w)/);
  return parts.map((part, index) => (index % 2 === 1 ? `\`${part}\`` : escapeLiteralText(part))).join('');
}

/** Returns the first lines that together have at most this number of characters. */
export function linesThatFit(lines: readonly string[], characters: number): readonly string[] {
  let room = characters;
  const end = lines.findIndex((line) => {
    room -= line.length + 1;
    return room < 0;
  });
  return end < 0 ? lines : lines.slice(0, end);
}
