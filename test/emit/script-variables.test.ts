import { expect, it } from 'vitest';
import { scriptParts } from '../../templates/scripts/index.ts';

const namesIn = (text: string, pattern: RegExp) =>
  [...text.matchAll(pattern)].flatMap(([, words = '']) => words.match(/(?<=^| |')[A-Za-z_]\w*/g) ?? []);

/** `NAME=VALUE COMMAND` holds for that command alone. */
const forOneCommand = /(?<=\s)(?<!\blocal .*)(?:\w+=[^\s;('"]* )+(?=[a-z_]+(?:[\s;]|$))/g;
const assignment = /(?<=^|\s)([A-Za-z_]\w*)(?:\[.*?\])?\+?=/gm;
const input = /\b(?:read(?: -\w+(?: "[^"]*")?)+|mapfile -t|for(?= \w+ in )) ((?:(?!in )[\w'[\]]+ ?)+)/g;
const expansion = /(?:\$\{?[!#]?|\(\()([A-Za-z_]\w*)/g;

/** The variables that a part sets, and those that it reads; those that are local where they stand are left out. */
function variablesOf(part: string) {
  const code = part.replace(/^ *#.*/gm, '').replace(forOneCommand, '');
  const pieces = code.split(/^(\w+\(\) \{(?:.*; \}.*|[\s\S]*?^\})$)/m);
  const find = (...patterns: readonly RegExp[]) =>
    pieces.flatMap((piece) => {
      const locals = namesIn(piece, /\blocal (.*)/g);
      const names = patterns.flatMap((pattern) => namesIn(piece, pattern));
      return names.filter((name) => name !== '_' && !locals.includes(name));
    });
  return { sets: find(assignment, input), reads: find(expansion) };
}

const parts = Object.entries(scriptParts)
  .filter(([, text]) => !text.includes('END_OF_PYTHON'))
  .map(([name, text]) => ({ name, ...variablesOf(text) }));

const shared = [...new Set(parts.flatMap(({ reads }) => reads))]
  .filter((variable) => parts.filter(({ sets, reads }) => [...sets, ...reads].includes(variable)).length > 1)
  .map((variable) => ({
    variable,
    owners: parts.filter(({ sets }) => sets.includes(variable)).map(({ name }) => name),
  }))
  // The others are of the first page, of bash, or of awk.
  .filter(({ owners }) => owners.length > 0)
  // These two are of the first page as well. The part assumed-names only puts the real names into them.
  .filter(
    ({ variable, owners }) =>
      !(/^(?:nodes|CLUSTER_NAME)$/.test(variable) && owners.join() === 'assumed-names'),
  );

it('a variable that parts of the scripts share is set in one of them alone, except for the hooks', () => {
  expect(shared.filter(({ owners }) => owners.length > 1).map(({ variable }) => variable)).toEqual(['hooks']);
});

it('the parts share no more variables than they did: a new answer is a key of a table that is there', () => {
  expect(shared.length, shared.map(({ variable }) => variable).join(' ')).toBeLessThanOrEqual(38);
});
