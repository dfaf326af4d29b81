import { execFileSync } from 'node:child_process';
import { lstatSync, mkdirSync, readdirSync, statSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import type { Plan, Resource } from '../../../src/plan/plan.ts';
import { samplePlans } from '../sample-plans.ts';
import { buildHealthyCrmMonXml } from '../worlds/healthy-status.ts';
import { StubWorld } from '../worlds/stub-world.ts';

const worlds: StubWorld[] = [];
afterEach(() => {
  for (const world of worlds.splice(0)) world.remove();
});

function createSimulatedNodes(planOrName: string | Plan): { readonly world: StubWorld; readonly plan: Plan } {
  const plan = typeof planOrName === 'string' ? samplePlans[planOrName] : planOrName;
  if (!plan) throw new Error(`no sample plan ${planOrName}`);
  const world = new StubWorld(plan);
  worlds.push(world);
  return { world, plan };
}

/** Returns simulated nodes after a complete migration: Keepalived is stopped and the cluster is healthy. */
function simulateMigratedCluster(planOrName: string | Plan): StubWorld {
  const { world, plan } = createSimulatedNodes(planOrName);
  world.setKeepalivedUnitState('inactive', 'disabled');
  world.writeFile('status', buildHealthyCrmMonXml(plan, plan.nodes[0]?.name ?? ''));
  world.writeFile('nothing-found', '');
  world.writeFile('stonith-enabled', 'false\n');
  return world;
}

describe('check.sh', () => {
  it.each(['IPv6', 'same address elsewhere', 'active/active'])(
    'passes on a healthy cluster, and changes nothing: %s',
    (name) => {
      const world = simulateMigratedCluster(name);
      const { status, output } = world.runScript('check.sh', []);
      expect(output).not.toMatch(/NOT OK/);
      expect(output).toMatch(/, which has the highest score\nok {6}\S+-service runs there too\n/);
      expect(output).toMatch(/FENCING IS OFF[\s\S]*All checks passed/);
      expect(status).toBe(0);
      expect(world.listCalls('pcs')).toEqual([]);
      expect(world.listCalls('systemctl').filter(({ words }) => words[0] !== 'show')).toEqual([]);
    },
  );

  it.each([
    {
      name: 'VIP down, node offline, and more',
      addresses: (text: string) => text.replace(/.*\n/, 'lb1 192.0.2.50 lo 32\n'),
      unit: (text: string) => text.replace('=inactive', '=active'),
      status: (text: string) =>
        text.replace(/>\n<node.*\n<\/resource>(?=\n<\/group>)/, '/>').replace('lb2', 'lbx'),
      'maintenance-mode': () => 'true\n',
      'work/cutover-begun': () => '',
      'work/planned.xml': () => '',
      simulation: () => ' * Move       VI_1_ip1     ( lb1 -> lb2 )\n',
      faults: [
        'lb2 runs the cluster, but has no contact to lb1.',
        'the cluster is in maintenance mode, so it manages nothing.',
        'Keepalived runs on lb1.',
        'Keepalived runs on lb2.',
        '192.0.2.50 answers from a placeholder on lo of lb1',
        'VI_1: pcs status shows VI_1_ip1 as started on lb1, but the VIP was not found there',
        'VI_1-service of VI_1 runs on no node, apart from its group',
        'Pacemaker is about to do this: * Move VI_1_ip1 ( lb1 -> lb2 )',
      ],
    },
    {
      name: 'standby, no quorum, and more',
      'no-quorum-policy': () => 'ignore\n',
      unit: (text: string) => text.replace('=disabled', '=enabled'),
      status: (text: string) =>
        `${text
          .replace(/("lb2".*standby=)"false"/, '$1"true"')
          .replace('with_quorum="true"', 'with_quorum="false"')
          .replace(/(-service".*\n<node name=")lb1/, '$1lb2')}<failure op_key="x"/>\n`,
      faults: [
        'lb2 is on standby, so nothing can move there.',
        'VI_1-service of VI_1 runs on lb2, apart from its group',
        'the cluster has no quorum',
        'actions have failed.',
        'Keepalived would start at the next boot of lb1.',
        'Keepalived would start at the next boot of lb2.',
      ],
    },
  ])(
    'reports exactly the injected faults, with the causes first: $name',
    ({ name: _, faults, ...changes }) => {
      const world = simulateMigratedCluster('pair');
      for (const [file, change] of Object.entries(changes))
        world.writeFile(file, change(world.readFile(file) ?? ''));
      const { status, output } = world.runScript('check.sh', []);
      expect(output.match(/(?<=^NOT OK {2}).*/gm)).toEqual(faults);
      expect(output).toContain(`${faults.length} check(s) failed`);
      expect(status).toBe(1);
    },
  );

  it('waits for the actions that follow the end of a standby', () => {
    const world = simulateMigratedCluster('pair');
    world.writeFile(
      'simulation',
      ' * Move  VI_1_ip1  ( lb2 -> lb1 )\n * Resource action: VI_1_ip1 stop on lb2\n',
    );
    world.writeFile('hook', 'if [[ $name == sleep ]]; then : >"$STUB_WORLD/simulation"; fi\n');
    expect(world.runScript('check.sh', ['--brief']).status).toBe(0);
  });

  it('calls no member apart from its group while the VIPs are down', () => {
    const world = simulateMigratedCluster('pair');
    world.writeFile('addresses', '');
    const { output } = world.runScript('check.sh', []);
    expect(output).toContain('192.0.2.50 is down');
    expect(output).not.toMatch(/apart from its group|runs on ,/);
  });

  it.each([
    ['that is gone from one of its interfaces', 'lb1 fe80::50 eth1 64\n', '', /fe80::50%eth1 is down/],
    ['that another node has too', '', 'lb2 fe80::50 eth0 64\n', /fe80::50%eth0 is on more than one node/],
    ['that is gone from lo', 'lb1 192.0.2.51 lo 32\n', '', /192\.0\.2\.51%lo is down/],
  ])(
    'checks a link-local or loopback VIP per interface, and reports one %s',
    (_, removedLine, more, message) => {
      const world = simulateMigratedCluster('same address elsewhere');
      world.writeFile('addresses', (world.readFile('addresses') ?? '').replace(removedLine, '') + more);
      const { status, output } = world.runScript('check.sh', []);
      expect(output.match(/NOT OK .* is (?:on|down)/g)).toHaveLength(1);
      expect(output).toMatch(message);
      expect(status).toBe(1);
    },
  );

  it.each([
    [
      'only on the active node',
      'lb1 /srv/it is\n',
      /^ok .*\/srv\/it is is mounted on lb1\nok .* is mounted on no other node$/m,
      0,
    ],
    ['on no node', '', /\/srv\/it is is not mounted on lb1, and VI_1-service runs on lb1/, 1],
    [
      'on two nodes',
      'lb1 /srv/it is\nlb2 /srv/it is\n',
      /is mounted on lb2, where VI_1-service does not run/,
      1,
    ],
  ])('checks the mounts of a Filesystem resource that is mounted %s', (_, mounts, message, expected) => {
    const sample = samplePlans['pair'];
    if (!sample) throw new Error('no sample plan');
    const disk: Resource = {
      kind: 'primitive',
      id: 'VI_1-service',
      agent: 'ocf:heartbeat:Filesystem',
      attributes: { device: '/dev/vg0/data', directory: '/srv/it is', fstype: 'ext4' },
      operations: [],
      meta: {},
      origin: { rule: 'sample', fidelity: 'exact', why: 'a disk', from: [] },
    };
    const resources = sample.resources.map((resource) =>
      resource.kind === 'group' ? { ...resource, members: [...resource.members, disk.id] } : resource,
    );
    const plan: Plan = { ...sample, resources: [disk, ...resources] };
    const world = simulateMigratedCluster(plan);
    world.writeFile('mounts', mounts);
    const { status, output } = world.runScript('check.sh', []);
    expect(output).toMatch(message);
    expect(status).toBe(expected);
  });

  it('reports each manual move or foreign constraint that pins a group, with the command that removes it', () => {
    const world = simulateMigratedCluster('pair');
    const buildLocationConstraintXml = (id: string, resource: string, score: string, node = 'lb2') =>
      `  <rsc_location id="${id}" rsc="${resource}" node="${node}" score="${score}"/>`;
    // Build a ban with an end time, in the form that `crm_resource --lifetime` writes in Pacemaker 2.1.5.
    const buildExpiringBanXml = (
      id: string,
      end: string,
    ) => `  <rsc_location id="${id}" rsc="VI_1" role="Started">
    <rule id="${id}-rule" score="-INFINITY" boolean-op="and">
      <expression id="${id}-expr" attribute="#uname" operation="eq" value="lb1" type="string"/>
      <date_expression id="${id}-lifetime" operation="lt" end="${end}"/>
    </rule>
  </rsc_location>`;
    const found = [
      buildLocationConstraintXml('cli-prefer-VI_1', 'VI_1', 'INFINITY'),
      buildLocationConstraintXml('cli-ban-VI_1_ip1-on-lb2', 'VI_1_ip1', '-INFINITY'),
      buildExpiringBanXml('cli-ban-VI_1-on-lb1', '2999-01-01 00:00:00Z'),
      buildLocationConstraintXml('mine', 'VI_1', '-INFINITY'),
      // check.sh must not report the next four constraints: an expired ban, a ban of a resource that is not in the
      // plan, a low score that a health check outweighs, and migrate.sh's own ban from a node outside the plan.
      buildExpiringBanXml('cli-ban-VI_1-on-lb2', '2001-01-01 00:00:00 +01:00'),
      buildLocationConstraintXml('cli-ban-db-on-lb2', 'db', '-INFINITY'),
      buildLocationConstraintXml('slight', 'VI_1', '50'),
      buildLocationConstraintXml('other-node', 'VI_1', '-INFINITY', 'db1'),
    ].join('\n');
    world.writeFile(
      'hook',
      `if [[ "$name $*" == 'cibadmin --query --scope constraints' ]]; then echo '${found}'; fi\n`,
    );
    const { output } = world.runScript('check.sh', []);
    expect(output.match(/^(?:NOT OK|note) .* pins .*(?:\n {8}.*)?/gm)).toEqual([
      'NOT OK  a manual move still pins VI_1 to a node or bans it from one (cli-prefer-VI_1).\n        Run: crm_resource --clear --resource VI_1',
      'NOT OK  a manual move still pins VI_1_ip1 to a node or bans it from one (cli-ban-VI_1_ip1-on-lb2).\n        Run: crm_resource --clear --resource VI_1_ip1',
      'note    until 2999-01-01 00:00:00Z a manual move pins VI_1 to a node or bans it from one (cli-ban-VI_1-on-lb1). To undo it: crm_resource --clear --resource VI_1',
      'note    a constraint that is not from the plan pins VI_1 to a node or bans it from one (mine). To undo it: pcs constraint delete mine; pcs constraint location VI_1 prefers lb2=1100',
    ]);
    expect(output).toContain('2 check(s) failed');
  });

  it('--brief exits with CRITICAL if a VIP is down, and with UNKNOWN if crm_mon fails or an option is mistyped', () => {
    const world = simulateMigratedCluster('pair');
    world.writeFile('hook', 'if [[ $name == crm_mon ]]; then exit 102; fi\n');
    const runBriefCheck = (...more: readonly string[]) => world.runScript('check.sh', ['--brief', ...more]);
    expect(runBriefCheck()).toMatchObject({ status: 3, output: expect.stringMatching(/^UNKNOWN - /m) });
    expect(runBriefCheck('--breif')).toMatchObject({
      status: 3,
      output: expect.stringMatching(/^UNKNOWN - /m),
    });
    expect(world.runScript('check.sh', ['--breif', '--brief']).status).toBe(3);
    expect(world.runScript('check.sh', ['--breif']).status).toBe(2);
    world.writeFile('addresses', 'lb1 192.0.2.51 eth0 32\n');
    expect(runBriefCheck()).toMatchObject({ status: 2, output: 'CRITICAL - 192.0.2.50 is down\n' });
  });

  it('reports temporary constraints that the cutover has left behind', () => {
    const { world, plan } = createSimulatedNodes('pair');
    world.setKeepalivedUnitState('inactive', 'disabled');
    world.writeFile('status', buildHealthyCrmMonXml(plan, 'lb1'));
    const { status, output } = world.runScript('check.sh', []);
    expect(output).toMatch(/has left temporary constraints\.\s+Run migrate.sh again/);
    expect(status).toBe(1);
  });
});

describe('backup.sh', () => {
  it('saves the files of every node with correct checksums, readable only by root', () => {
    const { world } = createSimulatedNodes('pair');
    expect(world.runScript('backup.sh', []).status).toBe(0);
    const folder = join(world.folder, 'work/backup');
    expect(readdirSync(folder)).toEqual(['SHA256SUMS', 'lb1', 'lb2']);
    execFileSync('sha256sum', ['--check', '--quiet', 'SHA256SUMS'], { cwd: folder });
    expect(world.readFile('work/backup/lb2/unit')).toMatch(/^UnitFileState=enabled$/m);
    for (const name of readdirSync(folder, { recursive: true, encoding: 'utf8' })) {
      expect(statSync(join(folder, name)).mode & 0o077, name).toBe(0);
    }
  });

  it('saves the targets of symbolic links, and succeeds despite dangling or circular links', () => {
    const { world } = createSimulatedNodes('pair');
    world.editScript('backup.sh', /^ {2}cd \/$/m, '  cd "$STUB_WORLD/root"');
    const keepalived = join(world.folder, 'root/etc/keepalived');
    for (const path of [keepalived, join(world.folder, 'srv')]) mkdirSync(path, { recursive: true });
    world.writeFile('srv/real.conf', 'vrrp_instance VI_1 {\n');
    symlinkSync(join(world.folder, 'srv/real.conf'), join(keepalived, 'keepalived.conf'));
    symlinkSync('/nowhere', join(keepalived, 'old.conf'));
    symlinkSync('..', join(keepalived, 'up'));
    const { status, output } = world.runScript('backup.sh', []);
    expect(output).toMatch(/The backup is in/);
    expect(status).toBe(0);
    const saved = 'work/backup/lb2/etc/keepalived/keepalived.conf';
    expect(lstatSync(join(world.folder, saved)).isFile()).toBe(true);
    expect(world.readFile(saved)).toBe('vrrp_instance VI_1 {\n');
    expect(world.readFile('work/backup/lb2/links')).toContain('etc/keepalived/old.conf -> /nowhere\n');
  });

  it('does not overwrite the backup once the cutover has begun', () => {
    const { world } = createSimulatedNodes('pair');
    world.runScript('backup.sh', []);
    world.setKeepalivedUnitState('inactive', 'disabled');
    world.writeFile('work/cutover-begun', '');
    expect(world.runScript('backup.sh', []).output).toMatch(/from before the cutover is kept/);
    expect(world.readFile('work/backup/lb1/unit')).toMatch(/^UnitFileState=enabled$/m);
  });
});
