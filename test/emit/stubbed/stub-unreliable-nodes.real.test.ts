import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { samplePlans } from '../sample-plans.ts';
import { buildHealthyCrmMonXml } from '../worlds/healthy-status.ts';
import { StubWorld } from '../worlds/stub-world.ts';

const worlds: StubWorld[] = [];
afterEach(() => {
  for (const world of worlds.splice(0)) world.remove();
});

const plan = samplePlans['pair'];
if (!plan) throw new Error('no sample plan');

/** Returns two simulated nodes. lb1 holds the VIPs, and either Keepalived or Pacemaker manages them. */
function simulateTwoNodes(manager: 'Keepalived' | 'Pacemaker' = 'Keepalived'): StubWorld {
  const world = new StubWorld(plan as NonNullable<typeof plan>);
  worlds.push(world);
  mkdirSync(join(world.folder, 'work'));
  if (manager === 'Keepalived') return world;
  world.setKeepalivedUnitState('inactive', 'disabled');
  world.writeFile('pacemaker.service', 'ActiveState=active\nUnitFileState=enabled\n');
  world.writeFile('primitives', '<primitive id="VI_1_ip1">\n<primitive id="VI_1_ip2">\n');
  world.writeFile('status', buildHealthyCrmMonXml(plan as NonNullable<typeof plan>, 'lb1'));
  return world;
}

const formatStubCall = (call: { node: string; program: string; words: readonly string[] }) =>
  `${call.node}: ${call.program} ${call.words.join(' ')}`;

describe('when the scripts run commands over ssh,', () => {
  it('a failure on one node is noticed, even if the other nodes finish later', () => {
    const tried = simulateTwoNodes().callScriptFunctions(
      'rollback.sh',
      `node_try() { if [[ $this_node == lb2 ]]; then return 3; fi; command sleep 0.3; }
cache_shell_functions_for_nodes
if said=$(on_nodes 'lb1 lb2 lb3 lb4' node_try | sort); then echo lost; else echo noticed; fi`,
    );
    expect(tried.output).toBe('noticed\n');
  });

  it('an unreachable node does not count as offline if Pacemaker gives no status', () => {
    const world = simulateTwoNodes('Pacemaker');
    world.writeFile('unreachable', 'lb2\n');
    world.writeFile('hook', 'if [[ $name == crm_mon ]]; then exit 102; fi\n');
    const { status, output } = world.runScript('rollback.sh', ['--yes', '--without', 'lb2']);
    expect(output).toMatch(/Pacemaker runs on lb1 but does not answer/);
    expect(status).toBe(1);
    expect(world.listChangingCommands()).toEqual([]);
  });

  it('a node runs no part of a command that has arrived truncated', () => {
    const world = simulateTwoNodes();
    const cut = 'cut() { head -c -9 | bash --norc -s; }; export -f cut';
    const { output } = world.callScriptFunctions(
      'rollback.sh',
      `${cut}\nthis_node=lb1 KP_SSH='eval cut #'\non_node lb2 ip addr del 192.0.2.10/32 dev lo || echo refused`,
    );
    expect(output).toMatch(/refused/);
    expect(world.listCalls('ip')).toEqual([]);
  });

  it('a dead connection times out, and no shared connection of root is reused', () => {
    // Check the options on the ssh command line, because they override those in any ssh configuration file.
    const { output } = simulateTwoNodes().callScriptFunctions('check.sh', 'echo "$ssh_options"');
    expect(output).toContain(' -o ControlPath=none ');
    expect(output).toMatch(/ -o ServerAliveInterval=5 -o ServerAliveCountMax=3$/m);
  });
});

