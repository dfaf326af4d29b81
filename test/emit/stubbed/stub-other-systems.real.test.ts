// What the packages of Ubuntu, RHEL and Debian 11 do differently. test/nodes/other-systems has live nodes.
import { expect, it, onTestFinished } from 'vitest';
import type { Plan } from '../../../src/plan/plan.ts';
import { listUntestedSystems, testedSystems } from '../../../src/plan/tested-systems.ts';
import { listVariants } from '../../all-inputs.ts';
import { samplePlans } from '../sample-plans.ts';
import { StubWorld } from '../worlds/stub-world.ts';

/** Returns a function that calls shell code in the migrate.sh of a pair. `hook` changes the answers of the stubs. */
function simulatePair(hook = '') {
  const world = new StubWorld(samplePlans['pair'] as Plan);
  onTestFinished(() => world.remove());
  world.writeFile('hook', `${hook}\n`);
  const call = (code: string) =>
    world.callScriptFunctions('migrate.sh', `this_node=lb1 reachable_nodes=(lb1 lb2)\n${code}`);
  return { world, call };
}

it.each([
  ['Debian', 'name: node1', '127.0.0.1', 'none lb1 lb2'],
  ['Ubuntu', '# name: node1', '127.0.0.1', 'none lb1 lb2'],
  ['an administrator', 'name: node1', '192.0.2.1', 'foreign'],
])('only a cluster of the package may be removed: that of %s', (_, name, address, expected) => {
  const { world, call } = simulatePair();
  for (const node of ['lb1', 'lb2'])
    world.writeFile(
      `corosync/${node}/corosync.conf`,
      `totem {\n\tcluster_name: debian\n}\nnodelist {\n\tnode {\n\t\t${name}\n\t\tring0_addr: ${address}\n\t}\n}\n`,
    );
  expect(call('detect_existing_cluster; echo ${cluster[state]} ${cluster[spare]}').output.trim()).toBe(
    expected,
  );
  world.writeFile('stored/cib.xml', '<primitive id="database"/>');
  expect(call('detect_existing_cluster; echo "spare: ${cluster[spare]}"').output).toBe('spare: \n');
});

it('apt-get does not let needrestart restart services, waits for its lock, and fetches missing lists', () => {
  const { world, call } = simulatePair(`if [[ $name == apt-get ]]; then
    printenv NEEDRESTART_SUSPEND >>"$STUB_WORLD/suspended"
    if [[ $2 == update ]]; then : >"$STUB_WORLD/lists"; elif [[ ! -e $STUB_WORLD/lists ]]; then stub_status=100; fi
  fi`);
  expect(call('node_install_packages pcs pcs')).toEqual({ status: 0, output: '' });
  expect(world.readFile('suspended')).toBe('1\n'.repeat(3));
  const install = expect.arrayContaining(['DPkg::Lock::Timeout=300', 'install', 'pcs']);
  expect(world.listCalls('apt-get').map(({ words }) => words)).toEqual([install, ['-q', 'update'], install]);
});

it('--install adds a package only if its program is missing, and only the fence agents bring recommended ones', () => {
  const { world, call } = simulatePair();
  call(`node_install_packages 'pcs bc=bc fence-agents=ping' ''; node_install_packages 'fence-agents=fence_none' ''
    command() { [[ $2 != apt-get ]] && builtin command "$@"; }; rpm() { printf 'package %s is not installed\\n' "\${@:2}"; }
    ln -s ../program "$STUB_WORLD/bin/dnf"; node_install_packages '' 'pcs bc=bc drbd-pacemaker=ocf:linbit:drbd'`);
  const calls = [...world.listCalls('apt-get'), ...world.listCalls('dnf')];
  expect(calls.map(({ words }) => words.slice(words.indexOf('install') + 1).join(' '))).toEqual([
    '--no-install-recommends pcs',
    'fence-agents',
    'pcs drbd-pacemaker',
  ]);
});

it('a failed installation ends with its cause, although the other node has printed more since', () => {
  const { world } = simulatePair(`if [[ $name == apt-get ]]; then
    if [[ $STUB_NODE == lb1 ]]; then command sleep 0.3; seq 700; else seq 700; echo 'E: No space left' >&2; stub_status=100; fi
  fi`);
  const { status, output } = world.runScript('migrate.sh', ['--step', 'prepare', '--install', '--yes']);
  expect(status).toBe(1);
  expect(output).toMatch(/\nlb2 E: No space left\n!! Stopped in the prepare step\..*\n$/);
  expect(output.split('\n').length).toBeLessThan(40);
  expect(world.readFile('work/migrate.log')).toContain('\nlb2 1\n');
});

