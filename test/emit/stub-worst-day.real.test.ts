import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { healthy } from './healthy-status.ts';
import { samplePlans } from './sample-plans.ts';
import { StubWorld } from './stub-world.ts';

const worlds: StubWorld[] = [];
afterEach(() => {
  for (const world of worlds.splice(0)) world.remove();
});

const plan = samplePlans['pair'];
if (!plan) throw new Error('no sample plan');

/** Returns two simulated nodes. lb1 holds the VIPs, and either Keepalived or Pacemaker manages them. */
function pair(manager: 'Keepalived' | 'Pacemaker' = 'Keepalived'): StubWorld {
  const world = new StubWorld(plan as NonNullable<typeof plan>);
  worlds.push(world);
  mkdirSync(join(world.folder, 'work'));
  if (manager === 'Keepalived') return world;
  world.layUnit('inactive', 'disabled');
  world.lay('pacemaker.service', 'ActiveState=active\nUnitFileState=enabled\n');
  world.lay('primitives', '<primitive id="VI_1_ip1">\n<primitive id="VI_1_ip2">\n');
  world.lay('status', healthy(plan as NonNullable<typeof plan>, 'lb1'));
  return world;
}

const lineOf = (call: { node: string; program: string; words: readonly string[] }) =>
  `${call.node}: ${call.program} ${call.words.join(' ')}`;

describe('a node that fails', () => {
  it('is noticed, although others take longer', () => {
    const tried = pair().call(
      'rollback.sh',
      `node_try() { if [[ $this_node == lb2 ]]; then return 3; fi; command sleep 0.3; }
collect_node_functions
if said=$(on_nodes 'lb1 lb2 lb3 lb4' node_try | sort); then echo lost; else echo noticed; fi`,
    );
    expect(tried.output).toBe('noticed\n');
  });

  it('does not count as offline because Pacemaker does not answer', () => {
    const world = pair('Pacemaker');
    world.lay('unreachable', 'lb2\n');
    world.lay('hook', 'if [[ $name == crm_mon ]]; then exit 102; fi\n');
    const { status, output } = world.run('rollback.sh', ['--yes', '--without', 'lb2']);
    expect(output).toMatch(/Pacemaker runs on lb1 but does not answer/);
    expect(status).toBe(1);
    expect(world.changes()).toEqual([]);
  });

  it('runs nothing of what has not arrived whole', () => {
    const world = pair();
    const cut = 'cut() { head -c -9 | bash --norc -s; }; export -f cut';
    const { output } = world.call(
      'rollback.sh',
      `${cut}\nthis_node=lb1 KP_SSH='eval cut #'\non_node lb2 ip addr del 192.0.2.10/32 dev lo || echo refused`,
    );
    expect(output).toMatch(/refused/);
    expect(world.calls('ip')).toEqual([]);
  });

  it('is given up in time, whatever connections root shares', () => {
    // Check the options on the ssh command line, because they override those in any ssh configuration file.
    const { output } = pair().call('check.sh', 'echo "$ssh_options"');
    expect(output).toContain(' -o ControlPath=none ');
    expect(output).toMatch(/ -o ServerAliveInterval=5 -o ServerAliveCountMax=3$/m);
  });
});

it('the cutover lets Keepalived go on if VRRP has moved a group, and then keeps the group there', () => {
  const world = pair();
  world.lay('maintenance-mode', 'true\n');
  world.lay('work/cutover-begun', '');
  world.lay('moved', 'lb2 192.0.2.50 eth0 24\nlb2 192.0.2.51 eth0 32\n');
  // Let the hook move the VIPs to lb2 by replacing the file `addresses` atomically. Both nodes run the hook in
  // parallel, and neither may read a half-written file.
  world.lay(
    'hook',
    `case "$name $*" in
      'systemctl kill --signal=SIGSTOP'*)
        cp "$STUB_WORLD/moved" "$STUB_WORLD/moved-$BASHPID" && mv "$STUB_WORLD/moved-$BASHPID" "$STUB_WORLD/addresses" ;;
      'systemctl kill --signal=SIGKILL'*) sed -i s/=active/=inactive/ "$STUB_WORLD/unit" ;;
    esac\n`,
  );
  const cutover = () => world.run('migrate.sh', ['--step', 'cutover', '--yes', '--accept-moves']);
  expect(cutover().output).toContain('Keepalived still holds the VIPs. Run the script again.');
  const signals = world.calls('systemctl').flatMap(({ words }) => (words[0] === 'kill' ? [words[1]] : []));
  expect(signals.sort()).toEqual([
    '--signal=SIGCONT',
    '--signal=SIGCONT',
    '--signal=SIGSTOP',
    '--signal=SIGSTOP',
  ]);
  expect(cutover().output).not.toContain('Run the script again.');
  const pins = world
    .calls('cibadmin')
    .filter(({ words }) => words.join(' ').includes("<rsc_location id='kp-"));
  expect(pins.map(({ words }) => / node='(\w+)'/.exec(words.join(' '))?.[1])).toEqual(['lb1', 'lb2']);
});

