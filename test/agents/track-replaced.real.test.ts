import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { getScriptPart } from '../../templates/scripts/index.ts';
import { requireTool } from '../require-tool.ts';
import { TrackAgentSandbox } from './track-agent-sandbox.ts';

let sandbox: TrackAgentSandbox;
beforeEach(() => {
  sandbox = new TrackAgentSandbox();
  // The cluster stays busy, so a stopped agent keeps its attribute.
  sandbox.writeExecutable(
    'bin/crm_resource',
    `#!/bin/sh\nwhile [ -e ${sandbox.record} ]; do sleep 0.2; done\n`,
  );
});
afterEach(() => sandbox.close());

const setExitStatus = (status: string) => sandbox.writeExecutable('check', `#!/bin/sh\nexit ${status}\n`);

function startCheck(agent: 'track' | 'track-script', status: string): void {
  sandbox.useAgent(agent);
  sandbox.startResource('a', { command: setExitStatus(status), rise: '3', fall: '3' });
}

/** Returns the value of the attribute after each of these runs. */
const monitor = (runs: number): string =>
  Array.from({ length: runs }, () => {
    sandbox.monitorAndWaitForCheck('a');
    return sandbox.getAttributeHistory('kp_a').at(-1);
  }).join('');

/** Does on the node what migrate.sh does before it changes the agent. Pacemaker has the value 1 for the attribute. */
function handOverResult(): void {
  const code = `${getScriptPart('hooks')}${getScriptPart('agent-states')}${getScriptPart('earlier-check-agent')}
    crm_node() { echo lb1; }; attrd_updater() { echo 'name="kp_a" host="lb1" value="1"'; }
    node_hand_check_result_to_new_agent "$@"`;
  execFileSync('bash', [
    '-euc',
    code,
    'bash',
    sandbox.stateFolder,
    'a',
    'kp_a',
    join(sandbox.folder, 'track'),
  ]);
}

describe.skipIf(!requireTool('flock'))('a track script that gets another agent', () => {
  // Pacemaker 2.1.5 does all three, depending on whether it forgets the clone instance before or after the stop.
  it.each(['the old agent', 'the new agent', 'nobody'])(
    'keeps counting its runs in both directions, if %s stops it',
    (stopper) => {
      startCheck('track', '0');
      for (const [agent, before, after] of [
        ['track-script', '0', '1'],
        ['track', '1', '0'],
        ['track-script', '0', '1'],
      ] as const) {
        if (agent === 'track-script') handOverResult();
        const oldStateFile = sandbox.getStateFile('a');
        setExitStatus(after);
        expect(monitor(1)).toBe(before);
        if (stopper === 'the new agent') sandbox.useAgent(agent);
        if (stopper !== 'nobody') sandbox.runResourceAction('stop', 'a');
        startCheck(agent, after);
        expect([monitor(2), existsSync(oldStateFile)]).toEqual([before + after, false]);
      }
    },
  );

  it('continues from the attribute of an agent before 0.3.0, whose stop no longer deletes it', () => {
    const stateFile = join(sandbox.stateFolder, 'track-a.state');
    mkdirSync(sandbox.stateFolder);
    writeFileSync(stateFile, 'bad 0\n');
    sandbox.writeExecutable('track', '#!/bin/sh\nattrd_updater -n "$OCF_RESKEY_name" -D -d 0\n');
    handOverResult();
    for (const resource of ['a', 'other']) expect(sandbox.runResourceAction('stop', resource).status).toBe(0);
    expect([existsSync(stateFile), sandbox.getAttributeHistory('kp_other')]).toEqual([false, ['gone']]);
    startCheck('track-script', '0');
    expect([monitor(3), sandbox.getAttributeHistory('kp_a')]).toEqual(['110', ['1', '0']]);
  });

  it('does not continue from the result of a check that was stopped long ago', async () => {
    sandbox.writeExecutable('bin/crm_resource', '#!/bin/sh\n');
    startCheck('track-script', '0');
    sandbox.runResourceAction('stop', 'a');
    await expect.poll(() => sandbox.getAttributeHistory('kp_a')).toEqual(['0', 'gone']);
    startCheck('track', '1');
    expect(sandbox.getAttributeHistory('kp_a').at(-1)).toBe('1');
  });
});

it.skipIf(!requireTool('flock'))(
  'a track script keeps counting its runs when an update adds script_security',
  () => {
    startCheck('track-script', '0');
    const code = `${getScriptPart('hooks')}${getScriptPart('agent-states')}${getScriptPart('earlier-check-agent')}node_keep_check_result "$0" a`;
    execFileSync('bash', ['-euc', code, sandbox.stateFolder]);
    sandbox.runResourceAction('stop', 'a');
    startCheck('track-script', '1');
    expect(monitor(3)).toBe('001');
  },
);
