add_hook inspect_pgsqlms node_inspect_pgsqlms

# Inspects a PostgreSQL server on a node, with the parameters of the agent pgsqlms. inspect_copies describes the output.
node_inspect_pgsqlms() {
  local units=() pid recovery
  node_set_defaults bindir /usr/bin pgdata /var/lib/pgsql/data pgport 5432 system_user postgres
  node_set_defaults datadir "${setting[pgdata]}"
  if [[ ${setting[pgdata]} =~ ^/etc/postgresql/([0-9.]+)/([A-Za-z0-9_]+)/?$ ]]; then
    units=("postgresql@${BASH_REMATCH[1]}-${BASH_REMATCH[2]}.service")
  elif [[ ${setting[pgdata]} =~ ^/var/lib/pgsql/(([0-9]+)/)?data/?$ ]]; then
    units=("postgresql${BASH_REMATCH[2]:+-}${BASH_REMATCH[2]}.service")
  fi
  pid=$(head -n 1 "${setting[datadir]}/postmaster.pid" 2>/dev/null) || true
  if [[ ! /proc/$pid/cwd -ef ${setting[datadir]} ]]; then
    pid=$(node_find_server 'postgres|postmaster' node_describe_postgres "pgport ${setting[pgport]}" "pgdata ${setting[pgdata]}")
  fi
  node_inspect_units "$pid" '/(postgres |postmaster |pg_ctl\b.* start)' "${setting[pgdata]}" "${units[@]}"
  node_report_other_manager PostgreSQL '^([^ ]*python[^ ]* )?([^ ]*/)?(patroni|repmgrd|pg_autoctl)( |$)'
  if [[ -z $pid ]]; then node_explain_absent_postgres && return 0; fi
  node_read_description node_describe_postgres "$pid"
  node_check_postgres_parameters
  if ! recovery=$(node_query_postgres 'select pg_is_in_recovery()'); then
    echo 'role unknown'
    # A server that only refuses this login, or has no free connection, counts as ready.
    "${setting[bindir]}/pg_isready" -q -h "${setting[pghost]}" -p "${setting[pgport]}" -U "${setting[system_user]}" ||
      echo 'refuses shuts down, recovers or hangs'
    echo "behind PostgreSQL runs as process $pid, but does not answer, so its state is unknown. It may be starting." \
      "The agent must be able to log in without a password. To see the reason, try: $(node_print_psql_command 'select 1')"
    return 0
  fi
  if [[ $recovery == f ]]; then echo 'role primary' && node_check_postgres_writes; else echo 'role replica'; fi
  if [[ $(node_query_postgres 'show is_superuser') == off ]]; then
    echo "problem the agent logs in as ${setting[system_user]}, and that role must be a superuser of PostgreSQL."
    return 0
  elif [[ $recovery == t && $(node_query_postgres 'select status from pg_stat_wal_receiver') != streaming ]]; then
    echo "behind the standby does not stream from the primary. Check the network, pg_hba.conf and primary_conninfo. If" \
      "it was a primary before, or lacks WAL that the primary has removed, see \"Rejoin\" in docs/guide/database.md."
  else
    # The ID of the database cluster, and the timeline, which changes at each promotion.
    node_query_postgres "select 'history ' || system_identifier || '-' || case when pg_is_in_recovery()
      then (select upper(lpad(to_hex(received_tli), 8, '0')) from pg_stat_wal_receiver)
      else left(pg_walfile_name(pg_current_wal_lsn()), 8) end from pg_control_system()" || true
    if [[ $recovery == t ]]; then node_check_postgres_replay; fi
  fi
  node_check_postgres_settings
}

# A setting of the agent's own role or database says nothing about the clients.
node_check_postgres_writes() {
  node_query_postgres "select 'refuses has default_transaction_read_only on' from pg_settings
      where name = 'default_transaction_read_only' and setting = 'on' and source in ('configuration file', 'command line', 'global')
    union select 'refuses waits for a synchronous standby' from pg_stat_activity
      where wait_event = 'SyncRep' and not exists (select from pg_stat_replication where sync_priority > 0)" || true
}

