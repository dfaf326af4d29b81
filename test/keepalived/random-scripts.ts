import * as fc from 'fast-check';

/** The stub programs. `yes…` succeeds, `no…` fails, and `maybe` does either, depending on the run. */
export const stubNames = ['yes1', 'yes2', 'no1', 'maybe'] as const;

const pick = (...texts: string[]) => fc.constantFrom(...texts);

/** Replaces each `§` in one of the templates with a text from the arbitrary at the same position. */
const fill = (templates: readonly string[], ...parts: fc.Arbitrary<string>[]) =>
  fc
    .tuple(pick(...templates), ...parts)
    .map(([template, ...texts]) => template.replace(/§/g, () => texts.shift() ?? ''));

const variable = pick('a', 'b');

const plainWord = pick(
  ...[
    'x',
    'y',
    'MASTER',
    "''",
    '"x y"',
    '"n #1; z"',
    'x\\ y',
    '$a',
    '"$a"',
    '$b',
    '"${b}z"',
    '$1',
    '"$3"',
    '$4',
  ],
  ...[
    '"$@"',
    '$*',
    '"$*"',
    '$#',
    '$?',
    '${a:-y}',
    '"${b:=x}"',
    '${a:+"x y"}',
    '${3,,}',
    '${a%x}',
    '${3#M*S}',
  ],
  ...['"${list[@]}"', '"${@:2}"', '$((b = 1))', '{x,y}', '$(echo x $a)', '"$(dirname /x/y)"', '${a-x}'],
);

/** Generates scripts that use only built-ins and the stub programs, and that write only to the working directory. */
function createScripts(functions: readonly string[], files: readonly string[]) {
  return fc.letrec<{ word: string; simple: string; command: string; list: string }>((tie) => {
    const [word, simple, command, list] = [tie('word'), tie('simple'), tie('command'), tie('list')];
    const depth = { depthIdentifier: 'script', maxDepth: 4 };
    const words = fc.array(word, { maxLength: 2 }).map((some) => some.join(' '));
    const pattern = pick('x', 'MASTER', 'M*', '[BM]A*', '"M*"', 'x|y', '$a', '"$b"', "''", '?', '*');
    return {
      word: fc.oneof(
        depth,
        { arbitrary: plainWord, weight: 8 },
        fill(['$( § )', '"$( § )"', '${a:-$( § )}'], simple),
      ),
      simple: fc.oneof(
        { arbitrary: fill(['§ §'], pick(...stubNames, 'maybe', ...functions), words), weight: 6 },
        { arbitrary: fill(['§=§', '§=§', '§+=§', 'local §=§', 'export §=§'], variable, word), weight: 4 },
        fill(['[ § = § ]', 'test § != §', '[ -n § ]', '[ ! § = § ]', '[ § -eq 0 ]'], word, word),
        fill(
          ['[[ § == § ]]', '[[ § != § && -z $a ]]', '[[ -n $b || § == § ]]'],
          word,
          pick('x', 'M*', '"M*"', '$a'),
        ),
        fill(['yes1 § >out', 'yes2 § >missing/out', 'read -r a <<<§', 'a=§ yes1 $a', 'command yes2 §'], word),
        fill(['list=(§)', 'set -- §', ...files.map((file) => `${file} §`)], words),
        pick(
          'exit',
          'exit 0',
          'exit 1',
          'return',
          'return 1',
          'shift',
          'true',
          'false',
          'unset a',
          'set -e',
          'local a',
        ),
        pick(
          "eval 'a=y; yes2 $b'",
          "trap 'yes1 end $a' EXIT",
          "trap 'yes2 error $a' ERR",
          'IFS=:',
          'exec yes1 last',
        ),
      ),
      command: fc.oneof(
        depth,
        { arbitrary: simple, weight: 5 },
        {
          arbitrary: fill(['§ && §', '§ || §', '{ §; } | { §; }', '! { §; } && §'], command, command),
          weight: 2,
        },
        fill(
          ['if §; then §; fi', 'if §; then §; else §; fi', 'if §; then §; elif maybe; then §; fi'],
          simple,
          list,
          list,
        ),
        fill(
          [';;', ';&', ';;&'].map((end) => `case § in §) §${end} §) §;; esac`),
          word,
          pattern,
          list,
          pattern,
          list,
        ),
        fill(['for a in §; do §; done', 'for b in §; do §; maybe && break; a=$b; done'], words, list),
        fill(
          [
            'while maybe; do §; done',
            'until maybe; do §; maybe || continue; b=x$b; done',
            'for ((i = 0; i < 2; i++)); do §; done',
            '( § )',
            '{ §; } >>out',
            '{ { §; } & wait; }',
          ],
          list,
        ),
      ),
      list: fc.array(command, { minLength: 1, maxLength: 3 }).map((some) => some.join('\n')),
    };
  }).list;
}

/** Generates a script with two functions, and a second file that the script may source or call. */
export function createRandomScripts(otherPath: string) {
  const inner = createScripts([], []);
  const outer = createScripts(['f', 'g'], [`. ${otherPath}`, `bash ${otherPath}`]);
  const start = pick('', 'a=x b=y', 'a= b="x y"', 'a=$3 b=MASTER; list=(x "y z")');
  return fc.record({
    main: fill(
      ['§\nf() { §\n}\ng() { §\n}\n§\n§\nyes1 "$a" $b\n'],
      start,
      inner,
      createScripts(['f'], []),
      outer,
      outer,
    ),
    other: inner,
  });
}
