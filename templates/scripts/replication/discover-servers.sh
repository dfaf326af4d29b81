# Describes the database servers and DRBD resources that run on a node. It changes nothing, and uses no other part,
# because `kp2pcm collect` sends it to the nodes alone. Preflight compares the same values with the plan.

# Prints these lines for each server, ordered by product and port. No line has a password.
#   server PRODUCT AGENT
#   parameter NAME VALUE    a parameter that the agent needs to monitor and to start this server
#   fact NAME VALUE         anything else, such as the systemd unit
node_discover_servers() {
  local pid
  {
    for pid in $(node_list_processes 'postgres|postmaster'); do node_describe_postgres "$pid"; done
    for pid in $(node_list_processes '(redis|valkey)-server'); do node_describe_redis "$pid"; done
  } | awk '$1 == "server" { product[++count] = $2 } $2 ~ /^(pg)?port$/ { port[count] = $3 } { text[count] = text[count] "\t" $0 }
    END { for (each = 1; each <= count; each++) printf "%s %05d%s\n", product[each], port[each], text[each] }' |
    LC_ALL=C sort | cut -f 2- | tr '\t' '\n'
  node_describe_drbd_resources
}

# Leaves out the processes of containers, which the agents cannot manage.
node_list_processes() { # PATTERN-OF-NAME
  local pid
  while IFS=/ read -r _ _ pid _; do
    if [[ /proc/$pid/ns/pid -ef /proc/self/ns/pid ]]; then echo "$pid"; fi
  done < <(grep -lsxE "$1" /proc/[0-9]*/comm)
}

