import { existsSync } from 'node:fs';
import { afterEach, describe, expect, it } from 'vitest';
import type { Plan } from '../../../src/plan/plan.ts';
import { runsEverything } from '../../all-inputs.ts';
import { samplePlans } from '../sample-plans.ts';
import { StubWorld } from '../worlds/stub-world.ts';

const worlds: StubWorld[] = [];

function createSimulatedNodes(name: string): { readonly world: StubWorld; readonly plan: Plan } {
  const plan = samplePlans[name];
  if (!plan) throw new Error(`no sample plan ${name}`);
  const world = new StubWorld(plan);
  worlds.push(world);
  return { world, plan };
}

/** Returns two simulated nodes. The first VIP is on vrrp.51, the interface that Keepalived creates for `use_vmac`. */
function simulateNodesWithVmac() {
  const sample = samplePlans['pair'];
  if (!sample) throw new Error('no sample plan');
  const instances = sample.instances.map((instance) => ({
    ...instance,
    addresses: instance.addresses.map((address, index) =>
      index === 0 ? { ...address, leaves: 'vmac' as const } : address,
    ),
  }));
  const world = new StubWorld({ ...sample, instances });
  worlds.push(world);
  world.writeFile('addresses', 'lb1 192.0.2.50 vrrp.51 24\nlb1 192.0.2.51 eth0 32\n');
  return { world };
}

afterEach(() => {
  for (const world of worlds.splice(0)) world.remove();
});

const listPcsCalls = (world: StubWorld) => world.listCalls('pcs').map(({ words }) => ['pcs', ...words]);

const listPcsCallsOnCibFile = (world: StubWorld) =>
  listPcsCalls(world)
    .filter(([, option]) => option === '-f')
    .map(([program, , , ...words]) => [program, ...words]);

const listConfigureCommands = (plan: Plan) =>
  plan.commands.filter(({ step }) => step === 'configure').map(({ argv }) => argv);

const buildStatusWithAllNodesOnline = (plan: Plan) =>
  `<x>${plan.nodes.map(({ name }) => `\n<node name="${name}" id="1" online="true"/>`).join('')}\n</x>`;