describe('rollback.sh on the worst day', () => {
  it('starts Keepalived where a group is that moves until maintenance mode is there', () => {
    const world = pair('Pacemaker');
    const moved = 'lb2 192.0.2.50 eth0 24\\nlb2 192.0.2.51 eth0 32\\n';
    world.lay(
      'hook',
      `if [[ "$name $*" == *'maintenance-mode --update true' ]]; then printf '${moved}' >"$STUB_WORLD/addresses"; fi\n`,
    );
    world.run('rollback.sh', ['--yes']);
    const lines = world.calls().map(lineOf);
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
  ])('takes no address that Keepalived could not have: %s', (_, file, text, message) => {
    const world = pair('Pacemaker');
    world.lay(file, text);
    // Run rollback.sh without --yes and without a terminal. It must find the problem before it asks for confirmation.
    const { status, output } = world.run('rollback.sh', []);
    expect(output).toMatch(message);
    expect(output).toMatch(/Nothing has been changed/);
    expect(output).not.toMatch(/terminal/);
    expect(status).toBe(1);
    expect(world.changes()).toEqual([]);
  });

  it('removes nothing where Keepalived runs, however its files write the addresses', () => {
    const world = pair();
    const { status, output } = world.run('rollback.sh', ['--yes']);
    expect(output).toMatch(/configuration does not mention 192\.0\.2\.50 192\.0\.2\.51/);
    expect(output).toMatch(/Keepalived holds the VIPs/);
    expect(status).toBe(0);
    expect(world.calls('ip').filter(({ words }) => words.includes('del'))).toEqual([]);
  });

  it('of another plan than the cluster has refuses, and names the script that undoes it', () => {
    const world = pair('Pacemaker');
    world.lay('work/serial', '7\n');
    world.lay('work/plan', '0123456789ab\n');
    world.lay('work/scripts/rollback.sh', '');
    const { status, output } = world.run('rollback.sh', ['--yes']);
    expect(output).toContain(
      `Run on lb1: KP_WORK_DIR=${world.folder}/work bash ${world.folder}/work/scripts/rollback.sh`,
    );
    expect(status).toBe(1);
    expect(world.changes()).toEqual([]);
  });
});

/**
 * For each early kp2pcm release, the shell code with which its rollback.sh verifies the backup before it changes
 * anything.
 */
const earlierChecks = {
  '0.1.0': `if ! (cd "$1/backup" && sha256sum --check --quiet SHA256SUMS); then exit 1; fi`,
  '0.2.0': `if [[ ! -s $1/backup/SHA256SUMS ]]; then echo 'no backup'; elif ! (cd "$1/backup" && sha256sum --check --quiet SHA256SUMS); then exit 1; fi`,
};

describe.each(Object.entries(earlierChecks))('an archived rollback.sh of %s', (_, check) => {
  const old = '0123456789ab';
  const begin = (world: StubWorld) =>
    spawnSync('bash', ['-c', check, 'rollback.sh', join(world.folder, old)], { encoding: 'utf8' });

  it('stops at its backup once another plan is there, reads what to run instead, and is as before after a rollback', () => {
    const world = pair();
    world.lay(`${old}/backup/lb1/unit`, 'ActiveState=active\n');
    const folder = join(world.folder, old, 'backup');
    world.lay(
      `${old}/backup/SHA256SUMS`,
      execFileSync('sha256sum', ['lb1/unit'], { cwd: folder, encoding: 'utf8' }),
    );
    expect(begin(world).status).toBe(0);
    const end = (text: string) =>
      world.call('migrate.sh', `node_disable_old_rollback_script "$STUB_WORLD/work" ${text}`).status;
    expect(end("'Run bash /var/lib/kp2pcm/cluster/scripts/rollback.sh'")).toBe(0);
    const refused = begin(world);
    expect(refused.status).toBe(1);
    expect(refused.stdout + refused.stderr).toContain('Run bash /var/lib/kp2pcm/cluster/scripts/rollback.sh');
    expect(end('')).toBe(0);
    expect(begin(world).status).toBe(0);
  });
});

describe('a Keepalived that another unit starts', () => {
  it('stops the migration, and is found by check.sh', () => {
    const world = pair();
    world.lay('unit', `${world.read('unit')}WantedBy=multi-user.target haproxy.service\n`);
    const { status, output } = world.run('migrate.sh', ['--step', 'preflight']);
    expect(output).toMatch(/lb1: systemd starts keepalived\.service with haproxy\.service too/);
    expect(status).toBe(1);
    world.lay(
      'unit',
      (world.read('unit') ?? '').replace('=active', '=inactive').replace('=enabled', '=disabled'),
    );
    expect(world.run('check.sh', []).output).toMatch(/NOT OK {2}Keepalived would start on lb2 with haproxy/);
  });
});

