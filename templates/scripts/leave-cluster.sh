# The resources in the cluster, or in what the nodes have stored of it, with a space after each: the plan's, and
# somebody else's.
ours=
others=
# Nodes that are gone back without.
left_out=
# A node where Pacemaker runs, if there is one.
control_node=
cluster_choice=keep

# One that runs the cluster, this one if possible, which says how it is: just after its start only after a moment.
find_control_node() {
  local node silent=''
  for node in "$this_node" "${reachable_nodes[@]}"; do
    if [[ ${says["$node cluster-runs"]:-} != active || " $silent" == *" $node "* ]]; then continue; fi
    for _ in {1..20}; do
      if ask_cluster "$node" 2>/dev/null; then
        control_node=$node
        return 0
      fi
      sleep 1
    done
    silent+="$node "
  done
  if [[ -n $silent ]]; then
    die "Pacemaker runs on ${silent% } but does not answer. Fix that first, because it may still move VIPs."
  fi
}

read_cluster_resources() {
  local node id listed=''
  find_earlier_elements
  if [[ -n $control_node ]]; then
    listed=$(on "$control_node" cibadmin --query --scope resources | node_list_resources)
  else
    for node in "${reachable_nodes[@]}"; do listed+=" ${says["$node resource"]:-}"; done
  fi
  for id in $(xargs -n 1 <<<"$listed" | sort -u); do
    if [[ " ${planned_ids[*]} $earlier " == *" $id "* ]]; then ours+="$id "; else others+="$id "; fi
  done
}

# A node that cannot be asked may have addresses, and would keep them while Keepalived has them too.
check_left_out() {
  local node
  for node in "${nodes[@]}"; do
    if is_reachable "$node"; then continue; fi
    if is_online "$node"; then
      die "$node cannot be reached, but is still a member of the cluster and may hold VIPs. Repair the connection, or" \
        "power the node off. Nothing has been changed."
    elif [[ ,${option[without]:-}, != *",$node,"* ]]; then
      die "$node cannot be reached. If it is powered off, or certainly holds no VIP, roll back with --without $node." \
        "Nothing has been changed."
    fi
    left_out+="$node "
  done
}

# A cluster is stopped or destroyed only if migrate.sh made it and nothing else runs in it.
choose_cluster_action() {
  if [[ -n ${option["destroy-cluster"]:-} ]]; then
    if [[ -n $left_out ]]; then
      die "The cluster cannot be destroyed without ${left_out% }, which would keep running it."
    elif [[ -n $others ]]; then
      die "This script does not destroy a cluster that runs other resources: ${others% }"
    elif made_here; then
      cluster_choice=destroy
    elif [[ " ${!says[*]} " == *' cluster '* ]]; then
      die "This script does not destroy a cluster that migrate.sh did not create."
    fi
  elif [[ -z ${option["keep-cluster"]:-}$others && (-z $left_out || -z $control_node) ]] && made_here; then
    # With a node left out it continues, so that the node learns of the end when it joins.
    cluster_choice=stop
  fi
}

# As if each group ran where its score is best.
assume_holders() {
  local resource node
  say "This dry run assumes that the nodes are in a cluster that migrate.sh created."
  for node in "${nodes[@]}"; do
    assume_node "$node" offline
    if [[ ,${option[without]:-}, == *",$node,"* ]]; then left_out+="$node " && continue; fi
    assume_reachable "${reachable_nodes[@]}" "$node"
    assume_node "$node" online
  done
  control_node=${reachable_nodes[0]:-}
  ours=${planned_ids[*]}
  made_here() { :; }
  choose_cluster_action
  for resource in "${resources[@]}"; do assume_holder "$resource" "$(best_of "${plan["group $resource"]}")"; done
}

# What people have added to the plan's groups, and constraints on them, go with the plan. Moves by hand always do.
name_additions() {
  local added
  if [[ -z $control_node || -z $earlier ]]; then return 0; fi
  added=$(on "$control_node" cibadmin --query --xpath "$(node_xpath_of "$earlier")" 2>/dev/null | list_elements |
    cut -d '"' -f 2 | sort -u | grep -vxFf <(tr ' ' '\n' <<<"$earlier") | grep -v ^cli- | xargs) || true
  if [[ -z $added ]]; then
    return 0
  elif [[ $cluster_choice == stop ]]; then
    warn "These elements were added to the plan by hand, and stay in the stopped cluster: $added"
  else
    warn "These elements were added to the plan by hand, and are removed together with it: $added"
  fi
}

# Moves by hand would hold the groups when the cluster is used again. Those of other resources are not ours to end.
end_moves() {
  run on "$control_node" cibadmin --delete-all --force --xpath \
    "//rsc_location[starts-with(@id,\"cli-\")][contains(\" ${planned_ids[*]} $earlier \",concat(\" \",@rsc,\" \"))]"
}

