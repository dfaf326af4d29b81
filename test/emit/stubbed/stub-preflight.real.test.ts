import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, expect, it, onTestFinished } from 'vitest';
import { getDefaultTranslationOfKeyword } from '../../../src/mapping/default-outcomes/index.ts';
import type { NeededScript, Plan, Primitive } from '../../../src/plan/plan.ts';
import { runsEverything } from '../../all-inputs.ts';
import { getFixturePlan } from '../../docs/fixture-plans.ts';
import { samplePlans } from '../sample-plans.ts';
import { StubWorld } from '../worlds/stub-world.ts';

const worlds: StubWorld[] = [];
afterEach(() => {
  for (const world of worlds.splice(0)) world.remove();
});

function simulateNodesWithChangedPlan(change: (plan: Plan) => Partial<Plan>): StubWorld {
  const plan = samplePlans['pair'];
  if (!plan) throw new Error('no sample plan');
  const world = new StubWorld({ ...plan, ...change(plan) });
  worlds.push(world);
  return world;
}

/** Runs the preflight step of migrate.sh and returns its problems and warnings, without their prefix. */
function listPreflightWarnings(world: StubWorld, ...options: readonly string[]): string[] {
  const { output } = world.runScript('migrate.sh', ['--step', 'preflight', '--no-rollback', ...options]);
  return output.match(/(?<=^!! |^Warning: ).*/gm) ?? [];
}

/** Returns a function that adds a Pacemaker resource for each of the given systemd units to a plan. */
function addSystemdResources(units: readonly string[]): (plan: Plan) => Partial<Plan> {
  return ({ resources }) => {
    const template = resources.find((resource) => resource.kind === 'primitive') as Primitive;
    const origin = { ...template.origin, rule: 'managed-service' };
    const services = units.map((unit) => ({ ...template, id: unit, agent: `systemd:${unit}`, origin }));
    return { resources: [...resources, ...services] };
  };
}

it('preflight stops at a script that restarts Keepalived and names the line, but ignores a missing script that it would only scan', () => {
  const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-scripts-'));
  try {
    const path = join(folder, 'leave.sh');
    writeFileSync(path, '#!/bin/sh\npkill keepalived\nservice keepalived restart\n');
    const from = { file: 'lb1.conf', line: 1, column: 1 };
    const scripts = [path, '/no/such.sh'].map(
      (script) => ({ node: 'lb1', path: script, access: 'look', from }) as const,
    );
    const found = listPreflightWarnings(simulateNodesWithChangedPlan(() => ({ scripts })));
    expect(found.slice(0, 2)).toEqual([
      expect.stringContaining(`lb1: ${path}:3 starts Keepalived`),
      expect.stringContaining(`lb1: ${path}:2 stops Keepalived`),
    ]);
    expect(found.join()).toContain('Nothing has been changed');
    expect(found.join()).not.toContain('such.sh');
  } finally {
    rmSync(folder, { recursive: true });
  }
});

it('preflight stops at a stop of Keepalived, unless the plan handles it or the user accepts it', () => {
  const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-scripts-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = { node: 'lb1', path: join(folder, 'leave.sh') };
  writeFileSync(file.path, '#!/bin/sh\nsystemctl stop keepalived\n');
  const scripts = [
    { ...file, user: 'root', access: 'look', from: { file: 'lb1.conf', line: 1, column: 1 } } as const,
  ];
  const unread = simulateNodesWithChangedPlan(() => ({ scripts }));
  expect(listPreflightWarnings(unread).join()).toMatch(/kp2pcm collect.*Nothing has been changed/);
  expect(listPreflightWarnings(unread, '--accept-differences').join()).toContain('Nothing has been changed');
  const accepted = unread.runScript('migrate.sh', [
    '--step',
    'preflight',
    '--no-rollback',
    '--accept-risk',
    'KP382',
  ]);
  expect(accepted).toEqual({
    status: 0,
    output: expect.stringMatching(/Accepted risk KP382: .* stops Keepalived/),
  });
  const keepalivedStops = { checks: [], copies: [], handled: [file] };
  const handled = simulateNodesWithChangedPlan(() => ({ scripts, keepalivedStops }));
  expect(listPreflightWarnings(handled).join()).not.toMatch(/leave\.sh|Nothing has been changed/);
});

