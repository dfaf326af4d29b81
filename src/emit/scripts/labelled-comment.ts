import { escapeToSingleLine } from '../../shell/quote-text.ts';
import { wrapText } from '../../text/wrap-text.ts';

const commentWidth = 118;

/** Wraps a text for a comment, and indents all further lines by the length of `label`. */
export function wrapAfterLabel(label: string, text: string): string[] {
  return wrapText(escapeToSingleLine(text), commentWidth - label.length).map(
    (line, index) => (index === 0 ? label : ' '.repeat(label.length)) + line,
  );
}