it('the cutover resumes Keepalived if VRRP has just moved a group, and a second run pins the group to its new node', () => {
  const world = simulateTwoNodes();
  world.writeFile('maintenance-mode', 'true\n');
  world.writeFile('work/cutover-begun', '');
  world.writeFile('moved', 'lb2 192.0.2.50 eth0 24\nlb2 192.0.2.51 eth0 32\n');
  // Let the hook move the VIPs to lb2 by replacing the file `addresses` atomically. Both nodes run the hook in
  // parallel, and neither may read a half-written file.
  world.writeFile(
    'hook',
    `case "$name $*" in
      'systemctl kill --signal=SIGSTOP'*)
        cp "$STUB_WORLD/moved" "$STUB_WORLD/moved-$BASHPID" && mv "$STUB_WORLD/moved-$BASHPID" "$STUB_WORLD/addresses" ;;
      'systemctl kill --signal=SIGKILL'*) sed -i s/=active/=inactive/ "$STUB_WORLD/unit" ;;
    esac\n`,
  );
  const runCutoverStep = () =>
    world.runScript('migrate.sh', ['--step', 'cutover', '--yes', '--accept-moves']);
  expect(runCutoverStep().output).toContain('Keepalived still holds the VIPs. Run the script again.');
  const signals = world
    .listCalls('systemctl')
    .flatMap(({ words }) => (words[0] === 'kill' ? [words[1]] : []));
  expect(signals.sort()).toEqual([
    '--signal=SIGCONT',
    '--signal=SIGCONT',
    '--signal=SIGSTOP',
    '--signal=SIGSTOP',
  ]);
  expect(runCutoverStep().output).not.toContain('Run the script again.');
  const pins = world
    .listCalls('cibadmin')
    .filter(({ words }) => words.join(' ').includes("<rsc_location id='kp-"));
  expect(pins.map(({ words }) => / node='(\w+)'/.exec(words.join(' '))?.[1])).toEqual(['lb1', 'lb2']);
});

describe('rollback.sh', () => {
  it('first starts Keepalived where a group runs now, if the group has moved just before maintenance mode', () => {
    const world = simulateTwoNodes('Pacemaker');
    const moved = 'lb2 192.0.2.50 eth0 24\\nlb2 192.0.2.51 eth0 32\\n';
    world.writeFile(
      'hook',
      `if [[ "$name $*" == *'maintenance-mode --update true' ]]; then printf '${moved}' >"$STUB_WORLD/addresses"; fi\n`,
    );
    world.runScript('rollback.sh', ['--yes']);
    const lines = world.listCalls().map(formatStubCall);
    expect(lines).toContain('lb2: ip addr add 192.0.2.50/32 dev lo');
    expect(lines.filter((line) => line.startsWith('lb1: ip addr'))).toEqual([]);
    expect(lines.indexOf('lb2: systemctl start keepalived.service')).toBeLessThan(
      lines.indexOf('lb1: systemctl start keepalived.service'),
    );
  });

  it.each([
    ['its package is gone', 'unit', 'LoadState=not-found\n', /the unit keepalived\.service does not exist/],
    [
      'its configuration is broken',
      'keepalived-version',
      "There are 1 missing '}'s or extra '{'s\n",
      /complains about its configuration: There are 1 missing/,
    ],
  ])('changes nothing if Keepalived could not start because %s', (_, file, text, message) => {
    const world = simulateTwoNodes('Pacemaker');
    world.writeFile(file, text);
    // Run rollback.sh without --yes and without a terminal. It must find the problem before it asks for confirmation.
    const { status, output } = world.runScript('rollback.sh', []);
    expect(output).toMatch(message);
    expect(output).toMatch(/Nothing has been changed/);
    expect(output).not.toMatch(/terminal/);
    expect(status).toBe(1);
    expect(world.listChangingCommands()).toEqual([]);
  });

  it('does not expect keepalived.conf to mention a VIP that only an earlier plan had', () => {
    const world = simulateTwoNodes('Pacemaker');
    world.writeFile('work/places', 'lb1 192.0.2.73 eth0/24\n');
    const { output } = world.runScript('rollback.sh', []);
    expect(output).toContain('Add --yes');
    expect(output).not.toContain('192.0.2.73');
  });

  it('removes no VIP from a node where Keepalived runs, even if keepalived.conf does not seem to mention it', () => {
    const world = simulateTwoNodes();
    world.writeFile('planned.conf', '');
    const { status, output } = world.runScript('rollback.sh', ['--yes']);
    expect(output).toMatch(/Keepalived holds the VIPs/);
    expect(status).toBe(0);
    expect(world.listCalls('ip').filter(({ words }) => words.includes('del'))).toEqual([]);
  });

  it('refuses a cluster that runs another plan, and names the rollback.sh of that plan', () => {
    const world = simulateTwoNodes('Pacemaker');
    world.writeFile('work/serial', '7\n');
    world.writeFile('work/plan', '0123456789ab\n');
    world.writeFile('work/scripts/rollback.sh', '');
    const { status, output } = world.runScript('rollback.sh', ['--yes']);
    expect(output).toContain(
      `Run on lb1: KP_WORK_DIR=${world.folder}/work bash ${world.folder}/work/scripts/rollback.sh`,
    );
    expect(status).toBe(1);
    expect(world.listChangingCommands()).toEqual([]);
  });
});