node_print_values() { # parameter|fact [NAME VALUE]...
  local kind=$1
  shift
  while (($# > 1)); do
    if [[ -n $2 && $2 != *[[:cntrl:]]* ]]; then printf '%s %s %s\n' "$kind" "$1" "$2"; fi
    shift 2
  done
}

node_print_user_of_process() { # PID
  id -nu "$(awk '$1 == "Uid:" { print $3 }' "/proc/$1/status" 2>/dev/null)" 2>/dev/null || true
}

# Prints nothing for a server that a script of Keepalived, the cluster or a user has started without a unit.
node_print_unit_of_process() { # PID
  sed -nE 's/^[0-9]+:(name=systemd)?:.*\/system\.slice\/(.*\/)?([^/]+\.service)$/\3/p' "/proc/$1/cgroup" 2>/dev/null |
    grep -m 1 -vxE '(pacemaker|keepalived|sshd?)\.service' || true
}

# Prints the Unix sockets on which a process listens, and then its TCP sockets as ADDRESS:PORT, with the lowest port first.
node_list_sockets() { # PID
  ss -lnptx | awk -v pid="pid=$1," 'index($0, pid) { port = $5; sub(/.*:/, "", port); print port + 0, $5 }' |
    LC_ALL=C sort -n | cut -d ' ' -f 2 || true
}

# Reads the process and postmaster.pid, so the server need not accept a connection. Prints nothing for a child process.
node_describe_postgres() { # PID
  local lock=() words=() program pgdata word config='' start_opts='' omitted=''
  mapfile -t -n 6 lock 2>/dev/null <"/proc/$1/cwd/postmaster.pid" || return 0
  if [[ ${lock[0]:-} != "$1" || ${#lock[@]} -lt 6 ]] || ! program=$(readlink "/proc/$1/exe"); then return 0; fi
  pgdata=$(tr '\0' '\n' <"/proc/$1/environ" | sed -n 's/^PGDATA=//p')
  mapfile -t words < <(tr '\0' '\n' <"/proc/$1/cmdline" | sed -E '1d; /^-[BcDdhkNpS]$/{N; s/\n//;}; s/^--/-c/; /^$/d')
  for word in "${words[@]}"; do
    case $word in
      -D*) pgdata=${word#-D} && continue ;;
      -cconfig[_-]file=*) config=${word#*=} ;;
      -c*conninfo*=* | -c*command*=* | -c*pass*=* | -c*.*=*) word=${word%%=*} && omitted+=" ${word#-c}" && continue ;;
    esac
    if [[ $word != -* ]]; then continue; fi
    start_opts+=" ${word:0:2}" word=${word:2}
    if [[ $word == *[!A-Za-z0-9_=:,./-]* ]]; then printf -v word %q "$word"; fi
    start_opts+=${word:+ $word}
  done
  if [[ $pgdata != /* || $pgdata -ef ${lock[1]} ]]; then pgdata=${lock[1]}; fi
  # On Debian, the agent's pgdata is the directory of the configuration, which names that of the data.
  if [[ $config == /*/postgresql.conf ]] && grep -qs '^\s*data_directory' "$config"; then pgdata=${config%/*}; fi
  config=${config:-$pgdata/postgresql.conf}
  # The agent does not have the environment of the unit.
  if [[ ${lock[3]} != 5432 && $start_opts != *' -'@(p |c port=)* ]] && grep -qzx "PGPORT=${lock[3]}" "/proc/$1/environ" &&
    ! grep -qs '^\s*port\b' "$config"; then start_opts+=" -p ${lock[3]}"; fi
  if [[ ${lock[5]} == @(\*|0.0.0.0|::) ]]; then lock[5]=localhost; fi
  echo 'server PostgreSQL ocf:heartbeat:pgsqlms'
  node_print_values parameter bindir "${program%/*}" pgdata "$pgdata"
  if [[ $pgdata != "${lock[1]}" ]]; then node_print_values parameter datadir "${lock[1]}"; fi
  node_print_values parameter pghost "${lock[4]:-${lock[5]}}" pgport "${lock[3]}" \
    system_user "$(node_print_user_of_process "$1")" start_opts "${start_opts# }"
  # The omitted options are those whose value may contain a password.
  node_print_values fact unit "$(node_print_unit_of_process "$1")" config "$config" omitted-options "${omitted# }" \
    version "$(grep -sxE '[0-9.]+' "${lock[1]}/PG_VERSION")"
}

# Redis overwrites its command line, so only the server itself knows its configuration file. The fact `unconfirmed`
# names the parameters that are guessed because it has not answered. Prints nothing for Sentinel and for a child process.
node_describe_redis() { # PID
  local program title bin client user unit sockets answer port config product=Redis
  program=$(readlink "/proc/$1/exe") && title=$(tr '\0' ' ' <"/proc/$1/cmdline") || return 0
  sockets=$(node_list_sockets "$1")
  if [[ $title == *@(\[|--)sentinel* || ${title%% *} == @(redis|valkey)-@(rdb|aof)-* ]]; then return 0; fi
  if [[ ${program##*/} == valkey* ]]; then product=Valkey; fi
  # Debian's redis-server is a link to redis-check-rdb, and the name decides what the program does.
  bin=${title%% *}
  if [[ $bin != /* || ! -x $bin ]]; then bin=${program%/*}/$(<"/proc/$1/comm"); fi
  client=${bin%-server}-cli
  if [[ ! -x $client ]]; then client=$(command -v "${product,}-cli") || true; fi
  user=$(node_print_user_of_process "$1") unit=$(node_print_unit_of_process "$1")
  # Of several ports, the title of the process has the one without TLS.
  port=$(sed -n 's/^[^/].*://p' <<<"$sockets" |
    awk -v title="$title" 'NR == 1 || title ~ ":" $0 " " { port = $0 } END { print port }')
  if [[ -n $unit ]]; then
    title+=$(systemctl show --property=ExecStart "$unit" | sed -n 's/.*argv\[\]=\([^;]*\).*/\1/p')
  fi
  answer=$(node_list_redis_configs "$1" "$port" "${bin%/*}" "$title" | node_ask_redis "$user" "$client" "$sockets")
  config=$(sed -n 's/^config_file://p' <<<"$answer")
  port=$(sed -n 's/^tcp_port://p' <<<"$answer" | grep -vx 0 || echo "$port")
  echo "server $product ocf:heartbeat:redis"
  node_print_values parameter bin "$bin" client_bin "$client" config "$config" user "$user" port "$port"
  node_choose_redis_rundir "${product,}" "$port" "$user" "$(grep -m 1 '^/' <<<"$sockets")" \
    "$(sed -n '/^pidfile$/{n;p;}' <<<"$answer" | grep . || node_read_redis_setting "$config" pidfile)"
  node_print_values fact unit "$unit" directory "$(readlink "/proc/$1/cwd")" \
    version "$(sed -n "s/^${product,}_version://p" <<<"$answer")" omitted-options "$(grep -oE ' --[a-z-]+' <<<"$title" |
      cut -c 4- | grep -vxE 'daemonize|supervised|pidfile|unixsocket' | LC_ALL=C sort -u | xargs)"
  if [[ $answer != *process_id:* ]]; then echo 'fact unconfirmed config'; fi
}

# Prints the files that may be the configuration of a server, with the most likely one first.
node_list_redis_configs() { # PID PORT DIRECTORY-OF-PROGRAM COMMAND-LINE
  local file port
  grep -oE ' /[^ ]+\.conf\b' <<<"$4" | cut -c 2- || true
  for file in {,/usr/local}/etc/{redis,valkey}{*,*/*}.conf "${3%/*}"/{,etc/,conf/}*.conf "$(readlink "/proc/$1/cwd")"/*.conf; do
    if [[ ! -f $file ]]; then continue; fi
    port=$(node_read_redis_setting "$file" port)
    if [[ $port == 0 ]]; then port=$(node_read_redis_setting "$file" tls-port); fi
    if [[ ${port:-6379} == "$2" ]]; then echo "$file"; fi
  done
}

# Tries the password of each file on standard input, on each socket, because a port may need TLS. Any user can start a
# process with the name of Redis. So the client runs as that user, and gets only a password that this user can read.
# If the server only answers with errors, the line `refusal:ERROR` has the most telling one.
node_ask_redis() { # USER CLIENT OUTPUT-OF-node_list_sockets
  local files=() file socket answer password host address refusal=''
  mapfile -t files
  for file in "${files[@]}" /dev/null; do
    password=$(node_read_redis_setting "$file" requirepass runuser -u "$1" --)
    unset REDISCLI_AUTH
    if [[ -n $password ]]; then export REDISCLI_AUTH=$password; fi
    while read -r socket; do
      host=${socket%:*} address=(-s "$socket")
      case $host in 0.0.0.0 | \*) host=127.0.0.1 ;; '[::]') host=::1 ;; esac
      if [[ $socket != /* ]]; then address=(-h "${host//[][]/}" -p "${socket##*:}"); fi
      # A server that hangs would not answer on another socket either.
      answer=$(timeout 10 runuser -u "$1" -- "$2" "${address[@]}" <<<$'info\nconfig get pidfile' 2>/dev/null) ||
        (($? != 124)) || break 2
      if [[ $answer == *process_id:* ]]; then echo "${answer//$'\r'/}" && return 0; fi
      if [[ ${refusal:-NOAUTH} == NOAUTH && $answer =~ ^(NOAUTH|NOPERM|ERR unknown command) ]]; then
        refusal=${BASH_REMATCH[1]}
      fi
    done < <(grep . <<<"$3")
  done
  printf '%s\n' "config_file:${files[0]:-}" "refusal:$refusal"
}

# Prints the last value of a setting, without its quotes and escapes.
node_read_redis_setting() { # FILE NAME [COMMAND-THAT-CHANGES-THE-USER...]
  local value
  value=$(node_print_redis_config "$1" 4 "${@:3}" | sed -nE "s/^$2 (.*\S)\s*\$/\1/p" | tail -n 1)
  case $value in
    \"*) printf '%b\n' "$(sed -E 's/^"|"$//g; s/(\\x[0-9a-fA-F]{2}|\\[nrtba\\])|\\(.)/\1\2/g' <<<"$value")" ;;
    \'*) sed -E "s/^'|'\$//g; s/[\\]'/'/g" <<<"$value" ;;
    ?*) printf '%s\n' "$value" ;;
  esac
}

# The additional setting `password-file` says where requirepass is.
node_print_redis_config() { # FILE LEVELS-OF-INCLUDES [COMMAND-THAT-CHANGES-THE-USER...]
  local name value file
  if [[ ! -f $1 ]] || (($2 < 0)); then return 0; fi
  while read -r name value; do
    name=${name,,}
    if [[ $name == requirepass ]]; then echo "password-file $1"; fi
    if [[ $name != include ]]; then printf '%s %s\n' "$name" "$value" && continue; fi
    for file in ${value//[\"\']/}; do node_print_redis_config "$file" $(($2 - 1)) "${@:3}"; done
  done < <("${@:3}" grep -svE '^\s*(#|$)' -- "$1")
}

# The agent needs the socket and the pid file in one directory. If the server does not have them so, this proposes
# values, and preflight prints the lines for its configuration.
node_choose_redis_rundir() { # redis|valkey PORT USER SOCKET PID-FILE
  local name=$1 file directory socket pid_file
  if [[ ${2:-6379} != 6379 ]]; then name+=-$2; fi
  directory=/run/$name socket=$name.sock pid_file=$name-server.pid
  if ! node_may_redis_create_socket_in "$directory"; then directory=/run/$1/$2; fi
  for file in "$5" "$4"; do
    if [[ $file != /* || ! -d ${file%/*} ]] || node_is_shared_directory "${file%/*}" "$3"; then continue; fi
    if [[ $file == "$4" ]] || node_may_redis_create_socket_in "${file%/*}"; then directory=${file%/*}; fi
  done
  if [[ ${4%/*} -ef $directory ]]; then socket=${4##*/}; fi
  if [[ ${5%/*} -ef $directory ]]; then pid_file=${5##*/}; fi
  node_print_values parameter rundir "${directory/#\/var\/run\//\/run\/}" pidfile_name "$pid_file" socket_name "$socket"
}

# SELinux lets Redis create a socket only in a directory of the type redis_var_run_t (redis.fc of selinux-policy).
node_may_redis_create_socket_in() { # DIRECTORY
  [[ $(getenforce 2>/dev/null) != Enforcing || ${1#/var} == /run/@(redis|valkey)?(/*) ]] ||
    [[ $(stat -c %C "$1" 2>/dev/null) == *:redis_var_run_t:* ]]
}

# At each start, the agent redis gives its rundir to the server's user, with all that is in it.
node_is_shared_directory() { # DIRECTORY USER
  [[ -k $1 || $(realpath -m "$1") == /@(*([!/])|@(var|usr|usr/local)/@(lib|log|local|run|var|etc|bin)) ]] ||
    [[ -d $1 && $1 != *@(redis|valkey)* && -n $(find "$1/" ! -user "$2" -print -quit 2>/dev/null) ]]
}

node_describe_drbd_resources() {
  local name
  # Without this test, drbdadm would load the kernel module.
  if [[ ! -e /proc/drbd ]]; then return 0; fi
  for name in $(drbdadm sh-resources 2>/dev/null | xargs -n 1 | LC_ALL=C sort); do
    if [[ $(drbdadm role "$name" 2>/dev/null) != @(Primary|Secondary)* ]]; then continue; fi
    echo 'server DRBD ocf:linbit:drbd'
    node_print_values parameter drbd_resource "$name"
    node_print_values fact devices "$(drbdadm sh-dev "$name" | xargs)" version "$(awk '$1 == "version:" { print $2 }' /proc/drbd)"
  done
}
