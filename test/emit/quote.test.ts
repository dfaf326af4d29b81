import { execFileSync } from 'node:child_process';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { quoteWord } from '../../src/emit/commands/words.ts';
import { hostileTexts } from './sample-plans.ts';

/** Lets a real shell parse a line of arguments, and returns the words that the shell produces. */
function parseWordsWithShell(
  shell: string,
  line: string,
  environment: Record<string, string> = {},
): string[] {
  const output = execFileSync(shell, ['-c', `printf '%s\\0' ${line}`], {
    encoding: 'utf8',
    // Give the shell no standard input. If that is a socket, bash assumes a remote login and reads ~/.bashrc.
    stdio: ['ignore', 'pipe', 'inherit'],
    env: { PATH: process.env['PATH'], LC_ALL: 'C.UTF-8', ...environment },
  });
  return output.split('\0').slice(0, -1);
}

const textWithoutNul = fc.string({ unit: 'binary' }).filter((text) => !text.includes('\0'));
const textOfSpecialCharacters = fc
  .array(fc.constantFrom(...'\'"\\$`!*?[]{}()<>|&;#~= \t\n-a'), { maxLength: 12 })
  .map((cs) => cs.join(''));
const anyWord = fc.oneof(textWithoutNul, textOfSpecialCharacters, fc.constantFrom(...hostileTexts));

describe.each(['/bin/sh', '/bin/bash'])('%s, reading the output of quoteWord,', (shell) => {
  it('gets every text back unchanged', async () => {
    await fc.assert(
      // Test 500 words with one shell process, because starting the shell takes longer than parsing them all.
      fc.property(fc.array(anyWord, { minLength: 500, maxLength: 500 }), (words) => {
        expect(parseWordsWithShell(shell, words.map((word) => quoteWord(word)).join(' '))).toEqual(words);
      }),
      { numRuns: 5 },
    );
  });

  it('expands a variable and its literal suffix to exactly one word', async () => {
    await fc.assert(
      fc.property(fc.array(fc.tuple(anyWord, anyWord), { minLength: 50, maxLength: 50 }), (pairs) => {
        const words = pairs.map(([value, suffix], index) => ({ variable: `NODE${index}`, value, suffix }));
        const environment = Object.fromEntries(words.map(({ variable, value }) => [variable, value]));
        const line = words.map((word) => quoteWord(word)).join(' ');
        expect(parseWordsWithShell(shell, line, environment)).toEqual(
          pairs.map(([value, suffix]) => value + suffix),
        );
      }),
      { numRuns: 2 },
    );
  });
});

describe('quoteWord', () => {
  it('adds no quotes to a word that needs none', () => {
    for (const word of [
      'ip=192.0.2.50',
      'lb1=150',
      '-INFINITY',
      '/usr/bin/x',
      'ocf:heartbeat:IPaddr2',
      '2001:db8::1',
    ]) {
      expect(quoteWord(word)).toBe(word);
    }
    expect(quoteWord({ variable: 'NODE2', value: 'node2', suffix: '=100' })).toBe('"$NODE2"=100');
  });

  it('escapes an invisible right-to-left override, and the shell still gets the original word', () => {
    const word = "it's \u202ehs.retsam";
    expect(quoteWord(word)).not.toMatch(/\p{Cf}/u);
    expect(parseWordsWithShell('/bin/sh', quoteWord(word))).toEqual([word]);
  });

  it('refuses a NUL character, which no argument can hold', () => {
    expect(() => quoteWord('a\0b')).toThrow(/NUL/);
    expect(() => quoteWord({ variable: 'NODE2', value: '', suffix: '\0' })).toThrow(/NUL/);
  });

  it('refuses an invalid name of a shell variable', () => {
    expect(() => quoteWord({ variable: 'A;B', value: '', suffix: '' })).toThrow(/variable/);
  });
});
