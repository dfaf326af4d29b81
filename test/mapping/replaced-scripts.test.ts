import { describe, expect, it } from 'vitest';
import {
  checkBlock,
  trackCheck,
  translateMountScript,
  translateNginxCheck,
  translateScriptPair,
} from './script-pair.ts';

const settings = { 'site.env': 'DRAIN=no\n' };
const log = 'date >>/var/log/ha.log';
const keptByLine = (line: number) => new RegExp(`because of n1/etc/keepalived/main\\.sh:${line}$`);

/** Lines that keep any script. */
const unlistedLines = [
  '[ "$(uname -n)" = n2 ] && exit 1',
  '[ "$(hostname)" != n1 ] && exit 1',
  '[[ $HOSTNAME == *2 ]] && exit 1',
  'case $HOSTNAME in n2) exit 1 ;; esac',
  'cd /var/www || exit 1',
  'for flag in /run/drain.*; do exit 1; done',
  'set -- /run/drain.*',
  '[ "$(date +%u)" -gt 5 ] && exit 1',
  '(exit "$(date +%M)") || exit 1',
  '. /etc/keepalived/site.env; [ "$DRAIN" = yes ] && exit 1',
  '[ "$DRAIN" = 0 ] || exit 1',
  '[ "${DRAIN:+yes}" = yes ] && exit 1',
  ': "${SITE:?}"',
  'set -u; logger "$SITE"',
  '[ "$(pgrep -c nginx)" -eq 1 ] && exit 1',
  '(( RANDOM % 2 )) && exit 1',
  'command -v certbot || exit 1',
  'read -r answer || exit 1',
  'hostname -f || exit 1',
  'sync /srv/www || exit 1',
  'sleep 60',
  'logger -n loghost changed',
  'logger --server=loghost changed',
  'logger changed &',
  "trap 'exit 1' EXIT",
  'PATH=/opt/tools:$PATH',
  'export SYSTEMD_OFFLINE=1',
  'ssh n2 true',
  'su - app -c true || exit 1',
  'su - postgres -c true',
  'su root -c true || exit 1',
  'sudo true || exit 1',
  'timeout 2 sync || exit 1',
  'date >>/var/log/ha.log || exit 1',
  'set -e; echo changed >>/var/log/ha.log',
  'echo changed | tee -a /var/log/ha.log || exit 1',
];

