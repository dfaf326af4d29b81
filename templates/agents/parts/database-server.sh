# This part asks the local PostgreSQL or Redis server of the cluster resource `resource` about its replication. It
# reaches the server in the same way as that resource's agent, and changes none of its data.

. parts/postgres-client.sh

. parts/redis-settings.sh

newline='
'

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
  esac >"$state_file.parameters.$$"
  mv -f "$state_file.parameters.$$" "$state_file.parameters"
}

# Sets `role` to primary, replica, refusing or unknown. A refusing server works, but turns the guard away. A primary
# or replica also sets:
#   run_id     a word that changes when the server restarts
#   position   the number of bytes that the server has written to its replication stream
#   receiver   on a replica that streams: the ID of the process that receives the stream, and the primary's port if known
#   replicas   a line `NAME-OR-ADDRESS POSITION` for each connected replica, with the position that it has confirmed
ask_server() {
  role=unknown product='' answer='' receiver=''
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
  # shellcheck disable=SC2086 # the first line has only names and numbers
  set -- ${answer%%"$newline"*}
  role=${1:-} run_id=${2:-} position=${3:-} receiver=${4:-}${5:+ $5}
  replicas=${answer#*"$newline"}
}

# A standby that has diverged can report more than it was sent, so only the smaller position counts.
ask_postgres() {
  query_postgres "select concat(case when pg_is_in_recovery() then 'replica ' else 'primary ' end,
    extract(epoch from pg_postmaster_start_time()), ' ',
    pg_wal_lsn_diff(case when pg_is_in_recovery() then pg_last_wal_replay_lsn() else pg_current_wal_flush_lsn() end, '0/0'),
    (select concat(' ', pid) from pg_stat_wal_receiver where status = 'streaming'),
    (select string_agg(concat(chr(10), application_name, ' ', pg_wal_lsn_diff(least(flush_lsn, sent_lsn), '0/0')), '')
      from pg_stat_replication where state = 'streaming' and flush_lsn is not null))" ||
    { ping_postgres 3 && echo refusing; }
}

# Before a promotion, pgsqlms compares the positions of all standbys. A demoted primary reports only the start of its
# WAL segment. An old standby within the same segment would seem newer, and pgsqlms would not refuse to promote it.
begin_new_wal_segment() {
  query_postgres 'select pg_switch_wal()' >/dev/null
}

ask_redis() { # CLIENT SOCKET CONFIGURATION-FILE
  password=$(read_redis_setting "$3" requirepass)
  if [ -n "$password" ]; then export REDISCLI_AUTH="$password"; fi
  info=$(timeout 5 "$1" -s "$2" info 2>&1)
  if [ $? -eq 124 ]; then return 0; fi
  info=$(echo "$info" | tr -d '\r')
  case $info in
    *"${newline}loading:0"*"${newline}role:"*) ;;
    '' | *"${newline}loading:"* | *BUSY* | *'Could not connect'*) return 0 ;;
    *) echo refusing && return 0 ;;
  esac
  echo "$info" | awk -F '[=,]' '
    { split($0, pair, ":"); value[pair[1]] = pair[2] }
    /^slave[0-9]+:ip=.*,state=online,offset=/ && $4 == value["tcp_port"] { replicas = replicas "\n" $2 " " $8 }
    /^master_link_status:up/ { receiver = " " value["process_id"] " " value["master_port"] }
    END { print (value["role"] == "master" ? "primary" : "replica"), value["run_id"], value["master_repl_offset"] receiver replicas }'
}

# Prints ` @ADDRESS:PORT` for the local end of the connection through which a replica streams. A replica that refuses
# the guard keeps its last answer.
print_stream_of_replica() {
  if [ "$role" != refusing ]; then
    # shellcheck disable=SC2086 # the variable has up to two words
    set -- $receiver
    if [ $# -gt 0 ]; then
      ss -Htnp state established ${2:+"dport = :$2"} | awk -v pid="pid=$1," 'index($0, pid) { printf " @%s", $3; exit }'
    fi >"$state_file.stream"
  fi
  cat "$state_file.stream" 2>/dev/null
}

# Redis knows its replicas only by their addresses. Each address is printed after a space.
list_addresses_of_replica() {
  if [ "$product" = redis ]; then ip -o address show scope global | awk '{ sub("/.*", "", $4); printf " %s", $4 }'; fi
}
