# This file checks that kp2pcm's watcher daemon is alive. With `--agents fast`, that daemon reacts to lost links and
# deleted VIPs. Pacemaker's status cannot be trusted here, because it shows a dead daemon only after the next monitor.
add_hook more_checks check_watcher_daemon_on_each_node

check_watcher_daemon_on_each_node() {
  local node
  for node in "${reachable_nodes[@]}"; do
    if [[ ${pacemaker["node $node"]:-} != online ]] || ! should_run_link_watcher_daemon "$node"; then continue; fi
    run_check_and_print_ok_or_failure "the watcher runs on $node" \
      "the watcher is dead or hangs on $node, so a lost link moves no VIP. See systemctl status kp2pcm-watcher" \
      on_node "$node" node_is_watcher_daemon_running
  done
}

# True if the node needs kp2pcm's watcher daemon, because a resource there relies on it to notice lost links or VIPs.
should_run_link_watcher_daemon() { # NODE
  local id
  for id in "${planned_ids[@]}"; do
    if [[ " ${pacemaker["runs $id"]:-} " != *" $1 "* ]]; then continue; fi
    case ${plan["agent $id"]:-}:${parameter_of["$id interface@$1"]:-${parameter_of["$id interface"]:-}} in
      ocf:kp2pcm:vip:* | ocf:kp2pcm:track:?*) return 0 ;;
    esac
  done
  return 1
}

# True if the watcher daemon is alive. A live daemon writes its process ID and the uptime to a file every second.
node_is_watcher_daemon_running() {
  local pid seen uptime
  read -r pid seen 2>/dev/null </run/resource-agents/kp2pcm/heartbeat || return 1
  read -r uptime _ </proc/uptime
  [[ -e /proc/$pid ]] && ((${uptime%.*} - seen <= 6))
}
