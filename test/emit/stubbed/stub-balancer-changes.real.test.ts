import { existsSync, readFileSync } from 'node:fs';
import { afterEach, describe, expect, it } from 'vitest';
import { planNodes } from '../../memory-tree.ts';
import { StubWorld } from '../worlds/stub-world.ts';

// With a script of the user, preflight also tries the commands of the checks.
const text = readFileSync(
  new URL('../../../fixtures/lvs/director-pair/dir1.conf', import.meta.url),
  'utf8',
).replace('priority 150', 'priority 150\nnotify_master /bin/true');
const { plan } = planNodes({ dir1: text, dir2: text.replace('priority 150', 'priority 100') });
const checker = 'keepalived-checker.service';
const worlds = [];

afterEach(() => {
  for (const world of worlds.splice(0)) world.remove();
});

function simulateDirectors() {
  const world = new StubWorld(plan);
  worlds.push(world);
  return world;
}

const reachAll = 'this_node=dir1 reachable_nodes=("${nodes[@]}")';

it.each([
  ['yes', ['dir1', 'dir2']],
  ['no', []],
])('with changing=%s, the prepare step reloads the health checker on %j', (changing, nodes) => {
  const world = simulateDirectors();
  world.callScriptFunctions('migrate.sh', `${reachAll} changing=${changing}\nreload_real_server_checkers`);
  const reloads = world
    .listCalls('systemctl')
    .filter(({ words }) => words.join(' ') === `reload-or-restart ${checker}`);
  expect(reloads.map(({ node }) => node).sort()).toEqual(nodes);
});

/** Defines a systemctl whose checker is enabled and never runs. */
const endingChecker = `systemctl() {
    echo "$*" >>"$STUB_WORLD/systemctl-$on"
    case $1 in is-active) return 3 ;; show) echo MainPID=0 ;; esac
  }
  sleep() { :; }
  on_node() { on=$1 "\${@:2}"; }
  on_nodes() { on_node dir2 "\${@:2}"; }
  node_start_lvs_without_failed_servers() { "$@"; }`;

it('an update leaves the active node alone if the stopped checker of the other node cannot start', () => {
  const world = simulateDirectors();
  const { status, output } = world.callScriptFunctions(
    'migrate.sh',
    `${reachAll} changing=yes holders=([vip]=dir1)\n${endingChecker}\nreload_real_server_checkers`,
  );
  expect(output).toContain(`${checker} on dir2 has ended at its reload`);
  expect(status).toBe(1);
  expect(readFileSync(`${world.folder}/systemctl-dir2`, 'utf8')).toContain('reload-or-restart');
  expect(existsSync(`${world.folder}/systemctl-dir1`)).toBe(false);
});

it.each([
  'Cannot change IPVS nftables table name at a reload - please restart keepalived',
  'New config failed validation, see /dev/null for details',
])('an update stops at the standby if its checker logs: %s', (line) => {
  const { status, output } = simulateDirectors().callScriptFunctions(
    'migrate.sh',
    `${reachAll} changing=yes holders=([vip]=dir1)
    systemctl() { :; }; sleep() { :; }; journalctl() { echo '${line}'; }; on_node() { "\${@:2}"; }
    reload_real_server_checkers`,
  );
  expect(output).toContain(`${line}\n!! ${checker} on dir2 has refused the reload`);
  expect(status).toBe(1);
});

it.each([
  ['echo it differs', /^NOT OK +On dir1, it differs\. Run on dir1: pcs node standby /],
  ['test -e "$STUB_WORLD/seen" || echo it differs; : >"$STUB_WORLD/seen"', /^ok +dir1 has its real servers/],
  ['echo >>"$STUB_WORLD/looks"; wc -l <"$STUB_WORLD/looks"', /^$/],
  ['false', /^$/],
])('check.sh judges a comparison of the real servers that runs: %s', (comparison, finding) => {
  const { output } = simulateDirectors().callScriptFunctions(
    'check.sh',
    `${reachAll}; on_node() { ${comparison}; }; verify_real_servers`,
  );
  expect(output).toMatch(finding);
});

it('the cutover stops if the checker ends after its start', () => {
  const { status, output } = simulateDirectors().callScriptFunctions(
    'migrate.sh',
    `${reachAll}\n${endingChecker}\nstart_real_server_checkers`,
  );
  expect(output).toContain(`${checker} does not keep running`);
  expect(status).toBe(1);
});

it.each([
  ['on_node() { :; }', /^$/],
  ['on_node() { [[ $1 == dir1 ]]; }', /^!! \S+ needs \/usr\/sbin\/keepalived, which dir2 lacks\./],
  [
    'on_node() { :; }; KEEPALIVED_UNIT=lb.service',
    /^!! .* Replace its default name with lb.service everywhere/,
  ],
])('with %s, preflight judges what the checker needs', (setUp, finding) => {
  const { output } = simulateDirectors().callScriptFunctions(
    'migrate.sh',
    `${reachAll}\n${setUp}\ncheck_needs_of_real_server_checkers`,
  );
  expect(output).toMatch(finding);
});

it('preflight does not take the test of the health checker for a check that needs Keepalived', () => {
  const world = simulateDirectors();
  for (const node of ['dir1', 'dir2']) world.writeFile(`etc/${node}/keepalived.conf`, text);
  expect(world.runScript('migrate.sh', ['--step', 'preflight']).output).not.toContain(
    'check-keepalived-checker',
  );
});

