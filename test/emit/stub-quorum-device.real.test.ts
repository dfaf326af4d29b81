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

/** Makes the pcs stub edit corosync.conf as pcs does. The device votes unless the file `refusing` exists. */
const pcsHook = String.raw`
case "$name $*" in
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
  for (const name of ['corosync-qdevice', 'corosync-qnetd-tool'])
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

  it('sets tie_breaker to the Corosync node ID of the planned node', () => {
    const world = createPair();
    const text = world.readFile('corosync/lb1/corosync.conf') ?? '';
    world.writeFile('corosync/lb1/corosync.conf', text.replace('name: lb2\n', '$&    nodeid: 7\n'));
    expect(runFunction(world, 'set_up_quorum_device').status).toBe(0);
    expect(world.readFile('corosync/lb1/corosync.conf')).toContain('tie_breaker: 7\n');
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
