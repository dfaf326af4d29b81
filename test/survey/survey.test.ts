import { describe, expect, test } from 'vitest';
import type { Survey } from '../../src/survey/survey.ts';
import { buildSampleKeepalivedConf, useTemporaryDirectory } from '../cli/cli-run.ts';

const { write, kp2pcm } = useTemporaryDirectory();

interface Host {
  readonly vip: string;
  readonly priority?: number;
  readonly routerId?: number;
  readonly more?: string;
}

function renderHostConfig({ vip, priority = 100, routerId = 51, more }: Host): string {
  return buildSampleKeepalivedConf(priority, more)
    .replace('192.0.2.50', vip)
    .replace('router_id 51', `router_id ${routerId}`);
}

/** Writes a keepalived.conf for each host, in the directory layout that `ansible -m fetch` creates. */
function writeHostConfigs(hosts: Readonly<Record<string, Host>>): void {
  for (const [name, host] of Object.entries(hosts))
    write({ [`fetched/${name}/etc/keepalived/keepalived.conf`]: renderHostConfig(host) });
}

const createHostPair = (name: string, host: Host): Record<string, Host> => ({
  [`${name}1`]: { priority: 150, ...host },
  [`${name}2`]: host,
});

async function runSurvey(...words: string[]): Promise<Survey> {
  return JSON.parse((await kp2pcm(['survey', '--format', 'json', ...words, 'fetched'])).stdout);
}

const listClusters = ({ clusters }: Survey): string[] =>
  clusters.map(({ status, nodes }) => `${status}: ${nodes.map(({ name }) => name).join(' ')}`);

