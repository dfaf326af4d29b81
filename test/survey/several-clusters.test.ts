import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { Plan } from '../../src/plan/plan.ts';
import { buildSampleKeepalivedConf, useTemporaryDirectory } from '../cli/cli-run.ts';

const { write, path, kp2pcm } = useTemporaryDirectory();

const renderConfigWithVip = (vip: string, priority: number): string =>
  buildSampleKeepalivedConf(priority).replace('192.0.2.50', vip);
// Two separate pairs of hosts, db and web. Both pairs use the same instance name and virtual_router_id.
const hosts = {
  'hosts/db1.conf': renderConfigWithVip('192.0.2.60', 150),
  'hosts/db2.conf': renderConfigWithVip('192.0.2.60', 100),
  'hosts/web1.conf': renderConfigWithVip('192.0.2.50', 160),
  'hosts/web2.conf': renderConfigWithVip('192.0.2.50', 110),
};
const firstMessage =
  /^(?:The configuration is translated\.\n\n)?warning\[KP470\]: these 4 hosts look like 2 separate clusters/;

test('for the files of two separate clusters, KP470 comes first and gives a working command for each cluster', async () => {
  write(hosts);
  const { stderr } = await kp2pcm(['-o', 'out', ...Object.keys(hosts)]);
  expect(stderr).toMatch(firstMessage);
  expect(stderr).not.toMatch(/KP204|KP209/);
  const commands = stderr.match(/(?<=kp2pcm )-o migration.*/g) ?? [];
  expect(commands).toEqual([
    '-o migration/db1-db2 db1=hosts/db1.conf db2=hosts/db2.conf',
    '-o migration/web1-web2 web1=hosts/web1.conf web2=hosts/web2.conf',
  ]);
  for (const command of commands)
    expect(await kp2pcm(command.split(' '))).toMatchObject({
      exitCode: 0,
      stderr: expect.not.stringContaining('KP470'),
    });
});

test('if two separate clusters are translated together, each VIP stays on its own hosts', async () => {
  write(hosts);
  await kp2pcm(['-o', 'out', ...Object.keys(hosts)]);
  const { instances }: Plan = JSON.parse(readFileSync(path('out/plan.json'), 'utf8'));
  expect(
    instances.map(
      ({ addresses, nodes }) => `${addresses.map(({ address }) => address)} ${nodes.map(({ node }) => node)}`,
    ),
  ).toEqual(['192.0.2.60 db1,db2', '192.0.2.50 web1,web2']);
});

test.each<[string, Record<string, string>, string[]]>([
  ['kp2pcm.yaml is read', { 'hosts/kp2pcm.yaml': '' }, []],
  ['the file of another host is refused', { 'hosts/a.conf': '' }, ['hosts/a.conf']],
])('the warning about separate clusters (KP470) also comes first if %s', async (_what, files, words) => {
  write({ ...hosts, ...files });
  expect((await kp2pcm([...words, ...Object.keys(hosts)])).stderr).toMatch(firstMessage);
});

test.each(['check', 'init'])('kp2pcm %s also warns about separate clusters first', async (command) => {
  write(hosts);
  expect((await kp2pcm([command, ...Object.keys(hosts)])).stderr).toMatch(firstMessage);
});

test.each([
  ['one host of each of two clusters', true, '198.51.100.1'],
  ['a pair with a typing error in one VIP', false, '192.0.2.5'],
])('for %s, the warning about separate clusters is given: %s', async (_what, isWarned, vip) => {
  write({ 'a.conf': renderConfigWithVip('192.0.2.50', 150), 'b.conf': renderConfigWithVip(vip, 100) });
  const [firstCode] = /KP\d+/.exec((await kp2pcm(['a.conf', 'b.conf'])).stderr) ?? [];
  expect(firstCode === 'KP470').toBe(isWarned);
});
