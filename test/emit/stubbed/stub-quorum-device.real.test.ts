import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { StubCorosyncCluster } from '../worlds/corosync-world.ts';
import { addDevice, createPair, renderMembers, statusWithOldQnetd } from '../worlds/quorum-device-world.ts';

/** Stubs whose exit status depends on files of the test. A hook cannot set the exit status of a stub. */
const failingStubs = `
timeout() { ! is_listed closed-ports "\${*: -1}"; }
python3() { if [[ $(cat) != right ]]; then return 3; fi; }
systemctl() { if [[ $* == *sbd.service ]]; then [[ -e $STUB_WORLD/sbd ]]; else stand_in systemctl "$@"; fi; }`;

const runFunction = (world: StubCorosyncCluster, commands: string, script = 'migrate.sh') =>
  world.callScriptFunctions(
    script,
    `parse_options ${script === 'migrate.sh' ? '$(cat "$STUB_WORLD/options" 2>/dev/null)' : ''}
    ${failingStubs}
    find_this_node; find_reachable_nodes; collect_node_facts
    ${script === 'migrate.sh' ? 'detect_existing_cluster' : ''}
    ${commands}; exit "$problems"`,
  );
const givePassword = (world: StubCorosyncCluster) =>
  world.writeFile('options', `--device-password-file ${world.folder}/password`);
const listDeviceCommands = (world: StubCorosyncCluster) =>
  world
    .listCalls('pcs')
    .flatMap(({ words }) => (words[0] === 'quorum' ? [words[2]] : words[0] === 'host' ? ['auth'] : []));

describe('the cluster step of migrate.sh, with a quorum device,', () => {
  it('adds the device with the commands of the plan, and changes nothing in a second run', () => {
    const world = createPair();
    givePassword(world);
    for (const _ of [1, 2]) {
      const { status, output } = world.runScript('migrate.sh', [
        '--yes',
        '--step',
        'cluster',
        ...(world.readFile('options') ?? '').split(' '),
      ]);
      expect(status, output).toBe(0);
    }
    expect(listDeviceCommands(world)).toEqual(['auth', 'add']);
    expect(world.readFile('authorized')).toBe('right\n');
    expect(world.readFile('corosync/lb2/corosync.conf')).toContain('host: witness\n');
    expect(world.readFile('copies/lb2/quorum-device')).toBe('witness\n');
    expect(`${world.readFile('calls')}${world.readFile('work/migrate.log')}`).not.toContain('right');
  });

  it('removes the device again and fails if the device does not vote', () => {
    const world = createPair();
    world.writeFile('refusing', '');
    const { status, output } = runFunction(world, 'set_up_quorum_device');
    expect(status).toBe(1);
    expect(output).toMatch(/witness does not vote .* now runs without a quorum device/);
    expect(listDeviceCommands(world)).toEqual(['add', 'remove']);
  });

  it('logs in to a new device before it removes the former one', () => {
    const world = createPair();
    addDevice(world, 'former', 'migrate.sh');
    givePassword(world);
    expect(runFunction(world, 'set_up_quorum_device').status).toBe(0);
    expect(listDeviceCommands(world)).toEqual(['auth', 'remove', 'add']);
  });

  it('updates the settings of the same device without removing it', () => {
    const world = createPair();
    addDevice(world, 'witness', 'hand');
    expect(runFunction(world, 'set_up_quorum_device').status).toBe(0);
    expect(listDeviceCommands(world)).toEqual(['update']);
    expect(world.readFile('corosync/lb1/corosync.conf')).toContain('exec_holds_vip: /bin/sh -c "ip ');
  });

  it.each([
    [{ lb1: 9, lb2: 10 }, 'highest'],
    [{ lb1: 2, lb2: 1 }, 'lowest'],
    [{ lb1: 1, lb2: 7, other: 8 }, '7'],
  ])('names the planned node lb2 as tie breaker if the node IDs are %j: %s', (ids, value) => {
    const world = createPair();
    const sections = Object.entries(ids).map(([name, id]) => `node {\nname: ${name}\nnodeid: ${id}\n}\n`);
    world.writeFile('corosync/lb1/corosync.conf', `nodelist {\n${sections.join('')}}\n`);
    const { output } = runFunction(world, 'look_up_id_of_tie_breaker; echo "${device_add_command[*]}"');
    expect(output).toContain(` tie_breaker=${value} `);
  });

  it('removes the device again and fails if corosync-qnetd is older than 3.0.1', () => {
    const world = createPair();
    world.writeFile('qdevice-status', statusWithOldQnetd);
    expect(runFunction(world, 'set_up_quorum_device')).toEqual({
      status: 1,
      output: expect.stringMatching(/witness is older than 3\.0\.1.* now runs without a quorum device/),
    });
    expect(listDeviceCommands(world)).toEqual(['add', 'remove']);
  });

  it('keeps the device of a cluster that it did not create', () => {
    const world = createPair();
    rmSync(join(world.folder, 'work/made-cluster'));
    addDevice(world, 'theirs', 'hand');
    expect(runFunction(world, 'set_up_quorum_device').output).toContain(
      'keeps its own quorum device, theirs',
    );
    expect(listDeviceCommands(world)).toEqual([]);
  });
});

