add_hook inspect_redis node_inspect_redis

# Inspects a Redis or Valkey server on a node, with the parameters of the agent redis. inspect_copies describes the output.
node_inspect_redis() {
  local pid info units=() password is_reached=yes obstacle
  if [[ -f /etc/redis.conf ]]; then node_set_defaults config /etc/redis.conf; fi
  node_set_defaults config /etc/redis/redis.conf bin /usr/bin/redis-server client_bin /usr/bin/redis-cli user redis \
    port 6379 rundir /var/run/redis socket_name redis.sock pidfile_name redis-server.pid
  password=$(node_read_redis_setting "${setting[config]}" requirepass)
  if [[ -n $password ]]; then local -x REDISCLI_AUTH=$password; fi
  info=$(timeout 20 "${setting[client_bin]}" -s "${setting[rundir]}/${setting[socket_name]}" info 2>/dev/null |
    tr -d '\r') || true
  pid=$(sed -n 's/^process_id://p' <<<"$info")
  if [[ -z $pid ]]; then
    is_reached=no
    pid=$(node_find_server '(redis|valkey)-server' node_describe_redis "config ${setting[config]}" "port ${setting[port]}")
  fi
  if [[ ${setting[config]} =~ ^/etc/(redis/|valkey/)?(redis|valkey)(-([A-Za-z0-9_]+))?\.conf$ ]]; then
    units=("${BASH_REMATCH[2]}"{-server,}"${BASH_REMATCH[4]:+@}${BASH_REMATCH[4]}.service")
  fi
  node_inspect_units "$pid" '/(redis|valkey)-server ' "${setting[config]}" "${units[@]}"
  node_report_other_manager Redis '^[^ ]*(redis|valkey)-(sentinel|server .*(\[|--)sentinel)'
  if [[ -z $pid ]]; then
    echo 'role stopped'
    echo "behind no Redis runs with ${setting[config]} or on port ${setting[port]}. If yours runs elsewhere, kp2pcm" \
      "collect and kp2pcm init find its parameters. After a failure, the cluster starts it again. If that fails, its log says why."
    return 0
  fi
  node_read_description node_describe_redis "$pid"
  node_check_redis_parameters
  # A server that the agent cannot reach may still take writes, so its role counts.
  if [[ $is_reached == no ]]; then
    info=$(node_ask_redis "${setting[user]}" "${setting[client_bin]}" "$(node_list_sockets "$pid")" <<<"${setting[config]}")
  fi
  # The other remedies cannot help while there is an obstacle, and some of them cost a restart.
  obstacle=$(node_describe_unsupported_redis "$info" "$is_reached")
  obstacle=${obstacle:-$(node_describe_denied_redis_access "$info" "$is_reached")}
  if [[ -n $obstacle ]]; then echo "problem $obstacle"; else node_check_redis_rundir "$pid" "$is_reached"; fi
  if [[ $info != *role:slave* ]]; then node_check_redis_writes; fi
  if [[ $info != *role:* ]]; then
    echo 'role unknown'
    echo "behind Redis runs as process $pid, but does not answer in the way that the agent asks, so its state is unknown."
    return 0
  fi
  if [[ $info == *role:master* ]]; then echo 'role primary'; else echo 'role replica'; fi
  if [[ -n $obstacle ]]; then return 0; fi
  if [[ $info == *role:slave* && $info != *master_link_status:up* ]]; then
    echo "behind the replica has no link to $(sed -n 's/^master_host://p' <<<"$info"). The log of Redis says why." \
      "If another node has the primary and the newest data, run: $(node_print_redis_command "replicaof PRIMARY ${setting[port]}")"
  else
    sed -n 's/^master_replid:/history /p' <<<"$info"
    node_describe_redis_addresses "$info"
  fi
  node_check_redis_config "$info" "$is_reached"
}

# Redis treats SETRANGE with an empty text as a write, but neither creates nor changes the key.
node_check_redis_writes() {
  local answer
  answer=$(timeout 5 "${setting[client_bin]}" -s "${setting[rundir]}/${setting[socket_name]}" setrange kp2pcm 0 '' 2>&1) ||
    if (($? == 124)); then echo 'refuses hangs or is paused'; fi
  if [[ $answer =~ ^(MISCONF|OOM|NOREPLICAS|LOADING|BUSY) ]]; then echo "refuses answers them with ${BASH_REMATCH[1]}"; fi
}

