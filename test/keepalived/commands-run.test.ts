import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { unknownText } from '../../src/keepalived/scripts/script-run.ts';
import { readScriptText } from './read-script.ts';

const scripts = {
  'case, with a default': `STATE=$3
case "$STATE" in
  MASTER) systemctl start web ;;
  BACKUP | FAULT)
    systemctl stop web
    ;;
  *) systemctl status web ;;
esac`,
  'if, elif and else': `UNIT="web"
if [ "$3" = "MASTER" ]; then systemctl start $UNIT
elif [[ $3 == BACKUP ]]
then
  systemctl stop \${UNIT}
else systemctl kill $UNIT; fi`,
  'an early exit': `[ "$3" != MASTER ] || { systemctl start web; exit 0; }
systemctl stop web`,
  'functions, defined in any order': `up() {
  systemctl start web
}
function down {
  systemctl stop "$1"
}
[ $3 = MASTER ] && up
test $3 = BACKUP && down web`,
  'conversion to lower case, and nested branches': `state=$3
case \${state,,} in
  master|backup) if [ $state = MASTER ]; then systemctl start web; else systemctl stop web; fi;;
  f*) # systemctl stop db
    systemctl stop \\
      web;;
esac; systemctl status web`,
};

it.each(Object.entries(scripts))(
  'the script reader finds exactly the systemctl calls that bash runs in each state: %s',
  (_, script) => {
    const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-lines-'));
    try {
      const file = join(folder, 'notify.sh');
      writeFileSync(file, `systemctl() { echo "systemctl $*"; }\n${script}\n`);
      for (const state of ['MASTER', 'BACKUP', 'FAULT']) {
        const words = ['INSTANCE', 'VI_1', state, '100'];
        const output = execFileSync('bash', ['-c', '. "$0" "$@"; true', file, ...words], {
          encoding: 'utf8',
        });
        const found = readScriptText(script, words).commands.flatMap(({ words: command, isCertain }) =>
          command[0] === 'systemctl' ? [`${isCertain ? '' : 'may: '}${command.join(' ')}`] : [],
        );
        expect([state, ...found]).toEqual([state, ...(output.match(/.+/g) ?? [])]);
      }
    } finally {
      rmSync(folder, { recursive: true });
    }
  },
);

it('the script reader takes braces literally in an assignment, but not behind export, where bash expands them', () => {
  const { commands } = readScriptText('a={x,y}; export b={x,y}; systemctl "$a" "$b"', []);
  expect(commands.at(-1).words).toEqual(['systemctl', '{x,y}', unknownText]);
});

it('the script reader knows that the value of a local variable can assign the outer one', () => {
  const read = (value) =>
    readScriptText(`b=web; f() { local b=${value}; }; f; systemctl "$b"`).commands.at(-1);
  expect(read('$((b = 1))').words).toEqual(['systemctl', unknownText]);
  expect(read('$((1))').words).toEqual(['systemctl', 'web']);
});

it.each(['systemctl "$(echo x $UNKNOWN)"', 'set -- x $UNKNOWN; systemctl "$*"'])(
  'the script reader expects no space in front of an argument that may be missing: %s',
  (script) => {
    expect(readScriptText(script, []).commands.at(-1).words).toEqual(['systemctl', `x${unknownText}`]);
  },
);