describe('a check of a service that notify scripts start and stop', () => {
  const translateCheck = (text: string) =>
    translateNginxCheck({ ...settings, 'main.sh': `#!/bin/bash\n${text}\n` });

  it.each([
    'pidof nginx >/dev/null 2>&1',
    'exec systemctl is-active --quiet nginx',
    'killall -0 nginx\nif [ $? -ne 0 ]; then logger -t check -p daemon.err "nginx is down"; exit 1; fi',
    'pgrep -x nginx; result=$?; echo "$(date) $result" >>/var/log/check.log; exit $result',
    'pidof nginx; [[ $? == 0 ]]',
    'export PATH=/usr/sbin:$PATH; UNIT=nginx\nruns() { systemctl is-active "$1"; }\nruns $UNIT || exit 2',
  ])('is replaced if it is: %s', (text) => {
    const { isReplaced, find } = translateCheck(text);
    expect([isReplaced, find('KP576')]).toEqual([true, undefined]);
  });

  it.each(unlistedLines)('is kept, and the message names the line, if it starts with: %s', (line) => {
    const { isReplaced, find } = translateCheck(`${line}\npidof nginx`);
    expect(isReplaced).toBe(false);
    expect(find('KP576')?.summary).toMatch(keptByLine(2));
    expect(find('KP576')?.notes).toMatchObject([{ at: { line: 2 } }]);
  });

  it.each([
    '[ "$(pgrep -c nginx)" -gt 2 ]',
    '! pidof nginx',
    'pidof nginx; exit 0',
    'pidof nginx | logger',
    'systemctl is-active nginx; [ $? -ne 3 ]',
    'until pidof nginx; do :; done',
    'if [ $(ps -C nginx | wc -l) -eq 0 ]; then exit 1; fi',
    'ps -ef | grep -q nginx',
  ])('is kept if its result is not just that of the test: %s', (text) => {
    const { isReplaced, find } = translateCheck(text);
    expect(isReplaced).toBe(false);
    expect(find('KP576')?.summary).toMatch(keptByLine(2));
  });

  it.each([
    [`${log}\n${log} || exit 1\n${log}\npidof nginx`, 3],
    [`failed=0; ${log} || failed=1\npidof nginx || exit 1\n${log}\n[ $failed = 0 ]`, 2],
    [`${log}\npidof nginx || exit 1\n${log}`, 4],
  ])('is kept because of the one write to a log that decides its result: %j', (text, line) => {
    expect(translateCheck(text).find('KP576')?.summary).toMatch(keptByLine(line));
  });

  it.each(['pidof nginx &>/dev/null', 'pidof nginx; [[ $? == 0 ]]'])(
    'is replaced only under bash: %s',
    (text) => {
      const { isReplaced, find } = translateNginxCheck({ 'main.sh': `#!/bin/sh\n${text}\n` });
      expect([translateCheck(text).isReplaced, isReplaced]).toEqual([true, false]);
      expect(find('KP576')?.summary).toMatch(keptByLine(2));
    },
  );

  it('is kept if it names a program that the unit may not start', () => {
    const isReplaced = (path: string) => translateCheck(`pidof ${path}`).isReplaced;
    expect(['/usr/sbin/nginx', '/opt/edge/sbin/nginx'].map(isReplaced)).toEqual([true, false]);
  });

  it('is kept if pgrep finds the script itself', () => {
    const isReplaced = (command: string) =>
      translateScriptPair({
        lines: [trackCheck, 'notify_master "systemctl start nginx"', 'notify_backup "systemctl stop nginx"'],
        blocks: checkBlock.replace('main.sh', 'nginx-main.sh'),
        files: { 'nginx-main.sh': `#!/bin/bash\n${command}\n` },
        manageServices: true,
      }).isReplaced;
    expect(['pgrep -x nginx', 'pgrep nginx'].map(isReplaced)).toEqual([true, false]);
  });

  it.each([
    ['always fails', { 'main.sh': 'exit 1' }],
    ['only names the service', { 'main.sh': 'test -S /run/nginx.sock' }],
    ['is missing', {}],
  ])('is kept if the copy of the second node %s', (_, files) => {
    const { isReplaced, find } = translateNginxCheck({ 'main.sh': 'pidof nginx' }, files);
    expect(isReplaced).toBe(false);
    expect(find('KP576')?.detail).toContain('on n2');
  });
});

