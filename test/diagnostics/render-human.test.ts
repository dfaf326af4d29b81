import { stripVTControlCharacters } from 'node:util';
import { expect, test } from 'vitest';
import { renderHuman, terminalColours } from '../../src/diagnostics/render-human.ts';
import { createManyDiagnostics, misspelt, plain, sources } from './sample-diagnostics.ts';

test('a diagnostic shows its summary, position, excerpt, detail, notes, help and suggestion, in this order', () => {
  expect(renderHuman([misspelt], { sources })).toBe(`warning[KP101]: unknown keyword 'prioritty'
   lb1.conf:3:5
      1 │ vrrp_instance VI_1 {
      2 │     interface eth0
      3 │     prioritty 150
        ╵     ~~~~~~~~~
   Keepalived ignores the line.
   note: the other node has it right
   lb2.conf:2:5
      2 │     priority 100
        ╵     ~~~~~~~~~~~~
   note: a remark
   help: did you mean 'priority'?
   write:
      3 │     priority 150

1 warning. For an explanation, run: kp2pcm explain KP101
`);
});

test('a diagnostic without a position is printed without a file name or excerpt', () => {
  expect(renderHuman([plain])).toBe(
    'error[KP402]: two files for lb1\n\n1 error. For an explanation, run: kp2pcm explain KP402\n',
  );
});

test('a diagnostic shows its position without an excerpt if the source text is not available', () => {
  expect(renderHuman([misspelt])).toContain('   lb1.conf:3:5\n   Keepalived');
});

test('nothing is printed if there are no diagnostics', () => {
  expect(renderHuman([], { sources })).toBe('');
});

test('coloured output has the same text as plain output', () => {
  const painted = renderHuman([misspelt, plain], { sources, colours: terminalColours });
  expect(painted).toContain('\x1b[1;33mwarning[KP101]\x1b[0m');
  expect(painted).toContain('\x1b[1;31merror[KP402]\x1b[0m');
  expect(stripVTControlCharacters(painted)).toBe(renderHuman([misspelt, plain], { sources }));
});

test('control characters from the configuration are escaped in terminal output', () => {
  const evil = '\x1b]0;owned\x07\x9b2J\u202e';
  const hostile = {
    ...misspelt,
    summary: `unknown keyword '${evil}'`,
    detail: evil,
    help: evil,
    notes: [{ text: evil }],
    at: { ...misspelt.notes[0]?.at, file: `lb${evil}.conf`, line: 1, column: 1, endLine: 1, endColumn: 3 },
  };
  const shown = renderHuman([hostile], { sources: [{ name: `lb${evil}.conf`, lines: [`${evil} x`] }] });
  // biome-ignore lint/suspicious/noControlCharactersInRegex: their absence is the point
  expect(shown).not.toMatch(/[\0-\x09\x0b-\x1f\x7f-\x9f\u202e]/);
  expect(shown).toContain('<U+001B>]0;owned<U+0007>');
});

test('of 200 warnings with one code, three are shown in full, ten as one line, and the rest are counted', () => {
  const shown = renderHuman(createManyDiagnostics(200, 'warning'), { sources });
  expect(shown.match(/^warning\[KP105\]: finding/gm)).toHaveLength(3);
  expect(shown).toContain('warning[KP105]: 197 more of this kind\n   lb1.conf:1:1: finding 4\n');
  expect(shown).toContain('   lb1.conf:1:1: finding 13\n   and 187 more\n\n200 warnings.');
  expect(shown).not.toContain('finding 14');
});

test('all of 200 errors with one code are printed', () => {
  const shown = renderHuman(createManyDiagnostics(200, 'error'), { sources });
  for (let number = 1; number <= 200; number++) expect(shown).toContain(`finding ${number}\n`);
});
