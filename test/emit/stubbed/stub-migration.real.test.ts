import { afterEach, describe, expect, it } from 'vitest';
import type { Plan } from '../../../src/plan/plan.ts';
import { getScriptPart } from '../../../templates/scripts/index.ts';
import { samplePlans } from '../sample-plans.ts';
import { StubCorosyncCluster } from '../worlds/corosync-world.ts';
import { buildHealthyCrmMonXml } from '../worlds/healthy-status.ts';
import { ReactingWorld } from '../worlds/reacting-world.ts';

const worlds: StubCorosyncCluster[] = [];
afterEach(() => {
  for (const world of worlds.splice(0)) world.remove();
});

function getSamplePlan(name: string): Plan {
  const plan = samplePlans[name];
  if (!plan) throw new Error(`no sample plan ${name}`);
  return plan;
}

/**
 * Shell code that detects downtime. It runs after each stub call, and writes the call to the file `lost` if a VIP is on
 * no node.
 */
const downtimeDetector = `for address in 192.0.2.50 192.0.2.51; do
  if [[ $(<"$STUB_WORLD/addresses") != *" $address "* ]]; then echo "$address: $name $*" >>"$STUB_WORLD/lost"; fi
done
`;

/** Sorts the first two commands of a list. They run on both nodes in parallel, so their order varies. */
const sortFirstTwoCommands = ([first = '', second = '', ...more]: readonly string[]) => [
  ...[first, second].sort(),
  ...more,
];

