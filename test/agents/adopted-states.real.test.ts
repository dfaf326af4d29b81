import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { requireTool } from '../require-tool.ts';
import {
  runCloneAction,
  runNotifyAgent,
  setAttribute,
  useNotifyAgentSandbox,
  waitForLines,
  writeExecutable,
  writeLoggerScript,
} from './notify-agent-sandbox.ts';
import { TrackAgentSandbox } from './track-agent-sandbox.ts';

describe.skipIf(!requireTool('flock'))('ocf:kp2pcm:track-script after the action adopt', () => {
  let sandbox: TrackAgentSandbox;
  beforeEach(() => {
    sandbox = new TrackAgentSandbox('track-script');
  });
  afterEach(() => sandbox.close());

  /** Adopts and starts a check whose runs exit with these digits. Returns the attribute after each monitor. */
  function listValuesAfterAdoption(statuses: string, monitors: number): string {
    const runs = join(sandbox.folder, 'runs');
    const script = `#!/bin/sh\necho >>${runs}\nexit $(echo ${statuses} | cut -c $(wc -l <${runs}))\n`;
    const parameters = { command: sandbox.writeExecutable('check', script), rise: '2', fall: '3' };
    expect(sandbox.runResourceAction('adopt', 'a', parameters).status).toBe(0);
    sandbox.startResource('a', parameters);
    return Array.from({ length: monitors }, () => {
      sandbox.monitorAndWaitForCheck('a');
      return sandbox.getAttributeHistory('kp_a').at(-1);
    }).join('');
  }

  it('keeps a healthy check healthy until `fall` runs have failed', () => {
    expect(listValuesAfterAdoption('0111', 3)).toBe('001');
  });

  it('keeps a failed check failed until `rise` runs have succeeded', () => {
    expect(listValuesAfterAdoption('11100', 2)).toBe('10');
  });

  it('does not adopt a single failed run as a failure', () => {
    expect(listValuesAfterAdoption('101', 1)).toBe('0');
  });

  it('forgets the adopted result at the second start', () => {
    listValuesAfterAdoption('0', 0);
    sandbox.startResource('a', { command: '/bin/false', fall: '3' });
    expect(sandbox.getAttributeHistory('kp_a').at(-1)).toBe('1');
  });
});

describe.skipIf(!requireTool('flock'))('ocf:kp2pcm:notify after the action adopt', () => {
  useNotifyAgentSandbox();

  it('does not repeat the FAULT script on a node whose check has already failed', () => {
    const rules = 'kp_check_db eq 1 -INFINITY';
    const parameters = { name: 'VI_1', notify: writeLoggerScript(), user: 'root', rules };
    writeExecutable('bin/crm_resource', `#!/bin/sh\necho '${rules}'\n`);
    writeExecutable('bin/crm_node', '#!/bin/sh\necho lb1\n');
    setAttribute('kp_check_db', '0', 'lb2');
    setAttribute('kp_check_db', '1');
    // The sandbox passes only the action to the shell that runs the agent, so this shell adds the state.
    const shell = writeExecutable('as-backup', '#!/bin/sh\nexec /bin/sh "$@" BACKUP\n');
    expect(
      runNotifyAgent('adopt', 'notify', { tell: 'notify-VI_1', CRM_meta_on_node: '' }, shell).status,
    ).toBe(0);
    runCloneAction('start', parameters);
    setAttribute('kp_check_db', '0');
    runCloneAction('monitor', parameters);
    expect(waitForLines(1)).toEqual(['INSTANCE VI_1 BACKUP 100']);
  });
});
