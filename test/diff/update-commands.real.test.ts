// The comparison of two plans lists commands for Corosync. Each test compares them with the calls of migrate.sh.
import { expect, it } from 'vitest';
import { describeChangedCommands } from '../../src/diff/compare-plans.ts';
import type { Plan } from '../../src/plan/plan.ts';
import type { TranslateOptions } from '../../src/plan/translate-options.ts';
import { quoteText } from '../../src/shell/quote-text.ts';
import { parseCompanion } from '../companion/companion-of.ts';
import { addDevice, createWorldOfPlan } from '../emit/worlds/quorum-device-world.ts';
import { planNodes } from '../memory-tree.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';

function buildPlan(priorities: readonly number[], options: TranslateOptions = {}, yaml = ''): Plan {
  const names = priorities.map((_, index) => `lb${index + 1}`);
  const texts = priorities.map((priority, index) => [names[index], renderVrrpInstance({ priority, id: 50 })]);
  const nodes = names.map((name, index) => `${name}: { addresses: [192.0.2.${index + 1}] }`);
  const companion = parseCompanion(`nodes: { ${nodes.join(', ')} }\n${yaml}`);
  return planNodes(Object.fromEntries(texts), { companion, ...options }).plan;
}

const isAboutCorosync = (line: string): boolean =>
  /^[-+] pcs (?:host|cluster|quorum|stonith sbd) /.test(line);
const listCommands = (before: Plan | undefined, after: Plan): string[] =>
  describeChangedCommands(before, after).commands.filter(isAboutCorosync);

const pair = buildPlan([150, 100]);
const withDevice = buildPlan([150, 100], { quorumDevice: 'witness' });
const three = buildPlan([150, 100, 50], {}, `cluster: { token: ${pair.cluster.tokenMs}ms }`);

it.each<[string, Plan, Plan, string]>([
  [
    'a third node',
    pair,
    three,
    "cluster[missing]='lb3 '; detect_existing_cluster() { cluster[state]=there; }; add_missing_nodes",
  ],
  ['another token', pair, buildPlan([150, 100], {}, 'cluster: { token: 5s }'), 'update_corosync_settings'],
  [
    'a first device',
    buildPlan([150, 100], {}, `cluster: { token: ${withDevice.cluster.tokenMs}ms }`),
    withDevice,
    'update_corosync_settings; set_up_quorum_device',
  ],
  ['another device', buildPlan([150, 100], { quorumDevice: 'former' }), withDevice, 'set_up_quorum_device'],
  [
    'another tie breaker',
    buildPlan([100, 150], { quorumDevice: 'witness' }),
    withDevice,
    'set_up_quorum_device',
  ],
])('the listed commands for %s are those that the update runs', (_, before, after, step) => {
  const world = createWorldOfPlan(after);
  const device = before.cluster.quorumDevice?.host;
  if (device) addDevice(world, device, 'migrate.sh');
  world.writeFile('runtime.config.totem.token', `token (u32) = ${before.cluster.tokenMs}\n`);
  const { output } = world.callScriptFunctions(
    'migrate.sh',
    `parse_options; find_this_node; find_reachable_nodes; collect_node_facts
    is_cluster_created_by_migration() { :; }; node_can_do_without_device_vote() { :; }
    for_each_pcs_or_cibadmin_command cluster parse_cluster_setup_command
    cluster[inside]='lb1 lb2 ' password=right device_password=right; detect_existing_cluster() { :; }
    ${step}`,
  );
  const calls = world.listCalls('pcs').map(({ words }) => `+ pcs ${words.map(quoteText).join(' ')}`);
  const listed = listCommands(before, after);
  expect(listed.length).toBeGreaterThan(0);
  expect(listed, output).toEqual(calls.filter(isAboutCorosync));
});

it('a node and a quorum device leave after the resources have changed', () => {
  const listLast = (before: Plan) => describeChangedCommands(before, pair).commands.at(-1);
  expect([three, withDevice].map(listLast)).toEqual([
    '+ pcs cluster node remove lb3',
    '+ pcs quorum device remove',
  ]);
});

it('only a new migration lists the commands that create the cluster', () => {
  const fenced = buildPlan([150, 100, 50], { fencing: 'watchdog' });
  const createsCluster = (before: Plan | undefined, after: Plan) =>
    listCommands(before, after).some((line) => line.includes('pcs cluster setup'));
  expect(createsCluster(pair, three)).toBe(false);
  expect([createsCluster(undefined, three), createsCluster(pair, fenced)]).toEqual([true, true]);
});
