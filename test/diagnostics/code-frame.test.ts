import { expect, test } from 'vitest';
import { renderExcerptWithUnderline } from '../../src/diagnostics/render-human.ts';
import { measureDisplayWidth } from '../../src/text/display-width.ts';

const createSourceSpan = (line: number, column: number, endColumn: number, endLine = line) => ({
  file: 'a.conf',
  line,
  column,
  endLine,
  endColumn,
});

/** Renders the source excerpt of a diagnostic and returns the text that its `~~~` line underlines in a terminal. */
function getUnderlinedText(lines: readonly string[], span: ReturnType<typeof createSourceSpan>): string {
  const frame = renderExcerptWithUnderline(lines, span);
  const source = frame.at(-2)?.text ?? '';
  const underline = frame.at(-1)?.text ?? '';
  const start = underline.indexOf('~');
  const end = underline.length;
  let column = 0;
  let found = '';
  for (const character of source) {
    if (column >= start && column < end) found += character;
    column += measureDisplayWidth(character);
  }
  return found;
}

test('a source excerpt underlines the reported text and shows the two lines before it', () => {
  const lines = ['vrrp_script chk {', '    script "/bin/x"', '    weight -20', '}'];
  expect(
    renderExcerptWithUnderline(lines, createSourceSpan(3, 5, 15)).map(
      ({ gutter, text }) => `${gutter}|${text}`,
    ),
  ).toEqual(['1|vrrp_script chk {', '2|    script "/bin/x"', '3|    weight -20', '|    ~~~~~~~~~~']);
});

test.each([
  ['tabs before it', '\tpriority\t100', 11, 14, '100'],
  ['wide characters before it', '# 漢字 x', 6, 7, 'x'],
  ['wide characters in it', 'name 漢字 x', 6, 8, '漢字'],
  ['combining marks before it', 'e\u0301a\u0301 priority', 6, 14, 'priority'],
  ['an emoji, two code units, before it', '🙂 priority', 4, 12, 'priority'],
  ['a control character before it', 'a\x1b priority', 4, 12, 'priority'],
])(
  'the underline is aligned with the reported text if the line has %s',
  (_what, line, column, endColumn, word) => {
    expect(getUnderlinedText([line], createSourceSpan(1, column, endColumn))).toBe(word);
  },
);

test('the excerpt of a very long line is shortened and still underlines the reported text', () => {
  const line = `${'x'.repeat(5000)} priority ${'y'.repeat(5000)}`;
  const frame = renderExcerptWithUnderline([line], createSourceSpan(1, 5002, 5010));
  expect(getUnderlinedText([line], createSourceSpan(1, 5002, 5010))).toBe('priority');
  for (const { text } of frame) expect(measureDisplayWidth(text)).toBeLessThan(110);
});

test('a span of several lines is underlined to the end of its first line', () => {
  expect(getUnderlinedText(['  group {', '  }'], createSourceSpan(1, 3, 4, 2))).toBe('group {');
});

test('a position at the end of a line is underlined with one character', () => {
  const frame = renderExcerptWithUnderline(['abc'], createSourceSpan(1, 4, 4));
  expect(frame.at(-1)?.text).toBe('   ~');
});

test('an empty span underlines the word that starts there', () => {
  expect(getUnderlinedText(['  priority 100'], createSourceSpan(1, 3, 3))).toBe('priority');
});

test('a line number beyond the end of the file gives no excerpt', () => {
  expect(renderExcerptWithUnderline(['one'], createSourceSpan(2, 1, 2))).toEqual([]);
});

test('a carriage return at the end of a line is not shown', () => {
  expect(renderExcerptWithUnderline(['priority 100\r'], createSourceSpan(1, 1, 9))[0]?.text).toBe(
    'priority 100',
  );
});
