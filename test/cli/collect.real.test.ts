import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, rmSync, statSync, symlinkSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { checkerUnit } from '../../src/mapping/checker-unit.ts';
import { requireRoot, requireTool } from '../require-tool.ts';
import { buildSampleKeepalivedConf } from './cli-run.ts';
import { useHostsToCollect } from './hosts-to-collect.ts';

const { workplace, writeHost, collect, readDirectory } = useHostsToCollect();

const main = 'etc/keepalived/keepalived.conf';
const ownFiles = ['kp2pcm-collected.sha256', 'kp2pcm-facts.json'];
const withScript = buildSampleKeepalivedConf(100, 'notify_master /usr/local/bin/up\n');

describe.skipIf(!requireRoot('namespaces') || !['unshare', 'ip', 'keepalived'].every(requireTool))(
  'kp2pcm collect',
  () => {
    it('copies what a translation reads and nothing else, and names the files with secrets', async () => {
      writeHost('lb1', {
        [main]: '$DIR=conf.d\ninclude ${DIR}/{a,b}*.conf\n@lb2 include other.conf\n',
        'etc/keepalived/conf.d/a 1.conf': withScript,
        'etc/keepalived/other.conf': '',
        'usr/local/lib/up': `#!/bin/sh
. "$(dirname "$0")/../etc/env"; . $LIB/more; . $LIB/key; . $LIB/gone
/usr/bin/zgrep x y; /usr/local/bin/tool --password-file /usr/local/etc/password /usr/local/etc/password
mysql -p$X </usr/local/etc/up.sql`,
        'usr/local/bin/tool': '\x7fELF\0',
        'usr/local/etc/env': 'LIB=/usr/local/lib\nX=hunter2\n',
        'usr/local/etc/password': 'hunter2\n',
        'usr/local/etc/up.sql': 'SET GLOBAL read_only=0;\n',
        'usr/local/lib/more': ':\n',
        'usr/local/lib/key': 'K="-----BEGIN OPENSSH PRIVATE KEY-----"\n',
      });
      symlinkSync('/usr/local/lib/up', workplace.path('hosts/lb1/usr/local/bin/up'));
      const { exitCode, stderr } = await collect('--no-mask-secrets', 'root@lb1');
      expect(exitCode, stderr).toBe(0);
      const copy = readDirectory('lb1');
      expect(Object.keys(copy)).toEqual([
        '.gitignore',
        'etc/keepalived/conf.d/a 1.conf',
        main,
        ...ownFiles,
        'usr/local/bin/up',
        'usr/local/etc/env',
        'usr/local/etc/up.sql',
        'usr/local/lib/more',
      ]);
      expect(stderr).toContain('secret in lb1/etc/keepalived/conf.d/a 1.conf, lb1/usr/local/etc/env\n');
      expect(stderr).toContain('/usr/local/lib/key was not copied, because it contains a private key');
      expect(stderr).toContain('/usr/local/lib/gone was not copied, because it does not exist');
      expect(stderr).not.toMatch(/hunter2|s3cr3t/);
      expect(statSync(workplace.path('lb1')).mode & 0o777).toBe(0o700);
      expect(JSON.parse(copy['kp2pcm-facts.json'] ?? '')).toMatchObject({
        name: 'lb1',
        addresses: [{ interface: 'eth0', address: '192.0.2.1', prefixLength: 24 }],
        programs: ['/usr/bin/zgrep', '/usr/local/bin/tool'],
      });
      // The bytes stay the same even after a failover to this node.
      writeHost('lb1', { login: 'ip address add 192.0.2.50/24 dev eth0' });
      await collect('--no-mask-secrets', '-o', 'again', 'lb1');
      expect(readDirectory('again/lb1')).toEqual(copy);
    });

    it('takes the file and the config id from the running daemon, and the name from the node', async () => {
      writeHost('alias1', {
        [main]: 'unused',
        'usr/local/ha/main.conf': '@left include vrrp.conf\n',
        'usr/local/ha/vrrp.conf': buildSampleKeepalivedConf(100),
        login:
          'hostname web1; cd /usr/local; keepalived -nPf ha/main.conf --config-id=left >/dev/null 2>&1 &\nuntil [[ -s /run/vrrp.pid ]]; do sleep 0.02; done',
      });
      expect((await collect('alias1')).stderr).not.toContain('warning');
      const { stdout } = await workplace.kp2pcm(['alias1/']);
      expect(stdout).toContain('ip=192.0.2.50');
      expect(stdout).toContain('web1');
    });

    it('writes no directory for a host that is unreachable, breaks off, sends too much or has no configuration', async () => {
      writeHost('lb1', { [main]: withScript });
      writeHost('lb3', { [main]: withScript, login: 'base64() { kill -9 $$; }; export -f base64' });
      writeHost('lb4', { login: 'exec yes' });
      writeHost('lb5', { login: '' });
      const { exitCode, stderr } = await collect('lb2', 'lb3', 'lb4', 'lb5', 'lb1');
      expect(exitCode).toBe(4);
      expect(stderr).toMatch(/lb2 cannot be asked.*\n.*No route to host/);
      expect(stderr).toContain('lb3 cannot be asked');
      expect(stderr).toContain('lb4 cannot be asked: it has sent more than 32 MiB');
      expect(stderr).toContain(`lb5: /${main} does not exist`);
      expect(readdirSync(workplace.path()).sort()).toEqual(['hosts', 'lb1']);
    });

    it('masks the secrets by default, and keeps the backup of an edited exact copy out of Git', async () => {
      writeHost('lb1', { [main]: withScript, 'usr/local/bin/up': '#!/bin/sh\nTOKEN=hunter2\n' });
      const edited = `${withScript}# mine\n`;
      workplace.write({ [`lb1/${main}`]: edited });
      expect((await collect('lb1')).stderr).toContain('KP628');
      expect((await collect('--overwrite', 'lb1')).stderr).toContain('KP682');
      const { [`.edited/${main}`]: backup, ...copy } = readDirectory('lb1');
      expect([backup, copy['.edited/.gitignore']]).toEqual([edited, '*\n']);
      expect(JSON.stringify(copy)).not.toMatch(/hunter2|s3cr3t/);
      expect((await collect('--mask-secrets', 'lb1')).stderr).toMatch(
        /3 files unchanged.*\nMasking is heuristic/,
      );
    });

    it('keeps exact copies out of Git until it masks them, and does not turn masked copies into exact ones', async () => {
      const git = (...words: string[]) =>
        execFileSync('git', words, { cwd: workplace.path(), encoding: 'utf8' });
      writeHost('lb1', { [main]: withScript });
      git('init', '--quiet');
      await collect('--no-mask-secrets', 'lb1');
      git('add', '--all');
      expect(git('ls-files', 'lb1')).toBe('');
      expect(readDirectory('lb1')[main]).toBe(withScript);
      await collect('lb1');
      git('add', '--all');
      expect(git('show', `:lb1/${main}`)).toContain('auth_pass MASK');
      const masked = readDirectory('lb1');
      expect((await collect('--no-mask-secrets', 'lb1')).exitCode).toBe(2);
      expect(readDirectory('lb1')).toEqual(masked);
    });

    it('masks an exact copy whose edit the node has too, and ignores an earlier backup', async () => {
      writeHost('lb1', { [main]: withScript });
      await collect('--no-mask-secrets', 'lb1');
      rmSync(workplace.path('lb1/.gitignore'));
      const edited = `${withScript}# mine\n`;
      writeHost('lb1', { [main]: edited });
      workplace.write({ [`lb1/${main}`]: edited, [`lb1/.edited/${main}`]: withScript });
      expect((await collect('lb1')).exitCode).toBe(0);
      expect(readDirectory('lb1')).toMatchObject({
        [main]: expect.stringMatching(/auth_pass MASK.*# mine/s),
        '.edited/.gitignore': '*\n',
      });
    });

    it('adds a node to masked copies that were edited, and advises how to compare its password', async () => {
      const configure = (priority: number) => buildSampleKeepalivedConf(priority);
      writeHost('lb1', { [main]: configure(100) });
      writeHost('lb2', { [main]: configure(90) });
      writeHost('lb3', { [main]: configure(80).replace('s3cr3t', 'other') });
      await collect('lb1', 'lb2');
      workplace.write({ [`lb1/${main}`]: `${readDirectory('lb1')[main]}# mine\n` });
      await workplace.kp2pcm(['-o', 'migration/', 'lb1/', 'lb2/']);
      const [, advice = ''] = /cluster of migration\/: kp2pcm (.*)/.exec((await collect('lb3')).stderr) ?? [];
      expect([advice, (await workplace.kp2pcm(advice.split(' '))).exitCode]).toEqual([
        '-o migration/ lb1/ lb2/ lb3/',
        0,
      ]);
      const nodes = ['lb1', 'lb2', 'lb3'];
      const { exitCode, stderr } = await workplace.kp2pcm(['check', '--strict', ...nodes]);
      expect([exitCode, stderr]).toEqual([0, expect.stringMatching(/note\[KP683\].*-o DIR/s)]);
      await collect('-o', 'new', ...nodes);
      expect((await workplace.kp2pcm(nodes.map((node) => `new/${node}`))).stderr).toContain('KP213');
    });

    it('names a script that it cannot read, and so does the page', async () => {
      writeHost('lb1', { [main]: withScript, 'usr/local/bin/up': '#!/usr/bin/perl\nconnect("hunter2");\n' });
      const note = /KP689\]: a secret may remain in lb1\/usr\/local\/bin\/up\n/;
      expect((await collect('--mask-secrets', 'lb1')).stderr).toMatch(note);
      expect((await workplace.kp2pcm(['page', 'lb1'], { page: () => 'id="given">' })).stderr).toMatch(note);
    });

    it('remembers a harmless word, and advises the recorded options when it collects again', async () => {
      writeHost('lb1', {
        [main]: withScript,
        'usr/local/bin/up': '#!/bin/sh\nTOKEN=ring\ncase $TOKEN in r*) mount /srv;; esac\n',
      });
      expect((await collect('--mask-secrets', 'lb1')).stderr).toMatch(/KP681.*--not-secret WORD/s);
      expect((await collect('--not-secret', 'ring', 'lb1')).stderr).toContain('kp2pcm -o migration/ lb1/');
      await workplace.kp2pcm(['--agents=fast', '-o', 'web', 'lb1/']);
      expect((await collect('lb1')).stderr).toMatch(/unchanged.*: kp2pcm regenerate web\/\n$/s);
      expect((await workplace.kp2pcm(['regenerate', 'web/'])).exitCode).toBe(0);
    });

    it('names the secrets of a directory without facts in the check of CI', async () => {
      workplace.write({ [`lb1/${main}`]: withScript });
      await workplace.kp2pcm(['-o', 'migration', 'lb1']);
      expect((await workplace.kp2pcm(['regenerate', '--check'])).stderr).toMatch(/KP630.* in lb1\/etc/);
    });

    it('leaves copies whose secrets the check of CI names, until they are masked', async () => {
      const script = {
        'usr/local/bin/up': '#!/bin/sh\n. /usr/local/cloud.env\n',
        'usr/local/cloud.env': 'TOKEN=hunter2\n',
      };
      for (const host of ['lb1', 'lb2']) writeHost(host, { [main]: withScript, ...script });
      const collectAndCheck = async (...words: string[]) => {
        await collect(...words);
        await workplace.kp2pcm(['-o', 'migration', 'lb1', 'lb2']);
        const { exitCode, stderr } = await workplace.kp2pcm(['regenerate', '--check']);
        expect(exitCode).toBe(0);
        expect(stderr).not.toMatch(/hunter2|s3cr3t/);
        return /note\[KP630\]: .* in (.*)/.exec(stderr)?.[1]?.split(', ');
      };
      const filesOf = (host: string) => [`${host}/${main}`, `${host}/usr/local/cloud.env`];
      expect(await collectAndCheck('--no-mask-secrets', 'lb1', 'lb2')).toEqual(
        ['lb1', 'lb2'].flatMap(filesOf),
      );
      expect(await collectAndCheck('--mask-secrets', 'lb1')).toEqual(filesOf('lb2'));
      expect(await collectAndCheck('--mask-secrets', 'lb1', 'lb2')).toBeUndefined();
    });

    it('records the agents of configuration management that are enabled or active', async () => {
      const login = `systemctl() { case $* in 'is-enabled chef-client.timer') echo enabled;;
        'is-active puppet.service') echo active;; is-enabled*) echo static;;
        is-active*) echo inactive; return 3;; esac; }; export -f systemctl`;
      writeHost('lb1', { [main]: withScript, login });
      await collect('lb1');
      const facts = JSON.parse(readDirectory('lb1')['kp2pcm-facts.json'] ?? '');
      expect(facts.configurationAgents).toEqual(['puppet', 'chef-client']);
    });

    it('shows why a login is refused, even if the host says it on standard output', async () => {
      writeHost('lb1', { login: 'echo "Use the account debian, not root."; exit 142' });
      expect((await collect('root@lb1')).stderr).toMatch(/status 142\n.*Use the account debian, not root\./);
    });

    it('finds the Keepalived of a snap, and warns about one in a container', async () => {
      const start = (program: string, wrapper: string) =>
        `cp /usr/sbin/keepalived /run/${program}; ${wrapper} /run/${program} -nPf /usr/local/ha.conf >/dev/null 2>&1 &
        until [[ -s /run/vrrp.pid ]]; do sleep 0.02; done`;
      const files = { [main]: withScript, 'usr/local/ha.conf': buildSampleKeepalivedConf(100) };
      writeHost('lb1', { ...files, login: start('keepalived-508', '') });
      expect((await collect('lb1')).stderr).not.toContain('warning');
      expect(readDirectory('lb1')[main]).toContain('include /usr/local/ha.conf');
      writeHost('lb2', { ...files, login: start('keepalived', 'unshare --pid --fork') });
      const { stderr } = await collect('lb2');
      expect(stderr).toContain('Keepalived runs in a container');
      expect(stderr).not.toContain('not running');
      expect(readDirectory('lb2')['kp2pcm-facts.json']).toContain('"inContainer": true');
    });

    it('does not take the health checker of a migrated load balancer for Keepalived', async () => {
      const login = `keepalived -nPf /usr/local/ha.conf >/dev/null 2>&1 &
        until [[ -s /run/vrrp.pid ]]; do sleep 0.02; done
        echo 0::/system.slice/${checkerUnit} >/run/cgroup; mount --bind /run/cgroup /proc/$!/cgroup`;
      writeHost('lb1', { [main]: withScript, 'usr/local/ha.conf': buildSampleKeepalivedConf(100), login });
      expect((await collect('--no-mask-secrets', 'lb1')).exitCode).toBe(0);
      expect(readDirectory('lb1')[main]).toBe(withScript);
    });

    it('follows changes of the node, but replaces an edited copy only with --overwrite', async () => {
      writeHost('lb1', { [main]: withScript, 'usr/local/bin/up': '#!/bin/sh\n' });
      await collect('lb1');
      workplace.write({ 'lb1/etc/notes': 'mine' });
      writeHost('lb1', { [main]: buildSampleKeepalivedConf(90) });
      expect((await collect('lb1')).exitCode).toBe(0);
      const updated = readDirectory('lb1');
      expect(Object.keys(updated)).toEqual([main, 'etc/notes', ...ownFiles]);
      workplace.write({ [`lb1/${main}`]: 'edited' });
      expect(await collect('lb1')).toMatchObject({
        exitCode: 2,
        stderr: expect.stringContaining(`lb1/${main}`),
      });
      expect(readDirectory('lb1')).toEqual({ ...updated, [main]: 'edited' });
      await collect('--overwrite', 'lb1');
      expect(readDirectory('lb1')).toEqual({
        ...updated,
        [`.edited/${main}`]: 'edited',
        '.edited/.gitignore': '*\n',
      });
    });

    it('does not write through a symbolic link, or into a directory of something else', async () => {
      for (const host of ['lb1', 'lb2'])
        writeHost(host, { [main]: withScript, 'usr/local/bin/up': '#!/bin/sh\n' });
      workplace.write({ [`lb1/${main}`]: withScript, 'lb2/other': '' });
      symlinkSync('../lb2', workplace.path('lb1/usr'));
      expect((await collect('--overwrite', 'lb1', 'lb2')).stderr).toContain("'lb2/' cannot be written");
      expect(existsSync(workplace.path('lb1/usr/local/bin/up'))).toBe(true);
      expect(readDirectory('lb2')).toEqual({ other: '' });
    });

    it.each([['--', '-v'], ['../lb1'], ['lb1:22'], ['lb1', 'root@lb1']])(
      'refuses the hosts %s %s',
      async (...words) => {
        expect(await collect(...words)).toMatchObject({
          exitCode: 2,
          stderr: expect.stringContaining('KP401'),
        });
      },
    );
  },
);