describe('a notify script that mounts the disk of a service', () => {
  const buildScript = (line: string) =>
    `#!/bin/bash\nif [ "$3" = MASTER ]; then\n${line}\nmount /dev/sdb1 /data\nelse\numount /data\nfi\n`;
  const translateWith = (line: string) => translateMountScript({ ...settings, 'main.sh': buildScript(line) });

  it.each([
    'set -euo pipefail',
    'sleep 2',
    'date >>/var/log/ha.log; echo changed | tee -a /var/log/ha.log',
    'priority=$4; logger -t ha "$HOSTNAME is MASTER with priority $priority"',
    '[[ -b /dev/sdb1 ]] || exit 1',
    'findmnt -n /data >/dev/null && exit 0',
    '[ "$(grep -c " /data " /proc/mounts)" -gt 0 ] && exit 0',
    'sudo umount /data; [ $? -eq 0 ] && logger "was mounted"',
  ])('is replaced if it first runs: %s', (line) => {
    const { isReplaced, find } = translateWith(line);
    expect([isReplaced, find('KP576')]).toEqual([true, undefined]);
  });

  it.each([
    ...unlistedLines,
    '[[ -b /dev/sdb1 && $HOSTNAME == n1 ]] || exit',
    '[ -b /dev/sdb1 -a "$HOSTNAME" = n1 ] || exit',
    '[[ -w /data ]] || exit',
    '[ "$4" -gt 0 ] || exit',
    '[ "$4" -eq 0 ] && exit',
    'grep -q nfs4 /proc/mounts && exit',
    'findmnt -O ro /data && exit',
    '[ -z "$(mount)" ] && exit',
    'mountpoint -q /backup || exit',
    'for try in 1 2 3; do sleep 2; done',
    'while true; do mount /dev/sdb1 /data; sleep 1; done &',
    'nohup mount /dev/sdb1 /data',
    'sudo -u nobody mount /dev/sdb1 /data',
    'su postgres -c "mount /dev/sdb1 /data"',
    'runuser -u nobody -- mount /dev/sdb1 /data',
    'found=$(findmnt /data) || exit',
    'mount -o sync /dev/sdb1 /data',
  ])('is kept, and the message names the line, if it first runs: %s', (line) => {
    const { isReplaced, find } = translateWith(line);
    expect(isReplaced).toBe(false);
    expect(find('KP576')?.summary).toMatch(keptByLine(3));
  });

  const [mount, unmount] = ['mount /dev/sdb1 /data', 'umount /data'];
  const translateRoles = (master: string, backup: string) =>
    translateMountScript({
      'main.sh': `#!/bin/bash\nif [ "$3" = MASTER ]; then\n${master}\nelse\n${backup}\nfi\n`,
    });

  // The first condition holds on the node that takes over, and the second one does not.
  it.each([
    ['[ -e /dev/sdb1 ]', '[ ! -e /dev/sdb1 ]'],
    ['[[ -d /data ]]', '[[ ! -d /data ]]'],
    ['test -b /dev/sdb1', 'test -b /data'],
    ['! mountpoint -q /data', 'mountpoint -q /data'],
    ['! mount | grep -q /dev/sdb1', 'mount | grep -q /dev/sdb1'],
    ['[[ -z $(findmnt -n /data) ]]', '[[ -n $(findmnt -n /data) ]]'],
    ['[ "$(grep -c /data /proc/mounts)" -eq 0 ]', '[ "$(grep -c /data /proc/mounts)" -ne 0 ]'],
    ['[ -z "$(grep /data /proc/mounts)" ]', '[ -z "$(grep -c /data /proc/mounts)" ]'],
  ])('is replaced if it mounts after %s, and kept if it mounts after %s', (holds, fails) => {
    expect(translateRoles(`${holds} && ${mount}`, unmount).isReplaced).toBe(true);
    const { isReplaced, find } = translateRoles(`${fails} && ${mount}`, unmount);
    expect(isReplaced).toBe(false);
    expect(find('KP576')?.summary).toMatch(keptByLine(3));
  });

  it('is kept if it unmounts only a disk that is not mounted', () => {
    expect(translateRoles(mount, `mountpoint -q /data && ${unmount}`).isReplaced).toBe(true);
    expect(translateRoles(mount, `mountpoint -q /data || ${unmount}`).find('KP576')?.summary).toMatch(
      keptByLine(5),
    );
  });

  it('is kept because of the one write to a log that decides whether it mounts', () => {
    const { find } = translateRoles(`${log}\n${log} && ${mount}\n${log}`, unmount);
    expect(find('KP576')?.summary).toMatch(keptByLine(4));
  });

  it('is kept if only a failure of sudo would let it unmount', () => {
    expect(translateRoles(mount, `sudo mountpoint -q /data || ${unmount}`).isReplaced).toBe(false);
  });

  it('is judged by the mounts at the time of each condition', () => {
    const isReplaced = (condition: string) =>
      translateScriptPair({
        lines: ['notify_master /etc/keepalived/main.sh'],
        files: {
          'main.sh': `#!/bin/sh\n${condition.replace('MOUNT', mount)} && systemctl start nfs-server\n`,
        },
        yaml: `fencing: none
services:
  nfs:
    follows: VI_1
    nfs:
      filesystem: { device: /dev/sdb1, directory: /data, type: ext4 }
      exports: [{ directory: /data/home, clients: 192.0.2.0/24, options: rw, fsid: 1 }]
`,
      }).isReplaced;
    const replaced = [
      'MOUNT; mountpoint -q /data',
      'MOUNT; [ -d /data/home ]',
      'MOUNT',
      'sudo MOUNT',
      'su - root -c "MOUNT"',
      'timeout 30 MOUNT >>/var/log/ha.log',
    ];
    const kept = [
      'MOUNT; ! mountpoint -q /data',
      '[ -d /data/home ] && MOUNT',
      'MOUNT; ! mountpoint /data/home',
      '! MOUNT',
    ];
    expect([...replaced, ...kept].filter(isReplaced)).toEqual(replaced);
  });

  it('is kept on both nodes because of a line in the copy of the second node', () => {
    const { isReplaced, find } = translateMountScript(
      { 'main.sh': buildScript('') },
      { 'main.sh': buildScript('exit "$(date +%H)"') },
    );
    expect(isReplaced).toBe(false);
    expect(find('KP576')?.summary).toContain('n2/etc/keepalived/main.sh:3');
  });

  it('is kept because of the line that switches it off on the second node', () => {
    const build = (node: string, value: number) => ({
      'main.sh': `#!/bin/sh\n# For ${node}\nENABLED=${value}\n[ $ENABLED = 1 ] || exit\n${buildScript('')}`,
    });
    const note = translateMountScript(build('n1', 1), build('n2', 0)).find('KP576');
    expect(note?.summary).toContain('n2/etc/keepalived/main.sh:3');
    expect(note?.detail).toContain('on n2, kp2pcm finds none of the storage commands that it runs on n1');
  });

  it('is kept if the file of the second node was not given', () => {
    const note = translateMountScript({ 'main.sh': buildScript('') }, {}).find('KP576');
    expect(note?.detail).toMatch(/on n2, its file is not among the given files\.$/);
  });
});

