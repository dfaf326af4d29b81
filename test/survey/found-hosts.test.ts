import { symlinkSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { Survey } from '../../src/survey/survey.ts';
import { useTemporaryDirectory } from '../cli/cli-run.ts';
import { renderVrrpInstance, renderVrrpPair } from '../vrrp-instance.ts';

const { write, path, kp2pcm } = useTemporaryDirectory();

/** Writes the files of two hosts that share a VIP. `#` in the path stands for their numbers. */
function writePair(pattern: string, id: number): void {
  const { lb1, lb2 } = renderVrrpPair({ id });
  write({ [pattern.replace('#', '1')]: lb1, [pattern.replace('#', '2')]: lb2 });
}

async function runSurvey(...words: string[]): Promise<Survey> {
  return JSON.parse((await kp2pcm(['survey', '--format', 'json', ...words])).stdout);
}

const listNames = (items: readonly { name: string }[]) => items.map(({ name }) => name).sort();

test.each(['keepalived.conf', 'keepalived/keepalived.conf', 'etc/keepalived/keepalived.conf'])(
  'survey still finds all hosts if the top directory itself contains %s',
  async (stray) => {
    write({ [`all/${stray}`]: renderVrrpInstance({ id: 9 }) });
    writePair('all/web#.conf', 1);
    writePair('all/site/db#/keepalived.conf', 2);
    expect(listNames((await runSurvey('all')).clusters)).toEqual(['all', 'db1-db2', 'web1-web2']);
  },
);

test('survey lists a second configuration in a host directory as skipped, unless it is included or a backup', async () => {
  const { lb1, lb2 } = renderVrrpPair();
  write({
    'all/lb1/keepalived.conf': 'include /etc/keepalived/conf.d/*.conf\n',
    'all/lb1/conf.d/vi.conf': lb1,
    'all/lb2/keepalived.conf': lb2,
    'all/lb2/keepalived.conf.bak': lb2,
    'all/lb2/lb3.conf': lb2,
  });
  const { clusters, skipped } = await runSurvey('all');
  expect(listNames(clusters)).toEqual(['lb1-lb2']);
  expect(skipped).toEqual([
    { name: 'lb3', path: 'all/lb2/lb3.conf', reason: expect.stringContaining('all/lb2 counts as one host') },
  ]);
  expect((await runSurvey('all/lb1')).clusters).toHaveLength(1);
});

test('survey lists a symbolic link to a directory of hosts as skipped', async () => {
  writePair('all/web#.conf', 1);
  writePair('elsewhere/db#.conf', 2);
  symlinkSync(path('elsewhere'), path('all/more'));
  expect((await runSurvey('all')).skipped).toMatchObject([{ path: 'all/more' }]);
});

test.each(['usr/local/etc/keepalived', 'usr/local/keepalived/etc/keepalived', 'opt/keepalived/etc'])(
  'survey names a host after its directory if its configuration is in %s',
  async (directory) => {
    writePair(`all/db#/${directory}/keepalived.conf`, 1);
    expect((await runSurvey('all')).clusters).toMatchObject([{ name: 'db1-db2', status: 'found' }]);
  },
);

test('survey gives clusters with the same host names different names, and adds --cluster-name for a quorum device', async () => {
  writePair('all/lb#.ams.example.com.conf', 1);
  writePair('all/lb#.fra.example.com.conf', 2);
  writePair('all/a/lb#.conf', 3);
  writePair('all/b/lb#.conf', 4);
  const { clusters } = await runSurvey('all');
  expect(listNames(clusters)).toEqual(['lb1-lb2-1', 'lb1-lb2-2', 'lb1-lb2-ams', 'lb1-lb2-fra']);
  expect(clusters[0]?.command).not.toContain('--cluster-name');
  const [first] = (await runSurvey('--quorum-device', 'q', 'all')).clusters;
  expect(first?.command).toContain('--cluster-name=lb1-lb2-ams ');
});

test('survey gives the reason when it skips a host whose vrrp_instance is hidden by a byte order mark', async () => {
  writePair('all/web#.conf', 1);
  write({ 'all/db1.conf': `\ufeff${renderVrrpInstance({ id: 2 })}` });
  expect((await runSurvey('all')).skipped[0]?.reason).toMatch(/byte order mark.*\(line 1\)/);
});