it('preflight reports a VIP that is not on the node where its database is promoted, and a pcs that is too old for the plan', () => {
  const world = new StubWorld(getFixturePlan('companion/follows-database'));
  worlds.push(world);
  expect(listPreflightWarnings(world).join()).toMatch(/The cluster has no resource redis-clone/);
  // For an agent that kp2pcm does not know, preflight asks Pacemaker for the roles.
  const clone = `<primitive id="redis" class="ocf" provider="pacemaker" type="Stateful"/>
    <meta_attributes id="meta">
    <nvpair id="unmanaged" name="is-managed" value="false"/>`;
  const reportRoles = (roles: string) =>
    world.writeFile(
      'hook',
      `if [[ "$name $*" == cibadmin*redis-clone* ]]; then echo '${clone}'; exit; fi
      if [[ "$name $1" == 'crm_resource --locate' ]]; then echo '${roles}'; fi\n`,
    );
  reportRoles('');
  expect(listPreflightWarnings(world).join()).toMatch(
    /VI_REDIS follows redis-clone, which is not promoted on any node/,
  );
  const located =
    'resource redis-clone is running on: db2 Promoted\nresource redis-clone is running on: db1 ';
  reportRoles(located);
  expect(listPreflightWarnings(world).join()).toMatch(
    /VI_REDIS is on db1, but redis-clone is promoted on db2.* switch the primary over to db1/,
  );
  world.writeFile('addresses', world.formatVipsOnNode('db2'));
  expect(listPreflightWarnings(world).join()).not.toMatch(/redis-clone/);
  // Now report the database as promoted on both nodes, as Galera is. The VIP may then be on either node.
  reportRoles(`${located}Promoted`);
  for (const node of ['db1', 'db2']) {
    world.writeFile('addresses', world.formatVipsOnNode(node));
    expect(listPreflightWarnings(world).join()).not.toMatch(/redis-clone/);
  }
  world.writeFile('hook', `if [[ "$name $1" == 'pcs --version' ]]; then echo 0.10.9; exit; fi\n`);
  expect(listPreflightWarnings(world).join()).toMatch(
    /pcs 0\.10\.9 is too old\. The plan needs 0\.10\.10 or later/,
  );
});

it('preflight stops if firewalld will block the cluster traffic after the next boot, but not if a zone allows it', () => {
  const world = simulateNodesWithChangedPlan(() => ({}));
  const runPreflightWithFirewallZones = (zones: string) => {
    world.writeFile('firewall', zones);
    const text = world.callScriptFunctions(
      'migrate.sh',
      'this_node=lb1 reachable_nodes=(lb2)\nreport_lasting_outages',
    ).output;
    // Check that preflight never advises `firewall-cmd --reload`. A reload drops the rules that are not permanent, and
    // the rule that allows VRRP may be one of them.
    expect(text).not.toContain('--reload');
    return text;
  };
  const zone = 'public (active)\n  target: default\n  services: dhcpv6-client ssh\n  ports: \n\n';
  // A firewall that is closed now is left to the probe of the ports.
  for (const zones of [zone, zone.replace('ssh', 'high-availability ssh')])
    expect(runPreflightWithFirewallZones(zones)).not.toContain('firewalld');
  // The remaining cases test firewalld's permanent configuration, which applies after the next boot. The zone `trusted`
  // always accepts all traffic, but it counts only if it is in use.
  const formatTrustedZone = (sources: string) =>
    `trusted\n  target: ACCEPT\n  interfaces: \n  sources: ${sources}\n\n`;
  const setPermanentFirewallZones = (permanent: string, byDefault = 'public') =>
    world.writeFile(
      'hook',
      `case "$name $1" in
'firewall-cmd --permanent') echo '${permanent}'; exit ;;
'firewall-cmd --get-default-zone') echo ${byDefault}; exit ;;
esac\n`,
    );
  const active = zone + formatTrustedZone('192.0.2.0/24').replace('\n', ' (active)\n');
  setPermanentFirewallZones(zone + formatTrustedZone(''), 'trusted');
  expect(runPreflightWithFirewallZones(`${zone}trusted (default, active)\n  target: ACCEPT\n`)).not.toContain(
    'firewalld',
  );
  setPermanentFirewallZones(zone + formatTrustedZone('192.0.2.0/24'));
  expect(runPreflightWithFirewallZones(active)).not.toContain('firewalld');
  setPermanentFirewallZones(`${zone}${formatTrustedZone('')}work\n  interfaces: eth1\n`);
  for (const running of [zone.replace('ssh', 'high-availability ssh'), active])
    expect(runPreflightWithFirewallZones(running)).toMatch(
      /^!! lb2: .* only until the next boot.* firewall-cmd --runtime-to-permanent\n.* KP772/m,
    );
});