describe('a check whose service kp2pcm.yaml names', () => {
  const translateDeclared = (text: string) =>
    translateScriptPair({
      ...{ lines: [trackCheck], blocks: checkBlock, files: { 'main.sh': text } },
      ...{ yaml: 'checks: { chk: { service: nginx } }', manageServices: true },
    });

  it('is replaced, with a message about the line that is lost', () => {
    const { isReplaced, find } = translateDeclared('pidof nginx || exit 1\ntest ! -e /run/drain');
    expect([isReplaced, find('KP576')]).toEqual([true, undefined]);
    expect(find('KP578')?.notes).toMatchObject([{ at: { line: 2 } }]);
    expect(translateDeclared('! pidof nginx').find('KP577')?.summary).toContain('main.sh:1');
    expect(translateDeclared('pidof nginx').find('KP577')).toBeUndefined();
  });

  it('gets no note about a test that kp2pcm does not recognise', () => {
    const { isReplaced, find } = translateScriptPair({
      lines: [trackCheck, 'notify_master "systemctl start nginx"', 'notify_backup "systemctl stop nginx"'],
      ...{ blocks: checkBlock, files: { 'main.sh': 'ps -C nginx' } },
      ...{ yaml: 'checks: { chk: { service: nginx } }', manageServices: true },
    });
    expect([isReplaced, find('KP576'), find('KP577')]).toEqual([true, undefined, undefined]);
  });

  it.each([
    ['KP571', '#!/usr/bin/perl\nexit 0;'],
    ['KP570', 'forbidden'],
  ])('gets a message %s which says that the script no longer runs', (code, text) => {
    const { isReplaced, find } = translateDeclared(text);
    expect(isReplaced).toBe(true);
    expect(find(code)?.detail).toContain('The cluster does not run vrrp_script chk');
    expect(find(code)?.detail).not.toMatch(/No service replaces|still runs/);
  });
});

