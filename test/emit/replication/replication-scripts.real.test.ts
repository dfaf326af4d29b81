import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { emitArtefacts } from '../../../src/emit/artefacts.ts';
import { getFixturePlan } from '../../docs/fixture-plans.ts';
import { replaceMain } from '../../script-loader.ts';

// These tests call functions of the generated scripts. Shell functions stand in for the servers and for systemd.
// test/nodes/data runs the same code with the real programs.

const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-replication-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const env = { ...process.env, KP_SSH: 'false', KP_WORK_DIR: folder, KP_LOCK_FILE: join(folder, 'lock') };

const pair = `
this_node=db1 reachable_nodes=(db1 db2) changing=no
declare -A cluster=()
read_plan
holders[vip-192.0.2.50]=db1
on_node() { (this_node=$1 && "\${@:2}"); }
cibadmin() { return 102; }
pgrep() { return 1; }
ps() { return 1; }
runuser() { "\${@:4}"; }
node_print_unit_of_process() { :; }
node_list_processes() { echo \${fake_processes-77}; }
declare -A running=()
describe() { for key in "\${!running[@]}"; do echo "parameter $key \${running[$key]}"; done; }
timeout() { "\${@:2}"; }
systemctl() { case $2 in *Id) echo "$4" ;; *UnitFileState) echo "\${fake_boot:-disabled}" ;; *) echo active ;; esac; }
on() { if [[ $this_node == db1 ]]; then echo "$1"; else echo "$2"; fi; }
`;

const renderedScripts = new Map<string, string>();

function runFunctions(fixture: string, script: string, code: string, edit = (text: string) => text) {
  const key = `${fixture} ${script}`;
  const text =
    renderedScripts.get(key) ??
    emitArtefacts(getFixturePlan(`replicated/${fixture}`), [script])[0]?.text ??
    '';
  renderedScripts.set(key, text);
  const input = replaceMain(edit(text), `${pair}\n${code}\necho "problems: $problems"`);
  const file = join(folder, 'script.sh');
  writeFileSync(file, input);
  const { stdout, stderr } = spawnSync('bash', [file], { encoding: 'utf8', env });
  return stderr + stdout;
}

// These are the lines by which preflight tells the releases of DRBD's handler apart.
const handlerLines = ['[[ $in_ccm = false ]]', '[[ $out = *": ok" ]]', '[[ $in_ccm =~ ^[0-9]+$ ]]'];
for (const [index, release] of ['9.15', '9.22', '9.28'].entries()) {
  mkdirSync(join(folder, release));
  for (const name of ['crm-fence-peer.sh', 'crm-fence-peer.9.sh'])
    writeFileSync(join(folder, release, name), handlerLines.slice(0, index + 1).join('\n'), { mode: 0o755 });
}
const drbd = `
fake_link=Connected fake_disks=UpToDate/UpToDate roles=(Primary/Secondary Secondary/Primary) policy='fencing resource-and-stonith;'
use_handlers() { handlers="fence-peer ${folder}/$1/crm-fence-peer\${2:-}.sh; \${3:-after-resync-target} /crm-unfence-peer\${2:-}.sh;"; }
use_handlers 9.22
drbdadm() {
  case \${3:-} in
    role) on "\${roles[@]}" ;; cstate) echo "$fake_link" ;; dstate) echo "$fake_disks" ;; dump) echo "$handlers" ;;
    *-options) echo "say drbdadm \${*:3}" ;;
    *) echo "DRBD_KERNEL_VERSION_CODE=0x0\${module:-8}0400" ;;
  esac
}
drbdsetup() { echo "$policy"; }
pacemakerd() { echo "Pacemaker \${fake_release:-2.1.5}"; }
getenforce() { echo "\${selinux:-Disabled}"; }
uname() { echo "$this_node"; }
`;

mkdirSync(join(folder, 'data'));
for (const name of ['postgres', 'pg_ctl', 'psql', 'pg_controldata', 'pg_isready', 'pg_waldump'])
  writeFileSync(join(folder, name), '#!/bin/sh\necho in production\n', { mode: 0o755 });