it.runIf(runsEverything)(
  'preflight warns of a Corosync address in a VRF, with the same text as kp2pcm explain',
  () => {
    const { reason: sentences, wayOut: workaround = '' } = getDefaultTranslationOfKeyword([
      'vrrp_instance',
      'vrf',
    ]);
    const reason = sentences.replace(/^.*?\. /, '');
    const world = simulateNodesWithChangedPlan(() => ({}));
    const [links] = /(?<=addr=)\S+/.exec(world.runScript('migrate.sh', ['--dry-run']).output) ?? [];
    expect(links).toBeDefined();
    // Build the output of `ip -d addr show` for an interface that belongs to a VRF or a bridge. The format is that of
    // iproute2 6.1 for a bridge port.
    const formatIpAddrOutput = (kind: string) => `2: vlan20@eth0: <UP> mtu 1500 master blue state UP
    link/ether 02:00:00:00:00:01 brd ff:ff:ff:ff:ff:ff
    ${kind}_slave table 10 numtxqueues 1
    inet ${links}/24 scope global vlan20`;
    const listVrfWarnings = (kind: string) => {
      const show = `ip -d addr show to ${links} lb1`;
      world.writeFile(
        'hook',
        `if [[ "$name $* $STUB_NODE" == '${show}' ]]; then echo '${formatIpAddrOutput(kind)}'; exit; fi\n`,
      );
      return listPreflightWarnings(world).filter((line) => line.includes('VRF'));
    };
    expect(listVrfWarnings('vrf')).toEqual([
      `lb1: ${links} is in the VRF blue. ${reason} ${workaround.replaceAll('`', '')}`,
    ]);
    expect(listVrfWarnings('bridge')).toEqual([]);
  },
);

it.runIf(runsEverything)(
  'preflight with --install names the repository to enable if dnf finds no pcs',
  () => {
    const world = simulateNodesWithChangedPlan(() => ({}));
    const repositories = [
      'repo id  repo name',
      'highavailability-source  Source',
      'highavailability  HighAvailability',
    ];
    const system = `command() { [[ $2 != @(apt-get|pcs) ]] && builtin command "$@"; }
dnf() { [[ $2 == repolist ]] && echo '${repositories.join('\n')}'; }
main "$@"\n`;
    world.editScript('migrate.sh', /main "\$@"\n$/, system);
    const found =
      'lb2: no enabled repository has pcs. Run: dnf config-manager --set-enabled highavailability';
    expect(listPreflightWarnings(world, '--install').map((line) => line.trim())).toContain(found);
  },
);

it('preflight names each script that is missing on a node, is not executable, or has an unknown user', () => {
  const buildNeededScript = (node: string, path: string, line: number): NeededScript => ({
    node,
    path,
    access: 'run',
    user: 'root',
    from: { file: `${node}.conf`, line, column: 1 },
  });
  const scripts = [
    buildNeededScript('lb1', '/no/such check.sh', 4),
    buildNeededScript('lb2', 'cat', 5),
    buildNeededScript('lb2', 'no-such-program', 6),
  ];
  // Use the licence as an example of a file that exists but is not executable. It does not name Keepalived.
  const plain = fileURLToPath(new URL('../../../LICENSE', import.meta.url));
  const ofNobody = { ...buildNeededScript('lb2', 'cat', 8), user: 'no-such-account' };
  const world = simulateNodesWithChangedPlan(() => ({
    scripts: [...scripts, buildNeededScript('lb2', plain, 7), ofNobody],
  }));
  world.useRealPrograms('setpriv');
  const found = listPreflightWarnings(world);
  expect(found.slice(0, -2)).toEqual([
    expect.stringMatching(/^lb1: there is no \/no\/such check\.sh\./),
    expect.stringMatching(/^lb2: there is no no-such-program\./),
    expect.stringMatching(/^lb2: the user \S+ may not use .*LICENSE\. /),
    expect.stringMatching(/^lb2: there is no account no-such-account, so cat has never run\./),
  ]);
});

