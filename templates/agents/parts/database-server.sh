# This part asks the local PostgreSQL or Redis server of the cluster resource `resource` about its replication. It
# reaches the server in the same way as that resource's agent, and changes none of its data.

newline='
'
# This file exists while Redis has writes only in memory. It has `running DUMP-FILE`. When the guard stops, the time
# of the server's last answer replaces the first word.
unsaved_file=${promotion_file%.*}.unsaved

write_durably() { # FILE LINE
  if [ "$(cat "$1" 2>/dev/null)" = "$2" ]; then return 0; fi
  mkdir -p "${1%/*}"
  printf '%s\n' "$2" >"$1.new" && sync "$1.new" && mv -f "$1.new" "$1" && sync "${1%/*}"
}

print_parameter_of_server() { # NAME DEFAULT
  case $definition in
    *" name=\"$1\""*) crm_resource --resource "$resource" --get-parameter "$1" --node "$(get_node_name)" ;;
    *) printf '%s\n' "$2" ;;
  esac
}

# Copies the agent's type and the parameters that reach the server from the CIB into a file, one value on each line.
cache_parameters_of_server() {
  definition=$(cibadmin --query --xpath "//resources//primitive[@id='$resource']" 2>/dev/null) || return 1
  case $definition in
    *' type="pgsqlms"'*)
      echo pgsqlms
      print_parameter_of_server bindir /usr/bin
      # The default differs between the distributions' packages of the agent.
      print_parameter_of_server pghost /var/run/postgresql,/tmp
      print_parameter_of_server pgport 5432
      print_parameter_of_server system_user postgres
      ;;
    *' type="redis"'*)
      echo redis
      print_parameter_of_server client_bin /usr/bin/redis-cli
      print_parameter_of_server rundir /var/run/redis
      print_parameter_of_server socket_name redis.sock
      print_parameter_of_server config "$(ls /etc/redis.conf 2>/dev/null || echo /etc/redis/redis.conf)"
      ;;
  esac >"$state_file.parameters"
}

# Sets `role` to primary, replica or unknown. If the server answers, it also sets:
#   run_id     a word that changes when the server restarts
#   position   the number of bytes that the server has written to its replication stream
#   replicas   a line `NAME-OR-ADDRESS POSITION` for each connected replica, with the position that it has confirmed,
#              and a line `@ ADDRESS:PORT` for its connection
ask_server() {
  role=unknown product='' answer=''
  [ -s "$state_file.parameters" ] || cache_parameters_of_server || return 0
  set --
  while IFS= read -r value; do set -- "$@" "$value"; done <"$state_file.parameters"
  product=${1:-}
  case $product in
    pgsqlms)
      bindir=$2 pghost=$3 pgport=$4 system_user=$5
      answer=$(ask_postgres) lifetime_of_score=forever
      ;;
    redis) answer=$(ask_redis "$2" "$3/$4" "$5") lifetime_of_score=reboot ;;
  esac
  if [ -z "$answer" ]; then
    # The administrator may have changed a parameter, so the next run reads them again.
    rm -f "$state_file.parameters"
    return 0
  fi
  read -r role run_id position <<END
$answer
END
  replicas=${answer#*"$newline"}
}

# A standby that has diverged can report more than it was sent, so only the smaller position counts.
ask_postgres() {
  query_postgres "select concat(case when pg_is_in_recovery() then 'replica ' else 'primary ' end,
    extract(epoch from pg_postmaster_start_time()), ' ',
    pg_wal_lsn_diff(case when pg_is_in_recovery() then pg_last_wal_replay_lsn() else pg_current_wal_flush_lsn() end, '0/0'),
    (select string_agg(concat(chr(10), application_name, ' ', pg_wal_lsn_diff(least(flush_lsn, sent_lsn), '0/0'),
        chr(10), '@ [', host(client_addr), ']:', client_port), '')
      from pg_stat_replication where state = 'streaming' and flush_lsn is not null))"
}