/**
 * For each early kp2pcm release, the shell code with which its rollback.sh verifies the backup before it changes
 * anything.
 */
const backupChecksByRelease = {
  '0.1.0': `if ! (cd "$1/backup" && sha256sum --check --quiet SHA256SUMS); then exit 1; fi`,
  '0.2.0': `if [[ ! -s $1/backup/SHA256SUMS ]]; then echo 'no backup'; elif ! (cd "$1/backup" && sha256sum --check --quiet SHA256SUMS); then exit 1; fi`,
};

describe.each(Object.entries(backupChecksByRelease))('an archived rollback.sh of kp2pcm %s', (_, check) => {
  const old = '0123456789ab';
  const runOldBackupCheck = (world: StubWorld) =>
    spawnSync('bash', ['-c', check, 'rollback.sh', join(world.folder, old)], { encoding: 'utf8' });

  it('stops at its backup check and names the current script after an update, and works again after a rollback', () => {
    const world = simulateTwoNodes();
    world.writeFile(`${old}/backup/lb1/unit`, 'ActiveState=active\n');
    const folder = join(world.folder, old, 'backup');
    world.writeFile(
      `${old}/backup/SHA256SUMS`,
      execFileSync('sha256sum', ['lb1/unit'], { cwd: folder, encoding: 'utf8' }),
    );
    expect(runOldBackupCheck(world).status).toBe(0);
    const disableOldRollbackScript = (text: string) =>
      world.callScriptFunctions('migrate.sh', `node_disable_old_rollback_script "$STUB_WORLD/work" ${text}`)
        .status;
    expect(disableOldRollbackScript("'Run bash /var/lib/kp2pcm/cluster/scripts/rollback.sh'")).toBe(0);
    const refused = runOldBackupCheck(world);
    expect(refused.status).toBe(1);
    expect(refused.stdout + refused.stderr).toContain('Run bash /var/lib/kp2pcm/cluster/scripts/rollback.sh');
    expect(disableOldRollbackScript('')).toBe(0);
    expect(runOldBackupCheck(world).status).toBe(0);
  });
});

describe('a keepalived.service that another systemd unit pulls in', () => {
  it('stops the migration, and is found by check.sh', () => {
    const world = simulateTwoNodes();
    world.writeFile('unit', `${world.readFile('unit')}WantedBy=multi-user.target haproxy.service\n`);
    const { status, output } = world.runScript('migrate.sh', ['--step', 'preflight']);
    expect(output).toMatch(/lb1: systemd starts keepalived\.service with haproxy\.service too/);
    expect(status).toBe(1);
    world.writeFile(
      'unit',
      (world.readFile('unit') ?? '').replace('=active', '=inactive').replace('=enabled', '=disabled'),
    );
    world.writeFile('status', buildHealthyCrmMonXml(plan, 'lb1'));
    expect(world.runScript('check.sh', []).output).toMatch(
      /NOT OK {2}Keepalived would start on lb2 with haproxy/,
    );
  });
});

describe('when migrate.sh synchronises the state files of the nodes,', () => {
  it('it finds the newest by their number, not by their modification time', () => {
    const world = simulateTwoNodes();
    world.writeFile('lb2/cluster/serial', '10\n');
    world.writeFile('lb2/cluster/plan', 'newest\n');
    world.writeFile('lb1/cluster/serial', '9\n');
    world.writeFile('lb1/cluster/plan', 'older\n');
    const tomorrow = new Date(Date.now() + 86_400_000);
    for (const name of ['serial', 'plan'])
      utimesSync(join(world.folder, 'lb1/cluster', name), tomorrow, tomorrow);
    const { output } = world.callScriptFunctions(
      'migrate.sh',
      `eval "there_$(declare -f node_list_state_directories)"
node_list_state_directories() { there_node_list_state_directories "$STUB_WORLD/$STUB_NODE/cluster"; }
this_node=lb1 reachable_nodes=(lb1 lb2)
find_newest_state_files
echo "\${newest[node]} \${newest[plan]}"`,
    );
    expect(output).toBe('lb2 newest\n');
  });

  it('a node keeps its old files if the new ones arrive truncated', () => {
    const world = simulateTwoNodes();
    world.writeFile('copies/lb2/backup/unit', 'old\n');
    world.writeFile('new/backup/unit', 'new\n'.repeat(9999));
    const { output } = world.callScriptFunctions(
      'migrate.sh',
      `this_node=lb1
node_archive_state_files "$STUB_WORLD/new" backup | head -c 5000 |
  exec_on_node_with_stdin /dev/stdin lb2 node_extract_state_files any backup 2>/dev/null || echo refused`,
    );
    expect(output).toBe('refused\n');
    expect(world.readFile('copies/lb2/backup/unit')).toBe('old\n');
  });
});

