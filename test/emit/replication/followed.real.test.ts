import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, it } from 'vitest';
import { getFixturePlan } from '../../docs/fixture-plans.ts';
import { requireTool } from '../../require-tool.ts';

const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-followed-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const ready = ['pcs', 'cibadmin', 'crm_simulate'].every(requireTool);

describe.skipIf(!ready)('the VIPs of an instance that follows a database', () => {
  const file = join(folder, 'cib.xml');
  const env = { ...process.env, CIB_file: file };
  const runWithCibFile = (program: string, ...words: string[]) =>
    execFileSync(program, words, { encoding: 'utf8', stdio: 'pipe', env });

  it('start on the node where Pacemaker promotes the database, whatever the priorities are', () => {
    const [primary, other] = ['db2', 'db1'];
    writeFileSync(file, runWithCibFile('cibadmin', '--empty'));
    runWithCibFile(
      'crm_simulate',
      '-S',
      '-x',
      file,
      '--quorum=1',
      '--node-up',
      'db1',
      '--node-up',
      'db2',
      '-O',
      file,
    );
    const commands = [
      ['pcs', 'resource', 'create', 'redis', 'ocf:pacemaker:Stateful', 'promotable'],
      ...getFixturePlan('companion/follows-database')
        .commands.filter(({ step }) => step === 'configure')
        .map(({ argv }) => argv),
    ];
    const runCommands = fileURLToPath(new URL('../targets/run-commands.py', import.meta.url));
    execFileSync('/usr/bin/python3', [runCommands, file], { input: JSON.stringify(commands), stdio: 'pipe' });
    const setNodeAttribute = (node: string, name: string, value: string) =>
      runWithCibFile('crm_attribute', '--node', node, '--name', name, '--update', value);
    for (const node of [primary, other]) setNodeAttribute(node, 'ethmonitor_eth0', '1');
    // Give db2 a slightly higher promotion score, so that Pacemaker promotes the database there.
    setNodeAttribute(primary, 'master-redis', '6');
    setNodeAttribute(other, 'master-redis', '5');
    const [, after = ''] = runWithCibFile('crm_simulate', '-S', '-x', file, '--quorum=1').split(
      'Revised Cluster Status',
    );
    expect(after).toContain(`Promoted: [ ${primary} ]`);
    expect(after).toMatch(new RegExp(`vip-.* Started ${primary}`));
  });
});
