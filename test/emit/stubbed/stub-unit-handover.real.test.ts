import { afterEach, beforeEach, expect, it } from 'vitest';
import { planNodes } from '../../memory-tree.ts';
import { renderVrrpPair } from '../../vrrp-instance.ts';
import { StubWorld } from '../worlds/stub-world.ts';

const pair = renderVrrpPair({
  before: 'vrrp_script chk {\nscript "systemctl is-active haproxy"\n}\n',
  lines: 'track_script {\nchk\n}',
});
let world: StubWorld;
beforeEach(() => {
  world = new StubWorld(planNodes(pair, { manageServices: true }).plan);
});
afterEach(() => world.remove());

/** Makes `systemctl show` print one line on each node, whatever it is asked. */
const answerOnNodes = (lb1: string, lb2: string): void =>
  world.writeFile(
    'hook',
    `if [[ "$name $1" == 'systemctl show' ]]; then if [[ $STUB_NODE == lb1 ]]; then echo ${lb1}; else echo ${lb2}; fi; exit; fi\n`,
  );

const listChangesOfUnits = (): string[] =>
  world
    .listCalls('systemctl')
    .filter(({ words: [verb = ''] }) => /^(?:enable|disable|start|stop|restart)$/.test(verb))
    .map(({ node, words }) => `${node}: ${words.join(' ')}`);

it('migrate.sh disables a unit that the backup does not list, and rollback.sh enables it only on that node', () => {
  const prepare = 'reachable_nodes=(lb1 lb2); mkdir -p "$WORK_DIR"';
  const afterHandover = 'find_state_of_cutover() { :; }; check_adopted_vips() { exit 0; }; run_cutover_step';
  answerOnNodes('UnitFileState=disabled', 'UnitFileState=enabled');
  expect(world.callScriptFunctions('migrate.sh', `${prepare}\n${afterHandover}`).status).toBe(0);
  answerOnNodes('UnitFileState=disabled', 'UnitFileState=disabled');
  expect(world.callScriptFunctions('rollback.sh', `${prepare}\nreenable_systemd_units`).status).toBe(0);
  expect(listChangesOfUnits()).toEqual(['lb2: disable haproxy', 'lb2: enable --now haproxy']);
});

it.each([
  ['lb1', true],
  ['lb2', false],
])('preflight, with the VIP on %s, refuses a unit that runs only on lb2: %s', (holder, isRefused) => {
  answerOnNodes('ActiveState=inactive', 'ActiveState=active');
  const { output } = world.callScriptFunctions(
    'migrate.sh',
    `holders[vip-192.0.2.1]=${holder}\ncheck_tested_units_run`,
  );
  expect(output.includes('lb1 holds the VIPs of VI_1, but the unit haproxy does not run there')).toBe(
    isRefused,
  );
});

it('preflight refuses a unit that never fails as the service of a check', () => {
  const answer = 'printf "%s\\n" Id=haproxy.service ActiveState=active MainPID=0 RemainAfterExit=yes';
  world.writeFile('hook', `if [[ "$name $1" == 'systemctl show' ]]; then ${answer}; exit; fi\n`);
  const code = 'reachable_nodes=(lb1)\ncheck_systemd_units_are_ready';
  expect(world.callScriptFunctions('migrate.sh', code).output).toContain(
    'lb1: haproxy has no process that systemd monitors, so it never fails and the cluster cannot recover it.',
  );
});

it('rollback.sh enables the unit of a notify script without starting it', () => {
  const lines = 'notify_master "systemctl start app"\nnotify_backup "systemctl stop app"';
  world.remove();
  world = new StubWorld(planNodes(renderVrrpPair({ lines }), { manageServices: true }).plan);
  answerOnNodes('UnitFileState=disabled', 'UnitFileState=disabled');
  const record = 'mkdir -p "$WORK_DIR/backup"; echo lb2 app.service >"$WORK_DIR/backup/enabled-units"';
  world.callScriptFunctions('rollback.sh', `reachable_nodes=(lb1 lb2); ${record}\nreenable_systemd_units`);
  expect(listChangesOfUnits()).toEqual(['lb2: enable app']);
});

it.each([
  [
    'lb1',
    2,
    /^CRITICAL - haproxy is down on lb1, which holds VI_1.* reset-failed haproxy; .* refresh haproxy$/m,
  ],
  ['lb2', 1, /^WARNING - lb1: haproxy is down/],
])('check.sh --brief, with the VIP on %s and haproxy down on lb1, exits with %i', (holder, code, line) => {
  answerOnNodes('failed', 'active');
  const { status, output } = world.callScriptFunctions(
    'check.sh',
    `reachable_nodes=(lb1 lb2); holders[vip-192.0.2.1]=${holder}
    hooks[vip_checks]=; hooks[cause_checks]=; say() { :; }; check_resource_groups() { :; }
    run_for_each_unit() { printf '%s\\n' 'lb2 warn haproxy keeps crashing. See' 'lb1 problem haproxy is down. See'; }
    check_health() { check_health_of_units; }
    print_brief_status`,
  );
  expect([status, output]).toEqual([code, expect.stringMatching(line)]);
});