# A promotion first replays all WAL that the standby has received. A healthy standby needs a moment for that.
node_check_postgres_replay() {
  local received end=$((SECONDS + 5))
  received=$(node_query_postgres 'select pg_last_wal_receive_lsn()') || return 0
  while [[ $(node_query_postgres "select pg_last_wal_replay_lsn() < '$received'") == t ]]; do
    if ((SECONDS >= end)); then
      echo "slow the replay of the standby is more than 4 s behind, which would prolong a failover." \
        "Look for a long query on the standby, a slow disk, or recovery_min_apply_delay."
      return 0
    fi
    sleep 0.5
  done
}

# pg_controldata shows "in production" for a running primary and for a fresh copy too. It means a crash only here, where
# no process uses the directory.
node_explain_absent_postgres() {
  echo 'role stopped'
  if [[ ! -e ${setting[datadir]}/backup_label &&
    $("${setting[bindir]}/pg_controldata" "${setting[datadir]}" 2>/dev/null) == *'in production'* ]]; then
    echo "behind no process uses ${setting[datadir]}, and PostgreSQL has crashed as primary there. Do not start it if" \
      "another node has been promoted since. Otherwise it has the newest data. See \"Rejoin\" in docs/guide/database.md."
  else
    echo "behind no PostgreSQL runs in ${setting[datadir]} or on port ${setting[pgport]}. If yours runs elsewhere," \
      "kp2pcm collect and kp2pcm init find its parameters."
  fi
}

node_query_postgres() { # STATEMENT
  timeout 20 runuser -u "${setting[system_user]}" -- "${setting[bindir]}/psql" -qwXAt \
    --host "${setting[pghost]}" --port "${setting[pgport]}" -c "$1" postgres 2>/dev/null </dev/null
}

node_print_psql_command() { # STATEMENT...
  printf 'runuser -u %q -- %q -XAt -h %q -p %q -d postgres' "${setting[system_user]}" "${setting[bindir]}/psql" \
    "${setting[pghost]}" "${setting[pgport]}"
  printf ' -c "%s"' "$@"
}

node_check_postgres_parameters() {
  local names=(datadir pgport system_user) host program missing='' word
  if [[ ! ${setting[bindir]}/postgres -ef ${actual[bindir]:-}/postgres ]]; then names+=(bindir); fi
  if [[ ! ${setting[pgdata]} -ef ${actual[datadir]:-} || ${setting[start_opts]:-} != *config[_-]file=* ]]; then
    names+=(pgdata)
  fi
  # The plan may have more options than the process, and may spell them in another way.
  while read -r word; do
    if [[ $word == -? || $word == config[_-]file="${setting[pgdata]%/}/postgresql.conf" ]]; then continue; fi
    if [[ $(tr -d "\\\\'\"" <<<"${setting[start_opts]:-} ") != *"$word "* ]]; then names+=(start_opts) && break; fi
  done < <(xargs -r printf '%s\n' <<<"${actual[start_opts]:-}")
  node_compare_parameters "${names[@]}"
  # A server can have several sockets. The default of pghost is /tmp, unless the distribution has patched the agent.
  host=$(sed -n 's/^my .pghost_default *= "\(.*\)";/\1/p' /usr/lib/ocf/resource.d/heartbeat/pgsqlms 2>/dev/null) || true
  node_set_defaults pghost "${host:-/var/run/postgresql}"
  if [[ ! ${setting[pghost]} -ef ${actual[pghost]:-} ]] && ! node_query_postgres 'select 1' >/dev/null; then
    node_compare_parameters pghost
  fi
  for program in pg_ctl psql pg_controldata pg_isready pg_waldump; do
    if [[ ! -x ${setting[bindir]}/$program && ! -x ${setting[bindir]}/${program/wal/xlog} ]]; then
      missing+=" $program"
    fi
  done
  if [[ -n $missing ]]; then
    echo "problem the agent needs$missing in ${setting[bindir]}. On RHEL, pg_waldump is in the package postgresql-contrib."
  fi
  node_report_omitted_options "${setting[start_opts]:-}"
}