describe('migrate.sh', () => {
  it('passes the arguments of the plan to pcs unchanged in the configure step, even with special shell characters', () => {
    const { world, plan } = createSimulatedNodes('hostile strings');
    const { status, output } = world.runScript('migrate.sh', ['--step', 'configure', '--yes']);
    expect(output).toMatch(/Done\./);
    expect(status).toBe(0);
    expect(listPcsCallsOnCibFile(world)).toEqual(listConfigureCommands(plan));
    expect(world.listChangingCommands().at(-1)).toMatch(/cibadmin --replace --scope configuration/);
    expect(existsSync('/tmp/kp2pcm-injected')).toBe(false);
  });

  it.each([
    ['2.0.3', 'stop'],
    ['2.0.5', 'demote'],
  ])('gives Pacemaker %s the quorum policy %s if the plan has demote', (release, policy) => {
    const { world } = createSimulatedNodes('single file');
    world.editScript('migrate.sh', /(?<=^ *pcs property set .*no-quorum-policy=)ignore/m, 'demote');
    world.runScript('migrate.sh', ['--step', 'configure', '--yes'], { STUB_PACEMAKER: release });
    expect(listPcsCallsOnCibFile(world).flat()).toContain(`no-quorum-policy=${policy}`);
  });

  it('uses a node name that was edited in the script, and the property fencing-enabled with Pacemaker 3.0.2', () => {
    const { world } = createSimulatedNodes('single file');
    world.editScript('migrate.sh', /^NODE2=.*$/m, "NODE2='lb2.example.net'");
    world.runScript('migrate.sh', ['--step', 'configure', '--yes'], { STUB_PACEMAKER: '3.0.2' });
    const prefers = ['pcs', 'constraint', 'location', 'VI_1', 'prefers', 'node1=150', 'lb2.example.net=100'];
    expect(listPcsCallsOnCibFile(world)).toContainEqual(prefers);
    expect(listPcsCallsOnCibFile(world)[0]?.slice(0, 4)).toEqual([
      'pcs',
      'property',
      'set',
      'fencing-enabled=false',
    ]);
  });

  it('changes nothing when the configure step runs a second time, and notices an edited configuration', () => {
    const { world, plan } = createSimulatedNodes('pair');
    const runConfigureStep = () => world.runScript('migrate.sh', ['--step', 'configure', '--yes']);
    expect(runConfigureStep().status).toBe(0);
    world.writeFile('cib', plan.resources.map(({ id }) => `<primitive id="${id}"/>\n`).join(''));
    const before = listPcsCalls(world).length;
    const { status, output } = runConfigureStep();
    expect(output).toMatch(/already has this configuration/);
    expect(status).toBe(0);
    expect(listPcsCalls(world)).toHaveLength(before);
    // Change a priority in migrate.sh. The VIPs stay the same, but the script must notice that the cluster has a
    // different configuration.
    world.editScript('migrate.sh', /lb1=1150/, 'lb1=1160');
    expect(runConfigureStep().output).toMatch(/and this plan did not create them/);
  });

  it('keeps the properties of a cluster that has other resources, and stops if a resource ID is already taken', () => {
    const { world, plan } = createSimulatedNodes('pair');
    world.writeFile('cib', '<primitive id="database"/>\n');
    expect(world.runScript('migrate.sh', ['--step', 'configure', '--yes']).output).toMatch(
      /its properties are kept/,
    );
    const set = listPcsCallsOnCibFile(world).filter(([, word]) => word === 'property');
    expect(set).toEqual([]);
    const other = createSimulatedNodes('pair').world;
    other.writeFile('cib', `<primitive id="${plan.resources[0]?.id}"/>\n`);
    const { status, output } = other.runScript('migrate.sh', ['--step', 'configure', '--yes']);
    expect(status).toBe(1);
    expect(output).toMatch(/some of the resources/);
    expect(listPcsCallsOnCibFile(other)).toEqual([]);
  });

  it('does not push the configuration if Pacemaker would move a running resource', () => {
    const { world } = createSimulatedNodes('pair');
    world.writeFile('simulation', ' * Move       database     ( lb1 -> lb2 )\n');
    const { status, output } = world.runScript('migrate.sh', ['--step', 'configure', '--yes']);
    expect(status).toBe(1);
    expect(output).toMatch(/Move {7}database/);
    expect(world.listChangingCommands().filter((call) => call.includes('--replace'))).toEqual([]);
  });

  it('runs the planned pcs commands in the cluster step, and passes the password only on standard input', () => {
    const { world, plan } = createSimulatedNodes('pair');
    world.writeFile('password', 's3cr3t word\n');
    world.writeFile('status', buildStatusWithAllNodesOnline(plan));
    const options = ['--step', 'cluster', '--yes', '--password-file', `${world.folder}/password`];
    const { status, output } = world.runScript('migrate.sh', options);
    expect(status).toBe(0);
    const planned = plan.commands.filter(({ step }) => step === 'cluster').map(({ argv }) => argv);
    expect(
      listPcsCalls(world).filter(
        (words) => !['status', 'destroy', 'start'].some((word) => words.includes(word)),
      ),
    ).toEqual(planned);
    expect(world.readFile('authorized')).toBe('s3cr3t word\n');
    for (const text of [output, world.readFile('work/migrate.log'), world.readFile('calls')])
      expect(text).not.toContain('s3cr3t');
  });

  const dryRunPlans = runsEverything ? Object.keys(samplePlans) : ['pair', 'related', 'hostile strings'];

  it.each(dryRunPlans)('--dry-run prints the pcs commands and changes nothing: %s', (name) => {
    const { world, plan } = createSimulatedNodes(name);
    const { status, output } = world.runScript('migrate.sh', ['--dry-run']);
    expect(status).toBe(0);
    expect(world.parseDryRunPcsCommands(output)).toEqual(listConfigureCommands(plan));
    for (const script of name === 'pair' ? ['backup.sh', 'rollback.sh'] : [])
      expect(world.runScript(script, ['--dry-run'])).toMatchObject({
        status: 0,
        output: expect.stringMatching(/^\+ /m),
      });
    expect(world.listChangingCommands()).toEqual([]);
    expect(world.readFile('lock')).toBeUndefined();
  });

  it('--dry-run prints all steps, even on a machine that reaches no node', () => {
    const { world } = createSimulatedNodes('pair');
    world.writeFile('hook', 'if [[ $name == uname ]]; then STUB_NODE=laptop; fi\n');
    world.writeFile('unreachable', 'lb1\nlb2\n');
    const { status, output } = world.runScript('migrate.sh', ['--dry-run']);
    expect(output).toMatch(/Not every node can be reached from here[\s\S]* maintenance-mode --update false/);
    expect(status).toBe(0);
  });

  it('refuses the cutover if rollback.sh is missing or belongs to another plan', () => {
    const { world } = createSimulatedNodes('pair');
    world.writeFile('maintenance-mode', 'true\n');
    const runCutoverStep = (...more: string[]) =>
      world.runScript('migrate.sh', ['--step', 'cutover', '--yes', ...more]);
    world.writeFile('other-rollback.sh', 'PLAN_ID=000000000000\n');
    expect(runCutoverStep('--rollback', `${world.folder}/other-rollback.sh`).output).toMatch(
      /does not belong to the plan/,
    );
    expect(runCutoverStep('--rollback', `${world.folder}/none.sh`).output).toMatch(/none\.sh does not exist/);
    expect(world.listCalls('systemctl').filter(({ words }) => words[0] === 'disable')).toEqual([]);
    expect(runCutoverStep().output).not.toMatch(/rollback\.sh\. Name it/);
  });

  it('first removes the resources that an interrupted rollback has left, but only in maintenance mode', () => {
    const { world, plan } = createSimulatedNodes('pair');
    world.writeFile('cib', plan.resources.map(({ id }) => `<primitive id="${id}"/>\n`).join(''));
    for (const marker of ['pushed', 'holding-still', 'removing-plan']) world.writeFile(`work/${marker}`, '');
    const runConfigureStep = () => world.runScript('migrate.sh', ['--step', 'configure', '--yes']);
    const listCibDeletions = () =>
      world.listCalls('cibadmin').filter(({ words }) => words.includes('--delete-all'));

    expect(runConfigureStep().output).toMatch(/has left maintenance mode since\. Run rollback\.sh again/);
    expect(listCibDeletions()).toEqual([]);

    world.writeFile('maintenance-mode', 'true\n');
    const { output } = runConfigureStep();
    expect(output).toMatch(/That plan is removed first/);
    expect(output).not.toMatch(/already has this configuration\./);
    expect(listCibDeletions().map(({ words }) => words.at(-1))).toEqual([
      expect.stringContaining(".='VI_1'"),
    ]);
    for (const marker of ['pushed', 'removing-plan'])
      expect(world.readFile(`work/${marker}`)).toBeUndefined();
  });

  it.each([
    [
      'one VIP on two nodes, and another on none',
      'addresses',
      'lb1 192.0.2.50 eth0 24\nlb2 192.0.2.50 eth0 24\n',
      [/192\.0\.2\.50 is on more than one node: lb1 lb2/, /192\.0\.2\.51 is down/],
    ],
    [
      'a group that is split between the nodes, and a wrong prefix length',
      'addresses',
      'lb1 192.0.2.50 eth0 32\nlb2 192.0.2.51 eth0 32\n',
      [/VI_1 is split/, /192\.0\.2\.50 is eth0\/32 on lb1, the plan says eth0\/24/],
    ],
    [
      'VIPs on a use_vmac interface that the plan does not expect',
      'addresses',
      'lb1 192.0.2.50 vrrp.51 24\nlb1 192.0.2.51 vrrp.51 32\n',
      [/192\.0\.2\.50 is vrrp\.51\/24 on lb1/],
    ],
  ])('stops in preflight, without a change, if it finds %s', (_, file, text, messages) => {
    const { world } = createSimulatedNodes('pair');
    world.writeFile(file, text);
    const { status, output } = world.runScript('migrate.sh', ['--yes']);
    expect(status).toBe(1);
    for (const message of messages) expect(output).toMatch(message);
    expect(output).toMatch(/Stopped in the preflight step[\s\S]*Nothing has been changed/);
    expect(world.readFile('work/backup/SHA256SUMS')).toBeUndefined();
  });

  it('looks for a link-local VIP only on its own interface, and ignores the same address on others', () => {
    const { world } = createSimulatedNodes('same address elsewhere');
    const others = ['lb1', 'lb2'].map((node) => `${node} fe80::50 docker0 64\n${node} fe80::50 lo 128\n`);
    world.writeFile('addresses', (world.readFile('addresses') ?? '') + others.join(''));
    const { status, output } = world.runScript('migrate.sh', ['--step', 'preflight']);
    expect(output).toMatch(/VI_1: lb1 holds its VIPs[\s\S]*VI_2: lb1 holds its VIPs/);
    expect(status).toBe(0);
    const rollback = world.runScript('rollback.sh', ['--dry-run']).output;
    expect(rollback).toMatch(
      /node_move_vips_to_lo fe80::50%eth0 eth0\/64 192\.0\.2\.50 eth0\/24 fe80::50%eth1 eth1\/64 192\.0\.2\.51%lo lo\/32$/m,
    );
    world.writeFile('addresses', 'lb1 192.0.2.50 eth0 24\nlb1 192.0.2.51 lo 32\nlb1 fe80::50 eth1 128\n');
    const wrong = world.runScript('migrate.sh', ['--step', 'preflight']);
    expect(wrong.output).toMatch(/VI_1: fe80::50%eth0 is down\./);
    expect(wrong.output).toMatch(/VI_2: fe80::50%eth1 is eth1\/128 on lb1, the plan says eth1\/64/);
  });

  it('stops if a VIP would lose its virtual MAC address, and continues with --accept-new-mac', () => {
    const { world } = simulateNodesWithVmac();
    const refused = world.runScript('migrate.sh', ['--step', 'preflight']);
    expect(refused.status).toBe(1);
    expect(refused.output).toMatch(
      /192\.0\.2\.50 is on vrrp\.51 of lb1 and gets the MAC address of eth0 at the cutover/,
    );
    expect(refused.output).toMatch(/--accept-new-mac\. To keep the virtual MAC address/);
    const accepted = world.runScript('migrate.sh', ['--step', 'preflight', '--accept-new-mac']);
    expect(accepted.output).toMatch(/is on vrrp\.51 of lb1 and gets .*\(--accept-new-mac\)/);
    expect(accepted.status).toBe(0);
    world.writeFile('addresses', 'lb1 192.0.2.50 vrrp.51 32\nlb1 192.0.2.51 eth0 32\n');
    const otherPrefix = world.runScript('migrate.sh', ['--step', 'preflight', '--accept-new-mac']);
    expect(otherPrefix.output).toMatch(/is vrrp\.51\/32 on lb1, the plan says eth0\/24/);
  });

  it('--install installs the packages of the plan, and stops if a node still lacks an agent', () => {
    const { plan } = createSimulatedNodes('IPv6');
    const [first] = plan.resources.filter((resource) => resource.kind === 'primitive');
    if (!first) throw new Error('no primitive');
    const more = ['stonith:fence_none', 'ocf:heartbeat:none-such'].map((agent, index) => ({
      ...first,
      id: `more${index}`,
      agent,
    }));
    const world = new StubWorld({ ...plan, files: [], resources: [...plan.resources, ...more] });
    worlds.push(world);
    const { status, output } = world.runScript('migrate.sh', ['--step', 'prepare', '--install', '--yes']);
    expect(world.listCalls('apt-get')[0]?.words).toEqual(
      expect.arrayContaining(['install', 'pcs', 'fence-agents']),
    );
    expect(output).toMatch(/lb1 still lacks .*ocf:heartbeat:none-such.*Install that manually/);
    expect(status).toBe(1);
  });

  it('moves a VIP off its use_vmac interface after it has killed Keepalived and before maintenance mode ends', () => {
    const { world } = simulateNodesWithVmac();
    world.writeFile('maintenance-mode', 'true\n');
    const { output } = world.runScript('migrate.sh', ['--step', 'cutover', '--dry-run']);
    const findPositionInOutput = (text: string) => output.indexOf(text);
    expect(findPositionInOutput('then SIGKILL')).toBeGreaterThan(0);
    expect(findPositionInOutput('node_move_vips_to_base_interface VI_1_ip1 192.0.2.50 eth0')).toBeGreaterThan(
      findPositionInOutput('then SIGKILL'),
    );
    expect(findPositionInOutput('maintenance-mode --update false')).toBeGreaterThan(
      findPositionInOutput('node_move_vips_to_base_interface'),
    );
  });

  it('accepts several steps in --step with blanks between them', () => {
    const { output } = createSimulatedNodes('pair').world.runScript('migrate.sh', [
      '--dry-run',
      '--step',
      'backup check',
    ]);
    expect(output.match(/^== .*/gm)).toEqual(['== backup', '== check']);
  });

  it('refuses a step that does not exist, and an option that it does not know', () => {
    const { world } = createSimulatedNodes('pair');
    expect(world.runScript('migrate.sh', ['--step', 'cutovr']).status).toBe(2);
    expect(world.runScript('migrate.sh', ['--frobnicate']).status).toBe(2);
    expect(world.runScript('migrate.sh', ['--step']).status).toBe(2);
    expect(world.listCalls()).toEqual([]);
  });
});

