import { readFileSync, symlinkSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { emitArtefacts, judgePlan, type Plan } from '../../src/index.ts';
import { addFiles, wrapTextAsFileContent } from '../../src/page/file-set.ts';
import { applyOriginalResult, type EmbeddedPageData, translateFiles } from '../../src/page/translated.ts';
import { buildSampleKeepalivedConf, useTemporaryDirectory } from '../cli/cli-run.ts';

const { write, kp2pcm, path } = useTemporaryDirectory();

const promotion = '#!/bin/sh\nDB_PASSWORD=Tr0ub4dor\ndrbdadm primary data\nmount /dev/drbd1 /data\n';

function writePair(lines: string, passwords = ['s3cr3t77', 's3cr3t77']): void {
  for (const [index, password] of passwords.entries())
    write({
      [`lb${index + 1}/etc/keepalived/keepalived.conf`]: buildSampleKeepalivedConf(
        150 - index,
        `${lines}\n`,
      ).replace('s3cr3t77', password),
      [`lb${index + 1}/opt/promote`]: promotion,
    });
}

async function openPage(...words: string[]) {
  const { stdout: html, stderr } = await kp2pcm(['page', ...words]);
  const data: EmbeddedPageData = JSON.parse(html.replace(/<.*?>/g, ''));
  const own = translateFiles(data.files, data.options);
  const plan = applyOriginalResult(own, data).subject?.plan as Plan;
  return { html, stderr, data, plan, ownPlan: own.translation.plan };
}

const readPlan = async (...words: string[]): Promise<Plan> =>
  JSON.parse((await kp2pcm(['--emit', 'plan', ...words])).stdout);

describe('the files in the page give the plan of the command', () => {
  it.each([
    ['a script that puts data at risk', 'notify_master /opt/promote', ['s3cr3t77', 's3cr3t77']],
    ['differing passwords', '', ['s3cr3t77', 's3cr3t78']],
    ['a password that a comment repeats', '# as always: sesame', ['sesame', 'sesame']],
    ['a password that is also the interface', '', ['eth0', 'eth0']],
  ])('with %s', async (_, lines, passwords) => {
    writePair(lines, passwords);
    const { html, ownPlan, data } = await openPage('lb1', 'b=lb2');
    expect(ownPlan).toEqual(await readPlan('lb1', 'b=lb2'));
    expect(data.original?.isChangedByMasks).toBe(false);
    expect(html).not.toMatch(/s3cr3t|Tr0ub4dor|sesame|auth_pass eth0/);
  });

  it('with one directory, or with an empty file of a bystander', async () => {
    writePair('notify_master /opt/promote');
    write({ empty: '' });
    for (const words of [['lb1'], ['--bystander', 'w', 'lb1', 'lb2', 'w=empty']])
      expect((await openPage(...words)).ownPlan).toEqual(await readPlan(...words));
  });
});

it('the page of an output directory has its files, with the options that it has kept', async () => {
  writePair('');
  await kp2pcm(['--cluster-name', 'web', '--quorum', 'stop', '-o', 'out', 'lb1', 'lb2']);
  await kp2pcm(['--fencing', 'none', '-o', 'out', 'lb1', 'lb2']);
  const { plan, stderr } = await openPage('out');
  expect(plan.cluster.name).toBe('web');
  for (const { name, text } of emitArtefacts(plan))
    expect(text).toBe(readFileSync(path('out', name), 'utf8'));
  expect(stderr).not.toContain('KP670');
  writePair('advert_int 5');
  expect((await openPage('out')).stderr).toContain('KP670');
});

it('a password in a command is not in the page, whose scripts are the same without it', async () => {
  writePair('notify_master "/opt/promote --password Hunter-2"');
  await kp2pcm(['-o', 'out', 'lb1', 'lb2']);
  const { html, data } = await openPage('out');
  expect(html).not.toContain('Hunter-2');
  expect(data.original).toMatchObject({
    isChangedByMasks: false,
    verdict: judgePlan(await readPlan('lb1', 'lb2')),
  });
  expect(translateFiles([...data.files], data.options).subject?.plan?.commands).toEqual(
    (await readPlan('lb1', 'lb2')).commands,
  );
});

it('an argument that may be a secret is not in the page, and a harmless one is', async () => {
  writePair('notify_master "/opt/promote MASTER Hunter-2"');
  const { html, data } = await openPage('lb1', 'lb2');
  expect(html).toContain('/opt/promote MASTER ********');
  expect(html).not.toContain('Hunter-2');
  expect(data.original?.isChangedByMasks).toBe(true);
});

it('the page has no file that a link reaches outside the directory of a node', async () => {
  writePair('notify_master /opt/linked');
  write({ private: 'a private note\n' });
  symlinkSync(path('private'), path('lb1/opt/linked'));
  expect((await openPage('lb1')).html).not.toContain('a private note');
});

it('a dropped script is read as a script, and not as a further node', async () => {
  writePair('notify_master /opt/promote');
  const files = ['lb1', 'lb2']
    .flatMap((node) => [`${node}/etc/keepalived/keepalived.conf`, `${node}/opt/promote`])
    .map((name) => ({ path: name, content: wrapTextAsFileContent(readFileSync(path(name), 'utf8')) }));
  expect(translateFiles(addFiles([], files), {}).translation.plan).toEqual(await readPlan('lb1', 'lb2'));
});
