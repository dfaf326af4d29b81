import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { renderVrrpInstance } from '../vrrp-instance.ts';
import { useTemporaryDirectory } from './cli-run.ts';

const { write, kp2pcm, path } = useTemporaryDirectory();
const run = (line: string) => kp2pcm(line.split(' '));
const read = (name: string): string => readFileSync(path(name), 'utf8');

it('diff lists the tie breaker that the new script has, with and without an output directory', async () => {
  const [web, mail] = [1, 2].map((id) => (priority: number) => renderVrrpInstance({ id, priority }));
  write({
    'old/a.conf': `${web?.(120)}`,
    'old/b.conf': `${web?.(110)}`,
    'new/a.conf': `${mail?.(110)}${web?.(120)}`,
    'new/b.conf': `${mail?.(120)}${web?.(110)}`,
  });
  const find = (text: string) => /pcs quorum device (?:add|update).*?tie_breaker=(\w+)/s.exec(text)?.[1];
  const print = async (line: string) => find((await run(`${line} --quorum-device witness`)).stdout);
  expect([await print('diff old new'), await print('new/a.conf new/b.conf')]).toEqual(['lowest', 'lowest']);
  await print('-o out old/a.conf old/b.conf');
  const listed = await print('diff out new');
  await print('-o out new/a.conf new/b.conf');
  expect([listed, find(read('out/migrate.sh'))]).toEqual(['highest', 'highest']);
});
