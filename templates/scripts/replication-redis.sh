# Inspects a Redis server on a node, with the parameters of the agent redis. inspect_copies describes the output.
node_inspect_redis() {
  local config=${setting[config]:-/etc/redis/redis.conf} directory=${setting[rundir]:-/var/run/redis} socket pid info units=()
  local client=${setting[client_bin]:-/usr/bin/redis-cli} pid_file password
  if [[ -z ${setting[config]:-} && -f /etc/redis.conf ]]; then config=/etc/redis.conf; fi
  socket=$directory/${setting[socket_name]:-redis.sock} pid_file=$directory/${setting[pidfile_name]:-redis-server.pid}
  # The agent reads the password in the same way.
  password=$(sed -n 's/^\s*requirepass\s*//p' "$config" 2>/dev/null | tail -n 1) || true
  if [[ -n $password ]]; then export REDISCLI_AUTH=$password; fi
  info=$(timeout 20 "$client" -s "$socket" info 2>/dev/null | tr -d '\r') || true
  pid=$(sed -n 's/^process_id://p' <<<"$info")
  if [[ $config == @(/etc/redis/redis.conf|/etc/redis.conf) ]]; then units=(redis-server.service redis.service); fi
  node_inspect_units "$pid" "${units[@]}"
  node_report_other_manager Redis '^[^ ]*redis-(sentinel|server .*(\[|--)sentinel)'
  if [[ -z $pid ]]; then
    echo 'role stopped'
    echo "behind Redis does not answer on $socket, which is the only way that the agent uses. If Redis runs, add" \
      "'unixsocket $socket' to $config, and restart it. A password must be in that file, without quotes."
    return 0
  fi
  if [[ $info == *role:master* ]]; then echo 'role primary'; else echo 'role replica'; fi
  if [[ $info == *role:slave* && $info != *master_link_status:up* ]]; then
    echo "behind the replica has no link to $(sed -n 's/^master_host://p' <<<"$info"). The log of Redis says why." \
      "If that is not the primary, run: redis-cli replicaof PRIMARY ${setting[port]:-6379}"
  else
    sed -n 's/^master_replid:/history /p' <<<"$info"
  fi
  if [[ $(cat "$pid_file" 2>/dev/null) != "$pid" ]]; then
    echo "problem $pid_file does not have the process ID of Redis, so the agent would start a second server. Set the" \
      "parameters rundir and pidfile_name in kp2pcm.yaml to the pidfile of $config."
  fi
  # After a move, the agent makes the replicas connect to the name of the new primary's node.
  if [[ $(timeout 20 "$client" -h "$this_node" -p "${setting[port]:-6379}" ping 2>&1) != PONG ]]; then
    echo "problem Redis does not answer on $this_node:${setting[port]:-6379}, so no replica could follow this node." \
      "Check bind, port and protected-mode in $config."
  fi
  if [[ -n $password ]] && ! grep -qE '^\s*masterauth\s' "$config"; then
    echo "problem $config has requirepass but no masterauth, so this server could not become a replica. Add it there," \
      "and set it with CONFIG SET too."
  fi
}