it('the scripts ignore what .bashrc prints on another node', () => {
  const { output } = simulateTwoNodes().callScriptFunctions(
    'rollback.sh',
    `greet() { echo 'Welcome to lb2'; stand_in ssh "$@"; }\nthis_node=lb1 KP_SSH=greet\non_node lb2 echo answer`,
  );
  expect(output).toBe('answer\n');
});

it('if ssh logs in as a user with sudo, a remote command runs as root and gets its standard input', () => {
  const { output } = simulateTwoNodes().callScriptFunctions(
    'rollback.sh',
    `sudo=$STUB_WORLD/bin/sudo
printf '#!/bin/sh\nexport STUB_USER=0\nshift\nexec "$@"\n' >"$sudo"
chmod +x "$sudo"
this_node=lb1 KP_SSH='eval STUB_USER=1000 bash --norc -s #'
exec_on_node_with_stdin <(echo input) lb2 eval 'echo "user $STUB_USER"; cat'`,
  );
  expect(output).toBe('user 0\ninput\n');
});

it('a CIB that Pacemaker refuses and prints reaches neither the output nor the log, because it may hold passwords', () => {
  const world = simulateTwoNodes();
  const { output } = world.callScriptFunctions(
    'migrate.sh',
    `log_file=$STUB_WORLD/log
refuse() { printf '%s\\n' '<cib>' '  12   <nvpair value="s3cr3t"/>' '3 <nvpair value="s3cr3t"/>' 'It is refused.'; false; }
run refuse`,
  );
  expect(output).toBe('+ refuse\nThis command has failed: refuse\nIt is refused.\n');
  expect(world.readFile('log')).not.toContain('s3cr3t');
});

it('migrate.sh sets a password for hacluster, the account of the cluster, only if it has none', () => {
  const { output } = simulateTwoNodes().callScriptFunctions(
    'migrate.sh',
    `chpasswd() { read -r line; echo "$hash $line"; }
getent() { echo "hacluster:$hash:19000::::::"; }
for hash in '$y$j9T$salt$text' '*' '!' '!!'; do node_set_hacluster_password <<<hacluster:new; done`,
  );
  expect(output).toBe('* hacluster:new\n! hacluster:new\n!! hacluster:new\n');
});

it('migrate.sh continues after a SIGHUP once the administrator has confirmed', () => {
  const world = simulateTwoNodes();
  world.writeFile(
    'hook',
    'if [[ "$name $*" == "systemctl enable --now pcsd.service" ]]; then kill -HUP $$; fi\n',
  );
  const { status, output } = world.runScript('migrate.sh', ['--step', 'prepare,configure', '--yes']);
  expect(output).toMatch(/== configure[\s\S]*Done\./);
  expect(status).toBe(0);
});

it.each([
  ['2.1.5', 'Warnings found during check: config may not be valid', 0],
  ['3.0.0', 'crm_verify: Errors found during check: config not valid (with warnings)', 0],
  ['3.0.2', 'Configuration may need attention', 0],
  ['2.1.5', 'Errors found during check: config not valid', 1],
  ['3.0.2', 'Configuration invalid', 1],
])('migrate.sh tells warnings from errors when crm_verify %s prints "%s"', (_, verifyOutput, expected) => {
  const { output } = simulateTwoNodes().callScriptFunctions(
    'migrate.sh',
    `crm_verify() { printf '%s\\n' 'error: something' '${verifyOutput}'; return 78; }
if is_cib_valid --live-check; then echo 0; else echo 1; fi`,
  );
  expect(output).toBe(`${expected}\n`);
});