describe('the scripts, on two simulated nodes,', () => {
  it('run no code for the state of plain scripts in a first migration and its rollback', () => {
    const world = new ReactingWorld(getSamplePlan('pair'));
    worlds.push(world);
    const functions = getScriptPart('plain-state').match(/^\w+(?=\(\) \{)/gm) ?? [];
    expect(functions).toContain('node_disable_old_rollback_script');
    for (const script of ['migrate.sh', 'rollback.sh']) {
      const starts = new RegExp(`^(${functions.join('|')})\\(\\) \\{`, 'gm');
      world.editScript(script, starts, '$& echo $1 >>"$STUB_WORLD/plain-calls";');
      const { status, output } = world.runScript(script, ['--yes']);
      expect(status, output).toBe(0);
    }
    expect(world.readFile('plain-calls')).toBeUndefined();
  });

  it('hand the addresses over to Pacemaker and back to Keepalived with the expected commands, and no VIP is ever down', () => {
    const plan = getSamplePlan('pair');
    const world = new ReactingWorld(plan);
    worlds.push(world);
    world.writeFile('fault', downtimeDetector);
    const before = world.readFile('addresses');
    // Use the scripts' own code for ssh connections, not the faster replacement that the other tests use.
    const connection = { KP_SSH: 'eval stand_in ssh' };
    const migrated = world.runScript('migrate.sh', ['--yes'], connection);
    expect(migrated.output).toMatch(/^== check$[\s\S]*^Done\.$/m);
    expect(migrated.status).toBe(0);
    expect(world.readFile('addresses')).toBe(before);
    // Check that Keepalived's systemd unit is masked, so that reinstalling the package cannot start Keepalived.
    for (const node of ['lb1', 'lb2']) expect(world.readFile(`masked/${node}-keepalived`)).toBe('yes\n');
    const setupCommands = plan.commands.filter(
      ({ step, argv }) => step === 'cluster' && argv[1] === 'cluster',
    );
    expect(setupCommands).toHaveLength(1);
    const migrationChanges = world.listChangingCommands();
    expect(sortFirstTwoCommands(migrationChanges)).toEqual([
      'lb1: systemctl enable --now pcsd.service',
      'lb2: systemctl enable --now pcsd.service',
      ...setupCommands.map(({ argv }) => `lb1: ${argv.join(' ')}`),
      'lb1: pcs cluster start --all',
      `lb1: cibadmin --replace --scope configuration --xml-file ${world.folder}/work/new.xml`,
      ...[1, 2].map(() => expect.stringMatching(/^lb[12]: systemctl disable keepalived.service$/)),
      ...['SIGSTOP', 'SIGSTOP', 'SIGKILL', 'SIGKILL'].map((signal) =>
        expect.stringMatching(`^lb[12]: systemctl kill --signal=${signal} keepalived.service$`),
      ),
      'lb1: crm_attribute --type crm_config --name maintenance-mode --update false',
    ]);
    const offline = world.listCalls('pcs').filter(({ words }) => words[0] === '-f');
    expect(offline.map(({ words }) => ['pcs', ...words.slice(2)])).toEqual(
      plan.commands.filter(({ step }) => step === 'configure').map(({ argv }) => argv),
    );
    for (const { path, content } of plan.files)
      for (const node of ['lb1', 'lb2']) expect(world.readFile(`files/${node}${path}`)).toBe(content);

    const { status, output } = world.runScript('rollback.sh', ['--yes'], connection);
    expect(output).toMatch(/Keepalived holds the VIPs/);
    expect(status).toBe(0);
    expect(world.readFile('addresses')).toBe(before);
    expect(world.readFile('lost')).toBeUndefined();
    expect(world.listChangingCommands().slice(migrationChanges.length)).toEqual([
      'lb1: crm_attribute --type crm_config --name maintenance-mode --update true',
      'lb1: ip addr add 192.0.2.50/32 dev lo',
      'lb1: ip addr add 192.0.2.51/32 dev lo',
      'lb1: ip addr del 192.0.2.50/24 dev eth0',
      'lb1: ip addr del 192.0.2.51/32 dev eth0',
      'lb1: systemctl start keepalived.service',
      'lb1: ip addr del 192.0.2.50/32 dev lo',
      'lb1: ip addr del 192.0.2.51/32 dev lo',
      ...['lb1', 'lb2'].flatMap((node) => [
        `${node}: systemctl start keepalived.service`,
        `${node}: systemctl enable keepalived.service`,
      ]),
      'lb1: pcs cluster stop --all',
      ...[1, 2].map(() => expect.stringMatching(/^lb[12]: pcs cluster disable$/)),
      ...[1, 2].map(() => expect.stringMatching(/^lb[12]: systemctl stop kp2pcm-own-address.service$/)),
    ]);
  });

  it('print correctly quoted pcs commands with migrate.sh --dry-run, and change nothing', () => {
    const plan = getSamplePlan('hostile strings');
    const world = new StubCorosyncCluster(plan);
    worlds.push(world);
    const { status, output } = world.runScript('migrate.sh', ['--dry-run']);
    expect(status).toBe(0);
    const shown = world.parseDryRunPcsCommands(output);
    expect(shown).toEqual(plan.commands.filter(({ step }) => step === 'configure').map(({ argv }) => argv));
    expect(world.listChangingCommands()).toEqual([]);
    expect(world.readFile('work/migrate.log')).toBeUndefined();
  });

  it('report a wrong prefix length and a VIP on two nodes in check.sh, and a pending move as WARNING with --brief', () => {
    const plan = getSamplePlan('pair');
    const world = new StubCorosyncCluster(plan);
    worlds.push(world);
    world.writeFile('status', buildHealthyCrmMonXml(plan, 'lb1'));
    world.writeFile('pacemaker.service', 'ActiveState=active\nUnitFileState=enabled\n');
    world.setKeepalivedUnitState('inactive', 'disabled');
    world.writeFile('nothing-found', '');
    world.writeFile('addresses', 'lb1 192.0.2.50 eth0 32\nlb1 192.0.2.51 eth0 32\nlb2 192.0.2.51 eth0 32\n');
    const { status, output } = world.runScript('check.sh', []);
    expect(output.match(/(?<=^NOT OK {2}).*/gm)).toEqual([
      '192.0.2.50 is eth0/32 on lb1, the plan says eth0/24',
      '192.0.2.51 is on more than one node: lb1 lb2',
      'VI_1: Pacemaker does not run VI_1_ip2 on lb1 lb2',
    ]);
    expect(output).toMatch(/3 check\(s\) failed/);
    expect(status).toBe(1);
    const brief = world.runScript('check.sh', ['--brief']);
    expect(brief.output).toMatch(
      /^CRITICAL - 192\.0\.2\.50 is eth0\/32 on lb1.* \/ 192\.0\.2\.51 is on more.*\n$/,
    );
    expect(brief.status).toBe(2);
    world.writeFile('addresses', 'lb1 192.0.2.50 eth0 24\nlb1 192.0.2.51 eth0 32\n');
    world.writeFile('simulation', ' * Move VI_1 ( lb1 -> lb2 )\n');
    const warned = world.runScript('check.sh', ['--brief']);
    expect(warned.output).toMatch(/^WARNING - .*Pacemaker is about to do this: .*lb2 \)\n$/);
    expect(warned.status).toBe(1);
  });
});
