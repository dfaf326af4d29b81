// Pacemaker lists a real server as promoted here, and check.sh must find out whether it accepts writes.

import { describe, expect, it } from 'vitest';
import { getFixturePlan } from '../../docs/fixture-plans.ts';
import { findPostgresPrograms } from '../../postgresql-programs.ts';
import { requireRoot, requireTool } from '../../require-tool.ts';
import { runIsolatedScript } from '../isolated-script.ts';

const { bindir } = findPostgresPrograms() ?? {};

/** `brief` leaves out all other checks, and the findings about the settings of the server. */
const functions = `this_node=db1 quiet=no plan[followed]=db-clone
systemctl() { :; }
say() { :; }
node_print_unit_of_process() { :; }
list_promoted_nodes() { echo db1; }
list_nodes_with_copy() { echo db1; }
brief() (
  node_output=$(node_with_settings node_inspect_copy "\${parameters[@]}" | sed -nE 's/^(role|refuses|behind) /db1 &/p')
  inspect_copies() { :; }
  run_hook() { :; }
  list_hook_functions() { :; }
  check_health() { report_troubled_servers db db1; check_replicas; }
  list_values_of_node_attribute() { printf %s "\${trouble:-}"; }
  (print_brief_status) | sed 's, / .*,,; s/ (more.*//; s/^OK .*/OK/' || true
)`;

const run = (product: string, code: string): string[] =>
  runIsolatedScript(getFixturePlan(`replicated/${product}`), 'check.sh', `${functions}\n${code}`)
    .trimEnd()
    .split('\n');

const critical = (cause: string): string =>
  `CRITICAL - db-clone accepts no writes, because its server on db1 ${cause}`;

describe.skipIf(!requireRoot('namespaces'))('check.sh --brief', () => {
  it.skipIf(!requireTool('redis-server'))(
    'is critical while Redis refuses writes, and writes nothing',
    () => {
      const code = `parameters=(agent=ocf:heartbeat:redis "config=$folder/redis.conf" "rundir=$folder")
      echo "unixsocket $folder/redis.sock" >redis.conf
      redis-server "$folder/redis.conf" >/dev/null &
      send() { redis-cli "$@" >/dev/null; }
      wait_for send ping; brief; redis-cli dbsize
      trouble=$'db1 refuses all writes\\n' brief; trouble=$'db2 runs, but does not answer\\n' brief
      send config set min-replicas-to-write 1; brief
      send config set maxmemory 1; brief
      send replicaof 127.0.0.1 1; brief`;
      expect(run('redis', code)).toEqual([
        'OK',
        '0',
        'CRITICAL - the server of db on db1 refuses all writes',
        'WARNING - the server of db on db2 runs, but does not answer',
        ...['answers them with NOREPLICAS', 'answers them with OOM', 'is a replica'].map(critical),
      ]);
    },
  );

  it.skipIf(!bindir)(
    'is critical while PostgreSQL refuses writes, but not if it only refuses a login',
    () => {
      const code = `parameters=(agent=ocf:heartbeat:pgsqlms bindir=${bindir} "pgdata=$folder/db" "pghost=$folder")
      chown postgres . && export PGHOST=$folder PGDATA=$folder/db
      run_program() { runuser -u postgres -- "${bindir}/$1" "\${@:2}" >/dev/null; }
      configure() { printf '%s\\n' "$@" >>db/postgresql.conf; run_program pg_ctl -w -l log restart; }
      run_program initdb -N -A trust
      printf '%s\\n' "unix_socket_directories = '$folder'" 'fsync = off' >>db/postgresql.conf
      run_program pg_ctl -w -l log start; brief
      run_program psql -c 'alter role postgres set default_transaction_read_only = on'; brief
      run_program psql -c 'begin read write; alter role postgres reset all; commit'
      configure 'default_transaction_read_only = on'; brief
      configure 'default_transaction_read_only = off' 'synchronous_standby_names = db2'
      run_program psql -c 'create table records ()' 2>/dev/null &
      wait_for pgrep -f '^postgres: .* waiting for'; brief
      echo 'local all all reject' >db/pg_hba.conf; run_program pg_ctl reload; wait_for grep SIGHUP log; brief
      run_program pg_ctl -W -m smart stop; wait_for grep 'smart shutdown' log; brief`;
      expect(run('postgresql', code)).toEqual([
        'OK',
        'OK',
        critical('has default_transaction_read_only on'),
        critical('waits for a synchronous standby'),
        expect.stringMatching(/^WARNING/),
        critical('shuts down, recovers or hangs'),
      ]);
    },
  );
});