const postgres = `
fake_recovery=(f t) receiver=streaming
running=([bindir]=${folder} [pgdata]=${folder}/data [datadir]=${folder}/data [pghost]=${folder} [pgport]=5432 [system_user]=postgres)
for key in "\${!running[@]}"; do parameter_of["pg $key"]=\${running[$key]}; done
declare -A show=([server_version_num]=150000 [recovery_target_timeline]=latest [hot_standby]=on [wal_keep_size]=256
  [config_file]=/etc/postgresql.conf [unix_socket_directories]=/tmp)
node_describe_postgres() { describe; }
use_template() {
  show[server_version_num]=100006 parameter_of["pg recovery_template"]=${folder}/template
  printf '%s\\n' "$@" "primary_conninfo = 'application_name=db1 application_name=db2'" >${folder}/template
}
node_query_postgres() {
  case $1 in
    *history*) echo "history 1-$(on 2 "\${timeline:-2}")" ;;
    *in_recovery*) on "\${fake_recovery[@]}" ;;
    *conninfo*wal_receiver) on '' "password=hunter2 application_name=\${running_name:-db2} sslmode=prefer" ;;
    *wal_receiver) echo "$receiver" ;;
    *pg_replication_slots*) if [[ -n \${slot:-} ]]; then echo "$slot"; fi ;;
    *pg_settings*)
      for key in "\${!show[@]}"; do echo "$key||\${show[$key]}"; done
      echo "primary_conninfo|\${source:-/etc/peer.conf}|host=peer password=hunter2 application_name=\${fake_name:-$this_node}" ;;
  esac
}
`;

writeFileSync(join(folder, 'redis-server.pid'), '77\n');
const redis = `
roles=(master slave) fake_link=up fake_pid=77 fake_answer=PONG
running=([bin]=/bin/true [client_bin]=client [config]=${folder}/redis.conf [user]=$(id -nu) [port]=6379 [rundir]=${folder} [directory]=${folder})
for key in "\${!running[@]}"; do parameter_of["redis $key"]=\${running[$key]}; done
configure() { printf '%s\\n' 'dir ${folder}' 'appendonly yes' "$@" >${folder}/redis.conf; }
configure
node_describe_redis() { describe; }
node_list_sockets() { printf '%s\\n' \${fake_socket:-} 0.0.0.0:6379; }
client() {
  if [[ $* == *ping ]]; then echo "$fake_answer"; elif [[ $1 != "\${refused:-}" ]]; then
    printf '%s\\r\\n' "process_id:$fake_pid" "role:$(on "\${roles[@]}")" "master_link_status:$fake_link" \\
      "master_replid:$(on a "\${source:-a}")" "slave0:ip=\${announced:-db2},port=6379,state=online" "aof_enabled:\${aof:-1}"
  fi
}
`;

const servers: Record<string, string> = { 'drbd-nfs': drbd, postgresql: postgres, redis };

