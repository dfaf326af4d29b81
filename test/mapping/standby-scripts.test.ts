import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { renderMigrationScripts } from '../../src/emit/scripts/scripts.ts';
import { renderInstallFilesScript } from '../../src/emit/targets/install-files.ts';
import { applyLineEdits } from '../../src/keepalived/scripts/line-edits.ts';
import { translate } from '../../src/pipeline/run-stages.ts';
import type { TranslateOptions } from '../../src/plan/translate-options.ts';
import { simulate } from '../../src/verify/simulate.ts';
import { parseCompanion } from '../companion/companion-of.ts';
import { createMemoryTree } from '../memory-tree.ts';
import { buildNodeFiles, configuration, type Setup, trackScript } from '../obstacles/judged-nodes.ts';
import { toVerificationSubject } from '../verify/play.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';

const standby = '/usr/local/sbin/kp2pcm-standby --by=/opt/run.sh';
const usual = 'pidof nginx || systemctl stop keepalived';

function translatePair(setup: Setup, more: Record<string, string> = {}, options: TranslateOptions = {}) {
  const files = createMemoryTree({ ...buildNodeFiles({ ...trackScript('/opt/run.sh'), ...setup }), ...more });
  const nodes = ['lb1', 'lb2'].map((name) => ({
    name,
    named: true,
    path: name + configuration,
    absoluteIncludes: 'own-tree' as const,
  }));
  const { plan, ...translation } = translate({ nodes, files, options });
  if (!plan) throw new Error('no plan');
  const messages = translation.diagnostics.filter(({ code }) => /KP382|KP72[56]/.test(code));
  const codes = messages.map(({ code }) => code);
  return { ...translation, plan, messages, codes, copies: plan.keepalivedStops?.copies ?? [] };
}

const withSettings = (settings: string): Setup => ({
  before: `vrrp_script web {\nscript /opt/run.sh\n${settings}\n}\n`,
});

// The signs «…» mark what is replaced.
it.each([
  'curl -f localhost || «systemctl stop keepalived»',
  'if [ $(ps -ef | grep nginx | egrep -cv "grep|$$") -eq 0 ]; then «service keepalived stop»; fi',
  'sudo «/usr/bin/systemctl --no-block stop keepalived.service» >/dev/null 2>&1',
  '«/etc/init.d/keepalived stop» 2>/dev/null # pkill keepalived is too hard',
  '«/etc/rc.d/init.d/keepalived stop»',
  'killall -0 nginx || «killall -9 keepalived»',
  '«pkill -f "/usr/sbin/keepalived"»',
  '«kill -9 "$(cat /var/run/keepalived.pid)"»',
  '«kill -15 `pidof keepalived`»',
  "«ps -ef|grep keepalived|grep -v grep|awk '{print $2}'|xargs kill -9»",
  "«kill -9 $(ps -ef | grep keepalived | grep -v grep | awk '{print $2}')»",
  "bash -c 'date; «systemctl stop keepalived»'",
  'UNIT=keepalived; pidof nginx || «systemctl stop $UNIT»',
  'CTL=/bin/systemctl\n«$CTL stop keepalived»',
  'CMD="«systemctl stop keepalived»"\npidof nginx || $CMD',
  'leave() { «pkill keepalived»; }\nps ax | grep -v $0 | grep nginx || leave\nlogger -t $(basename $0) done',
  'source /etc/profile\necho "stop keepalived" >>/var/log/keepalived.log\n«systemctl stop keepalived»',
  'systemctl restart nginx; systemctl stop php; «systemctl stop keepalived»',
  'systemctl status nginx && exit\necho down | mail -s "$0 stops keepalived" root\n«systemctl stop keepalived»',
])('a standby replaces the stop in %j', (marked) => {
  const script = marked.replace(/[«»]/g, '');
  const { codes, messages, copies, plan } = translatePair({ script });
  expect(codes, messages[0]?.detail).toEqual(['KP725']);
  expect(applyLineEdits(`\n${script}`, copies[0]?.edits ?? [])).toBe(`\n${marked.replace(/«.*»/, standby)}`);
  expect(JSON.stringify(plan.resources)).toContain('"command":"/opt/run.sh.kp2pcm"');
  expect(plan.manualSteps.map(({ title }) => title)).toEqual(['Decide on fencing']);
});

it('a command that also stops a service still does so', () => {
  const { copies } = translatePair({ script: 'systemctl stop nginx keepalived' });
  expect(copies[0]?.edits[0]?.new).toBe(`{ ${standby}; systemctl stop nginx; }`);
});

it.each([
  ['ssh lb2 systemctl stop keepalived', 'another host'],
  ['systemctl disable --now keepalived', 'not a plain stop'],
  ['pidof keepalived && systemctl stop keepalived', 'first looks for the process'],
  ['case $(basename $0) in run.sh) pkill keepalived ;; esac', 'another name'],
  ['test -e $0.off || pkill keepalived', 'another name'],
  ['pkill "nginx|keepalived"', 'other things'],
])('%j keeps its warning, which says why', (script, reason) => {
  const { messages, plan } = translatePair({ script });
  expect(messages).toMatchObject([{ code: 'KP382', detail: expect.stringContaining(reason) }]);
  expect(plan.keepalivedStops).toBeUndefined();
});

