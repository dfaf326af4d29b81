# Checks that each followed clone has its primary beside the VIPs, and that the replicas follow it.
add_hook place_checks check_primaries
add_hook more_checks check_replicas remind_of_drill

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
  local clone node text primaries print=say
  for clone in ${plan[followed]}; do
    if [[ -z $(list_nodes_with_copy "$clone") ]]; then continue; fi
    wait_for_replicas "$clone" "${patience:-10}" || true
    if [[ -z $node_output ]]; then
      say "note    kp2pcm does not know the agent of $clone, so it does not check that the replicas follow the primary"
      continue
    fi
    primaries=$(list_nodes_with_role primary)
    if [[ $primaries == *' '* ]]; then
      text="$clone has a primary on each of $primaries. Stop the server on the node without the VIP, and keep its data"
      rank=data report_failed_check "$text"
    fi
    report_primary_without_writes "$clone"
    while read -r node text; do
      if [[ " $(list_nodes_with_role unknown) " == *" $node "* ]]; then
        report_failed_check "$clone on $node: $text"
      else
        report_failed_check "$clone on $node has no current copy of the data: $text"
      fi
    done < <(list_findings_about_copies behind)
    while read -r node text; do
      report_failed_check "$clone on $node: $text"
    done < <(list_findings_about_copies problem)
    while read -r node text; do
      if [[ $quiet == yes ]]; then warn "$clone on $node: $text"; else report_failed_check "$clone on $node: $text"; fi
    done < <(list_findings_about_copies slow)
    # Preflight has shown these warnings already.
    if [[ $quiet == yes ]]; then print=log; fi
    while read -r node text; do "$print" "note    $clone on $node: $text"; done < <(list_findings_about_copies warn)
    for node in $(list_nodes_with_role replica); do
      if [[ $'\n'$node_output != *$'\n'"$node behind "* ]]; then
        report_passed_check "the replica of $clone on $node follows the primary"
      fi
    done
  done
}

# Pacemaker lists a server as promoted, and leaves it the VIP, until a monitor has failed or the demotion has ended.
report_primary_without_writes() { # CLONE
  local node text
  for node in $(list_promoted_nodes "$1" "$this_node"); do
    text=$(sed -n "s/^$node refuses //p; s/^$node role stopped/is stopped/p; s/^$node role replica/is a replica/p" <<<"$node_output")
    if [[ -z $text ]]; then continue; fi
    text="$1 accepts no writes, because its server on $node ${text%%$'\n'*}"
    if [[ $quiet == yes ]]; then warn "$text"; else rank=data report_failed_check "$text"; fi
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

wait_until_replica_can_be_promoted() { # CLONE NODE-WITH-THE-PRIMARY
  local id=${planned["child $1"]:-'[^ ]+'}
  for _ in {1..60}; do
    if [[ $(crm_simulate --simulate --live-check --node-fail "$2" 2>&1) =~ \*\ Promote\ +${id}[:\ ] ]]; then
      return 0
    fi
    sleep 1
  done
  return 1
}

remind_of_drill() {
  if [[ ${option[drill]:-} == yes || $(cat "$WORK_DIR/drill-passed" 2>/dev/null) == "${nodes[*]}" ]]; then return 0; fi
  say "note    no drill has shown yet that the cluster can start the servers of${plan[followed]}. In a maintenance" \
    "window, run: ${KP_RUN:-bash $WORK_DIR/scripts/}check.sh --drill"
}