# A cluster that stops in maintenance mode leaves the addresses up. The note tells that it is this script's, and to be
# ended. A group that is just moving arrives first: half way it is nowhere. What somebody has started of Keepalived
# while Pacemaker has the addresses ends.
set_maintenance() {
  local node strays=asleep
  if [[ -n $ours ]]; then
    note holding-still
    share_notes
  fi
  if [[ -n $control_node && -n $ours ]]; then
    if [[ $dry_run == no ]] && ! in_maintenance; then
      strays=any
      # Keepalived takes them home, while their placeholders still answer. Where that costs nothing they go there before.
      if on "$control_node" cibadmin --query --xpath '//nvpair[@name="allow-migrate"]' >/dev/null 2>&1; then
        end_moves
      fi
      run on "$control_node" crm_resource --wait --timeout=30 || true
    fi
    run on "$control_node" crm_attribute --type crm_config --name maintenance-mode --update true
    # It also waits, in vain, for the start of what a probe has not found.
    run on "$control_node" crm_resource --wait --timeout=30 || true
  fi
  for node in "${reachable_nodes[@]}"; do
    if is_online "$node" || [[ -z $ours || " ${says["$node resource"]:-} " != *" ${ours%% *} "* ]]; then continue; fi
    run on "$node" node_hold_still "$control_node" ||
      problem "The stored cluster configuration on $node could not be changed. The cluster no longer starts at boot" \
        "there. Run this script again before you start the cluster on that node."
  done
  run on_each "${reachable_nodes[*]}" node_forget_agent_states '*'
  run on_each "${reachable_nodes[*]}" node_kill_keepalived "$KEEPALIVED_UNIT" "$strays"
}

# A node with the plan that is not in the cluster would take the addresses when it starts alone, or has taken them. The
# tools write the stored configuration as Pacemaker does, with a higher version, which the nodes agree on when they
# start (tried on three nodes).
node_hold_still() { # CONTROL-NODE
  if systemctl is-active --quiet pacemaker.service; then
    echo "$this_node and $1 have lost contact (split brain). Stopping the cluster on $this_node."
    crm_attribute --type crm_config --name maintenance-mode --update true
    crm_resource --wait --timeout=30 || true
    systemctl stop pacemaker.service corosync.service
  fi
  export CIB_file=/var/lib/pacemaker/cib/cib.xml
  if ! crm_attribute --type crm_config --name maintenance-mode --update true; then
    systemctl disable pacemaker.service corosync.service
    return 1
  fi
}

leave_cluster() {
  case $cluster_choice in
    keep)
      if [[ -n $ours && -z $control_node ]]; then return 0; fi
      if [[ -n $control_node && (-n $ours || -e $WORK_DIR/holding-still) ]]; then
        remove_plan "$control_node"
        run on "$control_node" crm_attribute --type crm_config --name maintenance-mode --update false
      fi
      forget plan pushed removing-plan holding-still
      say "The cluster keeps running without the VIPs. Its properties stay as they were set."
      ;;
    stop)
      # It fails when a node cannot be reached; the others must stop anyway.
      if [[ -n $control_node ]]; then
        end_moves
        run on "$control_node" pcs cluster stop --all ||
          run on_each "${reachable_nodes[*]}" systemctl stop pacemaker.service corosync.service
      fi
      run on_each "${reachable_nodes[*]}" pcs cluster disable
      # Where a part of the plan is gone, migrate.sh has to know whose maintenance mode it is.
      if [[ -n $ours && ! -e $WORK_DIR/removing-plan ]]; then forget holding-still; fi
      say "The cluster is stopped${ours:+, in maintenance mode}. To migrate again, run migrate.sh."
      ;;
    destroy)
      run on_each "${reachable_nodes[*]}" pcs cluster destroy
      forget made-cluster making-cluster plan pushed removing-plan holding-still
      say "The cluster has been destroyed."
      ;;
  esac
  # In maintenance mode the process that runs the checks is not stopped. It ends without its folder.
  if [[ $cluster_choice != keep ]]; then run on_each "${reachable_nodes[*]}" rm -rf /run/resource-agents/kp2pcm; fi
}

report_cluster() {
  local node
  note left-out "$left_out"
  share_notes
  run on_each "${reachable_nodes[*]}" node_end_earlier_notes "$WORK_DIR"
  for node in $left_out; do
    if [[ -n $control_node ]]; then
      warn "$node was left out. The cluster keeps running on the other nodes, so that $node gets the configuration" \
        "without the VIPs when it joins. Do not start $node while it is cut off from the network."
    else
      warn "$node was left out, and would take the VIPs when its cluster starts. Before you connect it to the" \
        "network, run there: systemctl disable --now pacemaker corosync"
    fi
    warn "When $node is back, run this script again to restore Keepalived there."
  done
  if [[ $cluster_choice == keep ]]; then
    # They stay: what else the cluster runs may be on them by now, and its quorum depends on them.
    for node in $(sort -u "$WORK_DIR/added-nodes" 2>/dev/null | xargs); do
      say "migrate.sh added $node to the cluster, and it stays a member. To remove it, run on another node: pcs" \
        "cluster node remove $node"
    done
  fi
  if [[ $cluster_choice == keep && -n $ours && -z $control_node ]]; then
    die "The cluster is not running and still has the plan, in maintenance mode. To remove the plan, start the" \
      "cluster (pcs cluster start --all) and run this script again."
  fi
}
