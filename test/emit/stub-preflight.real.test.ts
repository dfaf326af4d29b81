import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, expect, it } from 'vitest';
import { getDefaultOutcomeForKeyword } from '../../src/mapping/default-outcomes/index.ts';
import type { NeededScript, Plan, Primitive } from '../../src/plan/plan.ts';
import { planOf } from '../docs/fixture-plans.ts';
import { samplePlans } from './sample-plans.ts';
import { StubWorld } from './stub-world.ts';

const worlds: StubWorld[] = [];
afterEach(() => {
  for (const world of worlds.splice(0)) world.remove();
});

function worldOf(change: (plan: Plan) => Partial<Plan>): StubWorld {
  const plan = samplePlans['pair'];
  if (!plan) throw new Error('no sample plan');
  const world = new StubWorld({ ...plan, ...change(plan) });
  worlds.push(world);
  return world;
}

/** Runs the preflight step of migrate.sh and returns its warnings without the prefix `!! `. */
function warnings(world: StubWorld, ...options: readonly string[]): string[] {
  const { output } = world.run('migrate.sh', ['--step', 'preflight', '--no-rollback', ...options]);
  return output.match(/(?<=^!! ).*/gm) ?? [];
}

/** Returns a function that adds a Pacemaker resource for each of the given systemd units to a plan. */
function running(units: readonly string[]): (plan: Plan) => Partial<Plan> {
  return ({ resources }) => {
    const some = resources.find((resource) => resource.kind === 'primitive') as Primitive;
    const origin = { ...some.origin, rule: 'managed-service' };
    const services = units.map((unit) => ({ ...some, id: unit, agent: `systemd:${unit}`, origin }));
    return { resources: [...resources, ...services] };
  };
}

it('preflight stops at a script that restarts Keepalived, with its line, and misses none that it only looks into', () => {
  const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-scripts-'));
  try {
    const path = join(folder, 'leave.sh');
    writeFileSync(path, '#!/bin/sh\npkill keepalived\nservice keepalived restart\n');
    const from = { file: 'lb1.conf', line: 1, column: 1 };
    const scripts = [path, '/no/such.sh'].map(
      (script) => ({ node: 'lb1', path: script, access: 'look', from }) as const,
    );
    const found = warnings(worldOf(() => ({ scripts })));
    expect(found.slice(0, 2)).toEqual([
      `lb1: ${path}:2 stops Keepalived, which moves no VIP under Pacemaker.`,
      expect.stringContaining(`lb1: ${path}:3 starts Keepalived`),
    ]);
    expect(found.join()).toContain('Nothing has been changed');
    expect(found.join()).not.toContain('such.sh');
  } finally {
    rmSync(folder, { recursive: true });
  }
});

it('preflight stops where a database that an address follows is promoted on another node', () => {
  const world = new StubWorld(planOf('companion/follows-database'));
  worlds.push(world);
  expect(warnings(world).join()).toMatch(/VI_REDIS follows redis-clone, which is not promoted on any node/);
  const located =
    'resource redis-clone is running on: db2 Promoted\nresource redis-clone is running on: db1 ';
  world.lay('hook', `if [[ "$name $1" == 'crm_resource --locate' ]]; then echo '${located}'; fi\n`);
  expect(warnings(world).join()).toMatch(
    /VI_REDIS is on db1, but redis-clone is promoted on db2.* --master, and then pcs resource clear redis-clone/,
  );
  world.lay('addresses', world.addressesOn('db2'));
  expect(warnings(world).join()).not.toMatch(/redis-clone/);
  // Now report the database as promoted on both nodes, as Galera is. The VIP may then be on either node.
  world.lay('hook', `if [[ "$name $1" == 'crm_resource --locate' ]]; then echo '${located}Promoted'; fi\n`);
  for (const node of ['db1', 'db2']) {
    world.lay('addresses', world.addressesOn(node));
    expect(warnings(world).join()).not.toMatch(/redis-clone/);
  }
  world.lay('hook', `if [[ "$name $1" == 'pcs --version' ]]; then echo 0.10.9; exit; fi\n`);
  expect(warnings(world).join()).toMatch(/pcs 0\.10\.9 is too old\. The plan needs 0\.10\.10 or later/);
});