it.each([
  ['-A -t 192.0.2.90:80 -s rr', /^ok +dir1 has its virtual servers$/m],
  [
    '-A -t 192.0.2.90:8080 -s rr',
    /^NOT OK +dir1 has VIPs, but its kernel lacks the virtual servers 192.0.2.90:80\./m,
  ],
  ['', /^NOT OK +dir1 has VIPs, but its kernel lacks all virtual servers\./m],
])('check.sh judges the IPVS table %j of the active node', (table, finding) => {
  const { output } = simulateDirectors().callScriptFunctions(
    'check.sh',
    `${reachAll} holders=([vip]=dir1)
    ipvsadm() { echo '${table}'; }; export -f ipvsadm
    verify_virtual_servers_of_active_nodes`,
  );
  expect(output).toMatch(finding);
  expect(output).not.toContain('dir2');
});

describe('before it replaces keepalived-checker.conf, migrate.sh', () => {
  const [earlier, edited, next] = ['first\nsecond', 'first\npassword Example-Pass', 'first\nthird'];

  function replaceFile(onNode, setUp = '') {
    const world = simulateDirectors();
    world.writeFile('keepalived-checker.conf', `${onNode}\n`);
    world.writeFile('earlier.sh', `install_file x <<'KP2PCM_END_OF_FILE'\n${earlier}\nKP2PCM_END_OF_FILE\n`);
    return world.callScriptFunctions(
      'migrate.sh',
      `${reachAll} file=$STUB_WORLD/keepalived-checker.conf
      install -D "$STUB_WORLD/earlier.sh" "$WORK_DIR/scripts/migrate.sh"
      install_plan_files() { install_file "$file" 600 dir1 <<<'${next}'; }
      ${setUp}
      option[step]=prepare; stop_at_edited_files`,
    );
  }

  it('stops at an edit, and shows the difference without a password', () => {
    const { status, output } = replaceFile(edited);
    expect(output).toMatch(/on dir1 has been edited.*\n +-password \(hidden\)\n +\+third\n/s);
    expect(output).not.toContain('Example-Pass');
    expect(status).toBe(1);
  });

  it('stops if only the end of the file has been deleted', () => {
    expect(replaceFile('first').status).toBe(1);
  });

  it.each([
    ['the stored script has installed it', earlier, ''],
    ['the node has recorded its checksum', edited, 'sha256sum "$file" >"$WORK_DIR/installed-files"'],
    ['the edit equals the new file', next, ''],
    ['the user accepts the loss', edited, 'option[accept-differences]=yes'],
  ])('continues if %s', (_, onNode, setUp) => {
    const { status, output } = replaceFile(onNode, setUp);
    expect(status, output).toBe(0);
  });
});

it.each([
  ['true', false],
  ['false', true],
])('if is_file_edited is %s, the rollback deletes keepalived-checker.conf: %s', (isEdited, isDeleted) => {
  const { output } = simulateDirectors().callScriptFunctions(
    'rollback.sh',
    `${reachAll}; is_file_edited() { ${isEdited}; }; run() { echo "+ $*"; }; stop_real_server_checks`,
  );
  expect(/node_remove_real_server_checker .*keepalived-checker\.conf/.test(output)).toBe(isDeleted);
  expect(output.includes('has been edited, and is kept')).toBe(!isDeleted);
});

it.each([
  ['', ['dir1', 'dir2']],
  ['dir1', ['dir2']],
  ['dir1 dir2', []],
])('an update with the load balancers %j removes the health checker of %j', (balancers, nodes) => {
  const { output } = simulateDirectors().callScriptFunctions(
    'migrate.sh',
    `plan[balancers]='${balancers}'; on_node() { :; }; run() { echo "+ $*"; }
    changing=yes; remove_checkers_of_earlier_plan`,
  );
  expect(output.match(/\S+(?= loses all)/g) ?? []).toEqual(nodes);
  expect([...output.matchAll(/on_node (\S+) systemctl disable --now/g)].map(([, node]) => node)).toEqual(
    nodes,
  );
});

it('an update shows the servers and weights that it changes, and no line with a password', () => {
  const world = simulateDirectors();
  const writeServer = (address, weight) =>
    `real_server ${address} 80 {\n  weight ${weight}\n  MISC_CHECK {\n misc_path "try --password=Pass${weight}"\n}\n}\n`;
  const writeFile = (servers) => `virtual_server 192.0.2.90 80 {\n${servers}}\n`;
  world.writeFile(
    'keepalived-checker.conf',
    writeFile(writeServer('10.0.0.1', 1) + writeServer('10.0.0.2', 1)),
  );
  world.writeFile('new.conf', writeFile(writeServer('10.0.0.1', 0)));
  const { output } = world.callScriptFunctions(
    'migrate.sh',
    `${reachAll} changing=yes
    install_plan_files() { install_file "$STUB_WORLD/keepalived-checker.conf" 600 dir1 <"$STUB_WORLD/new.conf"; }
    preview_real_server_changes`,
  );
  expect(output.replaceAll('virtual_server 192.0.2.90 80, real_server ', '').match(/\S.*/g)).toEqual([
    'dir1 loses: 10.0.0.1 80, weight 1',
    'dir1 loses: 10.0.0.2 80',
    'dir1 loses: 10.0.0.2 80, weight 1',
    'dir1 gets: 10.0.0.1 80, weight 0',
  ]);
});

it('an interrupted handover disables the health checker where it enables Keepalived again', () => {
  const { output } = simulateDirectors().callScriptFunctions(
    'migrate.sh',
    `${reachAll} holders=([vip]=dir1)
    find_reachable_nodes() { :; }; collect_node_facts() { :; }; runs_keepalived() { false; }
    on_node() { :; }; run() { echo "+ $*"; }
    enable_keepalived_where_safe >/dev/null`,
  );
  expect(output.match(/^\+ .*/gm)).toEqual([
    `+ on_node dir1 systemctl disable ${checker}`,
    '+ on_node dir1 node_enable_keepalived keepalived.service',
  ]);
});
