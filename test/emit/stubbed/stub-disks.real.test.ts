import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { parseCompanion } from '../../companion/companion-of.ts';
import { getFixturePlan } from '../../docs/fixture-plans.ts';
import { planNodes } from '../../memory-tree.ts';
import { requireTool } from '../../require-tool.ts';
import { renderVrrpPair } from '../../vrrp-instance.ts';
import { StubWorld } from '../worlds/stub-world.ts';

let world: StubWorld;
afterEach(() => world.remove());

const disk = (name: string, directory: string): string =>
  `${name}: { follows: VI_1, filesystem: { device: /dev/${name}, directory: "${directory}", type: ext4 } }`;
const unit = (name: string, more = ''): string =>
  `${name}: { follows: VI_1, agent: "systemd:${name}"${more} }`;

/** Installs the drop-ins for these services of kp2pcm.yaml. Returns each path, followed by the lines of that file. */
function installDropIns(...services: readonly string[]): string[] {
  const companion = parseCompanion(`fencing: none\nservices:\n  ${services.join('\n  ')}\n`);
  world = new StubWorld(planNodes(renderVrrpPair({}), { agents: 'standard', companion }).plan);
  const { output } = world.callScriptFunctions(
    'migrate.sh',
    `WORK_DIR=${world.folder} reachable_nodes=(lb1 lb2); install_file() { echo "$1"; cat; }
    keep_units_from_starting_without_disks`,
  );
  return output.split('\n');
}

it.each([
  ['a unit after a disk', [unit('smbd'), disk('a', '/data')], ['smbd.service /data']],
  ['a unit after two disks', [disk('a', '/a'), disk('b', '/b/5%/'), unit('smbd')], ['smbd.service /b/5%%']],
  ['no unit before a disk', [unit('iscsid', ', start: before'), disk('a', '/data')], []],
  ['no clone', [disk('a', '/data'), 'smbd: { clone: true, agent: "systemd:smbd" }'], []],
  ['nginx', [disk('a', '/data'), 'web: { follows: VI_1, nginx: {} }'], ['nginx.service /data']],
  ['no second nginx', [disk('a', '/data'), 'web: { follows: VI_1, nginx: { configuration: /b.conf } }'], []],
  [
    "the kernel's NFS server",
    [disk('a', '/data'), 'nfs: { follows: VI_1, nfs: { exports: [{ directory: /data/a, clients: "*" }] } }'],
    ['nfs-server.service /data'],
  ],
])('migrate.sh ties %s to the mount', (_, services, expected) => {
  const text = installDropIns(...services).join('\n');
  const found = text.matchAll(
    /^\/etc\/systemd\/system\/(\S+)\.d\/kp2pcm-disk\.conf$.*?MountPoint=\|(\S+)/gms,
  );
  expect([...found].map(([, name, directory]) => `${name} ${directory}`)).toEqual(expected);
  expect(text).not.toContain('line ');
});

it.skipIf(!requireTool('systemd-analyze')).each([
  ['starts a unit on the node with the disk', '/proc', ['cutover-begun'], 0],
  ['skips a unit on a standby', '/proc/sys/vm', ['cutover-begun'], 1],
  ['starts a unit without its disk during a rollback', '/proc/sys/vm', ['cutover-begun', 'holding-still'], 0],
  ['starts a unit without its disk if a rollback has left the drop-in', '/proc/sys/vm', [], 0],
])('systemd %s', (_, directory, stateFiles, status) => {
  const conditions = installDropIns(disk('a', directory), unit('smbd')).filter((line) =>
    line.startsWith('Condition'),
  );
  for (const file of stateFiles) world.writeFile(file, '');
  expect(spawnSync('systemd-analyze', ['condition', ...conditions]).status).toBe(status);
});

it.each([
  ['rollback.sh', 'remove_disk_guards'],
  ['migrate.sh', 'run_hook before_update'],
])('the %s of a plan without a disk removes the drop-ins of an earlier plan', (script, call) => {
  world = new StubWorld(planNodes(renderVrrpPair({}), { agents: 'standard' }).plan);
  world.editScript(script, /(?<=for file in )\/etc\/systemd\/system(?=\/\*)/, '$STUB_WORLD/units');
  world.editScript(script, /set -- "\$STUB_WORLD\/files\/\$STUB_NODE\$1"/, ':');
  const files = ['keepalived.service.d/kp2pcm-disk', 'smbd.service.d/kp2pcm-disk', 'smbd.service.d/other'];
  for (const file of files) world.writeFile(`units/${file}.conf`, '');
  world.callScriptFunctions(script, `reachable_nodes=(lb1); ${call}`);
  const exists = (file: string) => existsSync(join(world.folder, `units/${file}.conf`));
  expect(files.map(exists)).toEqual([false, false, true]);
});

it.each(['share_ganesha_state', 'share_ganesha_state_again'])(
  "%s shares the clients of the active nfs-ganesha, and gives all nodes that server's host name",
  (step) => {
    world = new StubWorld(getFixturePlan('companion/ganesha'));
    const { output } = world.callScriptFunctions(
      'migrate.sh',
      `reachable_nodes=(nfs1 nfs2) holders[vip-10.10.60.5]=nfs2
      collect_node_facts() { :; }
      run() { echo "$*"; }
      on_node() { echo "$1.example.com"; }
      ${step}`,
    );
    expect(output).toBe(
      'on_node nfs2 node_share_ganesha_clients\non_nodes nfs1 nfs2 node_record_ganesha_host_name nfs2.example.com\n',
    );
  },
);

describe('check.sh judges an nfs-ganesha', () => {
  it.each([
    ['that is ready for a move', 'nfs1', true, '/bin/bash', /^ok /],
    [
      'with a local list of clients',
      'nfs1',
      false,
      '/bin/bash',
      /^note .*run: pcs resource restart files\n$/s,
    ],
    ['with another host name', 'nfs2', true, '/bin/bash', /^note .*run: pcs resource restart files\n$/s],
    ['that is started without bash', 'nfs1', true, '/usr/bin/ganesha.nfsd', /^note .*Server_Scope/s],
  ])('%s', (_, name, isLinked, program, finding) => {
    world = new StubWorld(getFixturePlan('companion/ganesha'));
    world.editScript('check.sh', /\/var\/lib\/nfs(?=\/ganesha)|\/usr\/local\/lib\/kp2pcm/g, '$STUB_WORLD');
    world.writeFile('ganesha-clients.sh', '');
    mkdirSync(join(world.folder, 'shared'));
    if (isLinked) symlinkSync('shared', join(world.folder, 'ganesha'));
    world.writeFile('ganesha/host-name', 'nfs1\n');
    const { output } = world.callScriptFunctions(
      'check.sh',
      `reachable_nodes=(nfs1 nfs2) pacemaker['runs files']=nfs1
      on_node() { "\${@:2}"; }
      node_print_ganesha_host_name() { echo ${name}; }
      systemctl() { echo 'ExecStart={ path=${program} ; argv[]=${program} }'; }
      check_ganesha_state`,
    );
    expect(output).toMatch(finding);
  });
});
