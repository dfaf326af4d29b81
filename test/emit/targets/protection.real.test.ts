import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { requireRoot, requireTool } from '../../require-tool.ts';
import { renderNodes, translateCluster, withWatchdog } from '../../verify/protected-clusters.ts';
import { Machine } from './machine.ts';
import { renderTarget } from './written-plans.ts';

const { plan } = translateCluster(renderNodes(2), withWatchdog);
const script = renderTarget(plan, 'configure.sh');

/** Runs configure.sh with a stub for pcs, which prints its arguments and reports the state of sbd and the vote on lb2. */
function runScript(runsOnSecondNode: string, voteFlags = 'A,V,NMW', option = 'Enabled') {
  const votes = `  1  1  A,V,NMW lb1 (local)\n  2  1  ${voteFlags} lb2\n  0  1  Qdevice`;
  const status = `SBD STATUS\nlb1: YES | YES | YES\nlb2: YES | YES | ${runsOnSecondNode}`;
  const stubs = `pcs() { if [ "$*" = 'stonith sbd status' ]; then echo '${status}'; elif [ "$*" = 'quorum status' ]; then echo '${votes}'; else echo "pcs $*"; fi; }; cibadmin() { :; }
    corosync-qdevice-tool() { echo 'KAP Tie-breaker: ${option}'; }`;
  return spawnSync('bash', ['-ec', `${stubs}\n${script}`], { encoding: 'utf8' });
}

describe('configure.sh of a plan with a watchdog', () => {
  it.each([' NO', 'N/A'])('changes nothing if pcs reports %j for sbd on a node', (state) => {
    expect(runScript(state)).toMatchObject({
      status: 1,
      stdout: '',
      stderr: expect.stringContaining('sbd does not run on every node'),
    });
  });

  it.each(['A,NV,NMW', 'NR', ''])(
    'changes nothing if the quorum device has the flags %j for a node',
    (flags) => {
      expect(runScript('YES', flags)).toMatchObject({
        status: 1,
        stdout: '',
        stderr: expect.stringContaining('The quorum device does not vote for every node'),
      });
    },
  );

  it('changes nothing if corosync-qnetd is older than 3.0.1', () => {
    expect(runScript('YES', 'A,V,NMW', 'Unsupported by QNetd')).toMatchObject({
      status: 1,
      stdout: '',
      stderr: expect.stringContaining('older than 3.0.1'),
    });
  });

  it('sets stonith-watchdog-timeout if sbd runs on every node', () => {
    expect(runScript('YES')).toMatchObject({
      status: 0,
      stdout: expect.stringContaining('stonith-watchdog-timeout='),
    });
  });
});

const canVerify =
  requireTool('crm_verify') && requireRoot('crm_verify must find the agents that a plan ships');

it.skipIf(!canVerify)('crm_verify accepts the cib.xml of a plan with a watchdog', () => {
  const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-watchdog-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  expect(() => new Machine(folder).verifyCibText(renderTarget(plan, 'cib.xml'))).not.toThrow();
});