describe('preflight', () => {
  const runPreflight = (fixture: string, change: string) =>
    runFunctions(
      fixture,
      'migrate.sh',
      `${servers[fixture]}\n${change}\n$(list_hook_functions before_stop | grep -o check_copies_before_cutover)`,
    );

  it.each(Object.keys(servers))('accepts the healthy pair of %s', (fixture) => {
    expect(runPreflight(fixture, '')).toBe('problems: 0\n');
  });

  it.each([
    ['drbd-nfs', 'fake_link=StandAlone', /db1: DRBD is StandAlone .* drbdadm connect r0/],
    ['drbd-nfs', 'fake_disks=UpToDate/Inconsistent', /disks UpToDate\/Inconsistent\. Wait/],
    ['drbd-nfs', 'policy=', /no fencing policy of its own.* drbdadm adjust r0/],
    ['drbd-nfs', 'policy="fencing resource-only;"', /no fencing policy of its own/],
    ['drbd-nfs', 'handlers=', /no fencing policy of its own/],
    ['drbd-nfs', 'fake_boot=enabled', /systemd starts drbd.service at boot.* systemctl disable drbd.service/],
    [
      'drbd-nfs',
      'roles=(Secondary/Primary Primary/Secondary)',
      /VI_NFS is on db1, but drbd-r0-clone is promoted on db2/,
    ],
    ['postgresql', 'fake_recovery=(f f)', /pg-clone has a primary on each of db1 db2/],
    ['postgresql', 'fake_recovery=(t t)', /not promoted on any node/],
    ['postgresql', 'receiver=', /db2: the standby does not stream/],
    ['postgresql', 'fake_name=db10', /db1: the agent needs application_name=db1 /],
    ['postgresql', 'show[recovery_target_timeline]=current', /Set recovery_target_timeline/],
    ['postgresql', 'show[hot_standby]=off', /Set hot_standby = on/],
    ['postgresql', 'timeline=1', /db2: this copy does not come from the primary on db1/],
    ['postgresql', 'running[datadir]=/srv', /in kp2pcm.yaml: datadir: \/srv$/m],
    ['postgresql', 'running[pgport]=5544', /in kp2pcm.yaml: pgport: 5544$/m],
    ['postgresql', 'running[system_user]=dba', /in kp2pcm.yaml: system_user: dba$/m],
    ['postgresql', 'running[start_opts]="-N 500"', /in kp2pcm.yaml: start_opts: -N 500$/m],
    ['postgresql', 'running[bindir]=/opt', /the agent needs .* pg_waldump in \/opt/],
    ['postgresql', 'node_query_postgres() { return 2; }', /runs as process 77, but does not answer/],
    ['postgresql', 'show[primary_slot_name]=db2', /does not move the replication slot db2/],
    ['postgresql', 'slot="old|physical|f"', /pg_drop_replication_slot\('old'\)/],
    ['postgresql', 'show[stats_temp_directory]=/var/run/stats', /Run: echo 'd \/run\/stats .*tmpfiles.d/],
    ['postgresql', 'fake_name=db10; show[server_version_num]=120010', /needs a restart/],
    [
      'postgresql',
      `running_name=db20; use_template standby_mode=on "recovery_target_timeline = 'latest'"`,
      /^!! db2: the running standby does not have the name of its node.*\nproblems: 1/,
    ],
    ['postgresql', 'use_template standby_mode=on', /needs standby_mode = on and recovery_target_timeline/],
    ['postgresql', 'pgrep() { echo 12 patroni; }', /another program chooses the primary of PostgreSQL/],
    ['redis', 'fake_link=down', /db2: the replica has no link/],
    ['redis', 'fake_processes= refused=-s', /no Redis runs with/],
    ['redis', 'client() { return 1; }', /runs as process 77, but does not answer/],
    ['redis', 'refused=-s', /Run: printf .* 'unixsocket .*redis.sock'/],
    ['redis', 'running[bin]=/bin/false', /in kp2pcm.yaml: bin: \/bin\/false$/m],
    ['redis', 'parameter_of["redis user"]=other', /the agent has other as user/],
    ['redis', 'parameter_of["redis rundir"]=/var/run', /would give all of its rundir/],
    ['redis', 'running[omitted-options]=maxmemory', /has maxmemory on its command line/],
    ['redis', 'configure "dir ./"', /would start Redis without its data/],
    ['redis', 'configure "port 7000"', /would start Redis on another port/],
    ['redis', `configure 'requirepass "hunter2"'`, /has requirepass but no masterauth/],
    ['drbd-nfs', 'fake_disks=UpToDate/Diskless', /disks UpToDate\/Diskless/],
    ['drbd-nfs', 'fake_release=3.0.0', /too old for Pacemaker 3.0.0.* 9.28 or later/],
    ['drbd-nfs', 'use_handlers 9.15', /too old for Pacemaker 2.1.5/],
    ['drbd-nfs', 'module=9', /DRBD 9 needs the handlers/],
    ['redis', 'fake_pid=78', /would start a second server/],
    ['redis', 'announced=gateway', /db2: the primary lists its replicas as gateway:6379/],
    ['redis', 'source=b', /db2: this copy does not come from the primary on db1/],
    ['redis', 'fake_answer=DENIED', /does not answer on db1:6379/],
    ['redis', 'configure "requirepass hunter2"', /requirepass but no masterauth/],
  ])('stops for %s with %s, and names the remedy', (fixture, change, message) => {
    const output = runPreflight(fixture, change);
    expect(output).toMatch(message);
    expect(output).toMatch(/^problems: [1-9]$/m);
    expect(output).not.toMatch(/hunter2|crashed|rebuild/i);
  });

  it.each([
    ['redis', `aof=0; configure 'save ""'`, /Redis saves nothing/],
    ['redis', 'aof=0', /if all nodes lose power/],
    ['postgresql', 'slot="backup|physical|t"', /slot backup does not move/],
    ['postgresql', 'show[wal_keep_size]=0', /keeps no WAL/],
    ['postgresql', 'source=$KP_WORK_DIR/data/postgresql.conf', /pg_basebackup copies/],
    ['drbd-nfs', 'selinux=Enforcing', /SELinux confines/],
    ['drbd-nfs', 'fake_release=3.0.0; use_handlers 9.28', /^problems/],
    [
      'drbd-nfs',
      'module=9 fake_disks=UpToDate/UpToDate/Diskless; use_handlers 9.28 .9 unfence-peer',
      /^problems/,
    ],
  ])('goes on for %s with %s', (fixture, change, message) => {
    const output = runPreflight(fixture, change);
    expect(output).toMatch(message);
    expect(output).toContain('problems: 0');
  });

  it('calls a primary crashed if no process uses its data', () => {
    expect(runPreflight('postgresql', 'fake_processes=')).toMatch(
      /has crashed as primary.* it has the newest data/,
    );
  });

  it('searches the nodes although the translation has found a script, and stops if a node does not answer', () => {
    writeFileSync(join(folder, 'other.sh'), 'valkey-cli replicaof no one\n');
    const code = `declare_role_script redis-clone notify; needs_file on db2 to run ${folder}/other.sh`;
    expect(runFunctions('redis', 'migrate.sh', `${code}; check_role_scripts`)).toMatch(
      /other.sh:1[\s\S]*problems: 2/,
    );
    expect(runFunctions('redis', 'migrate.sh', `${code}; on_node() { false; }; check_role_scripts`)).toMatch(
      /Not all of these nodes answered: db1. See above.\n$/,
    );
  });

  it('finds a promotion in a script whose file the translation did not have', () => {
    writeFileSync(
      join(folder, 'up.sh'),
      '#!/bin/sh\n# redis-cli replicaof no one\nredis-cli SLAVEOF NO ONE\n',
    );
    const code = `needs_file on db2 to run ${folder}/up.sh; check_role_scripts`;
    expect(runFunctions('redis', 'migrate.sh', code)).toMatch(
      /db2: .*up.sh:3 promotes or demotes[\s\S]*problems: 1/,
    );
    expect(runFunctions('redis', 'migrate.sh', `option[accept-role-scripts]=yes; ${code}`)).toContain(
      'problems: 0',
    );
  });

  it('takes a check that only reads the role of DRBD for harmless', () => {
    writeFileSync(join(folder, 'role.sh'), 'drbdadm status r0 | grep -qE "Primary|Secondary"\n');
    const code = `needs_file on db2 to run ${folder}/role.sh; check_role_scripts`;
    expect(runFunctions('drbd-nfs', 'migrate.sh', code)).toBe('problems: 0\n');
  });

  it('stops for a script that the translation has warned about', () => {
    const code = 'declare_role_script redis-clone "notify of VI_1"; check_role_scripts';
    expect(runFunctions('redis', 'migrate.sh', code)).toMatch(
      /notify of VI_1 changes the role[\s\S]*problems: 1/,
    );
  });
});

describe('check.sh', () => {
  it('says when the replica does not follow', () => {
    const check = (change: string) =>
      runFunctions('redis', 'check.sh', `${redis}\n${change}\npatience=0 check_replicas`);
    expect(check('')).toMatch(/^ok +the replica of redis-clone on db2 follows the primary\nproblems: 0/);
    expect(check('fake_link=down')).toMatch(
      /^NOT OK +redis-clone on db2 has no current copy[\s\S]*problems: 1/,
    );
  });

  it('is critical for a second primary whose socket has been deleted', () => {
    const code = `${redis}\nroles=(master master) refused=-s fake_socket=${folder}/redis.sock patience=0`;
    expect(runFunctions('redis', 'check.sh', `${code}; check_replicas`)).toMatch(
      /has a primary on each of db1 db2[\s\S]*redis.sock has been deleted/,
    );
    expect(runFunctions('redis', 'check.sh', `${code}; check_replicas; echo "\${ranks[0]}"`)).toMatch(
      /^data$/m,
    );
  });

  it('reminds of the drill until one has passed', () => {
    const remind = (code: string) =>
      runFunctions('redis', 'check.sh', `${code}; run_hook after_drill; remind_of_drill`);
    expect(remind('problems=1')).toContain('no drill has shown yet');
    expect(remind('problems=0')).toBe('problems: 0\n');
    expect(remind('problems=1 nodes+=(db3)')).toContain('no drill has shown yet');
  });

  it.each([
    [
      '',
      /--ban .* db2\n.*--clear .* db2\nok +the cluster has restarted the replica of redis-clone on db2\nproblems: 0/,
    ],
    ['started=', /cannot start redis-clone on db2, so the failover test stops/],
    ['fake_link=down', /db2 does not follow the primary after a restart/],
    ['promoted=other', /would promote no replica of redis-clone/],
    ['fake_link=down; restart_replica() { :; }', /A replica of redis-clone does not follow/],
  ])(
    'begins the drill with a restart of the replica, and goes on only if that follows again: %s',
    (change, message) => {
      const cluster = `option=([drill]=yes [yes]=yes) started='on: db2' promoted=redis
      echo "$started" >${folder}/replica
      sleep() { SECONDS=$((SECONDS + 200)); }
      log() { if [[ $1 == '+ '* ]]; then echo "$1"; fi; }
      crm_simulate() { echo "  * Promote    $promoted:1    ( Unpromoted -> Promoted db2 )"; }
      crm_resource() {
        case $* in
          *--ban*) : >${folder}/replica ;;
          *--clear*) echo "$started" >${folder}/replica ;;
          *) printf 'resource redis is running %s\\n' 'on: db1 Promoted' "$(<${folder}/replica)" | grep on: ;;
        esac
      }`;
      const output = runFunctions(
        'redis',
        'check.sh',
        `${redis}\n${cluster}\n${change}\nrun_hook before_drill`,
      );
      expect(output).toMatch(message);
      expect(output.includes('problems:')).toBe(change === '');
    },
  );
});

describe('rollback.sh', () => {
  it('turns off the fencing policy of DRBD', () => {
    const code = `${drbd}\nnode_with_settings node_release_drbd drbd_resource=r0`;
    expect(runFunctions('drbd-nfs', 'rollback.sh', code)).toContain('disk-options --fencing=dont-care r0');
  });

  it('advises no start of a copy that does not follow the primary', () => {
    const code = `on_node() { :; }
      node_output=$(printf '%s\\n' 'db1 role stopped' 'db1 behind crashed' db{1,2}' unit postgresql@15-main.service disabled inactive')
      give_servers_back_to_systemd`;
    const output = runFunctions('postgresql', 'rollback.sh', code);
    expect(output).toMatch(/db1: .* do not start postgresql@/);
    expect(output.match(/db.: nothing starts/g)).toEqual(['db2: nothing starts']);
  });

  const rollBack = (
    holder: string,
    code = '',
    edit = (text: string) => text.replaceAll(' nopreempt\n', ' preempt\n'),
  ) =>
    runFunctions(
      'redis',
      'rollback.sh',
      `own_resources=redis; holders[vip-192.0.2.50]=${holder}; ${code}\nrefuse_moves_to_replicas`,
      edit,
    );

  it('stops if Keepalived would move the VIP to the replica', () => {
    expect(rollBack('db2')).toMatch(
      /from db2, which has the primary of redis-clone, to the replica on db1[\s\S]*Nothing has been changed/,
    );
  });

  it('stops if no node holds the VIP', () => {
    expect(rollBack('')).toContain('without knowing which copy of redis-clone is the newest');
  });

  it('goes on if the VIP stays on the primary, or with --accept-moves', () => {
    expect(rollBack('db1')).toBe('problems: 0\n');
    expect(rollBack('db2', '', (text) => text)).toBe('problems: 0\n');
    expect(rollBack('db2', 'option[accept-moves]=yes')).toBe('problems: 0\n');
  });
});