node_describe_unsupported_redis() { # OUTPUT-OF-INFO yes|no (whether the server has answered on the agent's socket)
  local reason
  if [[ $(node_read_redis_setting "${setting[config]}" port) == 0 ]]; then
    reason='has no port without TLS (port 0)'
  elif [[ $(node_read_redis_setting "${setting[config]}" tls-replication) == [Yy]* ]] ||
    [[ $1 == *role:* && $(node_call_redis "$2" config get tls-replication) == tls-replication?yes ]]; then
    reason='replicates over TLS (tls-replication yes)'
  elif [[ $1 == *cluster_enabled:1* ]]; then
    reason='is part of a Redis Cluster, which chooses its primaries itself'
  else
    return 0
  fi
  echo "this Redis $reason. kp2pcm does not support that. Keep Keepalived, or remove replicated and follows from" \
    "kp2pcm.yaml to migrate only the VIPs."
}

# The agent always logs in as the user default.
node_describe_denied_redis_access() { # OUTPUT-OF-INFO yes|no (whether the server has answered on the agent's socket)
  local command=info refusal file
  refusal=$(sed -n 's/^refusal://p' <<<"$1")
  if [[ $1 == *role:* ]]; then command=slaveof refusal=$(node_find_redis_refusal "$2" slaveof no-host no-port); fi
  file=$(node_read_redis_setting "${setting[config]}" aclfile)
  case $refusal in
    NOAUTH)
      echo "Redis refuses the agent, which logs in as the user default with the requirepass of ${setting[config]}. If" \
        "that user has its password in an ACL, write the same password there as requirepass. That" \
        "needs no restart. kp2pcm does not support a server on which the user default is off."
      ;;
    NOPERM)
      echo "the agent needs the command ${command^^}, which an ACL denies to the user default. If all clients of that" \
        "user may have it, append +$command to its rule in ${file:-${setting[config]}}, and send this as an" \
        "administrator of Redis: acl setuser default +$command"
      ;;
    ERR*)
      echo "the agent needs the command ${command^^}, which is renamed or disabled. Remove its rename-command line from" \
        "${setting[config]}. Redis then needs one restart, as docs/guide/database.md describes."
      ;;
  esac
}

# Prints why the agent may not run a command, or nothing. ACL DRYRUN is new in Redis 7, and may be denied itself. The
# command is then sent with arguments that are invalid, because Redis checks the name and the permission first.
node_find_redis_refusal() { # yes|no (whether the agent's socket works) COMMAND INVALID-ARGUMENT...
  if [[ $(node_call_redis "$1" acl dryrun default "${@:2}") == OK ]]; then return 0; fi
  node_call_redis "$@" | grep -oE '^(NOPERM|ERR unknown command)' || true
}

node_call_redis() { # yes|no (whether to use the agent's socket in place of the node's name) ARGUMENT...
  local address=(-h "$this_node" -p "${setting[port]}")
  if [[ $1 == yes ]]; then address=(-s "${setting[rundir]}/${setting[socket_name]}"); fi
  timeout 20 "${setting[client_bin]}" "${address[@]}" "${@:2}" 2>&1 || true
}

# ocf:kp2pcm:replica-guard recognises a replica in the primary's list by its node's name or address, and by its port.
node_describe_redis_addresses() { # OUTPUT-OF-INFO
  if [[ $1 == *role:master* ]]; then
    sed -nE 's/^slave[0-9]+:ip=([^,]+),port=([0-9]+),.*/lists \1:\2/p' <<<"$1"
  else
    { echo "$this_node" && ip -o address show scope global | awk '{ print $4 }'; } |
      sed "s,/.*,,; s/.*/known-as &:${setting[port]}/"
  fi
}

# Prints a pipeline that sends a command to the server. The client reads the quotes of the password as the server does.
node_print_redis_command() { # COMMAND, in which \1 is the password
  local client
  printf -v client '%q -h %q -p %q' "${setting[client_bin]}" "$this_node" "${setting[port]}"
  if [[ -z $(node_read_redis_setting "${setting[config]}" requirepass) ]]; then echo "$client $1" && return 0; fi
  printf "sed -nE '%s' %q | tail -n 2 | %s | tail -n 1" "s/^\\s*requirepass\\s(.*)/auth \\1\\n$1/Ip" \
    "$(node_read_redis_setting "${setting[config]}" password-file)" "$client"
}

