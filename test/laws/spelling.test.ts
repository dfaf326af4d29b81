import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { printConfiguration } from '../../grammar/print.ts';
import { configurations } from './configurations.ts';
import { parseToComparableAst, toComparableAst } from './reading-of.ts';

// These tests write the same configuration in different ways, and check that the parser's result stays the same.

/** Generates a random configuration, both as printed lines and as the syntax tree that parsing them must give. */
const printedConfigurations = configurations.map((ast) => ({
  meaning: toComparableAst(ast),
  lines: printConfiguration(ast).split('\n').slice(0, -1),
}));

const joinLines = (lines: readonly string[]) => lines.map((line) => `${line}\n`).join('');
const hasUnclosedQuote = (line: string) => (line.match(/"/g) ?? []).length % 2 === 1;
/**
 * True if the line contains a backslash. The tests do not reformat such lines, because a backslash can escape a quote
 * or continue the line.
 */
const hasBackslash = (line: string) => line.includes('\\');

const endlessValues = <Value>(values: fc.Arbitrary<Value>) => fc.iterator(values, { minLength: Infinity });

describe('the parsed configuration stays the same', () => {
  const comment = fc.constantFrom('# a', '! } {', '#', '! auth_pass "x', '# include y', '#\\# \\!');
  const blank = fc.constantFrom('', ' ', '\t', ' \t ', '\r');
  const changes = endlessValues(
    fc.record({
      before: fc.array(fc.oneof(comment, blank), { maxLength: 2 }),
      indent: blank.filter((text) => text !== '\r'),
      trailing: fc.oneof(
        blank,
        comment.map((text) => ` ${text}`),
        fc.constant('\r'),
      ),
    }),
  );

  it('when comments, blank lines, indentation, trailing spaces and carriage returns are added', async () => {
    await fc.assert(
      fc.property(printedConfigurations, changes, ({ meaning, lines }, stream) => {
        const reformatted = lines.flatMap((line) => {
          const { before, indent, trailing } = stream.next().value;
          const fits = !hasBackslash(line) && !hasUnclosedQuote(line);
          return [...before, `${indent}${line}${fits ? trailing : ''}`];
        });
        expect(parseToComparableAst(joinLines(reformatted))).toEqual(meaning);
      }),
      { numRuns: 200 },
    );
  });

  it('when the whitespace around braces changes', async () => {
    const gaps = endlessValues(fc.constantFrom('', ' ', '\n'));
    await fc.assert(
      fc.property(printedConfigurations, gaps, ({ meaning, lines }, stream) => {
        fc.pre(!lines.some((line) => hasUnclosedQuote(line) || hasBackslash(line) || line.endsWith('$')));
        const nextWhitespace = () => stream.next().value;
        const reformatted = joinLines(lines).replace(
          / \{\n|(?<=\n) *\}\n/g,
          (brace) => nextWhitespace() + brace.trim() + nextWhitespace(),
        );
        expect(parseToComparableAst(reformatted)).toEqual(meaning);
      }),
      { numRuns: 200 },
    );
  });

  it('when any lines are moved into included files, even from inside a block', async () => {
    await fc.assert(
      fc.property(printedConfigurations, fc.array(fc.nat(), { maxLength: 6 }), ({ meaning, lines }, cuts) => {
        const places = cuts.map((cut) => cut % (lines.length + 1)).sort((a, b) => a - b);
        const others: Record<string, string> = {};
        const main: string[] = [];
        let from = 0;
        for (const [index, place] of [...places, lines.length].entries()) {
          const piece = lines.slice(from, place);
          // Keep every second piece in the main file, and move the others to included files. Half of those files are
          // included indirectly, through one more file, to test nested includes.
          if (index % 2 === 0) main.push(...piece);
          else {
            others[`piece${index}.conf`] = joinLines(piece);
            others[`way${index}.conf`] = `include piece${index}.conf\n`;
            main.push(`include ${index % 4 === 1 ? 'way' : 'piece'}${index}.conf`);
          }
          from = place;
        }
        expect(parseToComparableAst(joinLines(main), others)).toEqual(meaning);
      }),
      { numRuns: 200 },
    );
  });
});

describe('a parameter definition', () => {
  it('that replaces a word, as $NAME or ${NAME}, parses like the word itself', async () => {
    await fc.assert(
      fc.property(
        printedConfigurations,
        fc.array(fc.nat(), { minLength: 1, maxLength: 5 }),
        ({ meaning, lines }, picks) => {
          const definitions: string[] = [];
          const changed = [...lines];
          for (const [index, pick] of picks.entries()) {
            const at = pick % Math.max(1, changed.length);
            const line = changed[at] ?? '';
            // Pick a whole word to replace with a `$NAME` parameter. Skip words with characters that are special to the
            // preprocessor, such as quotes or `$`.
            const words = [...line.matchAll(/(?<=^|[ \t])[\w.:/-]+(?=[ \t]|$)/g)];
            const [word] = words.slice(pick % Math.max(1, words.length));
            if (!word) continue;
            const braces = pick % 2 === 0;
            const use = braces ? `\${D${index}}` : `$D${index}`;
            definitions.push(`$D${index}=${word[0]}`);
            changed[at] = line.slice(0, word.index) + use + line.slice(word.index + word[0].length);
          }
          expect(parseToComparableAst(joinLines([...definitions, ...changed]))).toEqual(meaning);
        },
      ),
      { numRuns: 200 },
    );
  });

  it('of several lines parses like those lines, even if they contain braces', async () => {
    await fc.assert(
      fc.property(
        printedConfigurations,
        fc.nat(),
        fc.integer({ min: 2, max: 8 }),
        ({ meaning, lines }, from, count) => {
          const start = from % Math.max(1, lines.length);
          const body = lines.slice(start, start + count);
          if (body.length < 2 || body.some((line) => hasUnclosedQuote(line) || hasBackslash(line))) return;
          const defined = body.map((line, index) => (index < body.length - 1 ? `${line} \\` : line));
          const text = [
            '$LINES= \\',
            ...defined,
            ...lines.slice(0, start),
            '$LINES',
            ...lines.slice(start + count),
          ];
          expect(parseToComparableAst(joinLines(text))).toEqual(meaning);
        },
      ),
      { numRuns: 200 },
    );
  });
});

describe('a preprocessor loop', () => {
  const step = fc.integer({ min: -3, max: 3 }).filter((value) => value !== 0);
  const line = fc.constantFrom(
    'priority $i',
    'vrrp_instance V$i {',
    '10.0.${i}.${i}/24 dev eth$i',
    '}',
    'x ${i}${i}',
  );

  it('with ~SEQ parses like its expanded lines', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: -20, max: 20 }), step, fc.nat(12), line, (start, by, rounds, text) => {
        const values = Array.from({ length: rounds + 1 }, (_, round) => start + by * round);
        const last = start + by * rounds;
        const out = values.map((value) => text.replaceAll(/\$i\b|\$\{i\}/g, String(value)));
        expect(parseToComparableAst(`~SEQ(i, ${start}, ${by}, ${last}) ${text}\n`)).toEqual(
          parseToComparableAst(joinLines(out)),
        );
      }),
    );
  });

  it('with ~LST parses like its expanded lines', async () => {
    const values = fc.array(
      fc.tuple(fc.stringMatching(/^[a-z0-9.]{1,8}$/), fc.stringMatching(/^[a-z0-9.]{1,8}$/)),
      {
        minLength: 1,
        maxLength: 6,
      },
    );
    await fc.assert(
      fc.property(values, (pairs) => {
        const list = pairs.map(([a, b]) => `{${a}, ${b}}`).join(', ');
        const out = pairs.map(([a, b]) => `virtual_server ${a} ${b}`);
        expect(parseToComparableAst(`~LST({a, b}, ${list}) virtual_server $a $b\n`)).toEqual(
          parseToComparableAst(joinLines(out)),
        );
      }),
    );
  });
});