it('preflight warns where firewalld keeps the cluster out, and not where a zone lets it in', () => {
  const world = worldOf(() => ({}));
  const said = (zones: string) => {
    world.lay('firewall', zones);
    const text = world.call('migrate.sh', 'this_node=lb1 reachable_nodes=(lb2)\ncheck_nodes').output;
    // Check that preflight never advises `firewall-cmd --reload`. A reload drops the rules that are not permanent, and
    // the rule that allows VRRP may be one of them.
    expect(text).not.toContain('--reload');
    return text.replaceAll('!! ', '');
  };
  const zone = 'public (active)\n  target: default\n  services: dhcpv6-client ssh\n  ports: \n\n';
  const missing = /^lb2: firewalld .* --add-service=high-availability/m;
  expect(said(`${zone}trusted\n  target: ACCEPT\n  services: \n`)).toMatch(missing);
  expect(said(zone.replace('ssh', 'high-availability ssh'))).not.toMatch(missing);
  // The remaining cases test firewalld's permanent configuration, which applies after the next boot. The zone `trusted`
  // always accepts all traffic, but it counts only if it is in use.
  const trusted = (sources: string) => `trusted\n  target: ACCEPT\n  interfaces: \n  sources: ${sources}\n\n`;
  const atBoot = (permanent: string, byDefault = 'public') =>
    world.lay(
      'hook',
      `case "$name $1" in
'firewall-cmd --permanent') echo '${permanent}'; exit ;;
'firewall-cmd --get-default-zone') echo ${byDefault}; exit ;;
esac\n`,
    );
  const active = zone + trusted('192.0.2.0/24').replace('\n', ' (active)\n');
  atBoot(zone + trusted(''), 'trusted');
  expect(said(`${zone}trusted (default, active)\n  target: ACCEPT\n`)).not.toContain('firewalld');
  atBoot(zone + trusted('192.0.2.0/24'));
  expect(said(active)).not.toContain('firewalld');
  atBoot(`${zone}${trusted('')}work\n  interfaces: eth1\n`);
  for (const running of [zone.replace('ssh', 'high-availability ssh'), active])
    expect(said(running)).toMatch(
      /^lb2: .* only until the next boot.* --permanent --add-service=high-availability$/m,
    );
});

it('preflight says what explain says of vrf where Corosync gets an address in one, before there is a cluster', () => {
  const { reason: sentences, wayOut: workaround = '' } = getDefaultOutcomeForKeyword([
    'vrrp_instance',
    'vrf',
  ]);
  const reason = sentences.replace(/^.*?\. /, '');
  const world = worldOf(() => ({}));
  const [links] = /(?<=addr=)\S+/.exec(world.run('migrate.sh', ['--dry-run']).output) ?? [];
  expect(links).toBeDefined();
  // Build the output of `ip -d addr show` for an interface that belongs to a VRF or a bridge. The format is that of
  // iproute2 6.1 for a bridge port.
  const shown = (kind: string) => `2: vlan20@eth0: <UP> mtu 1500 master blue state UP
    link/ether 02:00:00:00:00:01 brd ff:ff:ff:ff:ff:ff
    ${kind}_slave table 10 numtxqueues 1
    inet ${links}/24 scope global vlan20`;
  const found = (kind: string) => {
    const show = `ip -d addr show to ${links} lb1`;
    world.lay('hook', `if [[ "$name $* $STUB_NODE" == '${show}' ]]; then echo '${shown(kind)}'; exit; fi\n`);
    return warnings(world).filter((line) => line.includes('VRF'));
  };
  expect(found('vrf')).toEqual([
    `lb1: ${links} is in the VRF blue. ${reason} ${workaround.replaceAll('`', '')}`,
  ]);
  expect(found('bridge')).toEqual([]);
});

it('preflight names the repository that --install needs, where dnf finds no pcs', () => {
  const world = worldOf(() => ({}));
  const repositories = [
    'repo id  repo name',
    'highavailability-source  Source',
    'highavailability  HighAvailability',
  ];
  const system = `command() { [[ $2 != @(apt-get|pcs) ]] && builtin command "$@"; }
dnf() { [[ $2 == repolist ]] && echo '${repositories.join('\n')}'; }
main "$@"\n`;
  world.edit('migrate.sh', /main "\$@"\n$/, system);
  const found = 'lb2: no enabled repository has pcs. Run: dnf config-manager --set-enabled highavailability';
  expect(warnings(world, '--install').map((line) => line.trim())).toContain(found);
});

