import { describe, expect, it } from 'vitest';
import { translate } from '../../src/translate.ts';
import type { TranslateInput } from '../../src/translation.ts';
import { expectLawful } from './laws.ts';
import { fixtureSubjects, named, type Subject, translationOf, withTexts } from './subjects.ts';
import { withoutPlaces } from './without-places.ts';

it.each(named(fixtureSubjects))('keeps all laws: %s', (_name, subject) =>
  expectLawful(subject, translationOf(subject)),
);

/**
 * True if a line ends in a backslash, ignoring a comment. The line may continue on the next line, so nothing may be
 * inserted between the two.
 */
const goesOn = (line: string) => /\\\s*(?:[#!].*)?$/.test(line);

/**
 * Changes the layout of a configuration without changing its meaning. It adds indentation, trailing whitespace,
 * carriage returns, comments and empty lines.
 */
function relaid(text: string): string {
  const lines = text.split('\n');
  return lines
    .map((line, index) => {
      if (line.length > 900) return line;
      if (goesOn(line) || goesOn(lines[index - 1] ?? '')) return `\t  ${line.replace(/\r$/, '')}\r`;
      return `# { "comment } auth_pass\n! another\n\n \t\n\t  ${line} \t\r`;
    })
    .join('\n');
}

/**
 * Moves the content of each node's keepalived.conf into a second file, and leaves only an `include` of that file. The
 * included file is marked as Latin-1 instead of UTF-8.
 */
function includedWhole({ nodes, files, options }: TranslateInput): TranslateInput {
  const whole = new Map(nodes.map(({ path }) => [`${path}.whole`, path]));
  return {
    nodes,
    options,
    files: {
      match: (pattern) => files.match(pattern),
      read(path) {
        const text = `include ${path.split('/').at(-1)}.whole\n`;
        if (whole.has(`${path}.whole`)) return { kind: 'text', text, encoding: 'utf-8' };
        const content = files.read(whole.get(path) ?? path);
        return content.kind === 'text' ? { ...content, encoding: 'latin1' } : content;
      },
    },
  };
}

/**
 * True if a node's file starts with a byte order mark. Keepalived reads the mark as part of the first word, so
 * inserting text before that word would change the meaning of the file.
 */
const hasMark = ({ input }: Subject) =>
  input.nodes.some(({ path }) => {
    const content = input.files.read(path);
    return content.kind === 'text' && content.text.startsWith('\uFEFF');
  });

describe('other layout, another encoding, and an include of the whole text', () => {
  it.each(named(fixtureSubjects.filter((subject) => !hasMark(subject))))(
    'change nothing but places: %s',
    (_name, subject) => {
      const { plan } = translationOf(subject);
      const other = translate(includedWhole(withTexts(subject.input, relaid))).plan;
      expect(other && withoutPlaces(other)).toEqual(plan && withoutPlaces(plan));
    },
  );
});
