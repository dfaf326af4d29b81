import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { AgentName } from '../../templates/agents/index.ts';
import { AgentSandbox, ocfStatuses } from './agent-sandbox.ts';

const { notConfigured, notInstalled, notRunning } = ocfStatuses;

let sandbox: AgentSandbox;
beforeEach(() => createSandboxForAgent('track'));
afterEach(() => sandbox.close());

function createSandboxForAgent(agent: AgentName): void {
  sandbox = new AgentSandbox(agent, { name: 'kp_test', user: 'root' });
}

function useAgentOfKind(kind: string): void {
  sandbox.close();
  createSandboxForAgent(kind === 'command' ? 'track-script' : 'track');
}

/** Valid sample parameters of the track agent, for each thing that it can track. */
const sampleParameters = {
  command: { command: '/bin/true 80', interval: '0.5', timeout: '5', rise: '2' },
  interface: { interface: 'eth0' },
  file: { file: '/a', weight: '-254', init: '-3', overwrite: 'true' },
  process: { process: 'a b', match: 'exact', quorum: '0', quorum_max: '0', fork_delay: '1.5' },
};

describe('the agent ocf:kp2pcm:track or track-script', () => {
  it.each(Object.entries(sampleParameters))('accepts the parameters of a %s', (kind, parameters) => {
    useAgentOfKind(kind);
    expect(sandbox.runAction('validate-all', parameters)).toEqual({ status: 0, log: '' });
  });

  it.each([
    ['no command', 'command', { command: '' }, notConfigured],
    ['nothing to track', 'interface', { interface: '' }, notConfigured],
    ['two things to track', 'interface', { file: '/a' }, notConfigured],
    ['no name', 'command', { name: '' }, notConfigured],
    ['an invalid attribute name', 'interface', { name: 'a b' }, notConfigured],
    ['a command with an unclosed quote', 'command', { command: "/bin/true 'x" }, notConfigured],
    ['an empty command', 'command', { command: "''" }, notConfigured],
    ['rise 0', 'command', { rise: '0' }, notConfigured],
    ['a fall that is not a number', 'command', { fall: 'x' }, notConfigured],
    ['a timeout that is not a number', 'command', { timeout: '1s' }, notConfigured],
    ['an interval that is not a number', 'command', { interval: '1.2.3' }, notConfigured],
    ['a umask that is not octal', 'command', { umask: '0999' }, notConfigured],
    ['a user that this node does not have', 'command', { user: 'no-such-user' }, notInstalled],
    ['a group that this node does not have', 'command', { group: 'no-such-group' }, notInstalled],
    ['a path as the interface name', 'interface', { interface: '../lo' }, notConfigured],
    ['an interface name that is too long', 'interface', { interface: 'sixteen-letters-' }, notConfigured],
    ['two words for a file', 'file', { file: '/a /b' }, notConfigured],
    ['a file with an unclosed quote', 'file', { file: "'/a" }, notConfigured],
    ['a weight above 254', 'file', { weight: '255' }, notConfigured],
    ['a weight that is not a number', 'file', { weight: 'x' }, notConfigured],
    ['a reverse that is neither true nor false', 'file', { reverse: 'maybe' }, notConfigured],
    ['an initial value that is not a number', 'file', { init: 'x' }, notConfigured],
    ['a process with an unclosed quote', 'process', { process: "'a" }, notConfigured],
    ['an unknown match mode', 'process', { match: 'fuzzy' }, notConfigured],
    ['a negative quorum', 'process', { quorum: '-1' }, notConfigured],
    ['a quorum_max that is not a number', 'process', { quorum_max: 'x' }, notConfigured],
    ['a delay that is not a number', 'process', { fork_delay: '1s' }, notConfigured],
  ] as const)('rejects %s, and can still be stopped', (_, kind, invalidParameters, expected) => {
    const parameters = { ...sampleParameters[kind], ...invalidParameters };
    useAgentOfKind(kind);
    expect(sandbox.runAction('validate-all', parameters)).toEqual({
      status: expected,
      log: expect.stringMatching(/^ocf-exit-reason:./),
    });
    expect(sandbox.runAction('stop', parameters).status).toBe(0);
  });

  it('is not running before its start', () => {
    expect(sandbox.runAction('monitor', sampleParameters.interface).status).toBe(notRunning);
    expect(sandbox.runRecurringMonitor(sampleParameters.interface).status).toBe(notRunning);
  });

  it('sets a neutral attribute value and stays stopped if its start fails the validation', () => {
    const impossible = { ...sampleParameters.process, match: 'fuzzy' };
    expect(sandbox.runAction('start', impossible).status).toBe(notConfigured);
    expect(sandbox.runAction('start', { ...sampleParameters.file, weight: 'x' }).status).toBe(notConfigured);
    expect(sandbox.getAttributeHistory()).toEqual(['absent', '0']);
    expect(sandbox.runAction('monitor', impossible).status).toBe(notRunning);
    expect(existsSync(join(sandbox.folder, 'state/track-agent.state'))).toBe(false);
  });

  it.each([
    ['track-file', sampleParameters.file],
    ['track-process', sampleParameters.process],
  ] as const)('also works under the name %s', (agent, parameters) => {
    sandbox.close();
    createSandboxForAgent(agent);
    expect(sandbox.runAction('validate-all', parameters)).toEqual({ status: 0, log: '' });
    expect(sandbox.runAction('meta-data').status).toBe(0);
    expect(sandbox.runAction('validate-all', { ...parameters, name: '' }).log).toMatch(
      'ocf-exit-reason:name must be',
    );
  });
});
