# Inspects a PostgreSQL server on a node, with the parameters of the agent pgsqlms. inspect_copies describes the output.
node_inspect_pgsqlms() {
  local pgdata=${setting[pgdata]:-/var/lib/pgsql/data} datadir units=() recovery
  datadir=${setting[datadir]:-$pgdata}
  if [[ $pgdata =~ ^/etc/postgresql/([0-9.]+)/([A-Za-z0-9_]+)/?$ ]]; then
    units=("postgresql@${BASH_REMATCH[1]}-${BASH_REMATCH[2]}.service")
  elif [[ $pgdata =~ ^/var/lib/pgsql/(([0-9]+)/)?data/?$ ]]; then
    units=("postgresql${BASH_REMATCH[2]:+-}${BASH_REMATCH[2]}.service")
  fi
  node_inspect_units "$(head -n 1 "$datadir/postmaster.pid" 2>/dev/null || true)" "${units[@]}"
  node_report_other_manager PostgreSQL '^([^ ]*python[^ ]* )?([^ ]*/)?(patroni|repmgrd|pg_autoctl)( |$)'
  if ! recovery=$(node_query_postgres 'select pg_is_in_recovery()'); then
    echo 'role stopped'
    if [[ $("${setting[bindir]:-/usr/bin}/pg_controldata" "$datadir" 2>/dev/null) == *'in production'* ]]; then
      echo "behind PostgreSQL has crashed as primary. Do not start it if another node has been promoted since. Rebuild it" \
        "as a standby, as docs/guide/database.md describes."
    else
      echo "behind PostgreSQL does not answer. Check that it runs, and the parameters bindir, pghost and pgport."
    fi
    return 0
  fi
  if [[ $recovery == f ]]; then echo 'role primary'; else echo 'role replica'; fi
  if [[ $recovery == t && $(node_query_postgres 'select status from pg_stat_wal_receiver') != streaming ]]; then
    echo "behind the standby does not stream from the primary. Its log says why. If it has diverged, rebuild it as" \
      "docs/guide/database.md describes."
  else
    # The ID of the database cluster, and the timeline, which changes at each promotion.
    node_query_postgres "select 'history ' || system_identifier || '-' || case when pg_is_in_recovery()
      then (select upper(lpad(to_hex(received_tli), 8, '0')) from pg_stat_wal_receiver)
      else left(pg_walfile_name(pg_current_wal_lsn()), 8) end from pg_control_system()" || true
  fi
  node_check_postgres_settings "$pgdata" "$datadir"
}

node_query_postgres() { # STATEMENT
  timeout 20 runuser -u "${setting[system_user]:-postgres}" -- "${setting[bindir]:-/usr/bin}/psql" -qXAt \
    --host "${setting[pghost]:-/var/run/postgresql}" --port "${setting[pgport]:-5432}" -c "$1" postgres 2>/dev/null
}

# The agent refuses every action if one of these settings is wrong. primary_conninfo is never printed, because it may
# contain a password.
node_check_postgres_settings() { # PGDATA DATADIR
  local actual connection
  actual=$(node_query_postgres 'show data_directory')
  if [[ ! $actual -ef $2 || ! -e $1/postgresql.conf ]]; then
    echo "problem the server has its data in $actual and reads $(node_query_postgres 'show config_file'). Set datadir" \
      "to the first directory and pgdata to the second in kp2pcm.yaml, and translate again."
    return 0
  fi
  # Before version 12, the agent takes these settings from a template.
  if (($(node_query_postgres 'show server_version_num') < 120000)); then
    connection=$(cat "${setting[recovery_template]:-$1/recovery.conf.pcmk}" 2>/dev/null || true)
  else
    connection=$(node_query_postgres 'show primary_conninfo')
    if [[ $(node_query_postgres 'show recovery_target_timeline') != latest ]]; then
      echo "problem the standby could not follow a new primary. Set recovery_target_timeline = 'latest'."
    fi
  fi
  if [[ " ${connection//[\'$'\n']/ } " != *" application_name=$this_node "* ]]; then
    echo "problem the agent needs application_name=$this_node in primary_conninfo, also on the primary. Set it without" \
      "quotes in this node's configuration, and reload PostgreSQL. docs/guide/database.md has the commands."
  elif grep -qs '^primary_conninfo' "$2/postgresql.auto.conf"; then
    echo "warn primary_conninfo is in postgresql.auto.conf, which pg_basebackup copies to a rebuilt standby. That node" \
      "would then have the wrong application_name. Move the setting into postgresql.conf."
  fi
}
