import { expect, it } from 'vitest';
import { collectLimits } from '../../src/collect/answers.ts';
import { collectNode } from '../../src/collect/collect-node.ts';
import { buildSampleKeepalivedConf } from '../cli/cli-run.ts';

const main = '/etc/keepalived/keepalived.conf';

/** Collects from a node that applies no rule of its own: it answers each request with the text that `send` returns. */
function collectFrom(
  configuration: string,
  send: (path: string) => string,
  facts: readonly string[] = [],
): ReturnType<typeof collectNode> {
  return collectNode('lb1', async (code) => {
    if (code.endsWith('node_print_facts'))
      return [...facts, 'name lb1', 'release 2.2.7', `configuration ${main}`];
    const paths = code.split('\n').map((line) => line.split(' ')[1] ?? '');
    return paths.map((path) => `data ${btoa(path === main ? configuration : send(path))}`);
  });
}

it('keeps every path inside the directory, and refuses the names of settings of Git and kp2pcm', async () => {
  const includes = ['../../../../up', '/a/.git/config', 'kp2pcm.yaml', '/kp2pcm-facts.json', '/d/*'];
  const { value, diagnostics } = await collectFrom(
    includes.map((path) => `include ${path}\n`).join(''),
    (path) => (path === '/d' ? '..\nx/../../../y\nok' : ''),
  );
  expect([...(value?.files.keys() ?? [])]).toEqual(['d/ok', main.slice(1), 'up', 'kp2pcm-facts.json']);
  expect(diagnostics.map(({ code }) => code)).toEqual(['KP629', 'KP629', 'KP629']);
});

it.each([
  ['contains a private key', '-----BEGIN RSA PRIVATE KEY-----'],
  ['is larger than 4 MiB', 'x'.repeat(collectLimits.fileBytes + 1)],
])('drops a file that %s, even if the node sends it', async (reason, text) => {
  const { value, diagnostics } = await collectFrom('include /a', (path) => (path === '/a' ? text : ''));
  expect(value?.files.has('a')).toBe(false);
  expect(diagnostics[0]?.summary).toContain(reason);
});

it('gives up on a node that names ever more files', async () => {
  const { value, diagnostics } = await collectFrom('include /*/*/*', () => [...Array(100).keys()].join('\n'));
  expect([value, diagnostics[0]?.summary]).toEqual([
    undefined,
    'lb1: the configuration names more than 5000 files',
  ]);
});

it.each(['name ../x', 'configuration ../x', 'release soon'])('refuses the fact "%s"', async (fact) => {
  expect(await collectFrom('', () => '', [fact])).toMatchObject({
    value: undefined,
    diagnostics: [{ code: 'KP627' }],
  });
});

it('keeps passwords out of the facts', async () => {
  const lines = [
    'parameter pgport 5544',
    'parameter password hunter2',
    'parameter start_opts -c password=hunter2',
    'fact other hunter2',
  ];
  const { value } = await collectFrom('', () => '', ['server PostgreSQL ocf:heartbeat:pgsqlms', ...lines]);
  expect(value?.facts.servers).toEqual([
    { product: 'PostgreSQL', agent: 'ocf:heartbeat:pgsqlms', parameters: { pgport: '5544' } },
  ]);
});

it.each([
  ['mount /srv', ['etc/exports', 'etc/fstab']],
  ['systemctl start nfs-server', ['etc/exports']],
  ['systemctl start nginx', []],
])('copies fstab and exports as far as "%s" needs them', async (command, wanted) => {
  const { value } = await collectFrom(buildSampleKeepalivedConf(100, 'notify_master /up.sh\n'), (path) =>
    path === '/up.sh' ? command : '',
  );
  expect([...(value?.files.keys() ?? [])].filter((path) => /fstab|exports/.test(path))).toEqual(wanted);
});

it.each(['for part in /hooks/*; do . $part; done', '"$(cat /hook)" start', 'run-parts /hooks'])(
  'warns that it cannot follow %s',
  async (command) => {
    const { diagnostics } = await collectFrom(buildSampleKeepalivedConf(100, 'notify /up.sh\n'), (path) =>
      path === '/up.sh' ? command : '',
    );
    expect(diagnostics).toMatchObject([{ code: 'KP629', summary: expect.stringContaining('/up.sh:1') }]);
  },
);
