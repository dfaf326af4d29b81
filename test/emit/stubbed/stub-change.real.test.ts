import { readdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import type { Plan } from '../../../src/plan/plan.ts';
import { readStoredFile } from '../../earlier-releases/stored/archive.ts';
import { planNodes } from '../../memory-tree.ts';
import { renderVrrpInstance } from '../../vrrp-instance.ts';
import { buildHealthyCrmMonXml } from '../worlds/healthy-status.ts';
import { ReactingWorld } from '../worlds/reacting-world.ts';
import { StubWorld } from '../worlds/stub-world.ts';

const worlds: StubWorld[] = [];
afterEach(() => {
  for (const world of worlds.splice(0)) world.remove();
});

const buildTwoNodePlan = (priority: number): Plan => {
  const lb1 = renderVrrpInstance({ priority });
  return planNodes({ lb1, lb2: renderVrrpInstance({ priority: 100 }) }).plan;
};

/**
 * Simulated nodes that have been migrated with a first plan. Their scripts have then been replaced with those of a
 * second plan, which has a different priority.
 */
let migratedNodes: ReactingWorld;

function copyMigratedNodes(): ReactingWorld {
  const world = migratedNodes.copy();
  worlds.push(world);
  return world;
}

const applyPlanChange = (world: ReactingWorld, script = 'migrate.sh') => world.runScript(script, ['--yes']);
/** Kills the script just before its first command that matches the shell pattern `call`. */
const killScriptBeforeCommand = (world: ReactingWorld, call: string) =>
  world.writeFile(
    'fault-before',
    `if [[ "$name $*" == ${call} ]]; then : >"$STUB_WORLD/fault-before"; kill -KILL "$(<"$STUB_WORLD/main")"; exit 1; fi\n`,
  );

describe('an update of a migrated cluster to a new plan', () => {
  beforeAll(() => {
    migratedNodes = new ReactingWorld(buildTwoNodePlan(150));
    const { status, output } = applyPlanChange(migratedNodes);
    expect(status, output).toBe(0);
    migratedNodes.removeInjectedFault();
    migratedNodes.replaceScriptsWithNextPlan(buildTwoNodePlan(160));
  });
  afterAll(() => migratedNodes.remove());

  it('does not end with "Done." or exit code 0 after a failed check, although the change is in place', () => {
    const world = copyMigratedNodes();
    world.writeFile('boot/lb2-pacemaker', '');
    const { status, output } = world.runScript('migrate.sh', ['--yes', '--step', 'check']);
    expect(output).toMatch(/^NOT OK .* when lb2 boots[\s\S]*^!! The change is in place/m);
    expect([status, output.includes('Done.')]).toEqual([1, false]);
  });

  it.each([
    ['/bin/false', 1],
    ['/bin/true', 0],
  ])('tries a check that it adds: with %s, preflight exits with %i', (command, expected) => {
    const world = copyMigratedNodes();
    const text = `vrrp_script web {\nscript ${command}\n}\n${renderVrrpInstance({ lines: 'track_script {\nweb\n}' })}`;
    world.replaceScriptsWithNextPlan(planNodes({ lb1: text, lb2: text }).plan);
    const { status, output } = world.runScript('migrate.sh', ['--step', 'preflight']);
    expect([status, output.includes('adds check-web, which fails')], output).toEqual([
      expected,
      expected === 1,
    ]);
  });

  it('prints an undo command for the workstation under kp2pcm run', () => {
    const world = copyMigratedNodes();
    world.editScript('migrate.sh', /^set -euo pipefail$/m, "$&; KP_RUN_ON_NODE='kp2pcm run --on-node'");
    expect(applyPlanChange(world).output).toMatch(
      /^To undo the change: \S+ kp2pcm run --on-node \S+\/scripts-before\/migrate\.sh$/m,
    );
  });

  it('prints an undo command that restores the previous plan, and that run prints an undo command too', () => {
    const world = copyMigratedNodes();
    const undo = /^To undo the change: KP_WORK_DIR=(\S+) bash \1\/scripts-before\/migrate\.sh$/m;
    const text = world.readFile('scripts/migrate.sh');
    const before = world.readFile('work/scripts/migrate.sh');
    expect(before).not.toBe(text);
    expect(applyPlanChange(world).output).toMatch(undo);
    expect(world.readFile('work/scripts-before/migrate.sh')).toBe(before);
    // Check that a run that changes nothing does not print the undo command, and that lb2 will not print it either.
    expect(world.runScript('migrate.sh', ['--yes', '--step', 'check']).output).toMatch(
      /^== check\n(?:note .*\n)*Done\.$/m,
    );
    expect(world.readFile('copies/lb2/undo-untold')).toBeUndefined();
    world.removeInjectedFault();
    world.replaceScriptsWithNextPlan(buildTwoNodePlan(150));
    const { status, output } = applyPlanChange(world, '../work/scripts-before/migrate.sh');
    expect(status, output).toBe(0);
    expect(output).toMatch(undo);
    for (const script of ['migrate.sh', 'rollback.sh', 'check.sh'])
      expect(world.readFile(`work/scripts/${script}`)).toContain(before?.match(/^PLAN_ID=.*$/m)?.[0]);
    expect(world.readFile('work/scripts/migrate.sh')).toBe(before);
    expect(world.readFile('work/scripts-before/migrate.sh')).toBe(text);
  });

  it('is refused if systemd would start Keepalived on a cluster member, but not if that node is only about to join', () => {
    const world = copyMigratedNodes();
    world.writeFile('masked/lb2-keepalived', '');
    world.writeFile('boot/lb2-keepalived', 'yes\n');
    const runPreflight = (more: string) =>
      world.callScriptFunctions(
        'migrate.sh',
        `this_node=lb1 reachable_nodes=(lb1 lb2) changing=yes
check_nodes() { ${more}; }
run_preflight_step`,
      );
    const { status, output } = runPreflight('facts["lb1 starter"]=haproxy.service');
    expect(output.match(/(?<=^!! ).*/gm)).toEqual([
      expect.stringMatching(/^lb1: systemd starts keepalived\.service with haproxy\.service too/),
      'Keepalived would start at the next boot of lb2: systemctl disable keepalived.service',
      '2 problem(s). Nothing has been changed.',
    ]);
    expect(status).toBe(1);
    expect(runPreflight("cluster[missing]='lb2 '")).toMatchObject({ status: 0 });
  });

  it.each(["'cibadmin --patch '*", "'crm_simulate --simulate --live-check'"])(
    'can be run again after it was killed before %s, and keeps the migrate.sh of the previous plan',
    (call) => {
      const world = copyMigratedNodes();
      const before = world.readFile('work/scripts/migrate.sh');
      killScriptBeforeCommand(world, call);
      expect(applyPlanChange(world).status).not.toBe(0);
      world.removeInjectedFault();
      const { status, output } = applyPlanChange(world);
      expect(status, output).toBe(0);
      expect(output).toContain('To undo the change: ');
      expect(world.readFile('work/scripts-before/migrate.sh')).toBe(before);
    },
  );

  it('can be run again on a plain cluster of 1.0.0 after it was killed in the cluster step', () => {
    const world = copyMigratedNodes();
    // The plain scripts have a directory that is named after the plan ID, with only these files.
    const old = join(world.folder, '0123456789ab');
    renameSync(join(world.folder, 'work'), old);
    for (const name of readdirSync(old))
      if (!['backup', 'made-cluster', 'cutover-begun', 'new.xml'].includes(name))
        rmSync(join(old, name), { recursive: true });
    world.writeFile('0123456789ab/pushed', '');
    world.writeFile('0123456789ab/rollback.sh', readStoredFile('1.0.0 with --plain', 'out/rollback.sh'));
    // Let lb1 extract state files into the directory where the scripts read them. Only lb2 keeps using `copies`.
    world.editScript(
      'migrate.sh',
      /set -- "\$STUB_WORLD\/copies\/\$STUB_NODE"/,
      '[[ $STUB_NODE == lb1 ]] || $&',
    );
    // Disable the old rollback script only on lb1, because the simulated nodes share the old state directory.
    world.editScript(
      'migrate.sh',
      /^node_disable_old_rollback_script\(\) \{.*/m,
      '$&\n  if [[ $this_node != lb1 ]]; then return 0; fi',
    );
    killScriptBeforeCommand(world, "'systemctl is-active --quiet pacemaker.service'");
    expect(world.runScript('migrate.sh', ['--yes', '--step', 'cluster']).output).toMatch(/^== cluster$/m);
    world.removeInjectedFault();
    const { status, output } = applyPlanChange(world);
    expect(output).toMatch(/Pacemaker already holds the VIPs under an earlier plan/);
    expect(status, output).toBe(0);
    expect(world.readFile('work/scripts/rollback.sh')).toBe(world.readFile('scripts/rollback.sh'));
  });

  it('is refused on a cluster of 0.9.1, as is its rollback.sh, and both name the stored rollback.sh', () => {
    const world = copyMigratedNodes();
    for (const script of ['migrate.sh', 'rollback.sh'])
      world.writeFile(`work/scripts/${script}`, readStoredFile('0.9.1', `out/${script}`));
    const readState = () =>
      ['cib', 'work/serial', 'work/scripts/migrate.sh'].map((name) => world.readFile(name));
    const before = readState();
    for (const script of ['migrate.sh', 'rollback.sh']) {
      const { status, output } = applyPlanChange(world, script);
      expect(output.replace(/\s+/g, ' ')).toMatch(
        /1\.0\.0 first, or roll it back .* KP_WORK_DIR=(\S+) bash \1\/scripts\/rollback\.sh/,
      );
      expect([status, readState()]).toEqual([1, before]);
    }
  });
});

describe('when an update of the plan moves a VIP, migrate.sh', () => {
  const plan = buildTwoNodePlan(150);
  const address = '192.0.2.1/24 dev eth0';

  /** Returns simulated nodes on which lb1 still holds the VIP, while Pacemaker's status already shows it on lb2. */
  function simulateVipAboutToMove(): StubWorld {
    const world = new StubWorld(plan);
    worlds.push(world);
    world.setKeepalivedUnitState('inactive', 'disabled');
    world.writeFile('status', buildHealthyCrmMonXml(plan, 'lb2'));
    return world;
  }

  it('removes the VIP from the old node only after maintenance mode has ended', () => {
    const world = simulateVipAboutToMove();
    world.writeFile('maintenance-mode', 'true\n');
    const others =
      'copy_plan_scripts_to_nodes copy_state_files_to_nodes start_maintenance_mode apply_cib_patch node_clear_resource_history';
    const { status, output } = world.callScriptFunctions(
      'migrate.sh',
      `this_node=lb1 reachable_nodes=(lb1 lb2) scratch=$STUB_WORLD
for each in ${others}; do eval "$each() { :; }"; done
mkdir "$WORK_DIR" && touch "$scratch/planned.xml"
read_vips_of_all_plans
update_cluster_to_new_plan`,
    );
    expect(status, output).toBe(0);
    const [managed, removed] = ['maintenance-mode --update false', `addr del ${address}`].map((end) =>
      world.listCalls().findIndex(({ words }) => words.join(' ').endsWith(end)),
    );
    expect(managed).toBeGreaterThan(-1);
    expect(removed).toBeGreaterThan(managed ?? 0);
  });

  it('takes the node where Pacemaker runs the VIP as active, if an interrupted run has left it on both nodes', () => {
    const world = simulateVipAboutToMove();
    world.writeFile('addresses', world.formatVipsOnNode('lb1') + world.formatVipsOnNode('lb2'));
    const { output } = world.callScriptFunctions(
      'migrate.sh',
      `this_node=lb1 reachable_nodes=(lb1 lb2) scratch=$STUB_WORLD
merge_plans() { echo 'group VI_1 192.0.2.1'; }
read_cluster_status lb1
merge_plan_into_live_cib
echo "\${active_node[*]}"`,
    );
    expect(output).toBe('lb2\n');
  });

  it('waits only until Pacemaker has cleared the history of the group, not for a deleted check to stop', () => {
    const world = simulateVipAboutToMove();
    const old = '<resource id="old-check" removed="true">\n<node name="lb1" id="1"/>\n</resource>\n</x>';
    const status = buildHealthyCrmMonXml(plan, 'lb1').replace('</x>', old);
    world.writeFile('status', status);
    world.writeFile('forgotten', status.replaceAll(/(role="Started">)\n<node.*/g, '$1'));
    world.writeFile(
      'hook',
      'if [[ $name == sleep ]]; then cp "$STUB_WORLD/forgotten" "$STUB_WORLD/status"; fi\n',
    );
    expect(world.callScriptFunctions('migrate.sh', 'node_clear_resource_history VI_1')).toMatchObject({
      status: 0,
    });
    expect(world.listCalls('sleep')).toHaveLength(1);
    // Check that the script does not use `crm_resource --wait`. That would wait for the deleted health check, which
    // cannot stop in maintenance mode.
    expect(world.listCalls('crm_resource').flatMap(({ words }) => words)).not.toContain('--wait');
  });

  it('predicts the move with a crm_simulate in which a joining node is online', () => {
    const world = simulateVipAboutToMove();
    world.callScriptFunctions(
      'migrate.sh',
      `this_node=lb1 cluster[missing]='lb2 ' scratch=$STUB_WORLD\nreport_vip_changes`,
    );
    expect(world.listCalls('crm_simulate')[0]?.words.join(' ')).toMatch(/first\.xml --node-up lb2 /);
  });
});
