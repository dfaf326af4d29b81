import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { emitTarget } from '../../../src/emit/targets/target.ts';
import type { Plan } from '../../../src/plan/plan.ts';
import { planNodes } from '../../memory-tree.ts';
import { requireTool } from '../../require-tool.ts';
import { renderVrrpInstance, renderVrrpPair } from '../../vrrp-instance.ts';

const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-install-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function runInstallFilesScript(plan: Plan, ...words: string[]) {
  const runDirectory = mkdtempSync(join(folder, 'run-'));
  const [script, root] = [join(runDirectory, 'install-files.sh'), join(runDirectory, 'root')];
  writeFileSync(script, emitTarget(plan, 'install-files.sh').value ?? '');
  const env = { PATH: process.env['PATH'], DESTDIR: root };
  return { ...spawnSync('sh', [script, ...words], { env, encoding: 'utf8' }), script, root };
}

function readFilesRecursively(root: string) {
  return readdirSync(root, { recursive: true, encoding: 'utf8' })
    .filter((path) => statSync(join(root, path)).isFile())
    .map((path) => ({
      path: `/${path}`,
      mode: `0${(statSync(join(root, path)).mode & 0o777).toString(8)}`,
      content: readFileSync(join(root, path), 'utf8'),
    }));
}

const compareByPath = (one: { path: string }, other: { path: string }) => (one.path < other.path ? -1 : 1);

const buildNodeConfiguration = (host: number) =>
  renderVrrpInstance({
    before: `static_ipaddress {\n198.51.100.${host}/24 dev eth1\n}\n`,
    priority: 150 - host,
    lines: 'notify_master /opt/promote',
  });

describe.each(['standard', 'fast'] as const)('install-files.sh of the %s profile', (agents) => {
  const { plan } = planNodes({ lb1: buildNodeConfiguration(1), lb2: buildNodeConfiguration(2) }, { agents });

  it.each(['lb1', 'lb2'])('installs exactly the files of %s', (name) => {
    const { status, root } = runInstallFilesScript(plan, name);
    const expected = plan.files
      .filter(({ node = name }) => node === name)
      .map(({ path, mode, content }) => ({ path, mode, content }));
    expect(expected.map(({ path }) => path)).toContain('/usr/lib/ocf/resource.d/kp2pcm/notify');
    expect([status, readFilesRecursively(root).sort(compareByPath)]).toEqual([
      0,
      expected.sort(compareByPath),
    ]);
  });

  it('installs nothing on a node that the plan does not know', () => {
    const { status, stderr, root } = runInstallFilesScript(plan, 'other');
    expect([status, existsSync(root)]).toEqual([1, false]);
    expect(stderr).toContain('lb1 or lb2');
  });

  it.skipIf(!requireTool('shellcheck'))('passes ShellCheck', () => {
    expect(
      spawnSync('shellcheck', [runInstallFilesScript(plan, 'lb1').script], { encoding: 'utf8' }).stdout,
    ).toBe('');
  });
});

it('install-files.sh says so if a plan needs no files', () => {
  const { status, stdout } = runInstallFilesScript(planNodes(renderVrrpPair(), { agents: 'standard' }).plan);
  expect([status, stdout]).toEqual([0, expect.stringContaining('needs no files')]);
});
