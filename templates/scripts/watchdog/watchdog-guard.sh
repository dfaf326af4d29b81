# This part is in every migrate.sh, because a plan without a watchdog can also meet a running sbd. sbd starts, stops and
# reads its settings only together with Corosync. It resets a node that loses quorum, as can happen while nodes or votes
# change. A running cluster therefore keeps its watchdog, its nodes, its quorum device and its timeouts.
add_hook preflight refuse_change_of_watchdog
add_hook prepare_checks refuse_change_of_watchdog_without_preflight
add_hook cluster_checks refuse_change_of_watchdog_without_preflight
add_hook configure_checks refuse_change_of_watchdog_without_preflight

refuse_change_of_watchdog() {
  local node found text wanted
  wanted=$(run_hook describe_watchdog)
  for node in "${reachable_nodes[@]}"; do
    found=$(on_node "$node" node_print_watchdog_record)
    if [[ $found == "$wanted" ]]; then
      if [[ -z $found ]]; then continue; fi
      text=$(describe_change_of_quorum_device "$node")
      if [[ -z $text ]]; then continue; fi
    elif [[ -z $wanted ]]; then
      text="The cluster is fenced by watchdog, and this plan is not."
    elif [[ -n $found ]]; then
      text="The watchdog is set up for $found, and this plan needs it for $wanted."
    elif [[ $(on_nodes "${reachable_nodes[*]}" node_print_watchdog_record) == *" $wanted"* ]] &&
      on_node "$node" systemctl is-active --quiet sbd.service; then
      continue # Only the drop-in with the record is damaged, and this run restores it.
    elif [[ $changing == yes ]] && is_cluster_created_by_migration; then
      text="This plan is fenced by watchdog, and $node is not."
    else
      continue
    fi
    problem "$text That needs a restart of the whole cluster. First roll back: $rollback_command. Then run this script" \
      "again. The VIPs stay up during both. Keepalived's configuration must have all VIPs that the cluster has now."
    return 0
  done
}

# Prints a sentence if this plan would add, replace or remove the quorum device in the corosync.conf of the node.
describe_change_of_quorum_device() { # NODE
  local host
  host=$(on_node "$1" node_print_quorum_device_settings | sed -n 's/^host=//p')
  # A plan without a device leaves a device of the administrator alone.
  if [[ $host == "${device_host:-}" || -z ${device_host:-} && ! -e $WORK_DIR/quorum-device ]]; then return 0; fi
  echo "The cluster is fenced by watchdog, and this plan changes its quorum device from ${host:-none} to ${device_host:-none}."
}

refuse_change_of_watchdog_without_preflight() {
  if is_step_selected preflight || ((${#reachable_nodes[@]} == 0)); then return 0; fi
  refuse_change_of_watchdog
  exit_if_problems_found "The cluster has not been changed."
}

# Debian enables sbd when it is installed, so sbd may run in the unused cluster of the packages. Killing that cluster
# would reset the node.
node_stop_cluster_if_sbd_runs() {
  if [[ -e /run/sbd.pid ]]; then systemctl stop pacemaker.service corosync.service; fi
}
