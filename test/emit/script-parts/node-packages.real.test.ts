import { execFileSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { listAgentRequirements } from '../../../src/emit/scripts/needs.ts';
import { requireTool } from '../../require-tool.ts';

/**
 * Returns what migrate.sh needs for a plan with the given agent: the required programs and agents, or the Debian or
 * Fedora packages. The result includes the basic items that every plan needs.
 */
function listDependenciesForAgent(agent: string, list: 'requirements' | 'debian' | 'fedora'): string[] {
  const program = `set -euo pipefail
    . templates/scripts/plan/plan.sh
    . templates/scripts/migrate/packages.sh
    "$@"
    echo "\${${list === 'requirements' ? 'requirements[*]' : `plan[${list}]`}}"`;
  const calls = listAgentRequirements([agent]);
  const words = calls.map((call) => call.map((word) => `'${word}'`).join(' ')).join('\n');
  return execFileSync('bash', ['-c', program, 'bash', 'eval', words], { encoding: 'utf8' })
    .trim()
    .split(' ')
    .map((word) => word.replace(/=.*/, ''));
}

describe('the packages that --install installs', () => {
  it.skipIf(!requireTool('dpkg')).each([
    ['stonith:fence_ipmilan', 'fence_ipmilan'],
    ['stonith:fence_vmware_rest', 'fence_vmware_rest'],
    ['ocf:heartbeat:ldirectord', 'ldirectord'],
    ['ocf:heartbeat:ethmonitor', 'bc'],
    ['ocf:kp2pcm:no-accept', 'nft'],
    ['ocf:kp2pcm:track', 'attrd_updater'],
  ])('on Debian include, for %s, the package that contains %s', (agent, tool) => {
    const path = execFileSync('which', [tool], { encoding: 'utf8' }).trim();
    const [owner = ''] = execFileSync('dpkg', ['-S', path], { encoding: 'utf8' }).split(':');
    expect(listDependenciesForAgent(agent, 'debian')).toContain(owner);
  });

  it('include resource-agents under its names in Debian and Ubuntu 24.04, but not -dev or -paf', () => {
    const pattern =
      listDependenciesForAgent('ocf:heartbeat:IPaddr2', 'debian').find((name) => name.startsWith('^')) ?? '';
    const names = ['', '-base', '-extra', '-dev', '-paf'].map((end) => `resource-agents${end}`);
    const matchingNames = names.filter((name) => new RegExp(pattern).test(name));
    expect(matchingNames).toEqual(['resource-agents', 'resource-agents-base', 'resource-agents-extra']);
  });

  it.each([
    ['stonith:fence_ipmilan', 'fence-agents-all'],
    ['stonith:fence_azure_arm', 'fence-agents-azure-arm'],
    ['stonith:fence_xvm', 'fence-virt'],
    ['ocf:heartbeat:ldirectord', 'ldirectord'],
  ])('on Fedora and RHEL include, for %s, the package %s', (agent, name) => {
    expect(listDependenciesForAgent(agent, 'fedora')).toContain(name);
    expect(listDependenciesForAgent('ocf:heartbeat:IPaddr2', 'fedora')).not.toContain(name);
  });
});

it('migrate.sh does not require the kp2pcm agents that it installs itself, but requires the programs that they call', () => {
  const listRequiredAgentsAndNft = (agent: string) =>
    listDependenciesForAgent(agent, 'requirements').filter((name) => /^(ocf:|nft)/.test(name));
  expect(listRequiredAgentsAndNft('ocf:kp2pcm:track')).toEqual([]);
  expect(listRequiredAgentsAndNft('ocf:kp2pcm:no-accept')).toEqual(['nft']);
});
