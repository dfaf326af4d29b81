import { execFileSync } from 'node:child_process';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { getScriptPart } from '../../templates/scripts/index.ts';
import { requireTool } from '../require-tool.ts';
import { TrackAgentSandbox } from './track-agent-sandbox.ts';

let sandbox: TrackAgentSandbox;
beforeEach(() => {
  sandbox = new TrackAgentSandbox('track-script');
  // The cluster stays busy, so a stopped agent keeps its attribute.
  sandbox.writeExecutable(
    'bin/crm_resource',
    `#!/bin/sh\nwhile [ -e ${sandbox.record} ]; do sleep 0.2; done\n`,
  );
});
afterEach(() => sandbox.close());

const setExitStatus = (status: string) => sandbox.writeExecutable('check', `#!/bin/sh\nexit ${status}\n`);

function startCheck(status: string): void {
  sandbox.startResource('a', { command: setExitStatus(status), rise: '3', fall: '3' });
}

/** Returns the value of the attribute after each of these runs. */
const monitor = (runs: number): string =>
  Array.from({ length: runs }, () => {
    sandbox.monitorAndWaitForCheck('a');
    return sandbox.getAttributeHistory('kp_a').at(-1);
  }).join('');

it.skipIf(!requireTool('flock'))(
  'a track script keeps counting its runs when an update hides its password',
  () => {
    startCheck('0');
    const code = `${getScriptPart('hooks')}${getScriptPart('agent-states')}${getScriptPart('earlier-secrets')}node_keep_check_result "$0" a`;
    execFileSync('bash', ['-euc', code, sandbox.stateFolder]);
    sandbox.runResourceAction('stop', 'a');
    startCheck('1');
    expect(monitor(3)).toBe('001');
  },
);
