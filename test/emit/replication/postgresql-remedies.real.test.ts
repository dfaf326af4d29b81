// Preflight inspects a real pair of PostgreSQL servers here, and the tests follow its advice. KP2PCM_POSTGRESQL names
// the directory with the programs of another release. The test of recovery.conf needs a release before 12 there.

import { describe, expect, it } from 'vitest';
import { getFixturePlan } from '../../docs/fixture-plans.ts';
import { findPostgresPrograms } from '../../postgresql-programs.ts';
import { requireRoot } from '../../require-tool.ts';
import { runIsolatedScript, splitOutput } from '../isolated-script.ts';

const { bindir, release = 0 } = findPostgresPrograms() ?? {};

const functions = `chown postgres . && export PGHOST=$folder
systemctl() { :; }
node_print_unit_of_process() { :; }
run_program() { runuser -u postgres -- "${bindir}/$1" "\${@:2}"; }
control() { run_program pg_ctl -s -w -D "$folder/$1" -l "$folder/$1.log" "$2"; }
query() { run_program psql -qXAt -p "$1" -c "$2"; }
is_listed_as() { query 5432 "select application_name from pg_stat_replication where state = 'streaming'" | grep -x "$1"; }
run_program initdb -N -A trust db1 >/dev/null
printf '%s\\n' "unix_socket_directories = '$folder'" 'fsync = off' >>db1/postgresql.conf
control db1 start
run_program pg_basebackup -R -N -c fast -D db2
echo 'port = 5433' >>db2/postgresql.conf
inspect() (
  this_node=db2
  node_with_settings node_inspect_copy agent=ocf:heartbeat:pgsqlms bindir=${bindir} "pgdata=$folder/db2" \\
    "pghost=$folder" pgport=5433 | grep -E '^(role|problem|behind) |^warn .* (keeps no WAL|primary_conninfo)'
  echo ---
)`;

const run = (code: string): string[] =>
  splitOutput(
    runIsolatedScript(getFixturePlan('replicated/postgresql'), 'migrate.sh', `${functions}\n${code}`),
  );

describe.skipIf(!bindir || !requireRoot('namespaces'))('the preflight of a PostgreSQL standby', () => {
  it.runIf(release >= 13)('has remedies for the name, the slots and the WAL, and none for a URI', () => {
    const [uri, before = '', after] = run(`control db2 start
      set_value() { query 5433 "alter system set $1 = '$2'"; query 5433 'select pg_reload_conf()' >/dev/null; }
      set_value primary_conninfo 'postgresql://localhost/?application_name=uri'; wait_for is_listed_as uri; inspect
      query 5432 "select pg_create_physical_replication_slot('used')" >/dev/null
      query 5433 "select pg_create_physical_replication_slot('unused', true)" >/dev/null
      set_value primary_slot_name used; set_value primary_conninfo 'host=localhost application_name=other'
      touch db2.peer.conf; wait_for is_listed_as other
      inspect | tee findings; run_remedies <findings; wait_for is_listed_as db2; inspect`);
    expect(uri).toMatch(/^problem the agent needs application_name=db2 .* in place of a URI[^:]*$/m);
    expect(before.match(/ Run: /g)).toHaveLength(4);
    expect(after).toBe('role replica\n');
  });

  it.runIf(release < 12)('finds a running standby whose name differs from that in the template', () => {
    const [before, after] = run(`control db2 start; wait_for is_listed_as walreceiver
      printf '%s\\n' 'standby_mode = on' "recovery_target_timeline = 'latest'" \\
        "primary_conninfo = 'host=localhost application_name=db2'" >db2/recovery.conf.pcmk
      inspect | tee findings; run_remedies <findings
      sed -i "/^primary_conninfo/s/'$/ application_name=db2'/" db2/recovery.conf
      control db2 restart; wait_for is_listed_as db2; inspect`);
    expect(before).toMatch(/^problem the running standby does not have the name of its node/m);
    expect(after).toBe('role replica\n');
  });
});
