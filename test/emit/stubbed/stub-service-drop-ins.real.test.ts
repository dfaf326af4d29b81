import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { planNodes } from '../../memory-tree.ts';
import { renderVrrpPair } from '../../vrrp-instance.ts';
import { StubWorld } from '../worlds/stub-world.ts';

const pair = renderVrrpPair({
  before: 'vrrp_script chk {\nscript "pidof haproxy"\n}\n',
  lines: 'track_script {\nchk\n}',
});
let world: StubWorld;
afterEach(() => world.remove());

const lastStepOfRollback = `eval "$(declare -f main | sed '1,/forget_cluster/d; /finish_rollback/,$d')"`;

it.each([
  ['rollback.sh', true, `reachable_nodes=(lb2)\n${lastStepOfRollback}`],
  ['migrate.sh', false, 'left_units=haproxy\nreenable_units_removed_from_plan'],
] as const)(
  '%s removes the drop-ins of Pacemaker and of kp2pcm from a unit that the cluster no longer manages',
  (script, manageServices, call) => {
    world = new StubWorld(planNodes(pair, { agents: 'standard', manageServices }).plan);
    // The stubs redirect /run/systemd/system, and then the path of each drop-in that a script removes.
    const folder = join(world.folder, 'files/lb2', world.folder, 'run/lb1/haproxy.service.d');
    mkdirSync(folder, { recursive: true });
    const files = ['50-pacemaker.conf', 'other.conf'].map((name) => join(folder, name));
    const lasting = join(world.folder, 'files/lb2/etc/systemd/system/haproxy.service.d');
    mkdirSync(lasting, { recursive: true });
    files.push(
      ...['51-kp2pcm', 'kp2pcm-start'].map((name) => join(lasting, `${name}.conf`)),
      join(lasting, '../kp2pcm-wait@haproxy.service'),
    );
    for (const file of files) writeFileSync(file, '');
    world.callScriptFunctions(script, call);
    expect(files.map((file) => existsSync(file))).toEqual([false, true, false, false, false]);
    expect(world.listCalls('systemctl')).toContainEqual({
      node: 'lb2',
      program: 'systemctl',
      words: ['daemon-reload'],
    });
  },
);

it('rollback.sh enables a unit that cannot start, warns, and goes on to the next node', () => {
  world = new StubWorld(planNodes(pair, { agents: 'standard', manageServices: true }).plan);
  const result = world.callScriptFunctions(
    'rollback.sh',
    `reachable_nodes=(lb1 lb2); was_unit_enabled() { :; }
    on_node() { echo UnitFileState=disabled; [[ $* != 'lb1 systemctl enable --now haproxy' ]]; }
    reenable_systemd_units 2>&1`,
  );
  expect(result.status).toBe(0);
  expect(JSON.stringify(result)).toMatch(
    /lb1 systemctl enable haproxy.*haproxy does not start on lb1.*lb2 systemctl enable --now haproxy/,
  );
});