# The agent refuses every action if the timeline, the template or the name is wrong.
node_check_postgres_settings() {
  local name file value template=${setting[recovery_template]:-${setting[pgdata]}/recovery.conf.pcmk} restart=''
  local -A value_of=() file_of=()
  while IFS='|' read -r name file value; do value_of[$name]=$value file_of[$name]=$file; done < <(node_query_postgres \
    "select name, sourcefile, setting from pg_settings where name ~ '^(primary_|wal_keep|hot_standby$)|_(director(y|ies)|timeline)$'
      or name in ('server_version_num', 'config_file', 'restore_command', 'max_slot_wal_keep_size')")
  if ((${#value_of[@]} == 0)); then
    echo 'behind PostgreSQL has stopped answering, so its state is unknown.' && return 0
  fi
  if ((value_of[server_version_num] < 130000)); then
    restart=' A standby before PostgreSQL 13 needs a restart afterwards.'
  fi
  if [[ ${value_of[hot_standby]} != on ]]; then
    echo "problem the agent could not monitor a standby. Set hot_standby = on."
  fi
  # Before version 12, the agent takes these settings from a template.
  if ((value_of[server_version_num] < 120000)); then
    node_check_recovery_template "$template"
  else
    if [[ ${value_of[recovery_target_timeline]} != latest ]]; then
      echo "problem the standby could not follow a new primary. Set recovery_target_timeline = 'latest'."
    fi
    if [[ -e $template ]]; then echo "problem the agent refuses $template since PostgreSQL 12. Move that file away."; fi
    node_check_primary_conninfo "$restart"
  fi
  node_check_replication_slots "$restart"
  # The unit or pg_ctlcluster may create these directories, and the agent uses neither.
  for file in ${value_of[unix_socket_directories]//[,\"]/ } ${value_of[stats_temp_directory]:-}; do
    value=$(node_print_tmpfiles_command "$file" "${setting[system_user]}")
    if [[ -n $value ]]; then
      echo "problem PostgreSQL needs $file, which nothing would create after a boot. Run: $value"
    fi
  done
}

# A standby reads its own recovery.conf, and only at its start. With another name there, the primary's guard would
# never find it current.
node_check_recovery_template() { # FILE
  local text connection
  text=$(grep -sv '^\s*#' "$1" | tr "'\n" '  ') || true
  if [[ $text != *" application_name=$this_node "* || $text == *primary_slot_name* ]]; then
    echo "problem the agent needs application_name=$this_node in primary_conninfo of $1, and no primary_slot_name."
  fi
  if ! [[ $text =~ standby_mode\ *=\ *on\  && $text =~ recovery_target_timeline\ *=\ *latest\  ]]; then
    echo "problem the agent needs standby_mode = on and recovery_target_timeline = 'latest' in $1."
  fi
  connection=$(node_query_postgres 'select conninfo from pg_stat_wal_receiver') || true
  if [[ -n $connection && " $connection " != *" application_name=$this_node "* ]]; then
    echo "problem the running standby does not have the name of its node, so the cluster would never promote it. Write" \
      "application_name=$this_node into primary_conninfo of ${setting[datadir]}/recovery.conf, and restart the standby."
  fi
}

# primary_conninfo is never printed, because it may contain a password. The remedy keeps the options that it has.
node_check_primary_conninfo() { # SENTENCE-ABOUT-RESTART
  local datadir file=${value_of[config_file]%/*}/peer.conf added="application_name=$this_node" finding user peer
  datadir=$(realpath "${setting[datadir]}")
  if [[ " ${value_of[primary_conninfo]} " != *" $added "* ]]; then
    finding="problem the agent needs $added in primary_conninfo, also on the primary."
  elif [[ $(realpath -m "${file_of[primary_conninfo]:-/}") == "$datadir"/* ]]; then
    finding="warn primary_conninfo is in ${file_of[primary_conninfo]}, which pg_basebackup copies to a rebuilt standby."
    finding+=" That node would then have the wrong application_name. Move the setting out of the data directory."
  else
    return 0
  fi
  # The command below would spoil a URI, and the standby would lose its primary.
  if [[ ${value_of[primary_conninfo]} == postgres?(ql)://* ]]; then
    echo "$finding Write it as keywords in place of a URI, such as 'host=PRIMARY user=USER $added'.$1"
    return 0
  fi
  if [[ $(realpath -m "$file") == "$datadir"/* ]]; then file=${setting[datadir]%/}.peer.conf; fi
  if [[ -z ${value_of[primary_conninfo]} ]]; then
    user=$(node_query_postgres 'select min(usename::text) from pg_stat_replication' | grep -xE '[A-Za-z0-9_.-]+') || true
    peer=$(xargs -n 1 <<<"${setting[sources]:-PRIMARY}" | grep -m 1 -vxF "$this_node") || true
    added="host=$peer port=${setting[pgport]} user=${user:-${setting[system_user]}} $added"
    finding+=" If the replication needs a password, put it into ~${setting[system_user]}/.pgpass."
  fi
  printf '%s Run: old=%s && install -m 600 -o %q /dev/null %q && %s >%q && %s && %s\n' "$finding$1" \
    "\$($(node_print_psql_command 'show primary_conninfo'))" "${setting[system_user]}" "$file" \
    "sed -E \"s/application_name=('[^']*'|\\S*)//; s/['\\\\]/&&/g; s/.*/primary_conninfo = '& $added'/\" <<<\"\$old\"" \
    "$file" "$(node_print_append_command "${value_of[config_file]}" "include '$file'")" \
    "$(node_print_psql_command 'alter system reset primary_conninfo' 'select pg_reload_conf()')"
}

# A slot exists on one server only, and the agent neither creates nor drops slots when the primary moves.
node_check_replication_slots() { # SENTENCE-ABOUT-RESTART
  local name kind is_used keep="wal_keep_size = '1GB'"
  if [[ -n ${value_of[wal_keep_segments]:-} ]]; then keep='wal_keep_segments = 64'; fi
  if [[ ${value_of[${keep%% *}]} == 0 && -z ${value_of[restore_command]:-} ]]; then
    echo "warn this server keeps no WAL for a standby without a slot, which may then not catch up after a reboot. Choose" \
      "a size that covers the writes of that time. Run: $(node_print_psql_command "alter system set $keep" 'select pg_reload_conf()')"
  fi
  if [[ -n ${value_of[primary_slot_name]:-} ]]; then
    echo "problem the agent does not move the replication slot ${value_of[primary_slot_name]}, so a standby would not find" \
      "it on a new primary. Use ${keep%% *} on all nodes instead, and drop the slot afterwards.$1" \
      "Run: $(node_print_psql_command "alter system set primary_slot_name = ''" 'select pg_reload_conf()')"
  fi
  while IFS='|' read -r name kind is_used; do
    if [[ "$kind $is_used ${value_of[max_slot_wal_keep_size]:--1}" == 'physical f -1' ]]; then
      echo "problem nothing reads the replication slot $name, which keeps all WAL until the disk is full. If a program" \
        "still needs it, start that or set max_slot_wal_keep_size. Otherwise drop it." \
        "Run: $(node_print_psql_command "select pg_drop_replication_slot('$name')")"
    else
      echo "warn the $kind replication slot $name does not move with the primary. After a move, its reader needs a new" \
        "slot, and this one keeps WAL until you drop it."
    fi
  done < <(node_query_postgres "select slot_name, slot_type, active from pg_replication_slots slot
    where restart_lsn is not null and to_json(slot)->>'temporary' is distinct from 'true' order by 1")
}
