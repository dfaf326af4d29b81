import { describe, expect, test } from 'vitest';
import type { Survey } from '../../src/survey/survey.ts';
import { configuration, useWorkplace } from '../cli/cli-run.ts';

const { write, kp2pcm } = useWorkplace();

interface Host {
  readonly vip: string;
  readonly priority?: number;
  readonly routerId?: number;
  readonly more?: string;
}

function configure({ vip, priority = 100, routerId = 51, more }: Host): string {
  return configuration(priority, more)
    .replace('192.0.2.50', vip)
    .replace('router_id 51', `router_id ${routerId}`);
}

/** Writes a keepalived.conf for each host, in the directory layout that `ansible -m fetch` creates. */
function fetchHosts(hosts: Readonly<Record<string, Host>>): void {
  for (const [name, host] of Object.entries(hosts))
    write({ [`fetched/${name}/etc/keepalived/keepalived.conf`]: configure(host) });
}

const pair = (name: string, host: Host): Record<string, Host> => ({
  [`${name}1`]: { priority: 150, ...host },
  [`${name}2`]: host,
});

async function survey(...words: string[]): Promise<Survey> {
  return JSON.parse((await kp2pcm(['survey', '--format', 'json', ...words, 'fetched'])).stdout);
}

const listClusters = ({ clusters }: Survey): string[] =>
  clusters.map(({ status, nodes }) => `${status}: ${nodes.map(({ name }) => name).join(' ')}`);

describe('kp2pcm survey', () => {
  test('finds the clusters, says what each one needs, and prints commands that work', async () => {
    fetchHosts({
      ...pair('db', { vip: '192.0.2.60', more: 'notify_master /usr/local/bin/promote\n' }),
      ...pair('web', { vip: '192.0.2.50' }),
    });
    fetchHosts({ web2: { vip: '192.0.2.50', routerId: 52 } });
    const { clusters } = await survey('--keepalived', '2.3');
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
    expect((await survey('--agents', 'fast')).clusters[1]?.agents).toContain('vip');
  });

  test.each<[string, Record<string, Host>, string[]]>([
    ['a typing error in one VIP', { a: { vip: '192.0.2.50' }, b: { vip: '192.0.2.5' } }, ['found: a b']],
    [
      'hosts on different networks',
      { a: { vip: '192.0.2.50' }, b: { vip: '198.51.100.50' } },
      ['no-partner: a', 'no-partner: b'],
    ],
    [
      'a host that fits two clusters',
      { ...pair('a', { vip: '192.0.2.1' }), ...pair('b', { vip: '192.0.2.2' }), c: { vip: '192.0.2.3' } },
      ['found: a1 a2', 'found: b1 b2', 'no-partner: c'],
    ],
    [
      'four nodes with one preferred node',
      { ...pair('a', { vip: '192.0.2.1' }), b: { vip: '192.0.2.1' }, c: { vip: '192.0.2.1' } },
      ['found: a1 a2 b c'],
    ],
    [
      'one VIP with two router ids',
      { ...pair('a', { vip: '192.0.2.1' }), ...pair('b', { vip: '192.0.2.1', routerId: 7 }) },
      ['probable: a1 a2', 'probable: b1 b2'],
    ],
    [
      'two copies of one pair',
      { ...pair('a', { vip: '192.0.2.1' }), ...pair('b', { vip: '192.0.2.1' }) },
      ['ambiguous: a1 a2 b1 b2'],
    ],
    [
      'two copies of a unicast pair with equal priorities',
      Object.fromEntries(
        ['a1', 'a2', 'b1', 'b2'].map((name) => [
          name,
          { vip: '192.0.2.1', more: `unicast_src_ip 192.0.2.10${name[1]}\n` },
        ]),
      ),
      ['ambiguous: a1 a2 b1 b2'],
    ],
  ])('groups %s', async (_what, hosts, expected) => {
    fetchHosts(hosts);
    expect(listClusters(await survey())).toEqual(expected);
  });

  test('says why it cannot tell hosts apart, and gives no command for them', async () => {
    fetchHosts({ ...pair('a', { vip: '192.0.2.1' }), ...pair('b', { vip: '192.0.2.1' }) });
    const { stdout } = await kp2pcm(['survey', 'fetched']);
    expect(stdout).toContain('4 hosts have the VIP 192.0.2.1, but 2 of them have the highest priority.');
    expect(stdout).not.toContain('kp2pcm -o');
  });

  test('reads flat files and includes, and accounts for every other host', async () => {
    write({
      'fetched/a.example.com': configure({ vip: '192.0.2.1', priority: 150 }),
      'fetched/b/etc/keepalived/keepalived.conf': 'include /etc/keepalived/conf.d/*.conf\n',
      'fetched/b/etc/keepalived/conf.d/vip.conf': configure({ vip: '192.0.2.1' }),
      'fetched/empty.conf': '',
      'fetched/empty.conf.bak': configure({ vip: '192.0.2.1' }),
      'fetched/half/etc/keepalived/conf.d/vip.conf': configure({ vip: '192.0.2.1' }),
      'fetched/README.md': configure({ vip: '192.0.2.1' }),
    });
    const found = await survey();
    expect(listClusters(found)).toEqual(['found: a.example.com b']);
    expect(found.skipped.map(({ name }) => name)).toEqual(['empty', 'half']);
  });

  test.each(['text', 'markdown', 'json'])('prints no password as %s', async (format) => {
    fetchHosts(pair('web', { vip: '192.0.2.50' }));
    const { stdout } = await kp2pcm(['survey', '--format', format, 'fetched']);
    expect(stdout).toContain('192.0.2.50');
    expect(stdout).not.toContain('s3cr3t77');
  });

  test('keeps a hostile path inside its cell of the Markdown table, and quotes it for the shell', async () => {
    write({
      'x|`y $(z)/a.conf': configure({ vip: '192.0.2.1' }),
      'x|`y $(z)/b.conf': configure({ vip: '192.0.2.1' }),
    });
    const { stdout } = await kp2pcm(['survey', '--format', 'markdown', '.']);
    const rows = stdout.split('\n').filter((line) => line.startsWith('|'));
    expect(rows.map((row) => row.split(/(?<!\\)\|/).length)).toEqual([9, 9, 9]);
    expect(stdout).toContain("'a=x\\|\\`y \\$(z)/a.conf'");
  });

  test('refuses a path without hosts', async () => {
    const { exitCode, stdout, stderr } = await kp2pcm(['survey', 'nowhere']);
    expect([exitCode, stdout, stderr]).toEqual([2, '', expect.stringContaining('error[KP472]')]);
  });
});