it('preflight refuses to manage a systemd unit that is missing, is an alias, or can never fail', () => {
  const world = simulateNodesWithChangedPlan(
    addSystemdResources(['redis', 'postgresql', 'gone', 'script-like', 'haproxy']),
  );
  const stubActiveSystemdUnit = (name: string, ...more: string[]) =>
    world.writeFile(name, ['LoadState=loaded', 'ActiveState=active', 'MainPID=7', ...more, ''].join('\n'));
  stubActiveSystemdUnit('redis', 'Id=redis-server.service', 'Type=notify');
  stubActiveSystemdUnit(
    'postgresql',
    'Id=postgresql.service',
    'Type=oneshot',
    'ExecStart={ path=/bin/true ; argv[]=/bin/true ; }',
  );
  world.writeFile('gone', 'LoadState=not-found\n');
  stubActiveSystemdUnit('script-like', 'Id=script-like.service', 'Type=oneshot');
  stubActiveSystemdUnit('haproxy', 'Id=haproxy.service', 'Type=notify', 'UnitFileState=disabled');
  const found = listPreflightWarnings(world).filter((line) => line.startsWith('lb1'));
  expect(found).toEqual([
    expect.stringMatching(/: redis is an alias of redis-server/),
    expect.stringMatching(/: postgresql does nothing itself and never fails/),
    expect.stringMatching(/ has no unit gone/),
    expect.stringMatching(/: script-like .* never fails/),
  ]);
});

it('preflight says how to set up ssh to an unreachable node, and which --keepalived release matches the installed one', () => {
  const world = simulateNodesWithChangedPlan(() => ({ release: '2.2.8' }));
  world.writeFile('unreachable', 'lb2\n');
  world.writeFile('keepalived-version', 'Keepalived v2.0.20 (01/01,2020)\n');
  const found = listPreflightWarnings(world).join('\n');
  expect(found).toMatch(/This script cannot reach lb2\. [^.]*: kp2pcm run migrate\.sh\. .*KP_SSH/);
  expect(found).toMatch(/lb1: Keepalived 2\.0\.20 reads.*--keepalived 2\.0\.20,/);
});

it('preflight reports different Corosync versions on the nodes, but ignores the package revision of Pacemaker', () => {
  const world = simulateNodesWithChangedPlan(() => ({}));
  expect(listPreflightWarnings(world).join('\n')).not.toContain('the same versions');
  const stubProgramVersionOnLb2 = (program: string, text: string) =>
    world.writeFile(
      'hook',
      `if [[ "$name $* $STUB_NODE" == "${program} lb2" ]]; then echo "${text}"; exit; fi\n`,
    );
  // Check that preflight ignores the package revision that RHEL adds to the version, because pcs ignores it too.
  stubProgramVersionOnLb2('crm_resource --version', 'Pacemaker 2.1.5-9.el9');
  expect(listPreflightWarnings(world).join('\n')).not.toContain('the same versions');
  stubProgramVersionOnLb2('corosync -v', "Corosync Cluster Engine, version '3.1.9'");
  expect(listPreflightWarnings(world).join('\n')).toMatch(
    /same versions .* found pcs .* 3\.1\.7 and pcs .* 3\.1\.9\./,
  );
});

it('rollback.sh enables the services that were enabled at the first backup, and prints the command for the others', () => {
  const world = simulateNodesWithChangedPlan(addSystemdResources(['haproxy', 'nginx']));
  world.writeFile('enabled-units', 'haproxy.service enabled enabled\n');
  world.writeFile('nginx', 'UnitFileState=disabled\n');
  expect(world.runScript('backup.sh', []).status).toBe(0);
  world.writeFile('enabled-units', '');
  world.writeFile('haproxy', 'UnitFileState=disabled\n');
  // Run backup.sh again after haproxy has been disabled. The backup must still say that haproxy was enabled.
  expect(world.runScript('backup.sh', []).status).toBe(0);
  const { output } = world.callScriptFunctions(
    'rollback.sh',
    'reachable_nodes=(lb2)\nreenable_systemd_units',
  );
  expect(output).toMatch(/nginx on lb2, .*: systemctl enable --now nginx/);
  const enabled = world.listCalls('systemctl').filter(({ words }) => words[0] === 'enable');
  expect(enabled).toEqual([{ node: 'lb2', program: 'systemctl', words: ['enable', '--now', 'haproxy'] }]);
});
