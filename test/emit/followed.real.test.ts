import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { planOf } from '../docs/fixture-plans.ts';
import { requireTool } from '../require-tool.ts';

const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-followed-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const ready = ['pcs', 'cibadmin', 'crm_simulate'].every(requireTool);

describe.skipIf(!ready)('the addresses of an instance that follows a database', () => {
  const file = join(folder, 'cib.xml');
  const env = { ...process.env, CIB_file: file };
  const run = (program: string, ...words: string[]) =>
    execFileSync(program, words, { encoding: 'utf8', stdio: 'pipe', env });

  it('are where the cluster promotes it, whatever the priorities', () => {
    const [primary, other] = ['db2', 'db1'];
    writeFileSync(file, run('cibadmin', '--empty'));
    run('crm_simulate', '-S', '-x', file, '--quorum=1', '--node-up', 'db1', '--node-up', 'db2', '-O', file);
    run('pcs', '-f', file, 'resource', 'create', 'redis', 'ocf:pacemaker:Stateful', 'promotable');
    for (const { step, argv } of planOf('companion/follows-database').commands)
      if (step === 'configure') run('pcs', '-f', file, ...argv.slice(1));
    const set = (node: string, name: string, value: string) =>
      run('crm_attribute', '--node', node, '--name', name, '--update', value);
    for (const node of [primary, other]) set(node, 'ethmonitor_eth0', '1');
    // Give db2 a slightly higher promotion score, so that Pacemaker promotes the database there.
    set(primary, 'master-redis', '6');
    set(other, 'master-redis', '5');
    const [, after = ''] = run('crm_simulate', '-S', '-x', file, '--quorum=1').split(
      'Revised Cluster Status',
    );
    expect(after).toContain(`Promoted: [ ${primary} ]`);
    expect(after).toMatch(new RegExp(`vip-.* Started ${primary}`));
  });
});
