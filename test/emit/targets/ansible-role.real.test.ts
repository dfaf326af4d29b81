import { execFile, execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, it, onTestFinished } from 'vitest';
import { listQuorumDeviceOptions } from '../../../src/emit/commands/quorum-device.ts';
import { removeParametersOfNewerAgents } from '../../../src/emit/commands/release-parameters.ts';
import { computeKnetLinkTimers } from '../../../src/plan/failover-time.ts';
import type { Plan } from '../../../src/plan/plan.ts';
import { listSbdOptions } from '../../../src/plan/watchdog.ts';
import { requireRoot, requireTool } from '../../require-tool.ts';
import { parseVariablesForShell } from './ansible-variables.ts';
import { normaliseCib, normalisePlan } from './cib-content.ts';
import { Machine } from './machine.ts';
import { quorumDevicePlan, rulesPlan, watchdogPlan } from './role-plans.ts';
import { renderTarget } from './written-plans.ts';

/** The directory of a copy of the role. The role is no part of this project, and a run takes minutes. */
const role = process.env['KP2PCM_HA_CLUSTER_ROLE'];

function createFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-role-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** Returns a CIB that has only the nodes. They are online, because crmsh refuses changes while Pacemaker warns. */
function buildEmptyCib({ nodes, cluster }: Plan): string {
  const sbd = cluster.watchdog ? '<nvpair id="have-watchdog" name="have-watchdog" value="true"/>' : '';
  const list = (format: (attributes: string) => string) =>
    nodes.map(({ name }, index) => format(`id="${index + 1}" uname="${name}"`)).join('');
  const states = list(
    (node) => `<node_state ${node} in_ccm="true" crmd="online" join="member" expected="member"/>`,
  );
  return execFileSync('cibadmin', ['--empty'], { encoding: 'utf8' })
    .replace('<cib ', '<cib have-quorum="1" ')
    .replace(
      '<crm_config/>',
      `<crm_config><cluster_property_set id="cib-bootstrap-options">${sbd}</cluster_property_set></crm_config>`,
    )
    .replace('<nodes/>', `<nodes>${list((node) => `<node ${node}/>`)}</nodes>`)
    .replace('<status/>', `<status>${states}</status>`);
}

/** The constraints of `rulesPlan` that get several rules in crmsh. */
const splitIds = ['VI_1-unreported-lb1', 'VI_1-unreported-lb2', 'VI_1-file-Drain-lb1'];

function omitSplitConstraints<T extends { readonly constraints: readonly unknown[] }>(content: T): T {
  const isSplit = (constraint: unknown) => splitIds.includes((constraint as { id: string }).id);
  return { ...content, constraints: content.constraints.filter((constraint) => !isSplit(constraint)) };
}

/** Returns the scores that Pacemaker gives the group, for each combination of reported and missing attributes. */
function listScores(cib: string, folder: string): string[] {
  const values = Object.entries({ kp_file_load: 7, kp_file_Drain: -20, ethmonitor_eth0: 1 });
  return Array.from({ length: 2 ** values.length }, (_, bits) => {
    const pairs = values.flatMap(([name, value], index) =>
      bits & (1 << index) ? `<nvpair id="${name}" name="${name}" value="${value}"/>` : [],
    );
    const attributes = `<transient_attributes id="1"><instance_attributes id="status-1">${pairs.join('')}</instance_attributes></transient_attributes>`;
    const [status = ''] = /<status>.*<\/status>/s.exec(buildEmptyCib(rulesPlan)) ?? [];
    const file = join(folder, 'scores.xml');
    writeFileSync(
      file,
      cib.replace(/<status.*(?=<\/cib>)/s, status.replace('/>', `>${attributes}</node_state>`)),
    );
    const output = execFileSync('crm_simulate', ['-s', '-x', file], { encoding: 'utf8' });
    return output.match(/ VI_1 allocation score on lb1: \S+/)?.[0] ?? output;
  });
}

function expectScoresOfPlan(cib: string, folder: string): void {
  const expected = listScores(renderTarget(rulesPlan, 'cib.xml'), folder);
  expect(new Set(expected).size).toBeGreaterThan(2);
  expect(listScores(cib, folder)).toEqual(expected);
}

const canRunCrmsh =
  ['crm', 'crm_simulate'].every(requireTool) && requireRoot('crmsh must find the agents of a plan');

