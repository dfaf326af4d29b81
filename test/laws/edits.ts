import * as fc from 'fast-check';
import { hostileWords } from './configurations.ts';

/** One random change to a text, for fuzzing. Its position is a fraction of the text's length, from 0 to 1. */
export interface Edit {
  readonly kind:
    | 'lose line'
    | 'double line'
    | 'swap lines'
    | 'join lines'
    | 'lose'
    | 'double'
    | 'insert'
    | 'flip';
  readonly at: number;
  readonly length: number;
  readonly inserted: string;
}

const fragments = fc.constantFrom(
  '{',
  '}',
  '"',
  '#',
  '!',
  '\\',
  '\n',
  '\r',
  '\t',
  '\f',
  '\0',
  '\u00a0',
  '$',
  '@',
  '~',
  '{\n',
  '}\n',
  ' {}',
  '\\\n',
  '\n}\n',
  '\ninclude extra.conf\n',
  '\ninclude *.conf\n',
  '\n$X=1\n',
  ' $X ',
  '${X}',
  '${_RANDOM}',
  '${_HASH}',
  '${_BANG}',
  '\n$X=$X $X\n',
  '\n$Y=a\\\nb\\\nc\n',
  '\n$Y\n',
  '\n~SEQ(i, 1, 3) ${i}\n',
  '\n~LST({a,b}, {1,2}, {3,4}) $a $b\n',
  '\n@lb1 ',
  '\n@^lb1 ',
  '-1',
  '0',
  '255',
  '256',
  '4294967296',
  ' weight ',
  ' dev ',
  '\nvrrp_instance V {\n',
  '\ngroup {\n',
);

const edit: fc.Arbitrary<Edit> = fc.record({
  kind: fc.constantFrom(
    'lose line',
    'double line',
    'swap lines',
    'join lines',
    'lose',
    'double',
    'insert',
    'insert',
    'flip',
  ),
  at: fc.double({ min: 0, max: 1, noNaN: true, maxExcluded: true }),
  length: fc.oneof(
    { weight: 4, arbitrary: fc.integer({ min: 1, max: 4 }) },
    fc.integer({ min: 5, max: 200 }),
  ),
  inserted: fc.oneof({ weight: 3, arbitrary: fragments }, hostileWords),
});

/** Generates a list of one to five random changes to a text, which are applied in order. */
export const edits: fc.Arbitrary<readonly Edit[]> = fc.array(edit, { minLength: 1, maxLength: 5 });

export function applyEdits(text: string, list: readonly Edit[]): string {
  return list.reduce(applyEdit, text);
}

function applyEdit(text: string, { kind, at, length, inserted }: Edit): string {
  const position = Math.floor(at * text.length);
  const end = position + length;
  if (kind === 'lose') return text.slice(0, position) + text.slice(end);
  if (kind === 'double') return text.slice(0, end) + text.slice(position);
  if (kind === 'insert') return text.slice(0, position) + inserted + text.slice(position);
  if (kind === 'flip') {
    const flipped = String.fromCharCode((text.charCodeAt(position) || 0) ^ (1 << (length % 8)));
    return text.slice(0, position) + flipped + text.slice(position + 1);
  }
  const lines = text.split('\n');
  const index = Math.floor(at * lines.length);
  const [line = '', next = ''] = lines.slice(index);
  if (kind === 'lose line') lines.splice(index, 1);
  else if (kind === 'double line') lines.splice(index, 0, line);
  else if (kind === 'swap lines') lines.splice(index, 2, next, line);
  else lines.splice(index, 2, `${line} ${next}`);
  return lines.join('\n');
}