describe('an update of a cluster whose quorum device has been reinstalled', () => {
  // The stubs answer at once, so the script need not wait for the vote.
  const asUpdate = `changing=yes; facts[lb1 cluster-runs]=active; detect_existing_cluster() { :; }
    wait_for_device_vote() { [[ -z $(list_nodes_without_device_vote) ]]; }`;

  function createPairWithoutVote(): StubCorosyncCluster {
    const world = createPair();
    runFunction(world, 'set_up_quorum_device');
    world.writeFile('corosync-quorumtool', renderMembers('NR'));
    world.writeFile('calls', '');
    givePassword(world);
    return world;
  }

  it('tries the password in preflight, and renews the certificates without removing the device', () => {
    const world = createPairWithoutVote();
    const { status, output } = runFunction(
      world,
      `${asUpdate}; check_quorum_device_host; set_up_quorum_device; check_quorum_device`,
    );
    expect([status, output]).toEqual([0, expect.stringMatching(/accepts the password.*witness votes/s)]);
    expect(world.readFile('certificates')).toBe('lb1 witness lb1-lb2\nlb2 witness lb1-lb2\n');
    expect(listDeviceCommands(world)).not.toContain('remove');
  });

  it('removes the device and adds it again if pcs cannot renew the certificates', () => {
    const world = createPairWithoutVote();
    world.writeFile('old-pcs', '');
    const { status, output } = runFunction(world, `${asUpdate}; set_up_quorum_device; check_quorum_device`);
    expect(status, output).toBe(0);
    expect(listDeviceCommands(world).slice(-2)).toEqual(['remove', 'add']);
  });

  it('leaves the certificates alone while the device is down', () => {
    const world = createPairWithoutVote();
    world.writeFile('closed-ports', '5403\n');
    expect(runFunction(world, `${asUpdate}; set_up_quorum_device`).output).toContain('does not vote');
    expect(listDeviceCommands(world)).toEqual([]);
  });
});

describe('a plan without a quorum device', () => {
  const afterConfigure = 'remove_former_quorum_device';

  it('removes the device of the earlier plan after the configure step', () => {
    const world = createPair({});
    addDevice(world, 'witness', 'migrate.sh');
    expect(runFunction(world, afterConfigure).status).toBe(0);
    expect(listDeviceCommands(world)).toEqual(['remove']);
    expect(world.readFile('work/quorum-device')).toBeUndefined();
  });

  it('keeps a device that the administrator has added', () => {
    const world = createPair({});
    addDevice(world, 'witness', 'hand');
    expect(runFunction(world, afterConfigure).status).toBe(0);
    expect(listDeviceCommands(world)).toEqual([]);
  });

  it.each([
    ['a node is offline', 'status', '<node name="lb1" online="true"/>\n', 'only be removed while all'],
    ['sbd needs its vote', 'sbd', '', 'sbd is enabled'],
  ])('keeps the device while %s', (_, file, text, message) => {
    const world = createPair({});
    addDevice(world, 'witness', 'migrate.sh');
    world.writeFile(file, text);
    expect(runFunction(world, afterConfigure)).toEqual({
      status: 1,
      output: expect.stringContaining(message),
    });
    expect(listDeviceCommands(world)).toEqual([]);
  });
});