describe('the notes of the nodes', () => {
  it('are the newest by their number, whatever the clocks of the nodes say', () => {
    const world = pair();
    world.lay('lb2/cluster/serial', '10\n');
    world.lay('lb2/cluster/plan', 'newest\n');
    world.lay('lb1/cluster/serial', '9\n');
    world.lay('lb1/cluster/plan', 'older\n');
    const tomorrow = new Date(Date.now() + 86_400_000);
    for (const name of ['serial', 'plan'])
      utimesSync(join(world.folder, 'lb1/cluster', name), tomorrow, tomorrow);
    const { output } = world.call(
      'migrate.sh',
      `eval "there_$(declare -f node_list_state_file_copies)"
node_list_state_file_copies() { there_node_list_state_file_copies "$STUB_WORLD/$STUB_NODE/cluster"; }
this_node=lb1 reachable_nodes=(lb1 lb2)
find_newest_state_files
echo "\${newest[node]} \${newest[plan]}"`,
    );
    expect(output).toBe('lb2 newest\n');
  });

  it('stay as they are on a node that does not get the new ones whole', () => {
    const world = pair();
    world.lay('copies/lb2/backup/unit', 'old\n');
    world.lay('new/backup/unit', 'new\n'.repeat(9999));
    const { output } = world.call(
      'migrate.sh',
      `this_node=lb1
node_archive_state_files "$STUB_WORLD/new" backup | head -c 5000 |
  on_node_with_input /dev/stdin lb2 node_extract_state_files any backup 2>/dev/null || echo refused`,
    );
    expect(output).toBe('refused\n');
    expect(world.read('copies/lb2/backup/unit')).toBe('old\n');
  });
});

it('what a .bashrc says on another node is not taken for an answer', () => {
  const { output } = pair().call(
    'rollback.sh',
    `greet() { echo 'Welcome to lb2'; stand_in ssh "$@"; }\nthis_node=lb1 KP_SSH=greet\non_node lb2 echo answer`,
  );
  expect(output).toBe('answer\n');
});

it('where the connection is of a user with sudo, root runs the command and reads its input', () => {
  const { output } = pair().call(
    'rollback.sh',
    `sudo=$STUB_WORLD/bin/sudo
printf '#!/bin/sh\nexport STUB_USER=0\nshift\nexec "$@"\n' >"$sudo"
chmod +x "$sudo"
this_node=lb1 KP_SSH='eval STUB_USER=1000 bash --norc -s #'
on_node_with_input <(echo input) lb2 eval 'echo "user $STUB_USER"; cat'`,
  );
  expect(output).toBe('user 0\ninput\n');
});

it('a configuration that Pacemaker refuses and prints, with the numbers of its lines, is not in the log', () => {
  const world = pair();
  const { output } = world.call(
    'migrate.sh',
    `log_file=$STUB_WORLD/log
refuse() { printf '%s\\n' '<cib>' '  12   <nvpair value="s3cr3t"/>' '3 <nvpair value="s3cr3t"/>' 'It is refused.'; }
run refuse`,
  );
  expect(output).toBe('+ refuse\nIt is refused.\n');
  expect(world.read('log')).not.toContain('s3cr3t');
});

it('the account of the cluster gets a password only where it has none', () => {
  const { output } = pair().call(
    'migrate.sh',
    `chpasswd() { read -r line; echo "$hash $line"; }
getent() { echo "hacluster:$hash:19000::::::"; }
for hash in '$y$j9T$salt$text' '*' '!' '!!'; do node_set_password <<<hacluster:new; done`,
  );
  expect(output).toBe('* hacluster:new\n! hacluster:new\n!! hacluster:new\n');
});

it('a lost terminal does not stop what has been confirmed', () => {
  const world = pair();
  world.lay('hook', 'if [[ "$name $*" == "systemctl enable --now pcsd.service" ]]; then kill -HUP $$; fi\n');
  const { status, output } = world.run('migrate.sh', ['--step', 'prepare,configure', '--yes']);
  expect(output).toMatch(/== configure[\s\S]*Done\./);
  expect(status).toBe(0);
});

it.each([
  ['2.1.5', 'Warnings found during check: config may not be valid', 0],
  ['3.0.0', 'crm_verify: Errors found during check: config not valid (with warnings)', 0],
  ['3.0.2', 'Configuration may need attention', 0],
  ['2.1.5', 'Errors found during check: config not valid', 1],
  ['3.0.2', 'Configuration invalid', 1],
])('what Pacemaker %s says of a configuration is understood: %s', (_, said, expected) => {
  const { output } = pair().call(
    'migrate.sh',
    `crm_verify() { printf '%s\\n' 'error: something' '${said}'; return 78; }
if is_cib_valid --live-check; then echo 0; else echo 1; fi`,
  );
  expect(output).toBe(`${expected}\n`);
});
