# Checks that each followed clone has its primary beside the VIPs, and that the replicas follow it.
hooks[place_checks]+=' check_primaries wait_for_replicas_during_drill'
hooks[more_checks]+=' check_replicas'

check_primaries() {
  local clone group promoted holder
  for clone in ${plan[followed]}; do
    promoted=$(list_promoted_nodes "$clone" "$this_node")
    for group in ${plan["followers $clone"]}; do
      holder=$(find_node_with_vips_of_group "$group")
      if [[ -z ${plan["members $group"]:-} ]]; then
        continue
      elif [[ -n $holder && " $promoted " == *" $holder "* ]]; then
        report_passed_check "$clone is promoted on $holder, beside $group"
      else
        report_failed_check "$clone is promoted on ${promoted:-no node}, and $group is on ${holder:-no node}. See pcs status"
      fi
    done
  done
}

check_replicas() {
  local clone node text primaries
  for clone in ${plan[followed]}; do
    wait_for_replicas "$clone" "${patience:-10}" || true
    if [[ -z $node_output ]]; then
      say "note    kp2pcm does not know the agent of $clone, so it does not check that the replicas follow the primary"
      continue
    fi
    primaries=$(list_nodes_with_role primary)
    if [[ $primaries == *' '* ]]; then report_failed_check "$clone has a primary on each of $primaries"; fi
    while read -r node text; do
      report_failed_check "$clone on $node has no current copy of the data: $text"
    done < <(list_findings_about_copies behind)
    while read -r node text; do report_failed_check "$clone on $node: $text"; done < <(list_findings_about_copies problem)
    while read -r node text; do say "note    $clone on $node: $text"; done < <(list_findings_about_copies warn)
    for node in $(list_nodes_with_role replica); do
      if [[ $'\n'$node_output != *$'\n'"$node behind "* ]]; then report_passed_check "the replica of $clone on $node follows the primary"; fi
    done
  done
}

# Inspects the copies until all replicas follow the primary. Fails if they do not within this time.
wait_for_replicas() { # CLONE SECONDS
  local end=$((SECONDS + $2))
  while inspect_copies "$1" "$this_node" && [[ -n $(list_findings_about_copies behind) ]]; do
    if ((SECONDS >= end)); then return 1; fi
    sleep 1
  done
}

# The drill puts the next node on standby as soon as the previous one is back. That node must have all data by then,
# and the agent must have given it a promotion score.
wait_for_replicas_during_drill() {
  local clone primary
  if [[ ${option[drill]:-} != yes || -n ${on_standby:-} ]]; then return 0; fi
  for clone in ${plan[followed]}; do
    wait_for_replicas "$clone" 120 || die "A replica of $clone does not follow the primary, so the failover test stops."
    primary=$(list_promoted_nodes "$clone" "$this_node")
    for _ in {1..60}; do
      if [[ $primary != +([! ]) || $(crm_simulate --simulate --live-check --node-fail "$primary" 2>&1) == *'* Promote '* ]]; then break; fi
      sleep 1
    done
  done
}
