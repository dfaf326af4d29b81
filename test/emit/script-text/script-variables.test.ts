import { expect, it } from 'vitest';
import { scriptParts } from '../../../templates/scripts/index.ts';

const findVariableNames = (text: string, pattern: RegExp) =>
  [...text.matchAll(pattern)].flatMap(([, words = '']) => words.match(/(?<=^| |')[A-Za-z_]\w*/g) ?? []);

/** Matches the `NAME=VALUE` in `NAME=VALUE COMMAND`. Such an assignment applies only to that one command. */
const singleCommandAssignment = /(?<=\s)(?<!\blocal .*)(?:\w+=[^\s;('"]* )+(?=[a-z_]+(?:[\s;]|$))/g;
const assignment = /(?<=^|\s)([A-Za-z_]\w*)(?:\[.*?\])?\+?=/gm;
const input = /\b(?:read(?: -\w+(?: "[^"]*")?)+|mapfile -t|for(?= \w+ in )) ((?:(?!in )[\w'[\]]+ ?)+)/g;
/** An escaped dollar sign is text for another script. */
const expansion = /(?:(?<!\\)\$\{?[!#]?|\(\()([A-Za-z_]\w*)/g;

/** Lists the global shell variables that a script part sets and reads. Local variables are left out. */
function listGlobalVariables(part: string) {
  const code = part.replace(/^ *#.*/gm, '').replace(singleCommandAssignment, '');
  const pieces = code.split(/^(\w+\(\) \{(?:.*; \}.*|[\s\S]*?^\})$)/m);
  const findNonLocalNames = (...patterns: readonly RegExp[]) =>
    pieces.flatMap((piece) => {
      const locals = findVariableNames(piece, /\blocal (.*)/g);
      const names = patterns.flatMap((pattern) => findVariableNames(piece, pattern));
      return names.filter((name) => name !== '_' && !locals.includes(name));
    });
  return { sets: findNonLocalNames(assignment, input), reads: findNonLocalNames(expansion) };
}

const parts = Object.entries(scriptParts)
  .filter(([, text]) => !text.includes('END_OF_PYTHON'))
  .map(([name, text]) => ({ name, ...listGlobalVariables(text) }));

const sharedVariables = [...new Set(parts.flatMap(({ reads }) => reads))]
  .filter((variable) => parts.filter(({ sets, reads }) => [...sets, ...reads].includes(variable)).length > 1)
  .map((variable) => ({
    variable,
    owners: parts.filter(({ sets }) => sets.includes(variable)).map(({ name }) => name),
  }))
  // Skip the variables that no script part sets. They belong to the plan-specific top of the script, to bash or to awk.
  .filter(({ owners }) => owners.length > 0)
  // Skip two local arrays of functions in replication.sh, which the functions that they call fill in.
  .filter(({ variable }) => !/^(?:setting|actual)$/.test(variable))
  // Skip `nodes` and `CLUSTER_NAME`, which the plan-specific top of the script defines. The script part assumed-names
  // only replaces their values with the real names.
  .filter(
    ({ variable, owners }) =>
      !(/^(?:nodes|CLUSTER_NAME)$/.test(variable) && owners.join() === 'assumed-names'),
  );

it('a global shell variable that several script parts use is set in only one of them', () => {
  expect(sharedVariables.filter(({ owners }) => owners.length > 1).map(({ variable }) => variable)).toEqual(
    [],
  );
});