# Before a promotion, pgsqlms compares the positions of all standbys. A demoted primary reports only the start of its
# WAL segment. An old standby within the same segment would seem newer, and pgsqlms would refuse the current copy.
begin_new_wal_segment() {
  query_postgres 'select pg_switch_wal()' >/dev/null
}

query_postgres() { # STATEMENT
  query=$1
  # Before PostgreSQL 10, the functions and columns had other names, and psql took only one host.
  if [ -e "$bindir/pg_xlogdump" ]; then
    query=$(echo "$query" | sed 's/wal_flush_/wal_/; s/_wal/_xlog/g; s/_lsn/_location/g')
    pghost=${pghost%%,*}
  fi
  # Unlike su and runuser, setpriv does not log a session each time.
  cd / && timeout 20 setpriv --reuid "$system_user" --regid "$(id -g "$system_user")" --init-groups env -u HOME \
    "$bindir/psql" -qXAtw --host "$pghost" --port "$pgport" -c "$query" postgres 2>/dev/null
}

ask_redis() { # CLIENT SOCKET CONFIGURATION-FILE
  password=$(sed -n 's/^\s*requirepass\s*//p' "$3" 2>/dev/null | tail -n 1)
  if [ -n "$password" ]; then export REDISCLI_AUTH="$password"; fi
  asked_at=$(date +%s)
  info=$(printf '%s\n' info 'client list type slave' 'config get dbfilename' | timeout 5 "$1" -s "$2" 2>/dev/null | tr -d '\r')
  case $info in *"${newline}loading:0"*"${newline}role:"*) ;; *) return 0 ;; esac
  note_whether_redis_has_unsaved_data
  echo "$info" | awk -F '[=,]' '
    { split($0, pair, ":"); value[pair[1]] = pair[2] }
    /^slave[0-9]+:ip=.*,state=online,offset=/ && $4 == value["tcp_port"] { replicas = replicas "\n" $2 " " $8 }
    match($0, /^id=[0-9]+ addr=[^ ]+/) { sub("^[^ ]* addr=", ""); sub(" .*", ""); replicas = replicas "\n@ " $0 }
    END { print (value["role"] == "master" ? "primary" : "replica"), value["run_id"], value["master_repl_offset"] replicas }'
}

note_whether_redis_has_unsaved_data() {
  case $info in *aof_enabled:1*) rm -f "$unsaved_file" && return 0 ;; esac
  pid=${info#*process_id:} dump=dump.rdb
  pid=${pid%%"$newline"*}
  case $info in *"${newline}dbfilename$newline"*) dump=${info##*"$newline"} ;; esac
  directory=$(readlink "/proc/$pid/cwd") || [ ! -e "$unsaved_file" ] || return 0
  echo "$pid $asked_at" >"$state_file.process"
  write_durably "$unsaved_file" "running $directory/$dump"
}

# Redis writes its last snapshot after the guard has stopped. This lets the guard recognise it after a reboot.
record_last_answer_of_redis() {
  if [ ! -s "$unsaved_file" ] || [ ! -s "$state_file.process" ]; then return 0; fi
  write_durably "$unsaved_file" "$(cut -d ' ' -f 2 "$state_file.process") $(cut -d ' ' -f 2- "$unsaved_file")"
}

# True if a Redis without an append-only file has ended, and did not write a snapshot after it last answered.
has_server_lost_its_memory() {
  [ -s "$unsaved_file" ] || return 1
  read -r answered_at dump <"$unsaved_file"
  if [ -s "$state_file.process" ]; then
    read -r pid answered_at <"$state_file.process"
    if [ -d "/proc/$pid" ]; then return 1; fi
  fi
  if [ "$answered_at" != running ] && [ "$(stat -c %Y "$dump" 2>/dev/null || echo 0)" -ge "$answered_at" ]; then
    rm -f "$unsaved_file"
    return 1
  fi
}

# Redis knows its replicas only by their addresses. Each address is printed after a space.
list_addresses_of_replica() {
  if [ "$product" = redis ]; then ip -o address show scope global | awk '{ sub("/.*", "", $4); printf " %s", $4 }'; fi
}
