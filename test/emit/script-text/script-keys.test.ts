// Most reads of an associative array have a default, so bash does not notice a misspelt key. These tests do.
import { expect, it } from 'vitest';
import { scriptParts } from '../../../templates/scripts/index.ts';

const findAll = (text: string, pattern: RegExp): string[] =>
  [...text.matchAll(pattern)].map((match) => match[1] ?? '');

const allCode = Object.values(scriptParts)
  .filter((text) => !text.includes('END_OF_PYTHON'))
  .join('\n')
  .replace(/(?:^| )# .*/gm, '');

/** script-wiring.test.ts checks the hooks. The keys of the others are parameters of agents, and addresses. */
const uncheckedArrays = ['hooks', 'parameter_of', 'dropped_now'];

/** derive_plan_from_commands and collect_node_facts pass the first two keys on. parse_options handles --help itself. */
const keysWithoutRead = ['planned[avoids]', 'facts[address-of]', 'option[help]'];

/** Loops fill these arrays. The pattern finds the kinds of keys in the function that selects or prints them. */
const sourcesOfKeys: readonly (readonly [array: string, source: string, kinds: RegExp])[] = [
  ['plan', 'derive_plan_from_commands', /'([\w-]+) '\*(?=.* plan\[)/g],
  ['live', 'print_live_configuration', /print "([\w-]+)/g],
  ['pacemaker', 'node_print_cluster_status', /print "([\w-]+)/g],
  ['facts', 'node_print_facts', /(?:print "|echo '|s\/\^\w*\/|[=,](?=\w+State))([\w-]+)/g],
];

/** Returns the kind of a key, which is its first word without a variable. `"score $group $node"` has the kind `score`. */
function findKindOfKey(key: string): string | undefined {
  return key.split(/[" ]/).find((word) => /^[\w-]+$/.test(word));
}

/** Replaces each `${…}` with `$x`, so that the next `]` is the end of the key. */
function flattenExpansions(text: string): string {
  const flatter = text.replace(/\$\{[^{}]*\}/g, '$x');
  return flatter === text ? text : flattenExpansions(flatter);
}

/** Lists the kinds of keys that the code sets and reads in its global arrays, as `ARRAY[KIND]`. */
function listKeys(code: string): { readonly set: Set<string>; readonly read: Set<string> } {
  const keys = { set: new Set<string>(), read: new Set<string>() };
  const declarations = findAll(code, /^declare -A((?: \w+=\([^)]*\))+)/gm).join('');
  for (const [, array = '', initial = ''] of declarations.matchAll(/(\w+)=\(([^)]*)\)/g)) {
    if (uncheckedArrays.includes(array)) continue;
    for (const kind of findAll(initial, /\[([\w-]+)\]=/g)) keys.set.add(`${array}[${kind}]`);
    for (const rest of findAll(code, new RegExp(`\\b${array}\\[(?=(.*))`, 'g'))) {
      const [, key = '', assignment] = /^(.*?)\](\+?=)?/.exec(flattenExpansions(rest)) ?? [];
      const kind = findKindOfKey(key);
      if (kind) keys[assignment ? 'set' : 'read'].add(`${array}[${kind}]`);
    }
  }
  for (const kind of findAll(code, /\bprint_live_value "?([\w-]+)/g)) keys.read.add(`live[${kind}]`);
  // parse_options accepts the options that the help text lists.
  for (const kind of findAll(code, /(?:^|['"]) {2}--([\w-]+)/gm)) keys.set.add(`option[${kind}]`);
  for (const [array, source, pattern] of sourcesOfKeys) {
    const [body = ''] = findAll(code, new RegExp(`^${source}\\(\\) \\{([^]*?)^\\}`, 'gm'));
    for (const kind of findAll(body, pattern)) keys.set.add(`${array}[${kind}]`);
  }
  return keys;
}

function listUnmatchedKeys(code: string): string[] {
  const { set, read } = listKeys(code);
  return [
    ...[...read].filter((key) => !set.has(key)).map((key) => `${key} is never set`),
    ...[...set]
      .filter((key) => !read.has(key) && !keysWithoutRead.includes(key))
      .map((key) => `${key} is never read`),
  ];
}

it('the script parts set each kind of key that they read, and read each kind that they set', () => {
  expect(listUnmatchedKeys(allCode)).toEqual([]);
});

it.each([
  ['{plan["follows ', '{plan["folows ', 'plan[folows] is never set'],
  [' planned["create ', ' planned["crate ', 'planned[crate] is never read'],
  [' ActiveState"]', ' Activestate"]', 'facts[Activestate] is never set'],
  ['print "quorum\\t', 'print "quorate\\t', 'pacemaker[quorum] is never set'],
])('a change from %s to %s in one place is noticed', (right, wrong, complaint) => {
  expect(listUnmatchedKeys(allCode.replace(right, wrong))).toContain(complaint);
});
