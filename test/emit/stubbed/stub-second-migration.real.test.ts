import { spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { planNodes } from '../../memory-tree.ts';
import { renderVrrpInstance, renderVrrpPair } from '../../vrrp-instance.ts';
import { ReactingWorld } from '../worlds/reacting-world.ts';

const { plan } = planNodes(renderVrrpPair({ lines: 'notify /bin/true' }));

function createWorld(planOfWorld = plan): ReactingWorld {
  const world = new ReactingWorld(planOfWorld);
  onTestFinished(() => world.remove());
  return world;
}

describe('the cutover of a second migration', () => {
  const handOver = `this_node=lb1; set_reachable_nodes lb1 lb2; export HA_RSCTMP=$STUB_WORLD/states
    echo yes >"$STUB_WORLD/on/lb1-pacemaker"
    is_cluster_created_by_migration() { :; }
    read_cluster_status() { pacemaker=(['node lb1']=online ['node lb2']=standby); }
    run_hook() { :; }
    abort_on_predicted_resource_moves() { exit 0; }
    find_state_of_cutover() { keepalived_nodes='lb1 lb2' handover=due; }
    adopt_check_results() { :; }
    run_cutover_step`;

  it('first makes the agent and Pacemaker forget a resource that ran before the rollback', () => {
    const world = createWorld();
    world.writeFile('notify', plan.files.find(({ path }) => path.endsWith('/notify'))?.content ?? '');
    world.writeFile('states/Dummy-my-release-VI_1.state', '');
    const env = {
      PATH: process.env['PATH'],
      HA_RSCTMP: join(world.folder, 'states'),
      OCF_RESOURCE_INSTANCE: 'release-VI_1',
      OCF_RESKEY_release: 'notify-VI_1',
    };
    const callAgent = (action: string) =>
      spawnSync('sh', [join(world.folder, 'notify'), action], { env }).status;
    expect(['start', 'monitor'].map(callAgent)).toEqual([0, 0]);
    const { output } = world.callScriptFunctions('migrate.sh', handOver);
    expect(output.match(/crm_resource .*/g), output).toEqual([
      'crm_resource --refresh --resource release-VI_1',
    ]);
    expect(readdirSync(env.HA_RSCTMP)).toEqual(['Dummy-my-release-VI_1.state']);
    expect(callAgent('monitor')).toBe(7);
  });

  it.each([
    ['ends a standby', 'release-VI_1', ['--node lb2 --name standby --delete']],
    ['keeps a standby if the cluster has other resources', 'database', null],
  ])('%s', (_, resource, calls) => {
    const world = createWorld();
    world.writeFile('primitives', `<primitive id="${resource}">\n`);
    const { status, output } = world.callScriptFunctions('migrate.sh', handOver);
    expect([status, output.match(/--node .*/g)]).toEqual([0, calls]);
  });
});

it('a rollback without notify scripts lets each node wait for the VIP of the other, and leaves no state file', () => {
  const render = (first: number, second: number) =>
    renderVrrpInstance({ priority: first }) + renderVrrpInstance({ id: 2, priority: second });
  const texts = { lb1: render(150, 100), lb2: render(100, 150) };
  const world = createWorld(planNodes(texts).plan);
  for (const [node, text] of Object.entries(texts)) world.writeFile(`etc/${node}/keepalived.conf`, text);
  expect(world.runScript('migrate.sh', ['--yes'])).toMatchObject({ status: 0 });
  world.writeFile('states/interface-eth0', '');
  world.writeFile('fault', 'if [[ $name == mount ]]; then cp "$2" "$STUB_WORLD/at-start-$STUB_NODE"; fi\n');
  const { status, output } = world.runScript('rollback.sh', ['--yes'], {
    HA_RSCTMP: join(world.folder, 'states'),
  });
  expect(status, output).toBe(0);
  const listWaits = (node: string) => world.readFile(`at-start-${node}`)?.match(/VI_\d|advert_int 40/g);
  expect(listWaits('lb1')).toEqual(['VI_1', 'VI_2', 'advert_int 40']);
  expect(listWaits('lb2')).toEqual(['VI_1', 'advert_int 40', 'VI_2']);
  expect(world.readFile('states/interface-eth0')).toBeUndefined();
});