describe.skipIf(!canRunCrmsh)('crmsh', () => {
  it('creates the location rules and fencing levels of the plan from the commands that the Ansible role builds', () => {
    const { ha_cluster_constraints_location: locations, ha_cluster_stonith_levels: levels } =
      parseVariablesForShell(renderTarget(rulesPlan, 'ha_cluster.yml'), 'crmsh') as unknown as {
        ha_cluster_constraints_location: {
          id: string;
          resource: { id: string };
          rule?: string;
          node?: string;
          options: { name: string; value: string }[];
        }[];
        ha_cluster_stonith_levels: { target: string; resource_ids: string[] }[];
      };
    // The role puts the score in lower case directly before the rule, and quotes nothing in the rule.
    const statements = locations.map(({ id, resource, rule, node, options }) => {
      const score =
        options
          .find(({ name }) => name === 'score')
          ?.value.toLowerCase()
          .replace('infinity', 'inf') ?? 'inf';
      return `location ${id} ${resource.id} ${rule === undefined ? `${score}: ${node}` : `rule ${score}:${rule}`}`;
    });
    statements.push(
      `fencing_topology ${levels.map((level) => `${level.target}: ${level.resource_ids.join(' ')}`).join(' ')}`,
    );
    const afterShell = execFileSync('sh', ['-c', statements.map((line) => `echo ${line}`).join('\n')], {
      encoding: 'utf8',
    });
    const folder = createFolder();
    const resources = renderTarget({ ...rulesPlan, constraints: [], fencingLevels: [] }, 'configure.crm');
    const cib = new Machine(folder).buildCibWithCrmsh(resources + afterShell);
    const expected = normalisePlan(removeParametersOfNewerAgents(rulesPlan));
    expect(omitSplitConstraints(normaliseCib(cib))).toEqual(omitSplitConstraints(expected));
    const [nodes = ''] = /<nodes>.*<\/nodes>/.exec(buildEmptyCib(rulesPlan)) ?? [];
    expectScoresOfPlan(cib.replace('<nodes/>', nodes), folder);
  }, 120_000);

  it.each([
    ['a quorum device and a watchdog', watchdogPlan],
    ['a quorum device', quorumDevicePlan],
  ])(
    'loads configure.crm of a plan with %s',
    (_, plan) => {
      // A cluster that runs sbd sets this property itself.
      const text = renderTarget(plan, 'configure.crm').replace(/^property \\\n/m, (start) =>
        plan.cluster.watchdog ? `${start}    have-watchdog=true \\\n` : start,
      );
      const cib = new Machine(createFolder()).buildCibWithCrmsh(text);
      expect(normaliseCib(cib)).toEqual(normalisePlan(removeParametersOfNewerAgents(plan)));
    },
    120_000,
  );
});

async function runRole(plan: Plan, shell: 'pcs' | 'crmsh') {
  const folder = createFolder();
  writeFileSync(join(folder, 'cib.xml'), buildEmptyCib(plan));
  writeFileSync(join(folder, 'ha_cluster.yml'), renderTarget(plan, 'ha_cluster.yml'));
  const names = plan.nodes.map(({ name }) => name).join(',');
  const script = resolve('test/emit/targets/run-role.sh');
  await promisify(execFile)(
    'unshare',
    ['--mount', '--net', 'bash', script, resolve(role ?? ''), shell, names],
    { cwd: folder },
  );
  const read = (name: string) => readFileSync(join(folder, name), 'utf8');
  const content = normaliseCib(read('cib.xml'));
  // With crmsh, the role switches maintenance-mode on and off again.
  const { 'maintenance-mode': _, ...properties } = content.properties;
  return { folder, read, content: { ...content, properties } };
}

describe.skipIf(role === undefined).each(['pcs', 'crmsh'] as const)(
  'the real role ha_cluster with %s',
  (shell) => {
    it('configures a check, a notify script, a quorum device and a watchdog as the plan does', async () => {
      const { read, content } = await runRole(watchdogPlan, shell);
      expect(content).toEqual(normalisePlan(removeParametersOfNewerAgents(watchdogPlan)));
      const { tokenMs, quorumDevice, watchdog } = watchdogPlan.cluster;
      if (!quorumDevice || !watchdog) throw new Error('the plan lacks its protection');
      const { generic, model, heuristics } = listQuorumDeviceOptions(quorumDevice, watchdogPlan.nodes);
      const timers = Object.entries(computeKnetLinkTimers(tokenMs, 1)).map(([name, value]) => [
        `knet_${name}`,
        value,
      ]);
      const common = Object.entries({
        token: tokenMs,
        token_coefficient: 0,
        crypto_cipher: 'aes256',
        crypto_hash: 'sha256',
      });
      // The header of ha_cluster.yml says that the role does not set the other options with crmsh.
      const others =
        shell === 'pcs' ? [...timers, ...[generic, model, heuristics].flatMap(Object.entries)] : [];
      for (const [name, value] of [...common, ...others])
        expect(read('corosync.conf')).toContain(` ${name}: ${value}\n`);
      for (const [name, value] of Object.entries(listSbdOptions(watchdog)))
        expect(read('sbd').replaceAll('"', '')).toContain(`${name}=${value}\n`);
    }, 1_200_000);

    it('configures rules for one node, scores from attributes and fencing levels as the plan does', async () => {
      const { folder, read, content } = await runRole(rulesPlan, shell);
      const expected = normalisePlan(removeParametersOfNewerAgents(rulesPlan));
      if (shell === 'pcs') expect(content).toEqual(expected);
      else expect(omitSplitConstraints(content)).toEqual(omitSplitConstraints(expected));
      expectScoresOfPlan(read('cib.xml'), folder);
    }, 1_200_000);
  },
);
