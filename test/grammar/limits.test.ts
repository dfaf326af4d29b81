import { expect, it } from 'vitest';
import { preprocessNodeConfiguration } from '../../grammar/reader/read-node.ts';
import { createMemoryTree } from '../memory-tree.ts';

function collectPreprocessorMessages(
  text: string,
  included: Readonly<Record<string, string>> = {},
): string[] {
  const files = createMemoryTree({ 'lb1.conf': text, ...included });
  const { diagnostics } = preprocessNodeConfiguration({ path: 'lb1.conf', configId: 'lb1', files });
  return diagnostics.map(({ code, summary }) => `${code} ${summary}`);
}

const generateRepeatedText = (count: number, line: (index: number) => string) =>
  Array.from({ length: count }, (_, index) => line(index)).join('');

it.each([
  [
    'many substitutions',
    `$L0=x\n${generateRepeatedText(4, (level) => `$L${level + 1}=${`\${L${level}}`.repeat(6)}\n`)}router_id $L4\n`,
    'more than 512 definitions are substituted',
  ],
  [
    'a long line',
    `$LONG=${'x'.repeat(900)}\nrouter_id ${'${LONG}'.repeat(30)}\n`,
    'more than 16384 characters result from definitions',
  ],
  [
    'a chain that is deeper than the call stack',
    `${generateRepeatedText(20_000, (level) => `$L${level}=$L${level + 1}\n`)}router_id $L0\n`,
    'more than 512 definitions are substituted',
  ],
])('a $NAME definition without a cycle gets an error that names the exceeded limit: %s', (_, text, limit) => {
  expect(collectPreprocessorMessages(text)).toEqual([`KP032 the line becomes too large here: ${limit}`]);
});

it.each([
  ['it also uses a valid definition', '$OK=1\n$LOOP=${OK}${OK}${LOOP}\nrouter_id ${LOOP}\n'],
  ['it is used in the arguments of ~SEQ', '$LOOP=${LOOP}\n~SEQ(i, 1, ${LOOP}) a\n'],
  ['it has several lines', '$LOOP=\\\na\\\n$LOOP\n$LOOP\n'],
])('the error names the $NAME definition that refers to itself: %s', (_, text) => {
  expect(collectPreprocessorMessages(text)).toEqual(['KP020 ${LOOP} refers to itself']);
});

it('earlier includes do not raise the nesting limit for $NAME definitions', () => {
  const nested = `${generateRepeatedText(600, (level) => `$L${level}=\\\nx\\\n$L${level + 1}\\\nx\n`)}$L600=x\n$L0\n`;
  const messages = collectPreprocessorMessages('include *.inc\n'.concat(nested), {
    ...Object.fromEntries(Array.from({ length: 200 }, (_, index) => [`${index}.inc`, 'a\n'])),
  });
  expect(messages).toEqual([expect.stringContaining('more than 512 definitions and sequences are nested')]);
});

it('a chain of 40 includes is reported as too deep, not as an include loop', () => {
  const chain = Array.from({ length: 40 }, (_, index) => [`${index}.conf`, `include ${index + 1}.conf\n`]);
  expect(collectPreprocessorMessages('include 0.conf\n', Object.fromEntries(chain))).toEqual([
    'KP032 includes are nested too deeply here: 32 files are open already',
  ]);
});
