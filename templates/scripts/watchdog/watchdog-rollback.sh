# This part stops a cluster that is fenced by watchdog, and switches sbd off. A cluster that is kept also keeps sbd.
add_hook rollback_checks refuse_rollback_that_resets_node

refuse_rollback_that_resets_node() {
  local node
  if [[ -z $control_node ]]; then return 0; fi
  # The rollback would stop the cluster on each node outside of this partition, and so take quorum from the others there.
  for node in "${reachable_nodes[@]}"; do
    if [[ ${facts["$node cluster-runs"]:-} != active ]] || is_online "$node"; then continue; fi
    die "Pacemaker runs on $node and on $control_node, but they are not in contact. Wait until $node has joined, or" \
      "until sbd has reset the side without quorum. Nothing has been changed."
  done
  if [[ $cluster_choice != keep ]]; then
    require_all_members_reachable
    require_sbd_in_sync_with_pacemaker
  fi
}

prepare_watchdog_for_rollback() {
  if [[ -n $control_node && -n $own_resources ]]; then block_failed_stops; fi
}

finish_watchdog_rollback() {
  if [[ $cluster_choice != keep ]]; then
    stop_cluster_and_remove_sbd
    remove_auto_tie_breaker
  elif [[ -n $control_node ]]; then
    unblock_failed_stops || warn "A failed stop stays blocked, because a node would be fenced otherwise. See pcs status."
    warn "sbd keeps running with the cluster. It resets a node that loses quorum, even if Keepalived holds VIPs there."
  fi
}

# pcs sets auto_tie_breaker for sbd if the number of nodes is even. That would prevent a later quorum device.
remove_auto_tie_breaker() {
  if ! grep -qs '^\s*auto_tie_breaker:' /etc/corosync/corosync.conf; then return 0; fi
  run pcs quorum update auto_tie_breaker= || warn "corosync.conf still has auto_tie_breaker, which only sbd needed."
}
