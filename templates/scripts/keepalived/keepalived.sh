# Keeps systemd from restarting a killed Keepalived and from running ExecStopPost, which often removes the VIPs.
node_disable_systemd_auto_restart() { # UNIT
  if [[ $(systemctl show --property=Restart,ExecStopPost "$1") == Restart=no ]]; then return 0; fi
  mkdir -p "/run/systemd/system/$1.d"
  # Write a drop-in that lasts until the next boot. The prefix zzzz makes systemd apply it after override.conf.
  printf '[Service]\nRestart=no\nRestartForceExitStatus=\nExecStopPost=\n' \
    >"/run/systemd/system/$1.d/zzzz-kp2pcm.conf"
  systemctl daemon-reload
  if [[ $(systemctl show --property=Restart "$1") != Restart=no ]]; then
    echo "systemd would restart $1. See systemctl cat $1" >&2
    return 1
  fi
}

node_restore_systemd_auto_restart() { # UNIT
  if [[ -e /run/systemd/system/$1.d/zzzz-kp2pcm.conf ]]; then
    rm -f "/run/systemd/system/$1.d/zzzz-kp2pcm.conf"
    systemctl daemon-reload
  fi
  systemctl reset-failed "$1" 2>/dev/null || true
}

node_unmask_keepalived() { # UNIT
  if [[ $(systemctl show --property=LoadState "$1") == LoadState=masked ]]; then systemctl --quiet unmask "$1"; fi
}

# Kills Keepalived with SIGKILL, so that it has no chance to remove the VIPs.
node_kill_keepalived() { # UNIT any|asleep (asleep: only if suspended by SIGSTOP)
  local process
  process=$(systemctl show --property=MainPID "$1")
  # An interrupted cutover can leave Keepalived suspended. Kill it, because it would take all VIPs if it were resumed.
  if [[ $2 == any ]] || grep -qs '^State:.T' "/proc/${process#MainPID=}/status"; then
    node_disable_systemd_auto_restart "$1"
    node_send_signal_to_systemd_unit SIGKILL "$1"
    node_wait_until_stopped "$1"
  fi
  node_restore_systemd_auto_restart "$1"
  node_undo_temporary_network_changes
}

node_send_signal_to_systemd_unit() { # SIGNAL UNIT
  if [[ $1 == SIGKILL ]]; then run_hook before_kill "$2"; fi
  if systemctl is-active --quiet "$2"; then systemctl kill --signal="$1" "$2"; fi
}

# The state `activating` does not count as stopped, because it means that systemd is restarting the unit.
node_wait_until_stopped() { # UNIT
  for _ in {1..50}; do
    case $(systemctl show --property=ActiveState "$1") in ActiveState=inactive | ActiveState=failed) return 0 ;; esac
    sleep 0.1
  done
  echo "$1 does not stop" >&2
  return 1
}

# Runs a shell function on several nodes, so that they all act at the same moment, for example to start Keepalived. Each
# node prints a line when it is ready, and then waits. Once all nodes are ready, they are told to continue. Returns 2 if
# a node does not answer in time, or reports that a VIP has moved.
run_synchronized_on_nodes() { # NUMBER-OF-SYNC-POINTS "NODE..." FUNCTION ARGUMENT...
  local directory node pid turn patience=30 status=0 fifos=() pids=()
  directory=$(mktemp -d)
  mkfifo "$directory/replies"
  exec 7<>"$directory/replies"
  for node in $2; do
    mkfifo "$directory/to-$node"
    fifos+=("$directory/to-$node")
    exec_on_node_with_stdin "$directory/to-$node" "$node" "${@:3}" >&7 &
    pids+=("$!")
  done
  # All nodes must get the start signal `go` at the same moment. So tee copies each line written to file descriptor 8 to
  # every node. With -p, tee keeps working if one node disconnects.
  exec 8> >(exec tee -p "${fifos[@]}" >/dev/null)
  for ((turn = 0; turn < $1; turn++)); do
    if ! timeout "$patience" head -n "${#pids[@]}" <&7 | { ! grep -qx moved; }; then
      warn "Not all of $2 answer, or VRRP has just moved a VIP."
      status=2
      break
    fi
    echo go >&8
    # migrate.sh waits only 2 s for all nodes to report that they have suspended Keepalived. It must answer quickly,
    # because each node resumes Keepalived after 3 s without an answer.
    patience=2
  done
  exec 7>&- 8>&-
  for pid in "${pids[@]}"; do wait "$pid" || status=${status/0/1}; done
  rm -rf "$directory"
  return "$status"
}
