import { rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import type { TranslateOptions } from '../../src/translation.ts';
import { planNodes } from '../memory-tree.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';
import { StubCorosyncCluster } from './corosync-world.ts';

const worlds: StubCorosyncCluster[] = [];
afterEach(() => {
  for (const world of worlds.splice(0)) world.remove();
});

/** The end of the output of `corosync-quorumtool -s` in Corosync 3.1.7, with the given flags for lb2. */
const renderMembers = (flags: string) => `Membership information
----------------------
    Nodeid      Votes    Qdevice Name
         1          1    A,V,NMW lb1 (local)
         2          1    ${flags} lb2
         0          1            Qdevice
`;

const statusWithOldQnetd = 'KAP Tie-breaker:\tUnsupported by QNetd\nState:\t\t\tConnected\n';

/** Makes the pcs stub edit corosync.conf as pcs does. The device votes unless the file `refusing` exists. */
const pcsHook = String.raw`
case "$name $*" in
  'pcs quorum device setup_local_qnetd_certs '*)
    if [[ -e $STUB_WORLD/old-pcs ]]; then exit 1; fi
    echo "$STUB_NODE $4 $5" >>"$STUB_WORLD/certificates" ;;
  'systemctl restart corosync-qdevice.service')
    if [[ -e $STUB_WORLD/certificates ]]; then cp "$STUB_WORLD"/{voting,corosync-quorumtool}; fi ;;
  'corosync-qdevice-tool '*) answer qdevice-status ;;
  'corosync-qnetd -v') answer qnetd-version ;;
  'pcs quorum device '*)
    for each in "$STUB_WORLD"/corosync/*; do
      sed -i '/^quorum {/,$d' "$each/corosync.conf"
      rm -rf "$each/qdevice" "$STUB_WORLD/corosync-quorumtool"
      if [[ $3 == remove ]]; then continue; fi
      mkdir -p "$each/qdevice/net/nssdb" && : >"$each/qdevice/net/nssdb/pwdfile.txt"
      { printf 'quorum {\n  device {\n    net {\n' && printf '      %s\n' "$@" | sed -n 's/=/: /p' &&
        printf '    }\n  }\n}\n'; } >>"$each/corosync.conf"
    done
    if [[ $3 != remove && ! -e $STUB_WORLD/refusing ]]; then cp "$STUB_WORLD"/{voting,corosync-quorumtool}; fi ;;
  'corosync-qnetd-tool '*) answer qnetd-clients ;;
  'ip -o route get '*) if is_listed local-addresses "$STUB_NODE $last"; then echo "local $last"; fi ;;
esac
`;

/** Stubs whose exit status depends on files of the test. A hook cannot set the exit status of a stub. */
const failingStubs = `
timeout() { ! is_listed closed-ports "\${*: -1}"; }
python3() { if [[ $(cat) != right ]]; then return 3; fi; }
systemctl() { if [[ $* == *sbd.service ]]; then [[ -e $STUB_WORLD/sbd ]]; else stand_in systemctl "$@"; fi; }`;

/** Returns a running pair that migrate.sh has created, with the scripts of a plan that has these options. */
function createPair(options: TranslateOptions = { quorumDevice: 'witness' }): StubCorosyncCluster {
  const texts = { lb1: renderVrrpInstance({ priority: 150 }), lb2: renderVrrpInstance({ priority: 100 }) };
  const world = new StubCorosyncCluster(planNodes(texts, { agents: 'standard', ...options }).plan);
  worlds.push(world);
  for (const name of ['corosync-qdevice', 'corosync-qdevice-tool', 'corosync-qnetd', 'corosync-qnetd-tool'])
    symlinkSync('../program', join(world.folder, 'bin', name));
  world.writeCorosyncFiles({ name: 'lb1-lb2' });
  world.writeFile('hosts', `${world.readFile('hosts')}192.0.2.9 witness\n`);
  world.writeFile('work/made-cluster', '');
  world.writeFile('voting', renderMembers('A,V,NMW'));
  world.writeFile('hook', pcsHook);
  world.writeFile('password', 'right\n');
  return world;
}

/** Gives the pair a quorum device, and forgets the calls that this has taken. */
function addDevice(world: StubCorosyncCluster, host: string, addedBy: 'migrate.sh' | 'hand'): void {
  world.callScriptFunctions('check.sh', `pcs quorum device add model net host=${host}`);
  if (addedBy === 'migrate.sh') world.writeFile('work/quorum-device', `${host}\n`);
  world.writeFile('calls', '');
}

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
  const afterConfigure = 'run_functions "${hooks[after_configure_step]}"';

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

  it.each([
    ['is removed by a plan without a quorum device', {}, true],
    ['stays if the plan has a quorum device', { quorumDevice: 'witness' }, false],
  ])('%s', (_, options, isRemoved) => {
    const { status, output } = runFunction(createPair(options), build);
    expect([status, output.includes('property unset transition-delay')], output).toEqual([0, isRemoved]);
  });

  it('stays in a cluster that migrate.sh did not create', () => {
    const world = createPair({});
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
      /^NOT OK +the quorum device witness does not vote for lb2\./,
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
    world.writeFile(file, text);
    expect(runFunction(world, 'check_quorum_device', 'check.sh').output).toMatch(expected);
  });
});

describe('check.sh --brief, on a node that is not part of a cluster with quorum,', () => {
  const withoutQuorum = '<node name="lb1" online="true"/>\n';
  const vipOnLb2 = 'lb2 192.0.2.1 eth0 24\n';
  const stopped = `${pcsHook}\nif [[ $name == crm_mon || $* == *is-active*pacemaker* ]]; then exit 3; fi\n`;
  const cutOff = { status: withoutQuorum, unreachable: 'lb2\n', addresses: vipOnLb2 };

  it.each<[string, Record<string, string>, number, RegExp]>([
    [
      'warns if the device votes for the other node, which it cannot reach',
      {
        ...cutOff,
        'corosync-quorumtool': renderMembers('A,NV,NMW'),
        'qdevice-status': 'State:\t\tConnected\n',
      },
      1,
      /^WARNING - lb1 has lost contact to the other node, which has the vote/,
    ],
    [
      'does not say that the VIP is down if it reaches neither the other node nor the device',
      {
        ...cutOff,
        'corosync-quorumtool': renderMembers('NR'),
        'qdevice-status': 'State:\t\tConnect failed\n',
      },
      2,
      /^CRITICAL - lb1 has no quorum .*192\.0\.2\.1 is on no node that answers\n$/,
    ],
    [
      'warns if it sees the VIP on the other node',
      { status: withoutQuorum, addresses: vipOnLb2 },
      1,
      /^WARNING - lb1 has no quorum .* but the VIPs are up\n$/,
    ],
    [
      'says that the cluster is stopped there',
      { hook: stopped, addresses: vipOnLb2 },
      1,
      /^WARNING - the cluster is not running on lb1 .* but the VIPs are up\n$/,
    ],
    [
      'says that the VIP is down if no node has it',
      { hook: stopped, addresses: '' },
      2,
      /^CRITICAL - 192\.0\.2\.1 is down;the cluster is not running on lb1/,
    ],
  ])('%s', (_, files, status, line) => {
    const world = createPair();
    addDevice(world, 'witness', 'migrate.sh');
    for (const [name, text] of Object.entries(files)) world.writeFile(name, text);
    expect(world.runScript('check.sh', ['--brief'])).toEqual({ status, output: expect.stringMatching(line) });
  });
});
