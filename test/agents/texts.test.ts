import { execFileSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { isDatabaseWrapper, localCausesByAgent } from '../../src/plan/wrapped-agents.ts';
import { type AgentName, agentText, findTargetOfAgentAlias } from '../../templates/agents/index.ts';
import { inlineSourcedFiles } from '../../templates/scripts/index.ts';
import { getAgentPath, shellAgents } from './agent-sandbox.ts';

describe.each(shellAgents)('the agent %s', (name) => {
  const agent = getAgentPath(name);

  it('is a single file with all its parts included, or an alias of such an agent', () => {
    expect(agentText[name]).toMatch(/^#!\/bin\/(?:ba)?sh\n/);
    const [other, ...parts] = agentText[name].match(/^\. .*/gm) ?? [];
    expect(parts).toEqual([]);
    if (other === undefined) return;
    const sourcedAgent = findTargetOfAgentAlias(name as AgentName);
    expect(other).toBe(`. "\${0%/*}/${sourcedAgent}"`);
    expect(agentText[sourcedAgent ?? name]).not.toMatch(/^\. /m);
  });

  // A wrapper prints the metadata of the distribution's agent.
  it.skipIf(
    name === 'mail' ||
      name === 'standby' ||
      name in localCausesByAgent ||
      name.startsWith('retry-') ||
      isDatabaseWrapper(`ocf:kp2pcm:${name}`),
  )('describes each parameter that it reads, and has a help text', () => {
    const getActionOutput = (action: string) =>
      execFileSync('/bin/sh', [agent, action], { encoding: 'utf8' });
    const described = [...getActionOutput('meta-data').matchAll(/<parameter name="(\w+)"/g)].map(
      ([, parameter]) => parameter,
    );
    const read = [...agentText[name].matchAll(/OCF_RESKEY_(\w+):-/g)].map(([, parameter]) => parameter);
    const resourceParameters = read.filter((parameter) => !parameter?.startsWith('CRM_'));
    // vip reads `addresses` only under that name. track shares code that reads the other two only for a script.
    const unused = ['vip addresses', 'track interval', 'track fall'];
    const expectedParameters = resourceParameters.filter((each) => !unused.includes(`${name} ${each}`));
    expect(described).toEqual(expect.arrayContaining(expectedParameters));
    expect(getActionOutput('help')).toMatch(/^usage: /);
  });
});

it.each(['. parts/ocf-basic.sh', '. part/ocf-basics.sh', 'program=$(cat parts/anounce.py)'])(
  'the misspelt part in `%s` is an error',
  (line) => {
    expect(() => inlineSourcedFiles(`${line}\n`)).toThrow('templates/agents has no file part');
  },
);
