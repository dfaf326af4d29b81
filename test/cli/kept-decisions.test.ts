import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import type { Plan } from '../../src/plan/plan.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';
import { useTemporaryDirectory } from './cli-run.ts';

const { write, kp2pcm, path } = useTemporaryDirectory();
const run = (line: string) => kp2pcm(line.split(' '));
const read = (name: string): string => readFileSync(path(name), 'utf8');

it('diff lists the tie breaker that the new script has, with and without an output directory', async () => {
  const web = (priority: number) => renderVrrpInstance({ priority });
  const mail = (priority: number) => renderVrrpInstance({ id: 2, priority });
  write({
    'old/a.conf': web(120),
    'old/b.conf': web(110),
    'new/a.conf': mail(110) + web(120),
    'new/b.conf': mail(120) + web(110),
  });
  const find = (text: string) => /pcs quorum device (?:add|update).*?tie_breaker=(\w+)/s.exec(text)?.[1];
  const print = async (line: string) => find((await run(`${line} --quorum-device witness`)).stdout);
  expect([await print('diff old new'), await print('new/a.conf new/b.conf')]).toEqual(['lowest', 'lowest']);
  await print('-o out old/a.conf old/b.conf');
  const listed = await print('diff out new');
  await print('-o out new/a.conf new/b.conf');
  expect([listed, find(read('out/migrate.sh'))]).toEqual(['highest', 'highest']);
});

it('KP202 says that equal scores are kept, and both of its ways drop them', async () => {
  const listScores = (directory: string) => {
    const plan: Plan = JSON.parse(read(`${directory}/plan.json`));
    return plan.instances[1]?.nodes.map(({ score }) => score);
  };
  const render = (priority: number, lines: string) =>
    renderVrrpInstance({ priority, lines: 'state MASTER' }) +
    renderVrrpInstance({ id: 2, priority: 230 - priority, lines });
  // An instance without a state has the equal scores that 1.0.0 gave to a BACKUP.
  write({ 'lb1.conf': render(140, '') });
  await run('-o out lb1=lb1.conf');
  write({ 'lb1.conf': render(140, 'state BACKUP'), 'lb2.conf': render(90, 'state MASTER') });
  const kept = (await run('-o out lb1=lb1.conf')).stderr.replace(/\s+/g, ' ');
  expect(kept).toMatch(/higher peer in VI_2, but the equal scores .* are kept.* a new directory/);
  expect([kept.includes('each instance implies'), listScores('out')]).toEqual([false, [90, 90]]);
  expect((await run('-o new lb1=lb1.conf')).stderr).toContain('each instance implies');
  await run('-o out lb1=lb1.conf lb2=lb2.conf');
  expect(['new', 'out'].map(listScores)).toEqual([
    [90, 91],
    [90, 140],
  ]);
});
