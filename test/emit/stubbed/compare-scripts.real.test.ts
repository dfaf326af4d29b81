import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { copyShellFunctions } from '../../../src/emit/targets/copied-functions.ts';
import type { Plan } from '../../../src/plan/plan.ts';
import { translateScriptPair } from '../../mapping/script-pair.ts';
import { planNodes } from '../../memory-tree.ts';
import { renderVrrpPair } from '../../vrrp-instance.ts';
import { ReactingWorld } from '../worlds/reacting-world.ts';

const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-copies-'));
afterAll(() => rmSync(folder, { recursive: true }));
/** The simulated nodes share this file. */
const path = join(folder, 'notify.sh');

function translateCopy(text: string) {
  const { plan } = translateScriptPair({ lines: [`notify ${path}`], files: { [path]: text } });
  return (plan.scriptCopies ?? []).map((copy) => ({ ...copy, node: copy.node.replace('n', 'lb') }));
}

const buildScript = (secret: string, options = ''): string =>
  `#!/bin/sh\n# Prüfung\nmysqladmin ${options}-uroot -p${secret} ping\nlogger done`;
const [exact, masked] = [buildScript('Zq81hunter'), buildScript('KP2PCM_MASKED')];

describe('the checksum of a script', () => {
  it('is the same for every password, and for the masked copy', () => {
    expect(translateCopy(exact)).toEqual(translateCopy(masked));
    expect(translateCopy(buildScript('another-longer-Secret7'))).toEqual(translateCopy(masked));
  });

  it.each([
    ['the original', Buffer.from(exact), ''],
    [
      'other line ends and another encoding',
      Buffer.from(`${exact}\n`.replaceAll('\n', '\r\n'), 'latin1'),
      '',
    ],
    ['another last line', Buffer.from(`${exact} again`), 'differs'],
    ['another option beside the password', Buffer.from(buildScript('Zq81hunter', '-s ')), 'differs'],
    ['the masked copy itself', Buffer.from(masked), 'has a mask'],
  ])('is compared on a node that has %s', (_name, content, finding) => {
    writeFileSync(path, content);
    const [{ checksum = '', gaps = [] } = {}] = translateCopy(masked);
    const code = `set -euo pipefail\n${copyShellFunctions(['node_report_other_script'])}node_report_other_script "$@"`;
    const { status, stdout } = spawnSync(
      'bash',
      ['--norc', '-c', code, 'bash', checksum, path, gaps.join(',')],
      {
        encoding: 'utf8',
      },
    );
    expect([status, /differs|has a mask|.+/.exec(stdout.replace(`${path} `, ''))?.[0] ?? '']).toEqual([
      0,
      finding,
    ]);
  });
});

const edited = `${masked} again`;
const buildPlan = (copy: string): Plan => ({
  ...planNodes(renderVrrpPair()).plan,
  scriptCopies: translateCopy(copy),
});

it('preflight stops an update until an edited copy is on the nodes, and only warns of an edit on a node', () => {
  writeFileSync(path, exact);
  const world = new ReactingWorld(buildPlan(masked));
  onTestFinished(() => world.remove());
  const runPreflight = (...words: string[]) =>
    world.runScript('migrate.sh', ['--step', 'preflight', ...words]);
  const differs = `lb2: ${path} differs from the copy`;
  expect(world.runScript('migrate.sh', ['--yes'])).toMatchObject({ status: 0 });
  world.removeInjectedFault();
  writeFileSync(path, `${exact} on the node`);
  expect(runPreflight()).toMatchObject({ status: 0, output: expect.stringContaining(differs) });
  world.replaceScriptsWithNextPlan(buildPlan(edited));
  expect(runPreflight()).toMatchObject({ status: 1, output: expect.stringContaining(`!! ${differs}`) });
  expect(runPreflight('--accept-differences').status).toBe(0);
  writeFileSync(path, `${exact} again`);
  const { status, output } = world.runScript('migrate.sh', ['--yes']);
  expect([status, output.includes(path)], output).toEqual([0, false]);
  expect(output).toContain('If you have changed keepalived.conf, change it on the nodes too');
});
