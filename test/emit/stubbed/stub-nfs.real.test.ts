import { spawn, spawnSync } from 'node:child_process';
import { copyFileSync, mkdirSync, readlinkSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { getFixturePlan } from '../../docs/fixture-plans.ts';
import { requireTool } from '../../require-tool.ts';
import { StubWorld } from '../worlds/stub-world.ts';

const plan = getFixturePlan('companion/nfs-three-nodes');
const liveExport = '/data/share  192.0.2.0/24(sync,wdelay,hide,fsid=1,sec=sys,rw)\n';

/**
 * Stubs for the programs that the scripts' NFS functions call. The `findmnt` stub reads the file `disk`, which has a
 * line `NODE DIRECTORY` for each mount of the shared disk.
 */
const nfsStubs = `
findmnt() {
  if [[ $1 == --fstab ]]; then grep -s . "$STUB_WORLD/fstab-options"; return; fi
  grep "^$STUB_NODE " "$STUB_WORLD/disk" | cut -d' ' -f2 | grep .
}
killall() { :; }
umount() { [[ ! -e $STUB_WORLD/busy ]] && rm "$1" && mkdir "$1"; }
exportfs() { answer exports; }
pgrep() { [[ $* == *rpc.statd ]] && grep . "$STUB_WORLD/statd"; }
systemctl() { [[ $1 != is-active || ! -e $STUB_WORLD/server-stopped ]] || return 3; stand_in systemctl "$@"; }`;

let world: StubWorld;

beforeEach(() => {
  world = new StubWorld(plan);
  // Edit the scripts so that they use files in the test's directory, not the system files of this machine.
  for (const script of ['migrate.sh', 'rollback.sh', 'check.sh']) {
    world.editScript(
      script,
      /(?<=[ >="])(?:\/etc\/hosts|\/var\/lib\/nfs)(?![\w.-])/g,
      '$STUB_WORLD/$STUB_NODE$&',
    );
    world.editScript(
      script,
      /(?<=node_(?:disable|restore)_nfs_server\(\) \{).*/g,
      ' set -- "${@:1:$#-1}" "${*: -1}-$this_node"',
    );
    world.editScript(script, /(?<=== \/dev\/\* && ! -e )/, '$STUB_WORLD/$this_node');
    world.editScript(script, /=\/data\b/g, `=${world.folder}/data`);
    world.editScript(script, /\/run\/resource-agents(?=\})/g, '$STUB_WORLD/states');
  }
  for (const node of ['node1', 'node2', 'node3']) {
    world.writeFile(`${node}/dev/sdb1`, '');
    world.writeFile(`${node}/etc/hosts`, '127.0.0.1 localhost');
    world.writeFile(`${node}/var/lib/nfs/sm/client`, '');
  }
  mkdirSync(join(world.folder, 'data/share'), { recursive: true });
  world.writeFile('disk', `node1 ${world.folder}/data\n`);
  world.writeFile('mounts', `node1 ${world.folder}/data\n`);
  world.writeFile('exports', world.folder + liveExport);
  world.writeFile('statd', '4242\n');
});
afterEach(() => world.remove());

/** Runs shell commands that call functions of a generated script, with node1 as the active NFS server. */
function callScriptOnActiveNode(script: string, commands: string) {
  const state = `cache_shell_functions_for_nodes; find_this_node; find_reachable_nodes; collect_node_facts; changing=no
    pacemaker+=(['runs nfs-fs']=node1 ['runs nfs-server']=node1)`;
  return world.callScriptFunctions(script, `${nfsStubs}\n${state}\n${commands}`);
}

const listNfsServerUnitChanges = () =>
  world
    .listChangingCommands()
    .filter((call) => call.includes('nfs-server'))
    .sort();

it('the cutover stops if Keepalived has mounted the disk on a second node since preflight', () => {
  const runHook = () =>
    callScriptOnActiveNode('migrate.sh', 'active_node[VI_NFS]=node1; check_nfs_disks_again');
  expect(runHook().status).toBe(0);
  world.writeFile('disk', `node1 ${world.folder}/data\nnode2 /data\n`);
  expect(runHook()).toMatchObject({
    status: 1,
    output: expect.stringMatching(/node2: .*Two mounts destroy/),
  });
});

describe('the preflight for an NFS server', () => {
  const runPreflight = () => callScriptOnActiveNode('migrate.sh', 'check_nfs_server; exit "$problems"');

  it('stops at a standby that lacks the disk', () => {
    rmSync(join(world.folder, 'node3/dev/sdb1'));
    expect(runPreflight()).toEqual({
      status: 1,
      output: expect.stringMatching(/node3: the device \/dev\/sdb1 does not exist[\s\S]*--accept-risk KP780/),
    });
  });

  it('accepts a server that runs as planned, and changes nothing', () => {
    world.writeFile('fstab-options', 'noatime,noauto\n');
    expect(runPreflight()).toEqual({ output: '', status: 0 });
    expect(world.listChangingCommands()).toEqual([]);
  });

  it.each([
    [
      'a disk that is also mounted on a standby node',
      'disk',
      'node1 WORLD/data\nnode3 /mnt\n',
      'node3: /dev/sdb1 is mounted here (/mnt)',
      1,
    ],
    [
      'a disk that is not mounted on the active node',
      'disk',
      '',
      'node1: this is the active node, but /dev/sdb1 is not mounted',
      1,
    ],
    ['an fstab entry without noauto', 'fstab-options', 'defaults\n', 'Add the option noauto', 3],
    ['a stopped nfs-server.service', 'server-stopped', '', 'nfs-server.service is not running', 1],
    ['a stopped rpc.statd', 'statd', '', 'rpc.statd is not running', 1],
    [
      'an export with another fsid',
      'exports',
      `WORLD${liveExport.replace('fsid=1', 'fsid=7')}`,
      'Write fsid: 7 for this export',
      1,
    ],
    [
      'an export without an fsid',
      'exports',
      `WORLD${liveExport.replace('fsid=1,', '')}`,
      'is exported without an fsid',
      0,
    ],
    [
      'an export that kp2pcm.yaml lacks',
      'exports',
      `WORLD${liveExport}/srv  <world>(ro)\n`,
      'the export /srv * is not in kp2pcm.yaml',
      0,
    ],
    ['a planned export that is not active', 'exports', '', 'is not exported to 192.0.2.0/24 now', 0],
  ])('reports %s', (_, file, text, message, problems) => {
    world.writeFile(file, text.replace('WORLD', world.folder));
    expect(runPreflight()).toEqual({ output: expect.stringContaining(message), status: problems });
  });

  it.each([
    ['web1', /Write clients: web1\.example\.com in kp2pcm\.yaml/, 3],
    ['web1.example.com', /^(?![\s\S]*NFS client)/, 0],
    ['web2', /the NFS client web2 does not resolve[\s\S]*KP780/, 3],
  ])('compares the NFS client %s of an export with its canonical name', (client, message, problems) => {
    const { output, status } = callScriptOnActiveNode(
      'migrate.sh',
      `getent() { [[ $2 == web1* ]] && echo '192.0.2.9 STREAM web1.example.com'; }
      cache_shell_functions_for_nodes; parameter_of['nfs-export-1 clientspec']=${client}
      check_nfs_server; exit "$problems"`,
    );
    expect({ output, status }).toEqual({ output: expect.stringMatching(message), status: problems });
  });
});

describe('the cutover of an NFS server', () => {
  const runNfsCutover = () =>
    callScriptOnActiveNode('migrate.sh', 'find_active_nodes; take_over_nfs_server; configure_nfs_nodes');
  const runNfsRollback = () =>
    callScriptOnActiveNode(
      'rollback.sh',
      'move_nfs_state_to_local_disk; return_nfs_server_to_systemd; warn_if_nfs_state_on_shared_disk',
    );
  const scopeFile = 'files/node2/etc/systemd/system/nfs-server.service.d/kp2pcm.conf';

  it('stops the NFS servers of the standby nodes but not the active one, and prepares the notification of clients', () => {
    expect(runNfsCutover().status).toBe(0);
    expect(world.listCalls('systemctl').filter(({ words }) => words.includes('disable'))).toHaveLength(3);
    expect(listNfsServerUnitChanges()).toEqual(
      ['node2', 'node3'].map((node) => `${node}: systemctl stop nfs-server.service rpc-statd.service`),
    );
    expect(readlinkSync(join(world.folder, 'data/nfsinfo/statd'))).toBe('.');
    expect(world.readFile('node2/etc/hosts')).toMatch(
      /^127.0.0.1 localhost\n192\.0\.2\.200 nfs-192-0-2-200 #.*\n$/,
    );
  });

  it('is undone by rollback.sh, even if it has run twice', () => {
    runNfsCutover();
    world.setKeepalivedUnitState('inactive', 'disabled');
    expect(runNfsCutover().status).toBe(0);
    world.writeFile('calls', '');
    expect(runNfsRollback()).toMatchObject({ status: 0, output: expect.not.stringMatching(/!!|Warning/) });
    expect(listNfsServerUnitChanges()).toEqual(
      ['node1', 'node2', 'node3'].map((node) => `${node}: systemctl start nfs-server.service`),
    );
    expect(world.listCalls('systemctl').filter(({ words }) => words.includes('enable'))).toHaveLength(3);
    expect(world.readFile('node2/etc/hosts')).toBe('127.0.0.1 localhost\n');
  });

  /** Simulates how the nfsserver agent mounts /var/lib/nfs from the shared disk. A symbolic link replaces the mount. */
  function mountSharedNfsState(): void {
    const [local, shared] = [join(world.folder, 'node1/var/lib/nfs'), join(world.folder, 'data/nfsinfo')];
    renameSync(local, shared);
    symlinkSync(shared, local);
    world.writeFile('data/nfsinfo/etab', 'the exports');
  }

  const helperCalls = ['stop', 'start'].map(
    (verb) =>
      `node1: systemctl ${verb} --job-mode=ignore-dependencies rpc-statd.service nfs-mountd.service nfsdcld.service fsidd.service`,
  );

  it('makes check.sh advise a restart until the server uses the state directory on the shared disk', () => {
    expect(callScriptOnActiveNode('check.sh', 'check_nfs_state').output).toContain(
      'pcs resource restart nfs-server',
    );
    mountSharedNfsState();
    expect(callScriptOnActiveNode('check.sh', 'check_nfs_state').output).toMatch(/^ok /);
  });

  it.each([
    ['nfsd/cld', /^ok /],
    ['main.sqlite', /^note .* has started without nfsdcld.* pcs resource restart nfs-server/],
  ])(
    'makes check.sh advise a restart only if the server has started without nfsdcld (nfsdcld has %s open)',
    (file, expected) => {
      mountSharedNfsState();
      world.writeFile(file, '');
      // The shell of the script stands in for nfsdcld.
      const commands = `exec 7<"$STUB_WORLD/${file}"
      echo "MainPID=$$" >"$STUB_WORLD/nfsdcld.service"
      check_nfs_state`;
      expect(callScriptOnActiveNode('check.sh', commands).output).toMatch(expected);
    },
  );

  it('is undone without a restart of the server after the state has moved to the shared disk', () => {
    mountSharedNfsState();
    expect(runNfsRollback()).toMatchObject({ status: 0, output: expect.not.stringMatching(/!!|Warning/) });
    expect(world.listChangingCommands()).toEqual(helperCalls);
    expect(world.readFile('node1/var/lib/nfs/etab')).toBe('the exports');
    expect(world.readFile('node1/var/lib/nfs/sm/client')).toBe('');
    expect(callScriptOnActiveNode('check.sh', 'check_nfs_state').output).toMatch(/^note /);
  });

  it('is undone with a warning, and with all daemons running, if the shared state cannot be unmounted', () => {
    mountSharedNfsState();
    world.writeFile('busy', '');
    expect(runNfsRollback().output).toMatch(/Warning: node1: .* is still mounted from the shared disk/);
    expect(world.listChangingCommands()).toEqual(helperCalls);
  });

  it.each([
    ['name="nfs_server_scope"', true],
    ['name="nfs_ip"', false],
  ])(
    'sets the server scope either by nfs_server_scope or by a systemd drop-in, if the agent declares %s',
    (metadata, hasParameter) => {
      world.writeFile('ocf/resource.d/heartbeat/nfsserver', metadata);
      const commands =
        'OCF_ROOT=$STUB_WORLD/ocf; for_each_pcs_or_cibadmin_command plan queue_plan_command; configure_nfs_nodes';
      const { output } = callScriptOnActiveNode('migrate.sh', commands);
      expect(output.includes('nfs_server_scope=nfs-192.0.2.200')).toBe(hasParameter);
      expect(world.readFile(scopeFile)?.includes('echo nfs-192.0.2.200 >')).toBe(
        hasParameter ? undefined : true,
      );
    },
  );

  it.skipIf(!requireTool('crm_resource'))(
    'makes the monitor of the real nfsnotify agent report that it is running',
    () => {
      const program = join(world.folder, 'rpc.statd');
      copyFileSync('/bin/sleep', program);
      const statd = spawn('bash', ['-c', 'exec "$0" 600', program]);
      const env = {
        PATH: process.env['PATH'],
        OCF_ROOT: '/usr/lib/ocf',
        OCF_RESOURCE_INSTANCE: 'nfs-notify',
        HA_RSCTMP: join(world.folder, 'agent-states'),
      };
      const runNfsnotifyMonitor = () =>
        spawnSync('/usr/lib/ocf/resource.d/heartbeat/nfsnotify', ['monitor'], { env }).status;
      try {
        world.writeFile('statd', `${statd.pid}\n`);
        expect(runNfsnotifyMonitor()).toBe(7);
        runNfsCutover();
        expect(runNfsnotifyMonitor()).toBe(0);
      } finally {
        statd.kill();
      }
    },
  );
});

describe('the drop-in for nfsdcld', () => {
  const dropIn = plan.files.find(({ path }) => path.includes('nfsdcld'))?.content ?? '';
  const [, quotedCommand = ''] = /^ExecStartPost=.* \/bin\/sh -c "(.*)"$/m.exec(dropIn) ?? [];

  /** Starts a mock of nfsdcld, runs the drop-in's command, and returns the steps that the mock has logged by then. */
  function waitForMockDaemon(lastStep: string) {
    const script = `{ sleep 0.5; echo database >log; ${lastStep}; } &
      MAINPID=$! timeout 20 sh -c "$1" && cat log; kill $! 2>/dev/null`;
    const command = quotedCommand.replaceAll('$$', '$');
    return spawnSync('bash', ['-c', script, 'bash', command], { cwd: world.folder, encoding: 'utf8' }).stdout;
  }

  // Like nfsdcld, `tail -f` opens an inotify descriptor.
  it('waits until the daemon is ready', () =>
    expect(waitForMockDaemon('exec tail -f log >/dev/null')).toBe('database\n'));

  it('stops waiting if the daemon exits', () => expect(waitForMockDaemon('exit 1')).toBe('database\n'));
});

it('check.sh reports the shared disk if a standby node has mounted it, even at another mount point', () => {
  const checkMounts = () => callScriptOnActiveNode('check.sh', 'check_mounts; exit "$problems"');
  expect(checkMounts().status).toBe(0);
  world.writeFile('disk', 'node2 /var/lib/nfs\n');
  expect(checkMounts()).toEqual({ status: 1, output: expect.stringContaining('is mounted on node2, where') });
});

it.each([
  ['nfs1', /^$/],
  ['nfs1 nfs2', /^NOT OK +nfs-ganesha runs on nfs2 without its disk.*systemctl stop nfs-ganesha\n$/s],
])('check.sh judges an nfs-ganesha that runs on %s', (nodes, finding) => {
  world.remove();
  world = new StubWorld(getFixturePlan('companion/ganesha'));
  const { output } = world.callScriptFunctions(
    'check.sh',
    `reachable_nodes=(nfs1 nfs2) pacemaker['runs files-fs']=nfs1
    on_node() { [[ '${nodes}' == *$1* ]]; }
    check_units_run_only_beside_disks`,
  );
  expect(output).toMatch(finding);
});