it.each([
  ['systemctl stop haproxy', 'KP358'],
  ['mount /dev/sdb1 /data', 'KP501'],
])('"%s" causes %s only if it runs on this node, and not behind ssh', (command, code) => {
  const findWarning = (text: string) =>
    translateScriptPair({
      lines: [trackCheck, 'notify_backup /etc/keepalived/leave.sh'],
      blocks: checkBlock,
      files: { 'main.sh': 'pidof haproxy', 'leave.sh': text },
    }).find(code)?.code;
  expect(findWarning(command)).toBe(code);
  expect(findWarning(`ssh -o BatchMode=yes root@n3 ${command}`)).toBeUndefined();
  expect(findWarning(`ssh n3 "sudo sh -c '${command}'"`)).toBeUndefined();
});

it.each([
  ['ip -4 address show | grep -q "inet VIP/" || exit 0\npidof haproxy', false],
  [
    'active=no\nhostname -I | grep -qw VIP && active=yes\n[ $active = no ] || curl -f localhost/haproxy',
    false,
  ],
  ['ip address | grep -q VIP || exit 1\npidof haproxy', true],
  ['ip address | grep -q 203.0.113.9 || exit 0\npidof haproxy', true],
  ['grep -q VIP /etc/hosts || exit 0\npidof haproxy', true],
])('the check %j is reported as failing on a standby node: %s', (text, isReported) => {
  const { find } = translateScriptPair({
    lines: [trackCheck, 'notify_backup "systemctl stop haproxy"', 'virtual_ipaddress {\n192.0.2.77\n}'],
    blocks: checkBlock,
    files: { 'main.sh': text.replace('VIP', '192.0.2.77') },
  });
  expect(find('KP358') !== undefined).toBe(isReported);
});

it('KP358 is not certain about a check that dash would run in the background', () => {
  const findWarning = (shell: string) =>
    translateScriptPair({
      lines: [trackCheck, 'notify_backup "systemctl stop haproxy"'],
      blocks: checkBlock,
      files: { 'main.sh': `#!/bin/${shell}\npidof haproxy &>/dev/null\n` },
    }).find('KP358');
  expect(findWarning('bash')?.summary).toContain('can never take');
  expect(findWarning('sh')?.summary).toContain('may be unable to take');
  expect(findWarning('sh')?.detail).toContain('Where sh is dash');
});

it.each([
  ['process haproxy', true],
  ['process haproxy -f /etc/haproxy/edge.cfg\nparam_match initial', false],
  ['process haproxy\nquorum 2', false],
])('a vrrp_track_process with %j stays, and its service is managed: %s', (lines, isManaged) => {
  const { plan } = translateScriptPair({
    lines: ['track_process {\nproxy\n}'],
    blocks: `vrrp_track_process proxy {\n${lines}\n}\n`,
    files: {},
    manageServices: true,
  });
  const agents = plan.resources.flatMap((resource) => (resource.kind === 'primitive' ? resource.agent : []));
  expect([agents.includes('systemd:haproxy'), agents.includes('ocf:kp2pcm:track-process')]).toEqual([
    isManaged,
    true,
  ]);
});

it.each(['. roles.sh', 'source ./roles.sh'])(
  '"%s" is named, and the file beside the script is searched',
  (line) => {
    const { plan, find } = translateScriptPair({
      lines: ['notify_master /etc/keepalived/main.sh'],
      files: { 'main.sh': `${line}\ntake_over`, 'roles.sh': 'take_over() { redis-cli replicaof no one; }' },
    });
    expect(find('KP571')?.detail).toMatch(/sources (?:\.\/)?roles\.sh by a relative path/);
    expect(plan.dataScripts).toMatchObject([{ target: 'Redis', isCertain: false }]);
  },
);

it.each([
  ['nfsd', 'nfs-server'],
  ['ganesha.nfsd', 'nfs-ganesha'],
  ['rpc.statd', 'rpc-statd'],
])('a check of the process %s becomes the unit %s', (process, unit) => {
  const blocks = `vrrp_script chk {\nscript "pidof ${process}"\n}\n`;
  const { plan } = translateScriptPair({ lines: [trackCheck], blocks, files: {}, manageServices: true });
  expect(plan.resources).toContainEqual(expect.objectContaining({ agent: `systemd:${unit}` }));
});
