import { spawnSync } from 'node:child_process';
import { renderAssumedSettingsFunction } from '../../../src/emit/scripts/assumed-settings.ts';
import type { Plan } from '../../../src/plan/plan.ts';
import { getScriptPart } from '../../../templates/scripts/index.ts';

/** Runs the comparison of migrate.sh for one node, whose keepalived.conf is the given file. */
export function listSettingDifferences(plan: Plan, node: string, file: string): string[] {
  const script = `set -euo pipefail
    ${plan.nodes.map(({ name, variable }) => (variable ? `${variable}=${name}` : '')).join('\n')}
    systemctl() { :; }
    uname() { echo ${node}.example.com; }
    ${getScriptPart('keepalived-options')}
    node_list_keepalived_arguments() { :; }
    ${getScriptPart('keepalived-settings').replace('{file:-/etc/keepalived/keepalived.conf}', '{FILE}')}
    ${getScriptPart('setting-differences')}
    ${renderAssumedSettingsFunction(plan)}
    node_list_setting_differences keepalived "$(print_assumed_settings ${node})"`;
  const env = { ...process.env, FILE: file, LC_ALL: 'C' };
  const { stdout, stderr, status } = spawnSync('bash', ['--norc', '-s'], {
    input: script,
    env,
    encoding: 'utf8',
  });
  if (status !== 0 || stderr !== '') throw new Error(`The comparison has ended with ${status}: ${stderr}`);
  return stdout.split('\n').filter(Boolean);
}
