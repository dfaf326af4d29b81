import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { AgentName } from '../../templates/agents/index.ts';
import { requireRoot, requireTool } from '../require-tool.ts';
import { AgentSandbox, getAgentPath, shellAgents } from './agent-sandbox.ts';

/**
 * The resource parameters with which ocf-tester runs each agent. Agents that are not listed here are skipped, because
 * most have an ocf-tester test in their own test file.
 */
const parameters: Readonly<Partial<Record<AgentName, readonly string[]>>> = {
  'preempt-delay': ['name=kp_test', 'delay=60', 'addresses=192.0.2.1', 'watch=kp_link lt 1'],
  'promote-secondaries': ['interfaces=kp2pcm-none'],
  track: ['interface=lo', 'name=kp_test'],
  'track-script': ['command=/bin/true', 'name=kp_test', 'user=root'],
  'track-file': ['file=/var/lib/kp2pcm-test', 'name=kp_test'],
  'track-process': ['process=init', 'name=kp_test'],
};
const files = shellAgents.map(getAgentPath);

describe('the source files of the agents', () => {
  it.skipIf(!requireTool('shellcheck'))('pass ShellCheck', () => {
    execFileSync('shellcheck', ['-x', '-P', 'SCRIPTDIR', ...files], { encoding: 'utf8' });
  });

  it.skipIf(!requireTool('shfmt'))('are formatted as `shfmt -i 2 -ci` requires', () => {
    expect(execFileSync('shfmt', ['-i', '2', '-ci', '-d', ...files], { encoding: 'utf8' })).toBe('');
  });
});

const ocfAgents = shellAgents.filter((name): name is AgentName => name !== 'mail' && name !== 'standby');

describe.each(ocfAgents)('ocf:kp2pcm:%s', (name) => {
  const agent = getAgentPath(name);

  it.skipIf(!requireTool('xmllint'))('prints its metadata as valid XML', () => {
    const metadata = execFileSync('/bin/sh', [agent, 'meta-data'], { encoding: 'utf8' });
    execFileSync('xmllint', ['--noout', '--nonet', '-'], { input: metadata });
  });

  it.skipIf(!parameters[name] || !requireTool('ocf-tester') || !requireRoot('ocf-tester writes to /run'))(
    'passes ocf-tester',
    () => {
      const sandbox = new AgentSandbox(name, {});
      const options = (parameters[name] ?? []).flatMap((parameter) => ['-o', parameter]);
      const output = execFileSync('ocf-tester', ['-n', 'kp2pcm_test', ...options, agent], {
        encoding: 'utf8',
        env: {
          ...process.env,
          PATH: `${sandbox.folder}/bin:${process.env['PATH']}`,
          HA_RSCTMP: join(sandbox.folder, 'state'),
        },
        stdio: 'pipe',
      });
      sandbox.close();
      expect(output).toMatch(/passed all tests/);
    },
  );
});
