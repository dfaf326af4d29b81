# The cutover has adopted running servers, so the drill may be the first time that the agent starts one. It therefore
# restarts the replicas before it touches a primary.
add_hook place_checks wait_for_replicas_during_drill
add_hook before_drill restart_replicas
add_hook after_drill record_passed_drill

stopped_replica=()

restart_replicas() {
  local clone node primaries
  for clone in ${plan[followed]}; do
    primaries=$(list_promoted_nodes "$clone" "$this_node")
    for node in $(list_nodes_that_run_clone "$clone"); do
      if [[ " $primaries " != *" $node "* ]]; then restart_replica "$clone" "$node"; fi
    done
  done
  wait_for_replicas_during_drill
}

list_nodes_that_run_clone() { # CLONE
  crm_resource --locate --resource "$1" 2>/dev/null | sed -nE 's/.* on: ([^ ]+).*/\1/p' | xargs || true
}

restart_replica() { # CLONE NODE
  local node text
  confirm "Restart the replica of $1 on $2? The primary keeps running, but cannot fail over to $2 meanwhile."
  stopped_replica=(--resource "$1" --node "$2")
  trap allow_stopped_replica EXIT
  trap 'exit 1' HUP INT TERM
  trap '' PIPE
  run crm_resource --quiet --ban "${stopped_replica[@]}"
  wait_until_idle
  if [[ " $(list_nodes_that_run_clone "$1") " == *" $2 "* ]]; then
    die "The cluster has not stopped $1 on $2. See pcs status"
  fi
  allow_stopped_replica
  wait_until_idle
  if [[ " $(list_nodes_that_run_clone "$1") " != *" $2 "* ]]; then
    die "The cluster cannot start $1 on $2, so the failover test stops. The primary has not been touched. pcs status" \
      "and the server's log say why. Fix that, and run: $WAIT_FIRST pcs resource cleanup $1"
  elif ! wait_for_replicas "$1" 120; then
    while read -r node text; do warn "$node: $text"; done < <(list_findings_about_copies behind)
    die "$1 on $2 does not follow the primary after a restart, so the failover test stops. The primary has not been touched."
  fi
  report_passed_check "the cluster has restarted the replica of $1 on $2"
}

allow_stopped_replica() {
  if ((${#stopped_replica[@]} == 0)); then return 0; fi
  run crm_resource --clear "${stopped_replica[@]}" ||
    warn "The replica stays stopped. Run: crm_resource --clear ${stopped_replica[*]}"
  stopped_replica=()
}

# The drill puts the next node on standby as soon as the previous one is back. That node must have all data by then,
# and the cluster must be ready to promote it.
wait_for_replicas_during_drill() {
  local clone primary
  if [[ ${option[drill]:-} != yes || -n ${on_standby:-} ]]; then return 0; fi
  for clone in ${plan[followed]}; do
    wait_for_replicas "$clone" 120 || die "A replica of $clone does not follow the primary, so the failover test stops."
    primary=$(list_promoted_nodes "$clone" "$this_node")
    if [[ $primary != +([! ]) || -n $(list_groups_tied_to_node "$primary") ]]; then continue; fi
    wait_until_replica_can_be_promoted "$clone" "$primary" ||
      die "The cluster would promote no replica of $clone, so the failover test stops. Run check.sh without --drill."
  done
}

record_passed_drill() {
  if ((problems == 0)); then on_nodes "${reachable_nodes[*]}" node_record_drilled_nodes "$WORK_DIR" "${nodes[*]}"; fi
}

# A node that is added later has not been tested, so check.sh compares this list with the plan.
node_record_drilled_nodes() { echo "$2" >"$1/drill-passed"; } # WORK-DIRECTORY "NODE..."