it.each([
  ['1.0.0', 'portable', '0.12'],
  ['0.11.5', '0.12', 'portable'],
] as const)(
  'preflight refuses pcs %s for --pcs %s, and passes with the advised %s',
  (version, given, advised) => {
    const runPreflight = (pcs: typeof given) => {
      const { world } = simulatePair(
        `if [[ "$name $1" == 'pcs --version' ]]; then echo ${version}; exit; fi`,
      );
      // dialects.test.ts shows that --pcs adds this line.
      if (pcs !== 'portable') world.editScript('migrate.sh', /^nodes=.*$/m, `$&\nPCS=${pcs}`);
      return world.runScript('migrate.sh', ['--step', 'preflight']);
    };
    expect(runPreflight(given)).toEqual({
      status: 1,
      output: expect.stringContaining(`Translate again with --pcs ${advised}\n`),
    });
    const { status, output } = runPreflight(advised);
    expect(status, output).toBe(0);
  },
);

it('preflight refuses a later pcs before dnf has installed it', () => {
  const ofFedora = `command() { [[ $2 != pcs ]] && builtin command "$@"; }; apt-cache() { return 127; }
    dnf() { printf '%s\\n' 'Available Packages' 'pcs.noarch  1.0.1-2.fc46  updates'; }`;
  expect(simulatePair().call(`${ofFedora}\ncheck_releases say`).output).toMatch(/pcs 1\.0\.1 .*--pcs 0\.12/);
});

it.each([
  ['3.0.1', 'stonith'],
  ['3.0.2', 'fencing'],
])('Pacemaker %s gets the properties %s-*', (version, prefix) => {
  const properties = (start: string) =>
    `${start}-enabled=true ${start}-watchdog-timeout=14 ${start}-timeout=63s`;
  const { output } = simulatePair().call(`STUB_PACEMAKER=${version}; is_sbd_left_to_administrator() { false; }
    set_cluster_properties ${properties('stonith')}`);
  expect(output).toContain(`property set ${properties(prefix)}\n`);
});

it('--install stops before pcsd is started if it has installed a pcs that is too old', () => {
  const { world } = simulatePair(`if [[ "$name $1" == 'pcs --version' ]]; then echo 0.10.4; exit; fi`);
  const { status, output } = world.runScript('migrate.sh', ['--step', 'prepare', '--install', '--yes']);
  expect([status, output]).toEqual([1, expect.stringContaining('lb2: pcs 0.10.4 is too old.')]);
  expect(world.listCalls('systemctl').filter(({ words }) => words.includes('pcsd.service'))).toEqual([]);
});

it('preflight refuses a pcs that is too old before apt has installed it', () => {
  const ofUbuntu2004 = `command() { [[ $2 != pcs ]] && builtin command "$@"; }
    apt-cache() { printf '%s\\n' pcs: '  Installed: (none)' '  Candidate: 0.10.4-3ubuntu0.1'; }`;
  expect(simulatePair().call(`${ofUbuntu2004}\ncheck_releases say`).output).toContain(
    'pcs 0.10.4 is too old',
  );
});

it('preflight compares the releases of a Pacemaker that prints its version on standard error', () => {
  const { call } = simulatePair(
    `if [[ "$name $1" == 'crm_resource --version' ]]; then echo "Pacemaker 2.0.\${STUB_NODE#lb}" >&2; exit; fi`,
  );
  expect(call('cluster[state]=none; check_nodes').output).toMatch(
    /needs the same versions on all nodes, but found .*Pacemaker 2\.0\.1.* and .*Pacemaker 2\.0\.2/,
  );
});

it('preflight stops without tar even with --install, because the backup comes before the installation', () => {
  const withoutTar = 'type() { [[ $1 != tar ]] && builtin type "$@"; }; option[install]=yes';
  expect(simulatePair().call(`${withoutTar}; check_nodes`).output).toMatch(/^!! lb2: .* dnf install tar$/m);
});

it('preflight names the repository that has pcs on Oracle Linux', () => {
  const ofOracle = `command() { [[ $2 != @(apt-get|pcs) ]] && builtin command "$@"; }; option[install]=yes
    dnf() { [[ $2 == repolist ]] && printf '%s\\n' 'ol9_UEKR7 Kernel' 'ol9_addons Addons'; }`;
  expect(simulatePair().call(`${ofOracle}; check_nodes`).output).toContain('--set-enabled ol9_addons');
});

it.each([
  ['ID=debian\nVERSION_ID="12"', 'debian 12'],
  ...listVariants(['VERSION_ID="13"\nID=debian', 'debian 13'], ['ID=debian', 'debian']),
  ['ID="rhel"\nVERSION_ID="9.4"', 'rhel 9.4'],
  ...listVariants(['', 'an unknown system']),
])('preflight names the same systems as untested as the report, and passes: %j', (release, system) => {
  const { world } = simulatePair();
  if (release) world.writeFile('os-release', release);
  world.editScript('migrate.sh', /\/etc\/os-release/, '$STUB_WORLD/os-release');
  const { status, output } = world.runScript('migrate.sh', ['--step', 'preflight']);
  expect(status, output).toBe(0);
  const warning = `Warning: lb2: this node has ${system}, but kp2pcm is tested only on ${testedSystems}.`;
  expect(output.includes(warning)).toBe(listUntestedSystems([system]).length > 0);
  expect(output.includes('tested only')).toBe(output.includes(warning));
});
