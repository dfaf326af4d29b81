import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { getScriptPart } from '../../../templates/scripts/index.ts';
import { getScriptWithoutMainCall } from '../../agents/script-function.ts';
import { planNodes } from '../../memory-tree.ts';
import { renderVrrpPair } from '../../vrrp-instance.ts';

const renderInstance = (id, lines = '') =>
  `vrrp_instance V${id} {\n${lines}virtual_router_id ${id}\nvirtual_ipaddress {\n192.0.2.${id}/24 dev eth0\n}\n}\n`;

function slowDown(input: string): string {
  const script = `add_hook() { :; }\n${getScriptPart('quiet-start')}\nnode_slow_down_instances 192.0.2.50`;
  return execFileSync('bash', ['-c', script], { input, encoding: 'utf8' });
}

it('a rollback slows down only the instance that has the VIP, even if a later block names it', () => {
  const rest = `${renderInstance(60)}virtual_server_group web {\n192.0.2.50 80\n}\n`;
  expect(slowDown(renderInstance(50) + rest)).toBe(renderInstance(50, 'advert_int 40\n') + rest);
});

// Keepalived uses the last advert_int of an instance.
it.each(['1', '0.5'])(
  'a rollback replaces the advert_int %s of an instance that it slows down',
  (seconds) => {
    const render = (id: number) =>
      renderInstance(id).replace('virtual_ipaddress', `advert_int ${seconds}\n$&`);
    expect(slowDown(render(50) + render(60)).match(/V\d+|(?<=advert_int ).*/g)).toEqual([
      'V50',
      '40',
      '40',
      'V60',
      seconds,
    ]);
  },
);

it('a rollback slows down an instance whose list of VIPs is on one line', () => {
  const instance = 'vrrp_instance V {\nvirtual_router_id 5\nvirtual_ipaddress { 192.0.2.50/24 }\n}\n';
  expect(slowDown(instance)).toContain('advert_int 40');
});

it.each([
  ['on their interfaces', 'holders=([a]=lb1 [b]=lb2) placeholders=()'],
  ['on lo of one node', 'holders=([b]=lb2) placeholders=([a]=lb1)'],
  ['on lo of both nodes', 'holders=() placeholders=([a]=lb1 [b]=lb2)'],
])('a rollback changes the configuration of both active nodes if the VIPs are %s', (_, places) => {
  const script = `set -eu; add_hook() { :; }\n${getScriptPart('quiet-start')}
    runs_keepalived() { false; }; run() { echo "$2 waits for $6"; }
    resources=(a b) reachable_nodes=(lb1 lb2 lb3) KEEPALIVED_UNIT=keepalived TAKEOVER=4
    declare -A ${places} plan=(['group a']=A ['group b']=B ['key a lb2']=192.0.2.50 ['key b lb1']=192.0.2.60)
    suppress_notify_scripts_at_start`;
  expect(execFileSync('bash', ['-c', script], { encoding: 'utf8' })).toBe(
    'lb1 waits for 192.0.2.60 \nlb2 waits for 192.0.2.50 \n',
  );
});

it('a continued rollback finds a group whose VIP is on lo of a node that it does not prefer', () => {
  const script = `set -eu; add_hook() { :; }\n${getScriptPart('quiet-start')}
    find_preferred_node() { echo lb1; }; moving_groups=(A B)
    declare -A holders=() placeholders=([a]=lb1 [b]=lb2) plan=(['members A']=a ['members B']=b)
    find_displaced_group`;
  expect(execFileSync('bash', ['-c', script], { encoding: 'utf8' })).toBe('B\n');
});

it.each([
  ['restart', 'has', 'notify_master /bin/true\n'],
  ['reload', 'has no', ''],
])(
  'after a VIP has moved, a rollback does a %s of a Keepalived that %s notify scripts',
  (action, _, line) => {
    const script = `set -eu; add_hook() { :; }; folder=$(mktemp -d); trap 'rm -r "$folder"' EXIT
    ${getScriptPart('quiet-start').replaceAll('/run/', '$folder/')}
    cat >"$folder/conf"; node_list_files_to_hide() { echo "$folder/conf"; }
    mount() { :; }; systemd-run() { :; }; systemctl() { if [[ $2 == keepalived ]]; then echo "$1"; fi; }
    node_disable_notify_scripts keepalived 4 192.0.2.50
    node_restore_notify_scripts keepalived restart`;
    const input = renderInstance(50, line);
    expect(execFileSync('bash', ['-c', script], { input, encoding: 'utf8' })).toBe(`${action}\n`);
  },
);

it('a rollback hides the startup delay of an instance without notify scripts', () => {
  const script = `set -eu; add_hook() { :; }; folder=$(mktemp -d); trap 'rm -r "$folder"' EXIT
    ${getScriptPart('quiet-start').replaceAll('/run/', '$folder/')}
    cat >"$folder/conf"; node_list_files_to_hide() { echo "$folder/conf"; }
    mount() { cat "$2"; }; systemd-run() { :; }
    node_disable_notify_scripts keepalived 4 ''`;
  const input = `global_defs {\nvrrp_startup_delay 60\n}\n${renderInstance(50)}`;
  expect(execFileSync('bash', ['-c', script], { input, encoding: 'utf8' })).toBe(
    input.replace('vrrp_startup_delay 60', ''),
  );
});

it.each([
  ['vrrp_startup_delay 60', true],
  ['router_id lb', false],
])('with %s, the rollback of a single instance covers its configuration: %s', (line, covers) => {
  const { plan } = planNodes(renderVrrpPair({ before: `global_defs {\n${line}\n}\n` }));
  expect(getScriptWithoutMainCall(plan, 'rollback.sh').includes('mount --bind')).toBe(covers);
});

it('after an interrupted rollback, a node reloads its real configuration 24 s after a late start of Keepalived', () => {
  const script = `set -eu; add_hook() { :; }; export folder=$(mktemp -d); trap 'rm -r "$folder"' EXIT
    ${getScriptPart('quiet-start').replaceAll('/run/', '$folder/')}
    cat >"$folder/conf"; node_list_files_to_hide() { echo "$folder/conf"; }
    sleep() { waited=$((waited + $1)); }
    systemctl() { if [[ $1 == is-active ]]; then ((waited >= 10)); else echo "$1 after $waited s"; fi; }
    mount() { :; }; systemd-run() { service=("\${@:4}"); }; export -f sleep systemctl; export waited=0
    node_disable_notify_scripts keepalived 4 192.0.2.50
    "\${service[@]}"`;
  expect(execFileSync('bash', ['-c', script], { input: renderInstance(50), encoding: 'utf8' })).toBe(
    'reload after 34 s\nstop after 34 s\n',
  );
});
