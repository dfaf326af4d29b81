import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach } from 'vitest';
import { AgentSandbox } from './agent-sandbox.ts';
import { buildAttrdUpdaterStub, setStubbedAttribute } from './attrd-updater-stub.ts';

let sandbox: AgentSandbox;
export let folder = '';
export let record = '';
export const writeExecutable = (name: string, text: string) => sandbox.writeExecutable(name, text);

/** Gives each test of the calling file a new sandbox, with stubs for the programs that the notify agent runs. */
export function useNotifyAgentSandbox(): void {
  beforeEach(() => {
    sandbox = new AgentSandbox('notify', { CRM_meta_on_node: 'lb1' });
    ({ folder, record } = sandbox);
    for (const name of ['attributes', 'addresses']) mkdirSync(join(folder, name));
    writeExecutable('bin/attrd_updater', buildAttrdUpdaterStub(join(folder, 'attributes'), 'lb1'));
    writeExecutable(
      'bin/crm_attribute',
      `#!/bin/sh\nif [ -f ${folder}/standby ]; then echo on; else echo off; fi\n`,
    );
    writeExecutable(
      'bin/ip',
      `#!/bin/sh\n# -o address show to ADDRESS\necho "$5" >>${folder}/queries\nif [ -f "${folder}/addresses/$5" ]; then echo 2: eth0; fi\n`,
    );
    writeExecutable('bin/logger', `#!/bin/sh\necho "$*" >>${folder}/log\n`);
  });

  afterEach(() => sandbox.close());
}

export const setAttribute = (name: string, value: string, node = 'lb1') =>
  setStubbedAttribute(join(folder, 'attributes'), name, node, value);

/**
 * Creates a script that appends its arguments as one line to the test's output file. Returns the path of the script.
 */
export function writeLoggerScript(): string {
  return writeExecutable('recorder', `#!/bin/sh\necho "$*" >>${record}\n`);
}

export const waitForLines = (lines: number) => sandbox.waitForRecordedLines(lines);
export const readRecordedLines = () => sandbox.readRecordedLines();
export const listRunningCommands = () => sandbox.listRunningCommands();

/** Returns a shell command that succeeds while a process waits for the running notify scripts of VI_1 to end. */
export function buildCommandToFindWaitingProcess(): string {
  const lockFile = join(folder, 'state/kp2pcm-notify/notify-VI_1/turn');
  return `grep -q -- "-> FLOCK.*:$(stat -c %i ${lockFile}) " /proc/locks`;
}

type Parameters = Readonly<Record<string, string>>;

export const runNotifyAgent = (action: string, id: string, parameters: Parameters, shell?: string) =>
  sandbox.runAction(action, parameters, shell, id);

export const runCloneAction = (action: string, parameters: Parameters, shell?: string) =>
  runNotifyAgent(action, 'notify-VI_1:0', { CRM_meta_interval: '5000', ...parameters }, shell);
export const runGroupMemberAction = (action: string) =>
  runNotifyAgent(action, 'master-VI_1', { tell: 'notify-VI_1' });
