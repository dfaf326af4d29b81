# This part checks fencing by watchdog. The cluster cannot notice by itself that a node would not be reset.
add_hook more_checks check_watchdog_fencing

# Prints how long Pacemaker waits for the reset of a lost node, or nothing if it does not rely on the watchdog.
read_watchdog_wait() {
  local value
  value=$(read_cluster_property fencing-watchdog-timeout) # This is the name from Pacemaker 3.0.2 on.
  value=${value:-$(read_cluster_property stonith-watchdog-timeout)}
  if [[ $value == *[1-9]* ]]; then echo "$value"; fi
}

# Prints the reachable nodes on which sbd is not active, or not enabled.
list_nodes_without_sbd() { # is-active|is-enabled
  local node
  for node in "${reachable_nodes[@]}"; do
    on_node "$node" systemctl "$1" --quiet sbd.service 2>/dev/null || echo "$node"
  done | xargs
}

# True if the cluster has the temporary setting of block_failed_stops.
are_failed_stops_blocked() {
  [[ $(on_node "${control_node:-$this_node}" cibadmin --query --scope op_defaults 2>/dev/null) == *'"kp-block-failed-stop"'* ]]
}

check_watchdog_fencing() {
  local without
  without=$(list_nodes_without_sbd is-active)
  run_check_and_print_ok_or_failure "sbd runs on ${reachable_nodes[*]}" \
    "sbd does not run on $without, so no watchdog protects against a hang there. See journalctl -u sbd" test -z "$without"
  without=$(list_nodes_without_sbd is-enabled)
  if [[ -n $without ]]; then
    report_failed_check "sbd is disabled on $without, so Pacemaker would not start there again: systemctl enable sbd"
  fi
  run_check_and_print_ok_or_failure "Pacemaker waits for the watchdog of a lost node" \
    "stonith-watchdog-timeout is not set, so no node takes over from a lost one. Run migrate.sh again" \
    test -n "$(read_watchdog_wait)"
  if are_failed_stops_blocked; then
    report_failed_check "a failed stop is not fenced, because migrate.sh or rollback.sh has not finished. Run it again"
  fi
}
