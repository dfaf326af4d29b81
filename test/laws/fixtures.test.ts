import { describe, expect, it } from 'vitest';
import type { TranslateInput } from '../../src/pipeline/input-and-result.ts';
import { translate } from '../../src/pipeline/run-stages.ts';
import { expectAllInvariantsHold } from './laws.ts';
import {
  fixtureSubjects,
  getCachedTranslation,
  type Subject,
  toNamedTestCases,
  transformFileTexts,
} from './subjects.ts';
import { omitLocationsFromPlan } from './without-places.ts';

it.each(toNamedTestCases(fixtureSubjects))(
  'the translation of the fixture %s satisfies all invariants',
  (_name, subject) => expectAllInvariantsHold(subject, getCachedTranslation(subject)),
);

/**
 * True if a line ends in a backslash, ignoring a comment. The line may continue on the next line, so nothing may be
 * inserted between the two.
 */
const endsWithLineContinuation = (line: string) => /\\\s*(?:[#!].*)?$/.test(line);

/**
 * Changes the layout of a configuration without changing its meaning. It adds indentation, trailing whitespace,
 * carriage returns, comments and empty lines.
 */
function addCommentsAndWhitespace(text: string): string {
  // In a shell script, these changes do alter the meaning.
  if (text.startsWith('#!/')) return text;
  const lines = text.split('\n');
  return lines
    .map((line, index) => {
      if (line.length > 900) return line;
      if (endsWithLineContinuation(line) || endsWithLineContinuation(lines[index - 1] ?? ''))
        return `\t  ${line.replace(/\r$/, '')}\r`;
      return `# { "comment } auth_pass\n! another\n\n \t\n\t  ${line} \t\r`;
    })
    .join('\n');
}

/**
 * Moves the content of each node's keepalived.conf into a second file, and leaves only an `include` of that file.
 */
function moveContentToIncludedFile({ nodes, files, options }: TranslateInput): TranslateInput {
  const originalPaths = new Map(nodes.map(({ path }) => [`${path}.whole`, path]));
  return {
    nodes,
    options,
    files: {
      match: (pattern) => files.match(pattern),
      read(path) {
        const text = `include ${path.split('/').at(-1)}.whole\n`;
        if (originalPaths.has(`${path}.whole`)) return { kind: 'text', text };
        return files.read(originalPaths.get(path) ?? path);
      },
    },
  };
}

/**
 * True if a node's file starts with a byte order mark. Keepalived reads the mark as part of the first word, so
 * inserting text before that word would change the meaning of the file.
 */
const hasByteOrderMark = ({ input }: Subject) =>
  input.nodes.some(({ path }) => {
    const content = input.files.read(path);
    return content.kind === 'text' && content.text.startsWith('\uFEFF');
  });

describe('adding comments and whitespace, and moving the text into an included file', () => {
  it.each(toNamedTestCases(fixtureSubjects.filter((subject) => !hasByteOrderMark(subject))))(
    'changes only the source locations in the plan of %s',
    (_name, subject) => {
      const { plan } = getCachedTranslation(subject);
      const other = translate(
        moveContentToIncludedFile(transformFileTexts(subject.input, addCommentsAndWhitespace)),
      ).plan;
      expect(other && omitLocationsFromPlan(other)).toEqual(plan && omitLocationsFromPlan(plan));
    },
  );
});
