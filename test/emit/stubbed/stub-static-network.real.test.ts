import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { planNodes } from '../../memory-tree.ts';
import { renderVrrpPair } from '../../vrrp-instance.ts';
import { ReactingWorld } from '../worlds/reacting-world.ts';

const unit = 'kp2pcm-static-network.service';
const script = 'files/lb2/usr/local/sbin/kp2pcm-static-network';
const address = 'static_ipaddress {\n198.18.0.1/24 dev eth0\n}\n';
const buildRule = (table: number) => `static_rules {\nfrom 198.18.0.1 table ${table} preference 50\n}\n`;
const planWith = (before: string) => planNodes(renderVrrpPair({ before })).plan;

let migrated: ReactingWorld;
let callsOfMigration: string;
beforeAll(() => {
  migrated = new ReactingWorld(planWith(address + buildRule(7)));
  callsOfMigration = run(migrated, 'migrate.sh');
});
afterAll(() => migrated.remove());

/** Runs a script, and returns the commands that it has called. */
function run(world: ReactingWorld, name: string, ...options: string[]): string {
  world.writeFile('calls', '');
  const { status, output } = world.runScript(name, ['--yes', ...options]);
  expect(status, output).toBe(0);
  return world
    .listCalls()
    .map(({ node, program, words }) => [node, program, ...words].join(' '))
    .join('\n');
}

function copyMigrated(before?: string): ReactingWorld {
  const world = migrated.copy();
  onTestFinished(() => world.remove());
  if (before !== undefined) world.replaceScriptsWithNextPlan(planWith(before));
  return world;
}

const listDeletions = (calls: string) => calls.match(/(?<=^lb2 )ip -4 \w+ del .*/gm) ?? [];
const ruleDeletion = 'ip -4 rule del from 198.18.0.1 priority 50 protocol 18 table 7';

it('the cutover enables the unit before it disables Keepalived', () => {
  expect(callsOfMigration).toMatch(
    /^lb2 systemctl enable kp2pcm-static.*^lb2 systemctl disable keepalived/ms,
  );
});

it('an update deletes only what has left the plan, also if another run has done the prepare step', () => {
  const world = copyMigrated(address + buildRule(8));
  expect(listDeletions(run(world, 'migrate.sh', '--step', 'prepare'))).toEqual([]);
  const calls = run(world, 'migrate.sh');
  expect(listDeletions(calls)).toEqual([ruleDeletion]);
  expect(calls).toMatch(/rule del.*^lb2 systemctl restart kp2pcm-static/ms);
});

it('an update to a plan without static entries deletes them all, and the unit', () => {
  const world = copyMigrated('');
  const calls = run(world, 'migrate.sh');
  expect(listDeletions(calls)).toEqual([ruleDeletion, 'ip -4 address del 198.18.0.1/24 dev eth0']);
  expect([world.readFile(script), world.readFile(`files/lb2/etc/systemd/system/${unit}`)]).toEqual([
    undefined,
    undefined,
  ]);
});

it('an update refuses to delete the address of Corosync', () => {
  const { output } = copyMigrated(buildRule(7)).callScriptFunctions(
    'migrate.sh',
    `changing=yes; set_reachable_nodes lb1; this_node=lb1
    corosync-cfgtool() { printf '\\taddr\\t= 198.18.0.1\\n'; }; export -f corosync-cfgtool; preview_static_entries`,
  );
  expect(output).toContain('!! Corosync on lb1 uses the static address 198.18.0.1');
});

it('the rollback removes the unit after Keepalived has started, and deletes no entry', () => {
  const world = copyMigrated();
  const calls = run(world, 'rollback.sh');
  expect(calls).toMatch(/^lb2 systemctl start keepalived.*^lb2 systemctl disable --now kp2pcm-static/ms);
  expect([listDeletions(calls), world.readFile(script)]).toEqual([[], undefined]);
});
