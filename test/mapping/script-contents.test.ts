import { readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { describe, expect, it } from 'vitest';
import { renderReportAndRunbook } from '../../src/emit/report/report.ts';
import { listRequirementsAsShellCommands } from '../../src/emit/scripts/needs.ts';
import { initCompanion, translate } from '../../src/pipeline/run-stages.ts';
import { parseCompanion } from '../companion/companion-of.ts';
import { createMemoryTree } from '../memory-tree.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';

type Files = Readonly<Record<string, string>>;

/** Builds a pair whose nodes have the same files in /etc/keepalived. */
function buildPair(lines: string, files: Files, before = '', yaml?: string) {
  const names = ['n1', 'n2'];
  const entries = names.flatMap((node, index) =>
    Object.entries({
      'keepalived.conf': before + renderVrrpInstance({ priority: 150 - 50 * index, lines: [lines] }),
      ...files,
    }).map(([name, text]) => [posix.join(node, 'etc/keepalived', name), text]),
  );
  const nodes = names.map((name) => ({
    ...{ name, named: true, path: `${name}/etc/keepalived/keepalived.conf` },
    absoluteIncludes: 'own-tree' as const,
  }));
  const options = { agents: 'standard' as const, ...(yaml && { companion: parseCompanion(yaml) }) };
  return { nodes, files: createMemoryTree(Object.fromEntries(entries)), options };
}

function translatePair(...pair: Parameters<typeof buildPair>) {
  const { plan, diagnostics, elections = [] } = translate(buildPair(...pair));
  if (!plan) throw new Error(JSON.stringify(diagnostics));
  const find = (code: string) => diagnostics.find((diagnostic) => diagnostic.code === code);
  return { plan, elections, find, keepsScript: JSON.stringify(plan.resources).includes('notify.sh') };
}

const notify = 'notify /etc/keepalived/notify.sh';
const track = 'track_script {\nchk\n}';
const check = (more = '') => `vrrp_script chk {\nscript /etc/keepalived/check.sh\n${more}\n}\n`;
const syncGroup = (lines: string) =>
  `vrrp_sync_group G {\ngroup {\nVI_1\nVI_2\n}\n${lines}\n}\nvrrp_instance VI_2 {\ninterface eth0\nvirtual_router_id 99\nvirtual_ipaddress {\n192.0.2.99\n}\n}\n`;
const diskService = (follows: string) =>
  `fencing: none\nservices:\n  disk:\n    follows: ${follows}\n    filesystem: { device: /dev/sdb1, directory: /data, type: ext4 }\n`;
const mountAnd = (line: string) =>
  `#!/bin/bash\ncase $3 in\nMASTER) mount /dev/sdb1 /data\n${line}\n;;\n*) umount /data ;;\nesac\n`;

describe('a notify script that mounts the disk of a service', () => {
  const translateWith = (line: string) =>
    translatePair(notify, { 'notify.sh': mountAnd(line), flag: '' }, '', diskService('VI_1'));

  it('is left out if it otherwise only logs, and the report names what replaces it', () => {
    const { keepsScript, plan } = translateWith('echo "$(date +%T) node #1" >>/var/log/ha.log');
    expect(keepsScript).toBe(false);
    expect(renderReportAndRunbook(plan).report.text).toMatch(/no longer run[\s\S]*notify\.sh\S* \| disk \|/);
  });

  it.each([
    'RESULT=`/usr/local/bin/move-route`',
    'cp /data/flag /etc/keepalived/flag',
    'touch /etc/keepalived/flag',
    'logger "node #1 is up"; systemctl start smbd',
    'if [ "$4" = 90 ]; then systemctl start smbd; fi',
    ': > /run/is-master',
    'echo $3 > /var/log/ha.log',
    'echo $3 | tee /var/log/ha.log',
    'echo $3 >> /var/log/keepalived.state',
    'grep -q MASTER /var/log/ha.log; echo $3 >> /var/log/ha.log',
    'logger "route: $(/usr/local/bin/move-route up)"',
    'if [ -e /data/smb ]; then smb=yes; else smb=no; fi; if [ $smb = yes ]; then systemctl start smbd; fi',
    "trap 'systemctl start smbd' EXIT",
    '. /etc/not-copied',
    '$COMMAND',
    'if true; then',
  ])('still runs, with a warning, if it also contains %s', (line) => {
    const { keepsScript, find } = translateWith(line);
    expect([keepsScript, find('KP381')?.code]).toEqual([true, 'KP381']);
  });
});

it('the notify script of a sync group is read with the argument GROUP', () => {
  const mounts = { 'notify.sh': '[ "$1" = GROUP ] && mount /dev/sdb1 /data' };
  expect(translatePair('', mounts, syncGroup(notify)).find('KP501')?.summary).toContain('mounts /dev/sdb1');
  expect(translatePair(notify, mounts).find('KP501')).toBeUndefined();
  const more = { 'notify.sh': mountAnd('[ "$1" != GROUP ] || update-dns') };
  expect(translatePair('', more, syncGroup(notify), diskService('G')).keepsScript).toBe(true);
});

it.each([
  ['for unit in nfs keepalived; do systemctl is-active $unit || systemctl restart $unit; done', 'KP383'],
  ['UNIT=keepalived; pidof nginx || systemctl stop $UNIT', 'KP725'],
  ['. "$(dirname "$0")/lib.sh"; pidof nginx || give_up', 'KP725'],
  ['pidof nginx || /etc/keepalived/give-up.sh', 'KP725'],
  ['pidof nginx || run-one /etc/keepalived/give-up.sh', 'KP382'],
  ['pidof nginx || in-path.sh', 'KP382'],
  ['pidof keepalived', 'KP386'],
  ['kill -USR1 $(cat /run/keepalived.pid); grep -q MASTER /tmp/keepalived.data', 'KP572'],
  ['journalctl -u keepalived | tail -1 | grep -q MASTER', 'KP572'],
  ['#!/usr/bin/python3\nos.system("systemctl stop keepalived")', 'KP572'],
])('a check script with %j gets the message %s about its use of Keepalived', (text, code) => {
  const files = {
    'check.sh': text.startsWith('#!') ? text : `#!/bin/sh\n${text}`,
    'lib.sh': 'give_up() { pkill keepalived; }',
    'give-up.sh': 'pkill keepalived',
    '../../usr/local/bin/in-path.sh': 'pkill keepalived',
  };
  expect(translatePair(track, files, check()).find(code)?.summary).toMatch(/^vrrp_script chk (?:may|puts) /);
});

it.each([
  ['mount /dev/sdb1 /data &>> /var/log/ha.log', 'mounts /dev/sdb1'],
  ['until mount /dev/sdb1 /data; do sleep 1; done', 'mounts /dev/sdb1'],
  ['out=$(mount /dev/sdb1 /data 2>&1)', 'mounts /dev/sdb1'],
  ['mount "$(blkid -L data)" /data', 'mounts /data'],
  ['run() { "$@" >> $LOG; }; run mount /dev/sdb1 /data', 'mounts /dev/sdb1'],
  ['mountpoint -q /data || mount /dev/sdb1 /data', 'may mount /dev/sdb1'],
  ['mount.ext4 /dev/sdb1 /data', 'mounts /dev/sdb1'],
  ['systemctl start data.mount smbd', 'mounts /data'],
  ['zpool import -f tank', 'mounts a disk that is not known'],
  ['run-one mount /dev/sdb1 /data', 'may mount /dev/sdb1'],
  ['ip netns exec ha sh -c "mount /dev/sdb1 /data"', 'may mount /dev/sdb1'],
  ['mount -a', 'mounts a disk that is not known'],
])('a notify script with %s gets the warning that it %s', (text, phrase) => {
  expect(translatePair(notify, { 'notify.sh': text }).find('KP501')?.summary).toContain(phrase);
});

const stopInBackup = 'notify_backup "/usr/bin/systemctl stop haproxy"';

it('a check that tests its service only conditionally gets a warning that a standby may be unable to take over', () => {
  const files = { 'check.sh': '[ -e /run/is-master ] || exit 0\nkillall -0 haproxy' };
  const { find, elections } = translatePair(`${track}\n${stopInBackup}`, files, check());
  expect(find('KP358')?.summary).toContain('may be unable to take');
  expect(JSON.stringify(elections)).toContain('"isGuess":true');
});

it('a check that stops Keepalived is reported as still running, and gets no warning if Keepalived ignores it', () => {
  const files = { 'check.sh': 'killall -0 haproxy || systemctl disable --now keepalived' };
  const lines = `${track}\n${stopInBackup}`;
  const text = JSON.stringify(translatePair(lines, files, check()).find('KP358'));
  expect(text).toContain('the check still runs');
  expect(text).not.toContain('the problem is gone');
  const { find } = translatePair(lines, files, check('weight 20') + syncGroup(''));
  expect([find('KP382'), find('KP358')]).toEqual([undefined, undefined]);
});

it.each([
  ['su - postgres -c "/usr/pgsql-15/bin/pg_ctl promote -D /srv/pg"', 'PostgreSQL', 'database.md'],
  ['mysql <<END\nSET GLOBAL read_only = OFF;\nEND', 'MySQL or MariaDB', 'database.md'],
  ['CLI="redis-cli -p 6379"; $CLI SLAVEOF NO ONE', 'Redis', 'database.md'],
  ['drbdadm primary r0', 'DRBD', 'nfs.md'],
])('the report and the drill warn that %j promotes %s', (text, target, page) => {
  const { plan } = translatePair(notify, { 'notify.sh': text });
  const decision = renderReportAndRunbook(plan)
    .report.text.split('\n')
    .find((line) => line.includes(`Data is at stake: notify of VI_1 promotes ${target}`));
  expect(decision).toContain(`${page} in the manual`);
  expect(readFileSync(`docs/guide/${page}`, 'utf8')).toContain(target.replace(/ .*/, ''));
  expect(listRequirementsAsShellCommands(plan)).toContainEqual([
    'warn_before_drill',
    `A real promotion will happen: notify of VI_1 promotes ${target}.`,
  ]);
});

const statementFiles = {
  'promote.sql': 'SET GLOBAL read_only=0;',
  'flush.sql': '-- read_only=0\nFLUSH LOGS;',
};

it.each([
  ['mysql < /etc/keepalived/promote.sql', 'promotes MySQL or MariaDB'],
  ['cat /etc/keepalived/promote.sql | mariadb', 'promotes MySQL or MariaDB'],
  ['mysql -e "source /etc/keepalived/promote.sql"', 'promotes MySQL or MariaDB'],
  ['mysql < /etc/keepalived/flush.sql', undefined],
  ['mysql < /root/not-copied.sql', 'may promote MySQL or MariaDB'],
  ['[ $3 = BACKUP ] && mysql < /root/not-copied.sql', undefined],
  ['psql -f /root/not-copied.sql', 'may promote PostgreSQL'],
  ['mysql -e "$(get-statements)"', 'may promote MySQL or MariaDB'],
  ['mysql -e "stop slave"', 'may promote MySQL or MariaDB'],
  ['mysql -e "stop slave; reset slave all"', 'promotes MySQL or MariaDB'],
  ['mysql -e "stop slave; start slave"', undefined],
  ['touch /var/lib/pgsql/data/failover', 'may promote PostgreSQL'],
  ['sudo -u postgres touch /tmp/go', 'may promote PostgreSQL'],
  ['rm /srv/db/standby.signal', 'may promote PostgreSQL'],
  ['touch /run/is-master', undefined],
])('the promotion warning for a notify script with %j is: %s', (text, phrase) => {
  const { find } = translatePair(notify, { ...statementFiles, 'notify.sh': text });
  expect(find('KP573')?.summary).toBe(phrase && `notify of VI_1 ${phrase}`);
});

it('a check that may test Keepalived is not replaced by a service', () => {
  for (const command of ['/usr/bin/pgrep keepalive', '/usr/bin/systemctl is-active keepalived@vip']) {
    const input = buildPair(track, {}, `vrrp_script chk {\nscript "${command}"\n}\n`);
    const { plan, diagnostics } = translate({
      ...input,
      options: { ...input.options, manageServices: true },
    });
    expect(JSON.stringify(plan?.resources)).not.toContain('systemd:');
    expect(diagnostics.map(({ code }) => code)).toContain('KP386');
  }
});

it('a script file that exists but cannot be read is reported with its path', () => {
  expect(translatePair(notify, { 'notify.sh': 'forbidden' }).find('KP570')?.summary).toContain(
    'n1/etc/keepalived/notify.sh',
  );
});

it.each([
  ['another device', 'mount /dev/sdc1 /data'],
  ['a network file system', 'mount -t nfs 192.0.2.1:/data /data'],
  ['options that the service lacks', 'mount -o ro,nosuid /dev/sdb1 /data'],
])('a notify script still runs if it mounts %s on the directory of a service', (_, line) => {
  const { keepsScript } = translatePair(notify, { 'notify.sh': mountAnd(line) }, '', diskService('VI_1'));
  expect(keepsScript).toBe(true);
});

const nfsService = (options: string) => `fencing: none
services:
  share:
    follows: VI_1
    nfs:
      filesystem: { device: /dev/sdb1, directory: /data, type: ext4 }
      exports: [{ directory: /data/a, clients: 192.0.2.0/24, options: "${options}" }]
`;
const plannedExport = '/data/a 192.0.2.0/24(rw)\n';

it.each([
  ['exportfs -ra', plannedExport, 'rw', false],
  ['exportfs -ra', `${plannedExport}/data/b 192.0.2.0/24(rw)\n`, 'rw', true],
  ['exportfs -r', undefined, 'rw', true],
  ['exportfs -ua; exportfs -a', plannedExport, 'rw', false],
  ['exportfs -ra', '/data/a 192.0.2.0/24(rw,fsid=7)\n', 'rw', true],
  ['exportfs -o rw,async,fsid=1 192.0.2.0/24:/data/a', undefined, 'async,rw', false],
  ['exportfs -o rw,async 192.0.2.0/24:/data/a', undefined, 'rw', true],
  ['exportfs -o rw 192.0.2.0/24:/data/a', undefined, 'sync', true],
])(
  'a notify script with %s still runs, given /etc/exports %j and the planned export options %s: %s',
  (line, exports, options, stays) => {
    const files = { 'notify.sh': mountAnd(line), ...(exports !== undefined && { '../exports': exports }) };
    expect(translatePair(notify, files, '', nfsService(options)).keepsScript).toBe(stays);
  },
);

it.each([
  ['drbdadm primary r0', false],
  ['drbdadm primary r0 r1', true],
  ['drbdadm primary --force r0', true],
  ['drbdadm primary other', true],
  ['drbdadm primary all', true],
  ['drbdadm secondary r0', true],
  ['drbdadm primary r0; drbdadm primary r1', true],
])('a notify script with %s still runs if the group follows one DRBD resource: %s', (line, stays) => {
  const yaml = `${diskService('VI_1')}instances:\n  VI_1:\n    follows: drbd-r0-clone\n`;
  expect(translatePair(notify, { 'notify.sh': mountAnd(line) }, '', yaml).keepsScript).toBe(stays);
});

describe('a notify script that mounts the disk and starts the server of an nfs service', () => {
  const isKept = (onMaster: string, otherwise: string, checkText?: string) => {
    const script = `#!/bin/bash
case $3 in
MASTER) mount /dev/sdb1 /data; systemctl start nfs-server\n${onMaster}\n;;
*) systemctl stop nfs-server; umount /data\n${otherwise}\n;;
esac\n`;
    const files = { 'notify.sh': script, 'check.sh': checkText ?? 'pidof haproxy' };
    return translatePair(`${notify}\n${track}`, files, check(), nfsService('rw')).keepsScript;
  };

  it.each([
    'systemctl --no-block restart nfs-server',
    'service nfs-kernel-server stop; service nfs-kernel-server start',
    'umount /data; mount -v -t ext4 /dev/sdb1 /data',
    'mountpoint -q /data || mount /dev/sdb1 /data',
    'grep -qs " /data " /proc/mounts || mount /dev/sdb1 /data',
    'mount | grep -q /dev/sdb1 || mount /dev/sdb1 /data',
    '[ -z "$(mount | grep /data)" ] && mount /dev/sdb1 /data',
    '[ -d /data/a ] || logger missing',
    'if [ $? -ne 0 ]; then logger failed; fi',
    'exportfs -o rw,fsid=01 192.0.2.0/24:/data/a',
    'echo MASTER >> /var/log/state.log',
  ])('is left out if it also runs this in MASTER: %s', (line) => expect(isKept(line, '')).toBe(false));

  it.each([
    'systemctl --host=root@peer start nfs-server',
    'systemctl --host=root@peer start data.mount',
    'systemctl enable --now nfs-server',
    'docker start nfs',
    'systemctl stop nfs-server',
    'umount /data',
    'exportfs -ua',
    'umount /data; mountpoint -q /data && mount /dev/sdb1 /data',
    'until grep -q UpToDate /proc/drbd; do sleep 1; done',
    'grep -q UpToDate < /proc/drbd',
    'read state < /run/state || exit',
    '[ -f /etc/no-nfs ] && exit',
    '[[ -e /data/no-nfs ]] && exit',
    '[ "$(hostname)" = n1 ] && exit',
    '[ -n "$NO_NFS" ] && exit',
    'case $NO_NFS in yes) exit ;; esac',
    '(( NO_NFS )) && exit',
    'cd /run/nfs-allowed || exit',
    'command -v nfsdcld || exit',
    'type nfsdcld || exit',
    'shopt -s nullglob; for flag in /run/no-nfs*; do exit; done',
    'mountpoint -q /other || exit',
    'mount -r /dev/sdb1 /data',
    'mount --options=ro /dev/sdb1 /data',
    'mount -o ro -o defaults /dev/sdb1 /data',
    'mount -t xfs /dev/sdb1 /data',
    'exportfs -o rw,fsid=7 192.0.2.0/24:/data/a',
    'exportfs -oasync 192.0.2.0/24:/data/a',
  ])('still runs if it also runs this in MASTER: %s', (line) => expect(isKept(line, '')).toBe(true));

  it.each(['exportfs -ua', 'exportfs -u 192.0.2.0/24:/data/a', 'exportfs -f', 'umount -lf /data'])(
    'is left out if its BACKUP and FAULT branch also runs: %s',
    (line) => expect(isKept('', line)).toBe(false),
  );

  it.each([
    'mount /dev/sdb1 /data',
    'systemctl start nfs-server',
    '[ $3 = FAULT ] && systemctl restart nfs-server',
    'exportfs -o rw 192.0.2.0/24:/data/a',
    'exportfs -u 198.51.100.7:/srv/other',
    'systemctl --host=root@peer stop nfs-server',
    'killall nfsd',
    'umount -R /data',
  ])('still runs if its BACKUP and FAULT branch also runs: %s', (line) =>
    expect(isKept('', line)).toBe(true),
  );

  it.each([
    'tail -1 /var/log/state.log | grep -v FAULT',
    'cd /var/log; tail -1 state.log | grep -q MASTER',
    'python3 -c "exit(len(open(\'/var/log/state.log\').read()))"',
    'awk \'BEGIN { getline < "/var/log/state.log" }\'',
    'grep -q MASTER /var/log/*.log',
    'grep -rq MASTER /var/log/',
    'tail -1 "$STATE_LOG"',
    '. /etc/not-copied',
    '/opt/not-copied',
  ])('still runs if it writes a log that this check may read: %s', (text) =>
    expect(isKept('echo MASTER >> /var/log/state.log', '', text)).toBe(true),
  );

  it('still runs if it calls logger and a check reads the journal', () => {
    expect(isKept('logger -t ha MASTER', '', 'journalctl -t ha | grep -q MASTER')).toBe(true);
  });
});

it.each([
  ['$(which mount) /dev/sdb1 /data', true],
  ['MOUNT=$(command -v mount); $MOUNT /dev/sdb1 /data', true],
  ['#!/usr/bin/python3\nos.system("mount /dev/sdb1 /data")', true],
  ['#!/usr/bin/python3\nsubprocess.run(["/bin/mount", device, "/data"])', true],
  ['#!/usr/bin/python3\nos.system("umount /data")\nprint("cannot mount /data")', false],
  ['. /etc/not-copied\nmount -t nfs files:/data /data', false],
])('the script %j, which is not understood, is listed as one that may mount a disk: %s', (text, mounts) => {
  const { dataScripts = [] } = translatePair(notify, { 'notify.sh': text }).plan;
  expect(dataScripts).toMatchObject(mounts ? [{ target: 'disk', isCertain: false }] : []);
});

it('a notify script is not replaced if its file is available for only one node', () => {
  const files = { '../../../n1/etc/keepalived/notify.sh': mountAnd('') };
  const { keepsScript, find, plan } = translatePair(notify, files, '', diskService('VI_1'));
  expect([keepsScript, find('KP503'), plan.replacedScripts]).toEqual([true, undefined, undefined]);
});

const nestedFunctions = Array.from({ length: 40 }, (_, level) => `f${level + 1}() { f${level}; f${level}; }`);

it.each([
  ['a long line', `KEY=${'A'.repeat(100_000)}`],
  ['functions that double their calls', `f0() { /bin/true; }\n${nestedFunctions.join('\n')}\nf40`],
  ['calls of itself', '/etc/keepalived/notify.sh x$1 VI_1 MASTER\n'.repeat(40)],
  ['deep nesting', `${'$('.repeat(2000)}a${')'.repeat(2000)}`],
])('a notify script with %s is reported as not understood, and still runs', (_, line) => {
  const { keepsScript, find } = translatePair(
    notify,
    { 'notify.sh': mountAnd(line) },
    '',
    diskService('VI_1'),
  );
  expect([keepsScript, find('KP571')?.code]).toEqual([true, 'KP571']);
});

it('kp2pcm init takes the mount point from a sourced file, and says when the disk is unknown', () => {
  const draft = (text: string) =>
    initCompanion(
      buildPair(notify, { 'notify.sh': `${text}\nsystemctl start nfs-server`, ha: 'DATA=/mnt/d' }),
    ).text;
  expect(draft('. /etc/keepalived/ha; mount /dev/sdb1 $DATA')).toContain('/mnt/d/share');
  expect(draft('mount /dev/sdb1 $DATA')).toContain('/srv/data/share');
  expect(draft('mount -a')).toContain('the disk is unknown');
});
