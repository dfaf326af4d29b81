import { expect, it } from 'vitest';
import { writeNodeDirectory } from '../../src/cli/collect/node-directory.ts';
import { type CollectedNode, encodeFacts } from '../../src/collect/collect-node.ts';
import { factsFileName } from '../../src/keepalived/node-facts.ts';
import { buildSampleKeepalivedConf, useTemporaryDirectory } from '../cli/cli-run.ts';
import { pair, translatePair } from './collected-pair.ts';
import { checkOutNodes, collectFiles } from './node-in-memory.ts';

const workplace = useTemporaryDirectory();

function collectPair(line: string, files: Readonly<Record<string, string>>): Promise<CollectedNode[]> {
  return Promise.all(
    [1, 2].map((node) =>
      collectFiles(`db${node}`, buildSampleKeepalivedConf(100 - node, `${line}\n`), files),
    ),
  );
}

async function printMessages(line: string, files: Readonly<Record<string, string>>): Promise<string> {
  checkOutNodes(workplace, await collectPair(line, files));
  const { exitCode, stderr } = await workplace.kp2pcm(['-o', 'migration', ...pair]);
  expect(exitCode, stderr).toBe(0);
  return stderr;
}

it.each(['include conf.d/*.conf', 'includem /etc/keepalived/conf.d/*', 'include /opt/*/vips'])(
  'misses nothing if "%s" matches no file on the node',
  async (line) => {
    expect(await printMessages(line, { '/etc/keepalived/conf.d/': '' })).not.toMatch(
      /provisional|KP01|KP680/,
    );
  },
);

it('reports an include that the node lacks as a fault of today, until the file is restored', async () => {
  const messages = await printMessages('include /opt/vips', {});
  expect(messages).toContain('opt/vips does not exist on the node');
  expect(messages).not.toContain('provisional');
  expect(await printMessages('include /opt/vips', { '/opt/vips': '' })).not.toContain('KP680');
});

it.each([
  ['/opt/a/b\xfcro.conf', ''],
  ['/opt/b\xfcro/a.conf', ''],
  ['/opt/a/key.conf', '# BEGIN PRIVATE KEY'],
])('has a provisional verdict as long as the included file %s cannot be copied', async (path, text) => {
  const [line, others] = ['include /opt/*/*.conf', { '/opt/a/web.conf': '' }];
  expect(await printMessages(line, { ...others, [path]: text })).toMatch(/but was not copied.*provisional/s);
  expect(await printMessages(line, { ...others, '/opt/a/office.conf': '' })).not.toContain('provisional');
});

const script = '#!/bin/sh\npg_ctlcluster 15 main promote\n';

async function translateCheckout(nodes: readonly CollectedNode[], lineEnd: string): Promise<unknown> {
  checkOutNodes(workplace, nodes, lineEnd);
  return await translatePair(workplace);
}

it('gives the same plan after Git has converted the line ends, also with the facts of 0.6.0', async () => {
  const nodes = await collectPair('notify_master /opt/up', { '/opt/up': script });
  const earlier = nodes.map((node) => ({
    ...node,
    files: new Map(node.files).set(factsFileName, encodeFacts({ ...node.facts, crlfFiles: undefined })),
  }));
  const wanted = await translateCheckout(nodes, '\n');
  expect(await translateCheckout(nodes, '\r\n')).toEqual(wanted);
  expect(await translateCheckout(earlier, '\r\n')).toEqual(wanted);
  const broken = await collectPair('notify_master /opt/up', { '/opt/up': script.replaceAll('\n', '\r\n') });
  expect(await translateCheckout(broken, '\r\n')).not.toEqual(wanted);
});

it('does not take converted line ends for an edit', async () => {
  const [before, after] = [await collectFiles('db1', '# old\n'), await collectFiles('db1', '# new\n')];
  writeNodeDirectory(workplace.path('db1'), before, before, false);
  checkOutNodes(workplace, [before], '\r\n');
  expect(writeNodeDirectory(workplace.path('db1'), after, after, false)).toEqual({ kind: 'written' });
});