describe('rollback.sh', () => {
  it('--dry-run leaves out the node given with --without', () => {
    const { output } = createSimulatedNodes('pair').world.runScript('rollback.sh', [
      '--dry-run',
      '--without',
      'lb2',
    ]);
    expect(output).toMatch(/start keepalived\.service at the same moment on lb1\n/);
    expect(output).not.toMatch(/lb2/);
  });

  it('ends the maintenance mode that an interrupted rollback has left on', () => {
    const { world } = createSimulatedNodes('pair');
    const rollBackAndListMaintenanceExits = () => {
      const listAttributeUpdates = () =>
        world.listCalls('crm_attribute').filter(({ words }) => words.includes('--update'));
      const before = listAttributeUpdates().length;
      expect(world.runScript('rollback.sh', ['--yes', '--keep-cluster']).output).toMatch(/Keepalived holds/);
      return listAttributeUpdates()
        .slice(before)
        .filter(({ words }) => words.includes('false'));
    };
    expect(rollBackAndListMaintenanceExits()).toEqual([]);
    world.writeFile('work/holding-still', '');
    for (const script of ['migrate.sh', 'rollback.sh']) world.runScript(script, ['--dry-run']);
    expect(rollBackAndListMaintenanceExits()).toHaveLength(1);
    expect(world.readFile('work/holding-still')).toBeUndefined();
  });
});
