import { execFileSync } from 'node:child_process';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { joinAsShellWords } from '../../src/mapping/script-arguments.ts';

/**
 * Splits each parameter in a real shell with `eval "set -- ..."`, as the resource agents do. Returns a flat list that
 * has, for each parameter, the number of words and then the words.
 */
function splitByShell(parameters: readonly string[]): string[] {
  const program =
    'split() { eval "set -- $1"; printf "%s\\0" "$#" "$@"; }; for parameter; do split "$parameter"; done';
  const output = execFileSync('/bin/sh', ['-c', program, 'sh', ...parameters], { encoding: 'utf8' });
  return output.split('\0').slice(0, -1);
}

it('a shell splits a quoted command parameter into the original words, and the parameter is ASCII', async () => {
  const word = fc.oneof(
    fc
      .string({ unit: 'binary', minLength: 1, maxLength: 12 })
      .map((text) => text.replaceAll('\0', '').replace(/\n+$/, ''))
      .filter((text) => text !== ''),
    fc.constantFrom('-0 $(x) `y` "z" \'w\' & | ; * ~ \\', 'ü&x', "'ü'", 'tab\tand\nline'),
  );
  // Test 100 commands in each shell process, because starting a shell is slow.
  const commands = fc.array(fc.array(word, { minLength: 1, maxLength: 4 }), {
    minLength: 100,
    maxLength: 100,
  });
  await fc.assert(
    fc.property(commands, (lists) => {
      const parameters = lists.map(joinAsShellWords);
      expect(splitByShell(parameters)).toEqual(lists.flatMap((words) => [`${words.length}`, ...words]));
      expect(parameters.join('')).toMatch(/^[\0-\x7f]*$/);
    }),
    { numRuns: 2 },
  );
});