# The agent tests its programs and its user only when it starts a server.
node_check_redis_parameters() {
  local name names=(bin user port)
  if [[ -z ${actual[unconfirmed]:-} ]]; then names+=(config); fi
  if ! command -v "${setting[client_bin]}" >/dev/null; then names+=(client_bin); fi
  node_compare_parameters "${names[@]}"
  for name in bin client_bin; do
    if command -v "${setting[$name]}" >/dev/null; then continue; fi
    echo "problem the agent's $name, ${setting[$name]}, is not a program. Install it, or set that parameter in kp2pcm.yaml."
  done
  if ! runuser -u "${setting[user]}" -- test -r "${setting[config]}" 2>/dev/null; then
    echo "problem the agent starts Redis as ${setting[user]} with ${setting[config]}. That user must be able to read the file."
  fi
  node_report_omitted_options "$(node_print_redis_config "${setting[config]}" 4 | sed 's/ .*/=/')"
}

node_check_redis_rundir() { # PID yes|no (whether the server has answered on the agent's socket)
  local directory=${setting[rundir]} lines=() create
  local socket=$directory/${setting[socket_name]} pid_file=$directory/${setting[pidfile_name]}
  if node_is_shared_directory "$directory" "${setting[user]}"; then
    echo "problem the agent would give all of its rundir, $directory, to the user ${setting[user]}. Set rundir in" \
      "kp2pcm.yaml to a directory that only Redis uses, such as ${actual[rundir]:-/run/redis}, and translate again."
    return 0
  fi
  node_check_parent_of_redis_rundir
  if [[ $2 == no && ! -S $socket ]]; then lines+=("unixsocket $socket"); fi
  if [[ $(cat "$pid_file" 2>/dev/null) != "$1" ]]; then lines+=("pidfile $pid_file"); fi
  if ((${#lines[@]} == 0)); then
    if [[ $2 == no ]]; then
      echo "problem ${setting[client_bin]} gets no answer on $socket, which is the only way that the agent uses."
    fi
  elif [[ -S ${actual[rundir]:-}/${actual[socket_name]:-} &&
    $(cat "${actual[rundir]}/${actual[pidfile_name]}" 2>/dev/null) == "$1" ]]; then
    node_compare_parameters rundir socket_name pidfile_name
  elif [[ $'\n'$(node_list_sockets "$1") == *$'\n'?(/var)"${socket#/var}"* && ! -S $socket ]]; then
    echo "problem Redis runs as process $1, but $socket has been deleted, so the cluster cannot see or stop it. If" \
      "another node has the primary, stop it with kill $1. The cluster then starts it again, as a replica."
  elif [[ ! -S $socket ]] && ! node_may_redis_create_socket_in "$directory"; then
    echo "problem the agent needs a socket in its rundir, and SELinux would not let Redis create one in $directory." \
      "Set rundir in kp2pcm.yaml to /run/redis/${setting[port]}, or /run/valkey/${setting[port]} for Valkey, and translate again."
  else
    create=$(node_print_tmpfiles_command "$directory" "${setting[user]}")
    if [[ -d $directory ]]; then create=''; fi
    echo "problem the agent finds Redis only through $socket and $pid_file, and would start a second server. Add them" \
      "to the configuration, and to a PIDFile= of the unit. Redis then needs one restart, as docs/guide/database.md" \
      "describes. Run: ${create:+$create && }$(node_print_append_command "${setting[config]}" "${lines[@]}")"
  fi
}

# Under SELinux, the rundir of a further server lies in /run/redis, which belongs to the unit of the first one.
node_check_parent_of_redis_rundir() {
  local file unit drop_in
  if [[ ! ${setting[rundir]} =~ ^(/var)?/run/(redis|valkey)/[^/] ]]; then return 0; fi
  while read -r file; do
    unit=${file##*/} drop_in=/etc/systemd/system/${file##*/}.d/keep-runtime-directory.conf
    if [[ -L $file || $(systemctl show --property=RuntimeDirectoryPreserve --value "$unit") == yes ]]; then continue; fi
    echo "problem systemd deletes ${setting[rundir]} when $unit stops, and the cluster would no longer see this server." \
      "Run: mkdir -p ${drop_in%/*} && $(node_print_append_command "$drop_in" '[Service]' RuntimeDirectoryPreserve=yes) &&" \
      'systemctl daemon-reload'
  done < <(grep -lsx "RuntimeDirectory=${BASH_REMATCH[2]}" /{etc,lib}/systemd/system/{redis,valkey}{,-server}.service)
}

# A server that the agent starts has only what is in the file, and its working directory is rundir.
node_check_redis_config() { # OUTPUT-OF-INFO yes|no (whether the server has answered on the agent's socket)
  local config=${setting[config]} password directory file line append remedy is_configurable=yes
  password=$(node_read_redis_setting "${setting[config]}" requirepass) directory=$(node_read_redis_setting "$config" dir)
  if [[ -n $password ]]; then local -x REDISCLI_AUTH=$password; fi
  if [[ -n $(node_find_redis_refusal "$2" config set no-such-setting none) ]]; then is_configurable=no; fi
  if [[ -n ${actual[directory]:-} ]] && [[ $directory != /* || ! $directory -ef ${actual[directory]} ]]; then
    line="dir \"${actual[directory]}\""
    echo "problem the agent would start Redis without its data, because $config does not name their directory." \
      "Run: $(node_print_append_command "$config" "$line")"
  fi
  if [[ $(node_read_redis_setting "$config" port | grep . || echo 6379) != "${setting[port]}" ]]; then
    echo "problem the agent would start Redis on another port. Run: $(node_print_append_command "$config" "port ${setting[port]}")"
  fi
  # After a move, the agent makes the replicas connect to the name of the new primary's node.
  if [[ $(node_call_redis no ping) != @(PONG|*LOADING*|*MASTERDOWN*) ]]; then
    echo "problem Redis does not answer on $this_node:${setting[port]}, so no replica could follow this node." \
      "Check bind, port and protected-mode in $config."
  fi
  if [[ -n $password &&
    -z $(node_read_redis_setting "$config" masterauth)$(node_read_redis_setting "$config" primaryauth) ]]; then
    # The running server comes first, because this check reads only the file.
    remedy="Run: $(node_print_redis_command 'config set masterauth \1') | grep OK &&"
    file=$(node_read_redis_setting "$config" password-file)
    if [[ $is_configurable == no ]]; then remedy='Redis denies CONFIG SET, so it needs one restart afterwards. Run:'; fi
    echo "problem $config has requirepass but no masterauth, so this server could not become a replica." \
      "$remedy sed -i '/^\\s*requirepass/I{p;s/requirepass/masterauth/I}' ${file@Q}"
  fi
  if [[ -n $(node_find_redis_refusal "$2" client pause no-time) ]]; then
    echo "warn Redis denies CLIENT PAUSE to the agent, so a planned move can lose the writes of its last moment. Do not" \
      "rename CLIENT, and append +client to the ACL rule of the user default."
  fi
  # A replica that still has to be restarted for its socket needs the line until then.
  if [[ $2 == yes ]] && grep -qsiE '^\s*(replica|slave)of\s' "$config"; then
    echo "warn with replicaof in $config, a starting server can copy an older one before the agent sets its role." \
      "Run: sed -i -E '/^\\s*(replica|slave)of\\s/Id' ${config@Q}"
  fi
  # The running server comes first. One that starts with appendonly and has no such file yet starts empty.
  append=$(node_read_redis_setting "$config" appendonly)
  if [[ $1 != *aof_enabled:1* || $append != yes ]] && [[ $append == yes || $1 != *rdb_last_bgsave_status:ok* ||
    $(node_call_redis yes config get save) != save?[0-9]* ]]; then
    echo "volatile Redis would not find its data after a restart. Turn on appendonly, in the server and in $config."
  fi
  if [[ $1 != *aof_enabled:1* && $1 != *master_sync_in_progress:1* || $append != yes ]]; then
    line='if all nodes lose power, Redis loses the writes since its last snapshot, by default up to an hour.'
    if [[ $(node_print_redis_config "$config" 4 | grep -i '^save ' | tail -n 1) == *@(\"\"|\'\')* ]]; then
      line='Redis saves nothing, so it loses all data when all servers stop, also with pcs cluster stop --all.'
    fi
    remedy="Run: $(node_print_redis_command 'config set appendonly yes') | grep OK &&"
    remedy+=" $(node_print_append_command "$config" 'appendonly yes')"
    if [[ $is_configurable == no ]]; then
      remedy="Turn it on with CONFIG SET, which the agent's user may not run, and only then in $config. A server that"
      remedy+=' has it only in the file starts empty.'
    fi
    echo "warn $line With appendonly, it loses about a second. $remedy"
  fi
}