it.each([
  ['user nobody', usual, 'KP726'],
  ['user nobody', 'sudo systemctl stop keepalived', 'KP382'],
  ['interval 2', `sleep 2; ${usual}`, 'KP726'],
  ['interval 2', `sleep 1\nsleep 1.5; ${usual}`, 'KP726'],
  ['interval 2\ntimeout 3', `sleep 2; ${usual}`, 'KP725'],
  ['interval 2', `pidof php || sleep 5; ${usual}`, 'KP725'],
  ['interval 2', `sleep 5 &\n${usual}`, 'KP725'],
])('with %j, the check %j gets %s', (settings, script, code) => {
  const { codes, copies, plan } = translatePair({ ...withSettings(settings), script });
  expect(codes).toEqual([code]);
  expect(copies.length).toBe(code === 'KP725' ? 2 : 0);
  expect(plan.keepalivedStops?.handled.length).toBe(code === 'KP382' ? undefined : 2);
});

it('the copy of a script sources the copy of the file with the stop', () => {
  const library = 'leave() { pkill keepalived; }\n';
  const { copies } = translatePair(
    { script: '. "$(dirname "$0")/lib"\npidof nginx || leave' },
    { 'lb1/opt/lib': library, 'lb2/opt/lib': library },
  );
  expect(copies.slice(0, 2)).toMatchObject([
    { path: '/opt/lib', edits: [{ old: 'pkill keepalived' }] },
    { path: '/opt/run.sh', edits: [{ line: 2, old: '/lib', new: '/lib.kp2pcm' }] },
  ]);
});

it('a node whose script has no stop gets an unchanged copy', () => {
  const { copies } = translatePair({ script: usual }, { 'lb2/opt/run.sh': '#!/bin/sh\npidof nginx\n' });
  expect(copies.map(({ node, edits }) => `${node} ${edits.length}`)).toEqual(['lb1 1', 'lb2 0']);
});

it.each([
  [trackScript(`/bin/sh -c '${usual}'`), "|| /usr/local/sbin/kp2pcm-standby --by=vrrp_script_w,e,b'"],
  [
    { lines: ['notify_fault "/bin/systemctl stop keepalived"'] },
    'kp2pcm-standby --by=notify_fault_of_V,I,_,1',
  ],
  [
    { lines: ['notify /opt/run.sh'], script: '[ $3 = FAULT ] && pkill keepalived' },
    '"notify":"/opt/run.sh.kp2pcm"',
  ],
])('a stop in keepalived.conf or in a notify script is replaced too: %j', (setup, parameter) => {
  expect(JSON.stringify(translatePair(setup).plan.resources)).toContain(parameter);
});

it.each([
  ['replicated data', { companion: parseCompanion('instances: {VI_1: {follows: db-clone}}\nfencing: none') }],
  [
    'only on the active node',
    { companion: parseCompanion('services: {app: {agent: "systemd:app", follows: VI_1}}') },
  ],
])('some plans get no copy, and the warning says "%s"', (reason, options) => {
  const { messages, copies } = translatePair({ script: usual }, {}, options);
  expect([messages[0]?.detail, copies]).toEqual([expect.stringContaining(reason), []]);
});

it.each([
  [usual, []],
  ['pidof nginx && curl -f localhost || systemctl stop keepalived', ['KP725']],
])('with a managed service, %j gets the messages %j', (script, codes) => {
  expect(translatePair({ script }, {}, { manageServices: true }).codes).toEqual(codes);
});

it('the first page shows the replaced command, and nothing else of its line', () => {
  const { plan } = translatePair({ script: 'mysqladmin -pSesame77 ping || pkill keepalived' });
  const text = renderMigrationScripts(plan, ['migrate.sh'])[0]?.text.replace(/ \\\n */g, ' ');
  expect(text).toContain(`copy_script on lb1 /opt/run.sh 2 'pkill keepalived' '${standby}'`);
  expect(text).not.toContain('Sesame77');
});

it('the simulation moves an instance that does not track the check, in both systems', () => {
  const { before, lines } = trackScript('/opt/run.sh', -2);
  const mail = renderVrrpInstance({ name: 'MAIL', id: 7, addresses: ['192.0.2.77/24'] });
  const subject = toVerificationSubject(translatePair({ script: usual, before: before + mail, lines }));
  if (!subject) throw new Error('no plan');
  for (const [node, other] of [
    ['lb1', 'lb2'],
    ['lb2', 'lb1'],
  ] as const) {
    const [, step] = simulate(subject, [{ kind: 'fails', node, object: { kind: 'script', name: 'web' } }]);
    const holders = step?.groups.flatMap(({ keepalived, pacemaker }) => [
      ...keepalived.nodes,
      ...pacemaker.nodes,
    ]);
    expect(holders).toEqual([other, other, other, other]);
  }
});

it('install-files.sh makes the copy although the line has moved, and fails if the command is gone', () => {
  const root = mkdtempSync(join(tmpdir(), 'kp2pcm-copies-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const input = renderInstallFilesScript(translatePair({ script: usual }).plan);
  const file = join(root, 'opt/run.sh');
  const install = (text: string): void => {
    writeFileSync(file, text, { mode: 0o700, encoding: 'latin1' });
    execFileSync('sh', ['-s', 'lb1'], { input, env: { ...process.env, DESTDIR: root }, stdio: 'pipe' });
  };
  mkdirSync(join(root, 'opt'));
  const head = `#!/bin/sh\n# \xb2\xe2 ${usual}\n`;
  install(head + usual);
  expect(readFileSync(`${file}.kp2pcm`, 'latin1')).toBe(`${head}pidof nginx || ${standby}\n`);
  expect(statSync(`${file}.kp2pcm`).mode & 0o777).toBe(0o700);
  expect(() => install(head)).toThrow('lacks the command');
});
