import { chmodSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { judgePlan } from '../../src/emit/report/gain-and-cost/verdict.ts';
import type { NodeFacts } from '../../src/keepalived/node-facts.ts';
import type { Plan } from '../../src/plan/plan.ts';
import { requireRoot, requireTool } from '../require-tool.ts';
import { buildSampleKeepalivedConf } from './cli-run.ts';
import { useHostsToCollect } from './hosts-to-collect.ts';

const { workplace, writeHost, collect, readDirectory } = useHostsToCollect();

const main = 'etc/keepalived/keepalived.conf';
const withScript = buildSampleKeepalivedConf(100, 'notify_master /usr/local/bin/up\n');

/** Answers `systemctl cat` and `show` from the files in /usr/local/units. Any other unit does not exist. */
const mockSystemctl = `systemctl() {
  local file=/usr/local/units/\${*: -1}
  if [[ $1 == cat ]]; then cat "$file"; return; fi
  [[ $1 == show ]] && { cat "$file" || echo LoadState=not-found; } | grep -E "^($(tr , '|' <<<"\${2#*=}"))="
}; export -f systemctl`;

describe.skipIf(!requireRoot('namespaces') || !['unshare', 'ip', 'keepalived', 'pcs'].every(requireTool))(
  'the verdict on collected nodes',
  () => {
    const judge = async (...words: readonly string[]) => {
      const { stdout, stderr } = await workplace.kp2pcm(['--emit=plan', ...words]);
      expect(stdout, stderr).not.toBe('');
      const plan: Plan = JSON.parse(stdout);
      const { level, risks } = judgePlan(plan);
      const warnings = plan.warnings?.filter(({ code }) => risks.some((risk) => risk.code === code)) ?? [];
      return { level, warnings, lines: warnings.map(({ code, summary }) => `${code} ${summary}`) };
    };

    it('names what preflight will refuse, and allows the migration after the remedies', async () => {
      const unit = 'usr/local/units/keepalived.service';
      const files = { 'usr/local/bin/up': '#!/bin/sh\n', login: mockSystemctl };
      writeHost('lb1', {
        ...files,
        [main]: buildSampleKeepalivedConf(150, 'notify_master /usr/local/bin/up\n'),
      });
      chmodSync(workplace.path('hosts/lb1/usr/local/bin/up'), 0o755);
      writeHost('lb2', {
        ...files,
        [main]: buildSampleKeepalivedConf(100, 'notify_master /usr/local/bin/up\nnotify_fault no-such\n'),
        [unit]: `WantedBy=multi-user.target haproxy.service
Wants=helper.service
ExecStartPre=/opt/prepare --token hunter2
EnvironmentFile=/usr/local/variables`,
        'usr/local/variables': 'KEY="first line\naHVudGVyMg==\n"\n',
        'usr/local/units/helper.service': 'LoadState=loaded\nUnitFileState=disabled\n',
        login: `${mockSystemctl}
ip address add 192.0.2.50/32 dev lo; ip address change 192.0.2.2/24 dev eth0 valid_lft 600 preferred_lft 600`,
      });
      expect((await collect('lb1', 'lb2')).exitCode).toBe(0);
      expect(readDirectory('lb2')['kp2pcm-facts.json']).not.toMatch(/hunter2|aHVudGVyMg/);
      const refused = await judge('lb1/', 'lb2/');
      expect(refused.level).toBe('do-not-migrate-yet');
      expect(refused.lines.toSorted()).toEqual([
        'KP695 lb2: 192.0.2.50 is on lo, and the cutover would remove it',
        'KP695 lb2: systemd starts keepalived.service with haproxy.service too',
        'KP695 lb2: the user root may not use /usr/local/bin/up',
        'KP695 lb2: there is no no-such',
        'KP771 lb2: Corosync would use the dynamic address 192.0.2.2',
        'KP773 lb2: only keepalived.service starts helper.service at boot, and will no longer do so',
        'KP774 lb2: keepalived.service sets KEY',
        'KP775 lb2: keepalived.service has ExecStartPre=/opt/prepare, which will no longer run at boot',
      ]);
      expect(refused.warnings.map(({ help }) => help)).toContain('run: systemctl enable helper.service');

      chmodSync(workplace.path('hosts/lb2/usr/local/bin/up'), 0o755);
      writeHost('lb2', {
        [main]: withScript,
        [unit]: 'WantedBy=multi-user.target\nWants=helper.service\n',
        'usr/local/units/helper.service': 'LoadState=loaded\nUnitFileState=enabled\n',
        login: mockSystemctl,
      });
      await collect('lb1', 'lb2');
      expect((await judge('lb1/', 'lb2/')).lines).toEqual([]);
      const yaml = 'services: { web: { agent: systemd:web, clone: true, needed-by: VI_1 } }';
      workplace.write({ 'kp2pcm.yaml': yaml });
      for (const host of ['lb1', 'lb2'])
        writeHost(host, { 'usr/local/bin/up': '#!/bin/sh\nsystemctl restart web\n' });
      await collect('lb1', 'lb2');
      expect((await judge('lb1/', 'lb2/')).lines).toContain(
        'KP695 lb1 and lb2: this node has no unit web, which the cluster must run there',
      );
    });

    it('names a misplaced VIP, a split brain, and a route that the agent Route cannot add', async () => {
      const conf = (priority: number): string =>
        buildSampleKeepalivedConf(
          priority,
          'virtual_routes {\n0.0.0.0/0 via 192.0.2.9\n198.51.100.0/24 via 192.0.2.9\n203.0.113.7 via 192.0.2.9\n}\n',
        );
      const login = (length: number, route: string): string =>
        `ip link set eth0 up; ip address add 192.0.2.50/${length} dev eth0
ip route add unreachable default; ip route add ${route} via 192.0.2.8`;
      writeHost('lb1', { [main]: conf(150), login: login(24, '198.51.100.0/24 proto 18') });
      writeHost('lb2', { [main]: conf(100), login: login(32, '203.0.113.7') });
      await collect('lb1', 'lb2');
      expect((await judge('lb1/', 'lb2/')).lines.toSorted()).toEqual([
        'KP695 lb1 and lb2: 192.0.2.50 is on more than one node',
        'KP695 lb2: 192.0.2.50 is eth0/32, but keepalived.conf says eth0/24',
        expect.stringMatching(/^KP695 lb2: this node has its own route to 203\.0\.113\.7\/32 /),
      ]);
      expect((await judge('--agents=fast', 'lb1/', 'lb2/')).lines.join()).not.toContain('route');
    });

    it('does not record an argument that Keepalived takes for an account', async () => {
      writeHost('lb1', {
        [main]: buildSampleKeepalivedConf(100, 'notify_master /usr/local/bin/up --password=hunter2\n'),
        'usr/local/bin/up': '#!/bin/sh\n',
      });
      await collect('--no-mask-secrets', 'lb1');
      const facts = readDirectory('lb1')['kp2pcm-facts.json'];
      expect(facts).toContain('names for /usr/local/bin/up does not exist');
      expect(facts).not.toContain('hunter2');
    });

    it('has no stops for a node that is already migrated', async () => {
      writeHost('lb1', {
        [main]: buildSampleKeepalivedConf(100),
        'usr/local/units/keepalived.service': 'ActiveState=inactive\nUnitFileState=masked\n',
        'usr/local/units/pacemaker.service': 'ActiveState=active\nUnitFileState=enabled\n',
        login: mockSystemctl,
      });
      expect((await collect('lb1')).exitCode).toBe(0);
      expect(readDirectory('lb1')['kp2pcm-facts.json']).not.toContain('preflight');
    });

    /** Lays a corosync.conf and state files over the host. Pacemaker is stopped and disabled. */
    async function collectWithCluster(keepalived: string, stateFiles: string): Promise<string[] | undefined> {
      writeHost('lb1', {
        [main]: buildSampleKeepalivedConf(100),
        'usr/local/units/keepalived.service': keepalived,
        'usr/local/units/pacemaker.service': 'ActiveState=inactive\nUnitFileState=disabled\n',
        login: `${mockSystemctl}
mount -t tmpfs none /etc/corosync && mount -t tmpfs none /var/lib || exit
echo 'cluster_name: web' >/etc/corosync/corosync.conf
mkdir -p /var/lib/kp2pcm/cluster; (cd /var/lib/kp2pcm/cluster && ${stateFiles})`,
      });
      expect((await collect('lb1')).exitCode).toBe(0);
      const { preflight }: NodeFacts = JSON.parse(readDirectory('lb1')['kp2pcm-facts.json'] ?? '');
      return preflight?.stops.map(({ kind }) => kind).filter((kind) => kind === 'KP777' || kind === 'setup');
    }

    const running = 'ActiveState=active\nUnitFileState=enabled\n';

    it.each([
      ['that a rollback has stopped', running, 'echo none >made-cluster', []],
      ['that has replaced the one of kp2pcm', running, 'echo 0a1b >made-cluster', ['KP777', 'setup']],
      ['of the user', running, 'true', ['KP777', 'setup']],
      [
        'that is migrated, and stopped here',
        'ActiveState=inactive\nUnitFileState=masked\n',
        'true',
        undefined,
      ],
      ['that is migrated, with Keepalived enabled again', running, 'touch cutover-begun', undefined],
    ])('has the stops of preflight for a cluster %s', async (_, keepalived, stateFiles, kinds) => {
      expect(await collectWithCluster(keepalived, stateFiles)).toEqual(kinds);
    });

    it('uses the facts of nodes that share a host name, once they have the advised names', async () => {
      const login = 'hostname files; ip address add 192.0.2.50/32 dev lo';
      for (const number of [1, 2])
        writeHost(`lb${number}`, { [main]: buildSampleKeepalivedConf(100 + number), login });
      const advised = [...(await collect('lb1', 'lb2')).stderr.matchAll(/^To .*: kp2pcm (.+)$/gm)];
      expect(advised.map(([, words]) => words)).toEqual([
        'init lb1=lb1/ lb2=lb2/',
        '-o migration/ lb1=lb1/ lb2=lb2/',
      ]);
      for (const [, words = ''] of advised)
        expect((await workplace.kp2pcm(words.split(' '))).stderr).not.toMatch(/^error/m);
      expect(readDirectory('migration')['MIGRATION.md']).toContain('lb1 and lb2: 192.0.2.50 is on lo');
      const { stderr } = await workplace.kp2pcm(['lb1/', 'lb2/']);
      const files = [...stderr.matchAll(/NAME=((lb\d)\/[\w./]*)/g)];
      expect((await judge(...files.map(([, path, name]) => `${name}=${path}`))).lines).toEqual([
        'KP695 lb1 and lb2: 192.0.2.50 is on lo, and the cutover would remove it',
      ]);
    });
  },
);