it('preflight names each script that a node lacks or may not run', () => {
  const script = (node: string, path: string, line: number): NeededScript => ({
    node,
    path,
    access: 'run',
    user: 'root',
    from: { file: `${node}.conf`, line, column: 1 },
  });
  const scripts = [
    script('lb1', '/no/such check.sh', 4),
    script('lb2', 'cat', 5),
    script('lb2', 'no-such-program', 6),
  ];
  // Use this test file as an example of a file that exists but is not executable.
  const plain = fileURLToPath(import.meta.url);
  const ofNobody = { ...script('lb2', 'cat', 8), user: 'no-such-account' };
  const world = worldOf(() => ({ scripts: [...scripts, script('lb2', plain, 7), ofNobody] }));
  world.unstub('setpriv');
  const found = warnings(world);
  expect(found.slice(0, -2)).toEqual([
    expect.stringMatching(/^lb1: there is no \/no\/such check\.sh\./),
    expect.stringMatching(/^lb2: there is no no-such-program\./),
    expect.stringMatching(/^lb2: the user \S+ may not use .*stub-preflight\.real\.test\.ts\. /),
    expect.stringMatching(/^lb2: there is no account no-such-account, so cat has never run\./),
  ]);
});

it('preflight refuses units whose end the cluster would not notice, or whose name does not last', () => {
  const world = worldOf(running(['redis', 'postgresql', 'gone', 'script-like', 'haproxy']));
  const unit = (name: string, ...more: string[]) =>
    world.lay(name, ['LoadState=loaded', 'ActiveState=active', 'MainPID=7', ...more, ''].join('\n'));
  unit('redis.service', 'Id=redis-server.service', 'Type=notify');
  unit(
    'postgresql.service',
    'Id=postgresql.service',
    'Type=oneshot',
    'ExecStart={ path=/bin/true ; argv[]=/bin/true ; }',
  );
  world.lay('gone.service', 'LoadState=not-found\n');
  unit('script-like.service', 'Id=script-like.service', 'Type=oneshot');
  unit('haproxy.service', 'Id=haproxy.service', 'Type=notify', 'UnitFileState=disabled');
  const found = warnings(world).filter((line) => line.startsWith('lb1'));
  expect(found).toEqual([
    expect.stringMatching(/: redis\.service is an alias of redis-server\.service/),
    expect.stringMatching(/: postgresql\.service does nothing itself and never fails/),
    expect.stringMatching(/ has no unit gone\.service/),
    expect.stringMatching(/: script-like\.service .* never fails/),
  ]);
});

it('preflight says how to set up ssh, and which release to translate for', () => {
  const world = worldOf(() => ({ release: '2.2.8' }));
  world.lay('unreachable', 'lb2\n');
  world.lay('keepalived-version', 'Keepalived v2.0.20 (01/01,2020)\n');
  const found = warnings(world).join('\n');
  expect(found).toMatch(/This script needs ssh to lb2 without a prompt.*ssh-copy-id/);
  expect(found).toMatch(/lb1: Keepalived 2\.0\.20 reads.*--keepalived 2\.0\.20,/);
});

it('preflight says before the password that pcs makes no cluster of nodes with different versions', () => {
  const world = worldOf(() => ({}));
  expect(warnings(world).join('\n')).not.toContain('the same versions');
  const versionOfLb2 = (program: string, text: string) =>
    world.lay('hook', `if [[ "$name $* $STUB_NODE" == "${program} lb2" ]]; then echo "${text}"; exit; fi\n`);
  // Check that preflight ignores the package revision that RHEL adds to the version, because pcs ignores it too.
  versionOfLb2('crm_resource --version', 'Pacemaker 2.1.5-9.el9');
  expect(warnings(world).join('\n')).not.toContain('the same versions');
  versionOfLb2('corosync -v', "Corosync Cluster Engine, version '3.1.9'");
  expect(warnings(world).join('\n')).toMatch(/same versions .* found pcs .* 3\.1\.7 and pcs .* 3\.1\.9\./);
});

it('backup.sh notes which services systemd starts at boot, and rollback.sh enables these again and names the others', () => {
  const world = worldOf(running(['haproxy', 'nginx']));
  world.lay('enabled-units', 'haproxy.service enabled enabled\n');
  world.lay('nginx.service', 'UnitFileState=disabled\n');
  expect(world.run('backup.sh', []).status).toBe(0);
  world.lay('enabled-units', '');
  world.lay('haproxy.service', 'UnitFileState=disabled\n');
  // Run backup.sh again after haproxy has been disabled. The backup must still say that haproxy was enabled.
  expect(world.run('backup.sh', []).status).toBe(0);
  const { output } = world.call('rollback.sh', 'reachable_nodes=(lb2)\nreenable_systemd_units');
  expect(output).toMatch(/nginx\.service on lb2, .*: systemctl enable --now nginx\.service/);
  const enabled = world.calls('systemctl').filter(({ words }) => words[0] === 'enable');
  expect(enabled).toEqual([
    { node: 'lb2', program: 'systemctl', words: ['enable', '--now', 'haproxy.service'] },
  ]);
});
