import { renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { samplePlans } from '../sample-plans.ts';
import { StubCorosyncCluster } from '../worlds/corosync-world.ts';

const worlds: StubCorosyncCluster[] = [];
afterEach(() => {
  for (const world of worlds.splice(0)) world.remove();
});

function createSimulatedNodes(name: string): StubCorosyncCluster {
  const plan = samplePlans[name];
  if (!plan) throw new Error(`no sample plan ${name}`);
  const world = new StubCorosyncCluster(plan);
  worlds.push(world);
  return world;
}

const runClusterStep = (world: StubCorosyncCluster) =>
  world.runScript('migrate.sh', ['--step', 'cluster', '--yes']);

describe('rollback.sh --destroy-cluster', () => {
  const rollBackAndDestroyCluster = (world: StubCorosyncCluster) =>
    world.runScript('rollback.sh', ['--yes', '--destroy-cluster']);
  const plannedCluster = { name: 'keepalived', token: 1318, key: 'first' };

  it('refuses a cluster that the administrator has created after "pcs cluster setup" failed in migrate.sh', () => {
    const world = createSimulatedNodes('pair');
    world.writeFile('hook', 'if [[ "$name $*" == "pcs cluster setup "* ]]; then exit 1; fi\n');
    const failed = runClusterStep(world);
    expect(failed.output).toMatch(/pcs failed to create the cluster/);
    expect(failed.status).toBe(1);
    // Simulate an administrator who creates the cluster by hand, with the same command that migrate.sh has printed.
    world.writeCorosyncFiles(plannedCluster);
    const before = world.listPcsClusterCommands().length;
    expect(runClusterStep(world)).toMatchObject({ status: 0 });
    expect(world.listPcsClusterCommands().slice(before)).toEqual([]);
    const { status, output } = rollBackAndDestroyCluster(world);
    expect(output).toMatch(/a cluster that migrate\.sh did not create/);
    expect(status).toBe(1);
  });

  it.each([
    ['destroys the cluster that migrate.sh began to create', 1318, 'destroy'],
    ['refuses a cluster that was found with another token', 3000, 'refuse'],
  ])('after migrate.sh was killed in "pcs cluster setup", %s', (_, token, expected) => {
    const world = createSimulatedNodes('pair');
    world.writeFile(
      'hook',
      'if [[ "$name $*" == "pcs cluster setup "* ]]; then kill -9 "$(<"$STUB_WORLD/pid")"; fi\n',
    );
    world.editScript('migrate.sh', /^set -euo pipefail$/m, 'set -euo pipefail\necho $$$$ >"$STUB_WORLD/pid"');
    expect(runClusterStep(world).status).toBeNull();
    world.writeCorosyncFiles({ ...plannedCluster, token });
    world.writeFile('hook', '');
    expect(runClusterStep(world)).toMatchObject({ status: 0 });
    // Set Corosync's token to the value of the plan, as the cluster step of migrate.sh advises.
    world.writeCorosyncFiles(plannedCluster);
    expect(rollBackAndDestroyCluster(world).output).toMatch(
      expected === 'destroy' ? /The cluster has been destroyed/ : /a cluster that migrate\.sh did not create/,
    );
  });

  it('refuses a cluster that has the name of the one that migrate.sh created, but another authkey', () => {
    const world = createSimulatedNodes('pair');
    world.writeFile(
      'hook',
      'if [[ "$name $*" == "pcs cluster setup "* ]]; then cp -r "$STUB_WORLD"/{made,corosync}; fi\n',
    );
    world.writeCorosyncFiles(plannedCluster);
    renameSync(join(world.folder, 'corosync'), join(world.folder, 'made'));
    expect(runClusterStep(world)).toMatchObject({ status: 0 });
    world.writeCorosyncFiles({ ...plannedCluster, key: 'second' });
    expect(rollBackAndDestroyCluster(world).output).toMatch(/a cluster that migrate\.sh did not create/);
    world.writeCorosyncFiles(plannedCluster);
    expect(rollBackAndDestroyCluster(world).output).toMatch(/The cluster has been destroyed/);
  });
});

describe('migrate.sh, in a cluster without resources,', () => {
  const configureAndListProperties = (world: StubCorosyncCluster) => {
    const { output } = world.runScript('migrate.sh', ['--step', 'configure', '--yes']);
    expect(output).toMatch(/Done\./);
    const set = world.listCalls('pcs').filter(({ words }) => words[2] === 'property');
    return { output, set: set.flatMap(({ words }) => words.slice(4)) };
  };

  it('sets only the properties that the administrator has not set', () => {
    const world = createSimulatedNodes('pair');
    world.writeFile('no-quorum-policy', 'suicide\n');
    const { output, set } = configureAndListProperties(world);
    expect(output).toMatch(
      /keeps its setting no-quorum-policy=suicide\. The plan would set no-quorum-policy=ignore/,
    );
    expect(set).toEqual(['stonith-enabled=false']);
  });

  it.each([
    ['stonith-enabled', 'true', ['no-quorum-policy=ignore']],
    ['fencing-enabled', 'true', ['no-quorum-policy=ignore']],
    // A watchdog timeout means that the cluster uses fencing, because stonith-enabled is true by default.
    ['stonith-watchdog-timeout', '10s', ['no-quorum-policy=ignore']],
    // A watchdog timeout of 0 does not mean fencing. `pcs stonith sbd disable` leaves this value behind.
    ['stonith-watchdog-timeout', '0', ['stonith-enabled=false', 'no-quorum-policy=ignore']],
  ])('sets stonith-enabled=false only if the cluster has no fencing: %s=%s', (name, value, expected) => {
    const world = createSimulatedNodes('pair');
    world.writeFile(name, `${value}\n`);
    expect(
      world.callScriptFunctions(
        'migrate.sh',
        'keeps_properties=yes\nset_cluster_properties stonith-enabled=false no-quorum-policy=ignore\nrun_queued_commands',
      ).status,
    ).toBe(0);
    expect(world.listCalls('pcs').flatMap(({ words }) => words.slice(4))).toEqual(expected);
  });

  it('sets all properties of the plan if it has created the cluster', () => {
    const world = createSimulatedNodes('pair');
    expect(runClusterStep(world).status).toBe(0);
    world.writeFile('no-quorum-policy', 'stop\n');
    expect(configureAndListProperties(world).set).toEqual([
      'stonith-enabled=false',
      'no-quorum-policy=ignore',
    ]);
  });
});

describe('if the cluster is not enabled at boot,', () => {
  const disabled = 'UnitFileState=disabled\n';

  it('migrate.sh stops in a cluster that it has not created, and warns if the risk is accepted', () => {
    const world = createSimulatedNodes('pair');
    world.writeCorosyncFiles({ name: 'db' });
    world.writeFile('pacemaker.service', disabled);
    expect(runClusterStep(world)).toMatchObject({ status: 1, output: expect.stringContaining('KP777') });
    const accepted = ['--step', 'cluster', '--yes', '--accept-risk', 'KP777'];
    const { status, output } = world.runScript('migrate.sh', accepted);
    for (const node of ['lb1', 'lb2'])
      expect(output).toContain(`Warning: Neither the cluster nor Keepalived will start when ${node} boots`);
    expect(status).toBe(0);
    world.writeFile('pacemaker.service', 'UnitFileState=enabled\n');
    expect(runClusterStep(world).output).not.toContain('Neither the cluster nor Keepalived');
  });

  it('migrate.sh stops if it has created the cluster and "pcs cluster enable" fails', () => {
    const world = createSimulatedNodes('pair');
    world.writeFile('hook', 'if [[ "$name $*" == "pcs cluster enable "* ]]; then exit 1; fi\n');
    world.writeFile('pacemaker.service', disabled);
    const { status, output } = runClusterStep(world);
    expect(output).toMatch(/Neither the cluster nor Keepalived would start at boot/);
    expect(status).toBe(1);
  });

  it.each([
    [
      'a failure for a cluster that migrate.sh has created',
      true,
      /^NOT OK {2}neither the cluster nor Keepalived starts when lb2 boots/m,
    ],
    [
      'only a note for any other cluster',
      false,
      /^note {4}neither the cluster nor Keepalived starts when lb2 boots/m,
    ],
  ])('check.sh reports %s', (_, isMade, expected) => {
    const world = createSimulatedNodes('pair');
    if (isMade) runClusterStep(world);
    world.writeFile('pacemaker.service', disabled);
    world.setKeepalivedUnitState('inactive', 'disabled');
    expect(world.runScript('check.sh', []).output).toMatch(expected);
  });
});

it('migrate.sh points out host names in corosync.conf with a remedy, and a cloud-init that rewrites /etc/hosts', () => {
  const world = createSimulatedNodes('pair');
  world.writeCorosyncFiles({ name: 'db' });
  const runAndListNotices = (commands: string) =>
    world
      .callScriptFunctions(
        'migrate.sh',
        `this_node=lb1 reachable_nodes=(lb1 lb2)\ncheck_nodes() { :; }\ncollect_node_facts\n${commands}`,
      )
      .output.match(/(?<=^note {4}).*/gm);
  const expectHostnameNotices = (advice: string) =>
    ['lb1', 'lb2'].map((node) => expect.stringMatching(`^corosync.conf uses the name ${node}, .* ${advice}`));
  const expectCloudInitNotice = (node: string) =>
    expect.stringMatching(`^cloud-init rewrites /etc/hosts on ${node} .* ssh `);
  world.writeFile('etc/lb1/cloud.cfg', 'manage_etc_hosts: false\n# manage_etc_hosts: true\n');
  world.writeFile('etc/lb2/hosts', "# Your system has configured 'manage_etc_hosts' as True.\n");
  for (const commands of ['check_cluster', 'option[no-rollback]=yes\nrun_preflight_step'])
    expect(runAndListNotices(commands)).toEqual([
      ...expectHostnameNotices('pcs cluster sync$'),
      expectCloudInitNotice('lb2'),
    ]);
  world.writeFile('etc/lb1/cloud.cfg.d/99.cfg', 'manage_etc_hosts: true\n');
  world.writeFile('etc/lb2/cloud-init.disabled', '');
  expect(
    runAndListNotices('is_cluster_created_by_migration() { :; }\nwarn_of_hostnames_in_corosync_conf'),
  ).toEqual([...expectHostnameNotices('Run migrate.sh again'), expectCloudInitNotice('lb1')]);
  expect(
    runAndListNotices('facts["lb1 address"]="192.0.2.1 fd00::2"\nwarn_of_hostnames_in_corosync_conf'),
  ).toBeNull();
});

describe('migrate.sh, for the Corosync token and links,', () => {
  const simulateClusterWithToken = (token: number) => {
    const world = createSimulatedNodes('pair');
    world.writeCorosyncFiles({ name: 'db' });
    world.writeFile('runtime.config.totem.token', `runtime.config.totem.token (u32) = ${token}\n`);
    return world;
  };

  it('reports a longer token in a cluster that it has not created, and does not change it', () => {
    const world = simulateClusterWithToken(3650);
    const { status, output } = runClusterStep(world);
    expect(output).toMatch(/token is 3650 ms .* takes about 8 s\. To make it about as fast .* token=1318 /);
    expect(output).toMatch(/: pcs cluster config update totem token=1318 token_coefficient=0$/m);
    expect(status).toBe(0);
    expect(world.listPcsClusterCommands()).toEqual([]);
  });

  it('updates the token and knet timers in a cluster that it has created, and replaces host names with addresses', () => {
    const world = simulateClusterWithToken(1000);
    const file = 'corosync/lb1/corosync.conf';
    const updateCorosyncAndListCommands = () => {
      world.writeFile('calls', '');
      const compare = `this_node=lb1 reachable_nodes=(lb1 lb2)
is_cluster_created_by_migration() { :; }
for_each_pcs_or_cibadmin_command cluster parse_cluster_setup_command
collect_node_facts
update_corosync_settings`;
      world.callScriptFunctions('migrate.sh', compare);
      return world.listPcsClusterCommands();
    };
    const update = [
      'lb1: cluster config update totem token=1318 token_coefficient=0',
      'lb1: cluster reload corosync',
    ];
    expect(updateCorosyncAndListCommands()).toEqual(update);
    expect(world.readFile(file)?.match(/ring0_addr: .*/g)).toEqual([
      'ring0_addr: 192.0.2.1',
      'ring0_addr: 192.0.2.2',
    ]);
    world.writeFile('runtime.config.totem.token', 'runtime.config.totem.token (u32) = 1318\n');
    expect(updateCorosyncAndListCommands()).toEqual([]);
    // Remove the knet timers from corosync.conf, as if an earlier kp2pcm release had created the cluster.
    world.writeFile(file, world.readFile(file)?.replaceAll(/.*knet_.*\n/g, '') ?? '');
    expect(updateCorosyncAndListCommands()).toEqual(update);
    expect(world.readFile(file)).toMatch(/knet_ping_interval: 200/);
  });

  it('resolves the node names to addresses for "pcs cluster setup", even if the cluster is named like a node', () => {
    const world = createSimulatedNodes('pair');
    world.writeFile('hosts', '127.0.1.1 lb1\nfd00::1 lb1\n192.0.2.1 lb1\n192.0.2.2 lb2\n');
    const { output } = world.callScriptFunctions(
      'migrate.sh',
      `dry_run=yes links_of=()
setup_command=(pcs cluster setup lb1 lb1 lb2 transport knet totem token=1318 --enable)
create_cluster`,
    );
    expect(output).toContain(
      '+ pcs cluster setup lb1 lb1 addr=192.0.2.1 lb2 addr=192.0.2.2 transport knet totem token=1318 --enable\n',
    );
  });
});

describe('migrate.sh, if only some of the nodes are in the existing cluster,', () => {
  const all = samplePlans['three nodes']?.nodes.map(({ name }) => name) ?? [];
  const [first = '', second = '', third = ''] = all;

  /**
   * Returns three simulated nodes, of which only `members` belong to a cluster. `pcs cluster node add` adds the
   * remaining node.
   */
  function simulateClusterWithMissingNode(members: readonly string[]): StubCorosyncCluster {
    const world = createSimulatedNodes('three nodes');
    world.writeCorosyncFiles({ name: 'db', members });
    world.writeCorosyncFiles({ name: 'db' }, all, 'after');
    const put = 'rm -r "$STUB_WORLD/corosync"; mv "$STUB_WORLD"/{after,corosync}';
    world.writeFile('hook', `if [[ "$name $*" == "pcs cluster node add "* ]]; then ${put}; fi\n`);
    return world;
  }

  it.each([
    ['the script runs on a member', [first, second], third, first],
    ['the script runs on the one that is missing', [second, third], first, second],
  ])('runs "pcs cluster node add" on a member when %s', (_, members, missing, member) => {
    const world = simulateClusterWithMissingNode(members);
    rmSync(join(world.folder, 'authorized'));
    world.writeFile('password', 's3cr3t word\n');
    const words = ['--step', 'cluster', '--yes', '--password-file', `${world.folder}/password`];
    expect(world.runScript('migrate.sh', words)).toMatchObject({ status: 0 });
    const added = world.listPcsClusterCommands();
    expect(added).toHaveLength(1);
    expect(added[0]).toMatch(`${member}: cluster node add ${missing} `);
    expect(added[0]).toMatch(/ --start --enable --wait=60$/);
    expect(world.listCalls('pcs').find(({ words: [verb] }) => verb === 'host')?.node).toBe(member);
    expect(world.readFile('authorized')).toBe('s3cr3t word\n');
    expect(world.readFile('calls')).not.toContain('s3cr3t');

    const rollback = world.runScript('rollback.sh', ['--yes']);
    expect(rollback.output).toContain(`migrate.sh added ${missing} to the cluster, and it stays a member`);
    expect(world.listPcsClusterCommands()).toEqual(added);
  });

  it('fails if pcs cannot add a node, and does not record that node as added', () => {
    const world = simulateClusterWithMissingNode([first, second]);
    world.writeFile('hook', 'if [[ "$name $*" == "pcs cluster node add "* ]]; then exit 1; fi\n');
    const { status, output } = runClusterStep(world);
    expect(output).toContain(`pcs failed to add ${third}. See above`);
    expect(status).toBe(1);
    expect(world.readFile('work/added-nodes')).toBe('');
  });

  it('disables Keepalived on a missing node, and then adds the node with its IP address', () => {
    const world = simulateClusterWithMissingNode([first, second]);
    world.callScriptFunctions(
      'migrate.sh',
      `mkdir "$WORK_DIR"\nthis_node=${first} changing=yes cluster[inside]='${first} ' cluster[missing]='${third} '\nadd_missing_nodes`,
    );
    // Check that the script looks up the IP address of the new node, because the plan does not contain one.
    expect(world.listPcsClusterCommands()[0]).toContain(`node add ${third} addr=192.0.2.3 --start`);
    const calls = world.listCalls().map(({ node, words }) => `${node} ${words.slice(0, 3).join(' ')}`);
    const disabled = calls.indexOf(`${third} disable keepalived.service`);
    expect(disabled).toBeGreaterThan(-1);
    expect(disabled).toBeLessThan(calls.indexOf(`${first} cluster node add`));
  });

  it('adds no node without confirmation', () => {
    const world = simulateClusterWithMissingNode([first, second]);
    const { status, output } = world.runScript('migrate.sh', ['--step', 'cluster']);
    expect(output).toMatch(`The cluster step adds ${third} to it`);
    expect(status).toBe(1);
    expect(world.listPcsClusterCommands()).toEqual([]);
  });

  it('stops without a change if a node has lost its corosync.conf or belongs to another cluster', () => {
    const lost = createSimulatedNodes('three nodes');
    lost.writeCorosyncFiles({ name: 'db' }, [first, second]);
    const other = createSimulatedNodes('three nodes');
    other.writeCorosyncFiles({ name: 'db', members: [first, second] });
    other.writeCorosyncFiles({ name: 'web', members: [third] });
    for (const world of [lost, other]) {
      const { status, output } = runClusterStep(world);
      expect(output).toMatch(/This script never destroys a cluster/);
      expect(output).toMatch(/new machine .* pcs cluster node remove NODE --skip-offline --force\. Then run/);
      expect(status).toBe(1);
      expect(world.listPcsClusterCommands()).toEqual([]);
    }
  });
});
