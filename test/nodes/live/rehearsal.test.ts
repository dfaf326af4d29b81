import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { runCommand } from '../../../src/cli/nodes/run-command.ts';
import type { Rehearsal } from '../../../src/rehearsal/result.ts';
import { listClusterTracesOnHost, noTraces } from '../harness/host-traces.ts';
import { renderKeepalivedConf } from '../harness/keepalived-nodes.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';
import { nodes, setup } from './web-pair.ts';

describe.skipIf(!canRunClusterTests())('the built command kp2pcm rehearse', () => {
  let folder: string;
  const kp2pcm = (...words: string[]) => [process.execPath, join(folder, 'dist/kp2pcm.cjs'), ...words];
  const listFiles = () => nodes.map((node) => join(folder, `${node}.conf`));

  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), 'kp2pcm-built-'));
    execFileSync(process.execPath, ['build/build.mjs', join(folder, 'dist')]);
    for (const node of nodes) writeFileSync(join(folder, `${node}.conf`), renderKeepalivedConf(setup, node));
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  it('migrates, moves and rolls back an active/active pair in the fast profile without a lost ping', async () => {
    const results = join(folder, 'results');
    const { status, stdout, stderr } = await runCommand(
      kp2pcm('rehearse', '--quick', '--agents', 'fast', '--results', results, ...listFiles()),
    );
    expect(status, `${stderr}${stdout}`).toBe(0);
    expect(stdout).toMatch(
      /Keepalived +lb1 → lb2, lb2 .*\n +Pacemaker +lb1 → lb2, lb2 +none .*lb2 VI_1 MASTER/,
    );
    const { events, notRehearsed }: Rehearsal = JSON.parse(
      readFileSync(join(results, 'rehearsal.json'), 'utf8'),
    );
    expect(
      events.map(({ title, pacemaker }) => [title, pacemaker?.downtimeMs, pacemaker?.failedRequestsMs]),
    ).toEqual([
      ['migrate.sh', 0, 0],
      ['check.sh', undefined, undefined],
      ['The active node leaves', 0, 0],
      ['It returns', 0, 0],
      ['rollback.sh', 0, 0],
    ]);
    // Keepalived loses probes when it is stopped. That shows that the client can see a loss.
    expect(events[2]?.keepalived?.downtimeMs).toBeGreaterThan(300);
    expect(events[2]?.keepalived?.failedRequestsMs).toBeGreaterThan(300);
    expect(notRehearsed.join()).not.toContain('answered none');
  });

  it.each(['SIGINT', 'SIGKILL'] as const)('leaves nothing on the host after %s', async (signal) => {
    const [program = '', ...words] = kp2pcm('rehearse', '--results', join(folder, signal), ...listFiles());
    const child = spawn(program, words, { stdio: 'ignore' });
    const listTraces = () => listClusterTracesOnHost(`rehearsal-${child.pid}`);
    await expect.poll(() => listTraces().groups.length, { interval: 300 }).toBeGreaterThan(nodes.length);
    child.kill(signal);
    await once(child, 'exit');
    await expect.poll(listTraces, { interval: 300 }).toEqual(noTraces);
    if (signal === 'SIGINT')
      expect(readFileSync(join(folder, signal, 'rehearsal.txt'), 'utf8')).toContain('was interrupted');
  });
});
