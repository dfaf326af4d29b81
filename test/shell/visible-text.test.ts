import { expect, test } from 'vitest';
import {
  escapeInvisibleCharacters,
  escapeToSingleLine,
  formatTerminalSafeJson,
} from '../../src/shell/quote-text.ts';

test.each([
  ['an escape sequence', 'a\x1b[31mb', 'a<U+001B>[31mb'],
  ['a C1 control', 'a\x9bb', 'a<U+009B>b'],
  ['DEL and backspace', '\x7f\b', '<U+007F><U+0008>'],
  ['a carriage return', 'safe\rfalse', 'safe<U+000D>false'],
  ['a right-to-left override', 'ab\u202edc', 'ab<U+202E>dc'],
  ['a zero-width space', 'a\u200bb', 'a<U+200B>b'],
  ['a no-break space', 'a\u00a0b', 'a<U+00A0>b'],
  ['a lone surrogate', 'a\ud800b', 'a<U+D800>b'],
  ['an invisible tag character', 'a\u{e0041}b', 'a<U+E0041>b'],
])('%s is shown as its code point', (_what, text, shown) => {
  expect(escapeInvisibleCharacters(text)).toBe(shown);
});

test('letters of any script, emoji, tabs and line feeds stay as they are', () => {
  const text = 'ünïcödé 漢字 🙂 עברית\ttab\nline';
  expect(escapeInvisibleCharacters(text)).toBe(text);
});

test('escapeToSingleLine shows newlines and tabs as code points', () => {
  expect(escapeToSingleLine('a\nb\tc')).toBe('a<U+000A>b<U+0009>c');
});

test('formatTerminalSafeJson escapes invisible characters, and its output parses to the same value', () => {
  const value = { name: 'ab\u202edc\u2066 \u{e0041}\u00a0', text: 'עברית\n' };
  const text = formatTerminalSafeJson(value);
  expect(JSON.parse(text)).toEqual(value);
  expect(text).toContain('ab\\u202edc\\u2066');
  expect(escapeInvisibleCharacters(text)).toBe(text);
});