describe('kp2pcm survey', () => {
  test('lists each cluster with its VIPs, existing problems and required agents, and a command that works', async () => {
    writeHostConfigs({
      ...createHostPair('db', { vip: '192.0.2.60', more: 'notify_master /usr/local/bin/promote\n' }),
      ...createHostPair('web', { vip: '192.0.2.50' }),
    });
    writeHostConfigs({ web2: { vip: '192.0.2.50', routerId: 52 } });
    const { clusters } = await runSurvey('--keepalived', '2.3');
    expect(clusters).toMatchObject([
      { name: 'db1-db2', status: 'found', vips: ['192.0.2.60'], wrongToday: [], agents: ['notify'] },
      {
        name: 'web1-web2',
        wrongToday: [expect.stringContaining('virtual_router_ids 51 and 52')],
        agents: [],
      },
    ]);
    expect(clusters[0]?.command).toBe(
      'kp2pcm --keepalived=2.3.4 -o migration/db1-db2 db1=fetched/db1 db2=fetched/db2',
    );
    for (const { command = '' } of clusters)
      expect((await kp2pcm(command.split(' ').slice(1))).exitCode).toBe(0);
    expect((await runSurvey('--agents', 'fast')).clusters[1]?.agents).toContain('vip');
  });

  test.each<[string, Record<string, Host>, string[]]>([
    [
      'finds a pair despite a typo in one VIP',
      { a: { vip: '192.0.2.50' }, b: { vip: '192.0.2.5' } },
      ['found: a b'],
    ],
    [
      'does not pair hosts on different networks',
      { a: { vip: '192.0.2.50' }, b: { vip: '198.51.100.50' } },
      ['no-partner: a', 'no-partner: b'],
    ],
    [
      'leaves a host without a partner if it fits two clusters',
      {
        ...createHostPair('a', { vip: '192.0.2.1' }),
        ...createHostPair('b', { vip: '192.0.2.2' }),
        c: { vip: '192.0.2.3' },
      },
      ['found: a1 a2', 'found: b1 b2', 'no-partner: c'],
    ],
    [
      'finds one cluster of four nodes if only one has the highest priority',
      { ...createHostPair('a', { vip: '192.0.2.1' }), b: { vip: '192.0.2.1' }, c: { vip: '192.0.2.1' } },
      ['found: a1 a2 b c'],
    ],
    [
      'finds two probable clusters if one VIP has two virtual router IDs',
      {
        ...createHostPair('a', { vip: '192.0.2.1' }),
        ...createHostPair('b', { vip: '192.0.2.1', routerId: 7 }),
      },
      ['probable: a1 a2', 'probable: b1 b2'],
    ],
    [
      'reports two copies of the same pair as ambiguous',
      { ...createHostPair('a', { vip: '192.0.2.1' }), ...createHostPair('b', { vip: '192.0.2.1' }) },
      ['ambiguous: a1 a2 b1 b2'],
    ],
    [
      'reports two copies of a unicast pair with equal priorities as ambiguous',
      Object.fromEntries(
        ['a1', 'a2', 'b1', 'b2'].map((name) => [
          name,
          { vip: '192.0.2.1', more: `unicast_src_ip 192.0.2.10${name[1]}\n` },
        ]),
      ),
      ['ambiguous: a1 a2 b1 b2'],
    ],
  ])('%s', async (_what, hosts, expected) => {
    writeHostConfigs(hosts);
    expect(listClusters(await runSurvey())).toEqual(expected);
  });

  test('explains why a group of hosts is ambiguous, and prints no command for it', async () => {
    writeHostConfigs({
      ...createHostPair('a', { vip: '192.0.2.1' }),
      ...createHostPair('b', { vip: '192.0.2.1' }),
    });
    const { stdout } = await kp2pcm(['survey', 'fetched']);
    expect(stdout).toContain('4 hosts have the VIP 192.0.2.1, but 2 of them have the highest priority.');
    expect(stdout).not.toContain('kp2pcm -o');
  });

  test('reads single files and directory trees with includes, and lists the hosts that it skips', async () => {
    write({
      'fetched/a.example.com': renderHostConfig({ vip: '192.0.2.1', priority: 150 }),
      'fetched/b/etc/keepalived/keepalived.conf': 'include /etc/keepalived/conf.d/*.conf\n',
      'fetched/b/etc/keepalived/conf.d/vip.conf': renderHostConfig({ vip: '192.0.2.1' }),
      'fetched/empty.conf': '',
      'fetched/empty.conf.bak': renderHostConfig({ vip: '192.0.2.1' }),
      'fetched/half/etc/keepalived/conf.d/vip.conf': renderHostConfig({ vip: '192.0.2.1' }),
      'fetched/README.md': renderHostConfig({ vip: '192.0.2.1' }),
    });
    const found = await runSurvey();
    expect(listClusters(found)).toEqual(['found: a.example.com b']);
    expect(found.skipped.map(({ name }) => name)).toEqual(['empty', 'half']);
  });

  test.each(['text', 'markdown', 'json'])('prints no password as %s', async (format) => {
    writeHostConfigs(createHostPair('web', { vip: '192.0.2.50' }));
    const { stdout } = await kp2pcm(['survey', '--format', format, 'fetched']);
    expect(stdout).toContain('192.0.2.50');
    expect(stdout).not.toContain('s3cr3t77');
  });

  test('escapes special characters of a path for the Markdown table and for the shell', async () => {
    write({
      'x|`y $(z)/a.conf': renderHostConfig({ vip: '192.0.2.1' }),
      'x|`y $(z)/b.conf': renderHostConfig({ vip: '192.0.2.1' }),
    });
    const { stdout } = await kp2pcm(['survey', '--format', 'markdown', '.']);
    const rows = stdout.split('\n').filter((line) => line.startsWith('|'));
    expect(rows.map((row) => row.split(/(?<!\\)\|/).length)).toEqual([12, 12, 12]);
    expect(stdout).toContain("'a=x\\|\\`y \\$(z)/a.conf'");
  });

  test('refuses a path without hosts', async () => {
    const { exitCode, stdout, stderr } = await kp2pcm(['survey', 'nowhere']);
    expect([exitCode, stdout, stderr]).toEqual([2, '', expect.stringContaining('error[KP472]')]);
  });
});
