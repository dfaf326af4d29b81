import { execFileSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { type AgentName, agentBehind, agentText } from '../../templates/agents/index.ts';
import { agentFile, shellAgents } from './agent-stage.ts';

describe.each(shellAgents)('the agent %s', (name) => {
  const agent = agentFile(name);

  it('is one file with all that its parts have, or a further name of one that is installed with it', () => {
    expect(agentText[name]).toMatch(/^#!\/bin\/(?:ba)?sh\n/);
    const [other, ...parts] = agentText[name].match(/^(?:\. |undefined$).*/gm) ?? [];
    expect(parts).toEqual([]);
    if (other === undefined) return;
    const behind = agentBehind(name as AgentName);
    expect(other).toBe(`. "\${0%/*}/${behind}"`);
    expect(agentText[behind ?? name]).not.toMatch(/^\. /m);
  });

  it.skipIf(name === 'mail')('describes each parameter that it reads, and has a help text', () => {
    const say = (action: string) => execFileSync('/bin/sh', [agent, action], { encoding: 'utf8' });
    const described = [...say('meta-data').matchAll(/<parameter name="(\w+)"/g)].map(
      ([, parameter]) => parameter,
    );
    const read = [...agentText[name].matchAll(/OCF_RESKEY_(\w+):-/g)].map(([, parameter]) => parameter);
    const own = read.filter((parameter) => !parameter?.startsWith('CRM_'));
    // The agents vip, address and addresses share their code, but not all their parameters. Expect the parameter
    // `addresses` only in the metadata of the agent `addresses`, and the other parameters only in the other two.
    const isList = name === 'addresses';
    const known =
      isList || name === 'address' || name === 'vip'
        ? own.filter((each) => (each === 'addresses') === isList)
        : own;
    expect(described).toEqual(expect.arrayContaining(known));
    expect(say('help')).toMatch(/^usage: /);
  });
});
