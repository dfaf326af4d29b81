import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { emitArtefacts } from '../../src/emit/artefacts.ts';
import { getFixturePlan } from '../docs/fixture-plans.ts';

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
cibadmin() { return 1; }
pgrep() { return 1; }
ps() { return 1; }
timeout() { "\${@:2}"; }
systemctl() { case $2 in *Id) echo "$4" ;; *UnitFileState) echo "\${fake_boot:-disabled}" ;; *) echo active ;; esac; }
on() { if [[ $this_node == db1 ]]; then echo "$1"; else echo "$2"; fi; }
`;

function runFunctions(fixture: string, script: string, code: string, edit = (text: string) => text) {
  const text =
    emitArtefacts(getFixturePlan(`replicated/${fixture}`)).find(({ name }) => name === script)?.text ?? '';
  const input = `${edit(text).replace(/\nmain "\$@"\n$/, '')}\n${pair}\n${code}\necho "problems: $problems"`;
  const file = join(folder, 'script.sh');
  writeFileSync(file, input);
  const { stdout, stderr } = spawnSync('bash', [file], { encoding: 'utf8', env });
  return stderr + stdout;
}

const drbd = `
fake_link=Connected fake_disks=UpToDate/UpToDate roles=(Primary/Secondary Secondary/Primary) policy='fencing resource-and-stonith;'
handlers='fence-peer /usr/lib/drbd/crm-fence-peer.sh; after-resync-target /usr/lib/drbd/crm-unfence-peer.sh;'
drbdadm() { case $3 in role) on "\${roles[@]}" ;; cstate) echo "$fake_link" ;; dstate) echo "$fake_disks" ;; dump) echo "$handlers" ;; esac; }
drbdsetup() { echo "$policy"; }
`;

mkdirSync(join(folder, 'data'));
writeFileSync(join(folder, 'data/postgresql.conf'), '');
const postgres = `
fake_recovery=(f t) receiver=streaming fake_name= timeline=latest fake_actual=${folder}/data
parameter_of["pg pgdata"]=$fake_actual parameter_of["pg datadir"]=$fake_actual
node_query_postgres() {
  case $1 in
    *in_recovery*) on "\${fake_recovery[@]}" ;;
    *wal_receiver) echo "$receiver" ;;
    *data_directory) echo "$fake_actual" ;;
    *version_num) echo 150000 ;;
    *primary_conninfo) echo "host=peer password=hunter2 application_name=\${fake_name:-$this_node}" ;;
    *timeline) echo "$timeline" ;;
  esac
}
`;

writeFileSync(join(folder, 'redis-server.pid'), '77\n');
const redis = `
roles=(master slave) fake_link=up fake_pid=77 answer=PONG
parameter_of["redis rundir"]=${folder} parameter_of["redis client_bin"]=client
parameter_of["redis config"]=${folder}/redis.conf
: >${folder}/redis.conf
client() { if [[ $1 == -h ]]; then echo "$answer"; else printf '%s\\r\\n' "process_id:$fake_pid" "role:$(on "\${roles[@]}")" "master_link_status:$fake_link" "master_replid:$(on a "\${source:-a}")"; fi; }
`;

const servers: Record<string, string> = { 'drbd-nfs': drbd, postgresql: postgres, redis };

describe('preflight', () => {
  const runPreflight = (fixture: string, change: string) =>
    runFunctions(fixture, 'migrate.sh', `${servers[fixture]}\n${change}\ncheck_copies_before_cutover`);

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
    ['postgresql', 'timeline=current', /Set recovery_target_timeline/],
    ['postgresql', 'fake_actual=/', /the server has its data in \/ /],
    ['postgresql', 'node_query_postgres() { return 2; }', /PostgreSQL does not answer/],
    ['postgresql', 'pgrep() { echo 12 patroni; }', /another program chooses the primary of PostgreSQL/],
    ['redis', 'fake_link=down', /db2: the replica has no link/],
    ['redis', 'client() { return 1; }', /add 'unixsocket .*redis.sock'/],
    ['redis', 'fake_pid=78', /would start a second server/],
    ['redis', 'source=b', /db2: this copy does not come from the primary on db1/],
    ['redis', 'answer=DENIED', /does not answer on db1:6379/],
    ['redis', `echo 'requirepass hunter2' >${folder}/redis.conf`, /requirepass but no masterauth/],
  ])('stops for %s with %s, and names the remedy', (fixture, change, message) => {
    const output = runPreflight(fixture, change);
    expect(output).toMatch(message);
    expect(output).toMatch(/^problems: [1-9]$/m);
    expect(output).not.toContain('hunter2');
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
});

describe('rollback.sh', () => {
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
