import { describe, expect, it } from 'vitest';
import type { StubCorosyncCluster } from '../worlds/corosync-world.ts';
import { addDevice, createPair } from '../worlds/quorum-device-world.ts';

/** The file `has` lists what the machine `witness` has: packages, password, and the names of its running units. */
const machineHook = `
if [[ $STUB_NODE == witness ]]; then
  case "$name $*" in
    'getent passwd hacluster') stub_status=0; is_listed has packages || stub_status=2 ;;
    'getent shadow hacluster') stub_status=0; if is_listed has password; then echo hacluster:hash:; else echo 'hacluster:!:'; fi ;;
    'systemctl is-active '*) stub_status=0; is_listed has "$last" || stub_status=3 ;;
    'systemctl show '*) stub_status=0; is_listed has "$last" || echo LoadState=not-found ;;
    'apt-get '*) echo packages >>"$STUB_WORLD/has" ;;
  esac
fi
`;

/** The daemons answer once the script has started them. */
const stubs = `timeout() { is_listed has pcsd.service || grep -qa enable "$STUB_WORLD/calls"; }
python3() { [[ $(cat) == right ]] || return 3; }
chpasswd() { cat >"$STUB_WORLD/password-$STUB_NODE"; }; export -f chpasswd timeout`;

function createMachine(...has: readonly string[]): StubCorosyncCluster {
  const world = createPair();
  world.writeFile('hook', `${world.readFile('hook')}${machineHook}`);
  world.writeFile('has', has.map((one) => `${one}\n`).join(''));
  return world;
}

const migrate = (world: StubCorosyncCluster, options: string, moreStubs = '') =>
  world.callScriptFunctions(
    'migrate.sh',
    `parse_options ${options} --device-password-file "$STUB_WORLD/password"; ${stubs}
    ${moreStubs}
    find_this_node; find_reachable_nodes; detect_existing_cluster
    check_quorum_device_host; exit_if_problems_found ''; run_hook more_questions; prepare_quorum_device`,
  );

const listChanges = (world: StubCorosyncCluster): string[] =>
  world
    .listCalls()
    .filter(({ node }) => node === 'witness')
    .map(({ program, words }) => `${program} ${words.join(' ').replace(/.* install /, 'install ')}`)
    .filter((call) => /^(?:apt-get|pcs|systemctl (?!is-|show))/.test(call));

const startDaemons = 'systemctl enable --now pcsd.service corosync-qnetd.service';
const install = 'apt-get install --no-install-recommends pcs corosync-qnetd pacemaker-common';

describe('migrate.sh --install, with a login on the quorum device,', () => {
  it('prepares a new machine, on which Corosync and Pacemaker cannot start meanwhile', () => {
    const world = createMachine();
    const { status, output } = migrate(world, '--install --yes');
    expect([status, output]).toEqual([0, expect.stringContaining('accepts the password')]);
    expect(listChanges(world)).toEqual([
      'systemctl mask corosync.service',
      'systemctl mask pacemaker.service',
      install,
      'systemctl unmask corosync.service',
      'systemctl disable corosync.service',
      'systemctl unmask pacemaker.service',
      'systemctl disable pacemaker.service',
      'pcs qdevice setup model net',
      startDaemons,
    ]);
    expect(world.readFile('password-witness')).toBe('hacluster:right\n');
    expect(output + world.readFile('calls')).not.toContain('right');
  });

  it('stops in preflight if no enabled repository has pcs there', () => {
    const world = createMachine();
    const rhel = `command() { [[ $2 != @(apt-get|pcs) ]] && builtin command "$@"; }
      dnf() { [[ $2 == repolist ]] && echo 'highavailability  HighAvailability'; }`;
    const { status, output } = migrate(world, '--install --yes', rhel);
    expect(output).toMatch(/witness: no enabled repository has pcs.*--set-enabled highavailability/);
    expect([status, listChanges(world)]).toEqual([1, []]);
  });

  it('only adds pcs to a machine that serves other clusters and is a node of one', () => {
    const world = createMachine(
      'password',
      'corosync-qnetd.service',
      'corosync.service',
      'pacemaker.service',
    );
    expect(migrate(world, '--install --yes').status).toBe(0);
    expect([listChanges(world), world.readFile('password-witness')]).toEqual([
      [install, startDaemons],
      undefined,
    ]);
  });

  it.each([
    ['the user has not agreed', '--install', [], /this script will install pcs .* Add --yes/],
    ['--install is missing', '--yes', [], /does not answer.*add --install.*--device-login/s],
    ['this is a dry run', '--install --dry-run', [], /\+ on_node witness node_install_device_packages/],
    ['the cluster step is left out', '--install --yes --step preflight', [], /is prepared: install/],
    [
      'it is prepared',
      '--install',
      ['packages', 'password', 'pcsd.service', 'corosync-qnetd.service'],
      /accepts/,
    ],
  ])('changes nothing there if %s', (_, options, has, message) => {
    const world = createMachine(...has);
    expect(migrate(world, options).output).toMatch(message);
    expect([listChanges(world), world.readFile('password-witness')]).toEqual([[], undefined]);
  });

  it('refuses an old corosync-qnetd before the cluster uses it', () => {
    const world = createMachine();
    const answer = `if [[ $name == apt-get ]]; then echo "version '3.0.0'" >"$STUB_WORLD/qnetd-version"; fi`;
    world.writeFile('hook', `${world.readFile('hook')}${answer}\n`);
    expect(migrate(world, '--install --yes')).toEqual({
      status: 1,
      output: expect.stringMatching(/older than 3\.0\.1.*cannot use it yet/s),
    });
  });
});

it('the password of the device is tried with platform-python if there is no python3', () => {
  const commands = 'PATH=/none; /usr/libexec/platform-python() { return 3; }; try_device_password witness';
  expect(createPair().callScriptFunctions('migrate.sh', commands).status).toBe(3);
});

it.each([
  ['rollback.sh', 'cluster_choice=stop; forget_cluster'],
  ['migrate.sh', 'remove_quorum_device'],
])('%s leaves no failed corosync-qdevice behind', (script, commands) => {
  const world = createPair();
  addDevice(world, 'witness', 'migrate.sh');
  world.callScriptFunctions(
    script,
    `find_this_node; find_reachable_nodes; node_can_do_without_device_vote() { :; }
    cache_shell_functions_for_nodes; ${commands}`,
  );
  const resets = world
    .listCalls('systemctl')
    .filter(({ words }) => words.join(' ') === 'reset-failed corosync-qdevice.service');
  expect(resets.map(({ node }) => node).sort()).toEqual(['lb1', 'lb2']);
});
