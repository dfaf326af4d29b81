import { execFileSync } from 'node:child_process';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { joinAsShellWords } from '../../src/mapping/script-arguments.ts';

/** What the agent's `eval "set -- $command"` makes of each parameter, with the number of words before them. */
function splitByShell(parameters: readonly string[]): string[] {
  const program =
    'split() { eval "set -- $1"; printf "%s\\0" "$#" "$@"; }; for parameter; do split "$parameter"; done';
  const output = execFileSync('/bin/sh', ['-c', program, 'sh', ...parameters], { encoding: 'utf8' });
  return output.split('\0').slice(0, -1);
}

it('a shell splits the parameter into the very words, and the parameter is ASCII', () => {
  const word = fc.oneof(
    fc
      .string({ unit: 'binary', minLength: 1, maxLength: 12 })
      .map((text) => text.replaceAll('\0', '').replace(/\n+$/, ''))
      .filter((text) => text !== ''),
    fc.constantFrom('-0 $(x) `y` "z" \'w\' & | ; * ~ \\', 'ü&x', "'ü'", 'tab\tand\nline'),
  );
  // Many at once, since the start of a shell takes long.
  const commands = fc.array(fc.array(word, { minLength: 1, maxLength: 4 }), {
    minLength: 100,
    maxLength: 100,
  });
  fc.assert(
    fc.property(commands, (lists) => {
      const parameters = lists.map(joinAsShellWords);
      expect(splitByShell(parameters)).toEqual(lists.flatMap((words) => [`${words.length}`, ...words]));
      expect(parameters.join('')).toMatch(/^[\0-\x7f]*$/);
    }),
    { numRuns: 2 },
  );
});