describe('the preflight step, with a quorum device,', () => {
  const preflight = 'check_quorum_device_host';

  it('accepts a prepared device, and changes nothing', () => {
    const world = createPair();
    givePassword(world);
    world.writeFile('qnetd-version', "Corosync Qdevice Network Daemon, version '3.0.1'\n");
    expect(runFunction(world, preflight)).toEqual({
      status: 0,
      output: expect.stringContaining('accepts the password'),
    });
    expect(world.listChangingCommands()).toEqual([]);
  });

  it.each([
    [
      'the port of corosync-qnetd is closed',
      'closed-ports',
      '5403\n',
      'corosync-qnetd on the quorum device witness does not answer on TCP port 5403',
    ],
    [
      'the port of pcsd is closed',
      'closed-ports',
      '2224\n',
      'pcsd on the quorum device witness does not answer on TCP port 2224',
    ],
    [
      'the device is one of the cluster nodes',
      'local-addresses',
      'lb2 192.0.2.9\n',
      'lb2: the quorum device witness has the address 192.0.2.9',
    ],
    [
      'corosync-qnetd is older than 3.0.1',
      'qnetd-version',
      "Corosync Qdevice Network Daemon, version '3.0.0'\n",
      'is older than 3.0.1',
    ],
    ['the password is wrong', 'password', 'wrong\n', 'refuses the password'],
    [
      'the device serves another cluster of the same name',
      'qnetd-clients',
      '        Client address:\t\t::ffff:198.51.100.7:4711\n',
      'another cluster named lb1-lb2, with the nodes 198.51.100.7',
    ],
  ])('fails if %s', (_, file, text, message) => {
    const world = createPair();
    givePassword(world);
    world.writeFile(file, text);
    const { status, output } = runFunction(world, preflight);
    expect(output).toContain(message);
    expect(status).not.toBe(0);
  });

  it('says what to check by hand if the device allows no ssh', () => {
    const world = createPair();
    world.writeFile('unreachable', 'witness\n');
    expect(runFunction(world, preflight)).toEqual({
      status: 0,
      output: expect.stringContaining('Run on witness: corosync-qnetd-tool -l'),
    });
  });

  it('only warns in an update of the plan if the existing device is down', () => {
    const world = createPair();
    addDevice(world, 'witness', 'migrate.sh');
    world.writeFile('closed-ports', '5403\n');
    expect(runFunction(world, `changing=yes; ${preflight}`)).toEqual({
      status: 0,
      output: expect.stringContaining('5403'),
    });
  });
});

describe('the preflight step, in a cluster with a watchdog,', () => {
  const preflight = `eval "node_print_watchdog_record() { echo '$(describe_planned_watchdog)'; }"
    changing=yes; refuse_change_of_watchdog`;

  it.each([
    ['refuses another quorum device', 'former', 1, /device from former to witness\. .*First roll back/s],
    ['accepts the same quorum device', 'witness', 0, /^$/],
  ])('%s', (_, host, status, message) => {
    const world = createPair({ quorumDevice: 'witness', fencing: 'watchdog' });
    addDevice(world, host, 'migrate.sh');
    expect(runFunction(world, preflight)).toEqual({ status, output: expect.stringMatching(message) });
  });
});

describe('the property transition-delay that an earlier plan has left in the cluster', () => {
  const build = `echo '<nvpair id="delay" name="transition-delay" value="100ms"/>' >"$NEW_CIB"
    run_queued_commands() { :; }; build_configuration`;

  const fenced = { quorumDevice: 'witness', fencing: 'watchdog' };

  it.each([
    ['is removed by a plan with a watchdog', fenced, true],
    ['stays if the plan has no fencing', {}, false],
  ])('%s', (_, options, isRemoved) => {
    const { status, output } = runFunction(createPair(options), build);
    expect([status, output.includes('property unset transition-delay')], output).toEqual([0, isRemoved]);
  });

  it('stays in a cluster that migrate.sh did not create', () => {
    const world = createPair(fenced);
    rmSync(join(world.folder, 'work/made-cluster'));
    const { status, output } = runFunction(world, build);
    expect([status, output.includes('transition-delay')], output).toEqual([0, false]);
  });
});

describe('check.sh', () => {
  it.each([
    ['votes', 'voting', renderMembers('A,V,NMW'), /^ok +the quorum device witness votes\n$/],
    [
      'gives a node no vote (flag NV)',
      'corosync-quorumtool',
      renderMembers('A,NV,NMW'),
      /^NOT OK +the quorum device witness does not vote for lb2\./,
    ],
    [
      'is not registered on a node (flag NR)',
      'corosync-quorumtool',
      renderMembers('NR'),
      /^NOT OK +the quorum device witness does not vote for lb2, because corosync-qdevice is stopped/,
    ],
    [
      'is older than 3.0.1',
      'qdevice-status',
      statusWithOldQnetd,
      /NOT OK +corosync-qnetd on witness is older/,
    ],
    [
      'has no effect with no-quorum-policy=ignore',
      'no-quorum-policy',
      'ignore\n',
      /NOT OK +the quorum device has no effect/,
    ],
  ])('reports that the quorum device %s', (_, file, text, expected) => {
    const world = createPair();
    addDevice(world, 'witness', 'migrate.sh');
    world.writeFile('qdevice-status', 'State:\tConnected\n');
    world.writeFile(file, text);
    expect(runFunction(world, 'check_quorum_device', 'check.sh').output).toMatch(expected);
  });

  it('advises the policy demote only if Pacemaker has it', () => {
    const world = createPair();
    addDevice(world, 'witness', 'migrate.sh');
    world.writeFile('no-quorum-policy', 'ignore\n');
    const commands = `plan["property no-quorum-policy"]=demote
      for release in 2.0.3 2.0.5; do STUB_PACEMAKER=$release check_quorum_device; done`;
    expect(runFunction(world, commands, 'check.sh').output.match(/(?<=policy=)\w+/g)).toEqual([
      'stop',
      'demote',
    ]);
  });
});
