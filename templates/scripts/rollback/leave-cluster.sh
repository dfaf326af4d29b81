own_resources='' foreign_resources=''
left_out=     # The unreachable nodes that the option --without excludes from the rollback.
control_node= # The node on which the rollback runs its Pacemaker commands. It is empty if Pacemaker runs nowhere.
cluster_choice=keep
live_resources= # The resources of the running cluster, as XML.

# Finds a node where Pacemaker answers, preferably this one. A Pacemaker that has just started gets 20 s to answer.
find_node_running_pacemaker() {
  local node silent=''
  for node in "$this_node" "${reachable_nodes[@]}"; do
    if [[ ${facts["$node cluster-runs"]:-} != active || " $silent" == *" $node "* ]]; then continue; fi
    for _ in {1..20}; do
      if try_read_cluster_status "$node" 2>/dev/null; then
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
  find_cib_ids_of_earlier_plans
  if [[ -n $control_node ]]; then
    live_resources=$(on_node "$control_node" cibadmin --query --scope resources)
    listed=$(node_extract_resource_ids <<<"$live_resources")
  else
    for node in "${reachable_nodes[@]}"; do listed+=" ${facts["$node resource"]:-}"; done
  fi
  for id in $(xargs -n 1 <<<"$listed" | sort -u); do
    if [[ " ${planned_ids[*]} $earlier_ids " == *" $id "* ]]; then own_resources+="$id "; else foreign_resources+="$id "; fi
  done
}

check_unreachable_nodes() {
  local node
  for node in "${nodes[@]}"; do
    if is_reachable "$node"; then continue; fi
    if is_online "$node"; then
      die "$node cannot be reached, but is still a member of the cluster and may hold VIPs." \
        "$(print_advice_on_ssh rollback.sh) If that fails, power the node off. Nothing has been changed."
    elif [[ ,${option[without]:-}, != *",$node,"* ]]; then
      die "$node cannot be reached. $(print_advice_on_ssh rollback.sh) If it is powered off, or certainly holds no" \
        "VIP, roll back with --without $node. Nothing has been changed."
    fi
    left_out+="$node "
  done
}

decide_whether_to_keep_cluster() {
  if [[ -n ${option["destroy-cluster"]:-} ]]; then
    if [[ -n $left_out ]]; then
      die "The cluster cannot be destroyed without ${left_out% }, which would keep running it."
    elif [[ -n $foreign_resources ]]; then
      die "This script does not destroy a cluster that runs other resources: ${foreign_resources% }"
    elif is_cluster_created_by_migration; then
      cluster_choice=destroy
    elif [[ " ${!facts[*]} " == *' cluster '* ]]; then
      die "This script does not destroy a cluster that migrate.sh did not create."
    fi
  elif [[ -z ${option["keep-cluster"]:-}$foreign_resources && (-z $left_out || -z $control_node) ]] && is_cluster_created_by_migration; then
    # The rollback stops a cluster that migrate.sh created, except while a node is unreachable. The cluster must then
    # keep running, so that the missing node gets a CIB without the VIPs when it rejoins.
    cluster_choice=stop
  fi
}

fake_cluster_state_for_dry_run() {
  local resource node
  say "This dry run assumes that the nodes are in a cluster that migrate.sh created."
  for node in "${nodes[@]}"; do
    mark_node_online_or_offline_for_dry_run "$node" offline
    if [[ ,${option[without]:-}, == *",$node,"* ]]; then left_out+="$node " && continue; fi
    set_reachable_nodes "${reachable_nodes[@]}" "$node"
    mark_node_online_or_offline_for_dry_run "$node" online
  done
  control_node=${reachable_nodes[0]:-}
  own_resources=${planned_ids[*]}
  is_cluster_created_by_migration() { :; }
  decide_whether_to_keep_cluster
  for resource in "${resources[@]}"; do record_vip_location "$resource" "$(find_preferred_node "${plan["group $resource"]}")"; done
}

warn_of_manually_added_cib_elements() {
  local added
  if [[ -z $control_node || -z $earlier_ids ]]; then return 0; fi
  added=$(on_node "$control_node" cibadmin --query --xpath "$(node_build_removal_xpath "$earlier_ids")" 2>/dev/null |
    list_cib_elements | cut -d ' ' -f 2 | sort -u | grep -vxFf <(tr ' ' '\n' <<<"$earlier_ids") | grep -v ^cli- |
    xargs) || true
  if [[ -z $added ]]; then
    return 0
  elif [[ $cluster_choice == stop ]]; then
    warn "These elements were added to the plan by hand, and stay in the stopped cluster: $added"
  else
    warn "These elements were added to the plan by hand, and are removed together with it: $added"
  fi
}

# Deletes the constraints that `pcs resource move` has left. They would pin the groups if the cluster is used again.
delete_manual_move_constraints() {
  run on_node "$control_node" cibadmin --delete-all --force --xpath \
    "//rsc_location[starts-with(@id,\"cli-\")][contains(\" ${planned_ids[*]} $earlier_ids \",concat(\" \",@rsc,\" \"))]"
}

on_member() { run on_node "$control_node" "$@"; } # COMMAND...

cluster_runs() { [[ -n $control_node ]]; }
cluster_runs_plan() { [[ -n $control_node && -n $own_resources ]]; }

begin_handover() {
  if [[ -z $own_resources ]]; then return 0; fi
  say "The handover takes some seconds. If this script is killed now, run it again before you reboot a node."
  begin_boot_gap handover
  write_state_file holding-still
  copy_state_files_to_nodes
}

strays=asleep # This kind of Keepalived is killed before Keepalived starts.

let_pacemaker_settle() {
  if [[ $dry_run == yes ]] || is_in_maintenance_mode; then return 0; fi
  strays=any # Pacemaker still manages the VIPs, so kill any Keepalived that somebody has started beside it.
  # Undo any `pcs resource move` now, while Pacemaker can move the VIPs without downtime (allow-migrate). Otherwise
  # Keepalived would move them back to their preferred nodes after the rollback, with downtime.
  if on_node "$control_node" cibadmin --query --xpath '//nvpair[@name="allow-migrate"]' >/dev/null 2>&1; then
    delete_manual_move_constraints
  fi
  on_member crm_resource --wait --timeout=30 || true
}

pause_nodes_outside_of_cluster() {
  local node
  for node in "${reachable_nodes[@]}"; do
    if is_online "$node"; then continue; fi
    if [[ -z $own_resources || " ${facts["$node resource"]:-} " != *" ${own_resources%% *} "* ]]; then continue; fi
    run on_node "$node" node_set_maintenance_mode_in_cib_file "$control_node" ||
      problem "The stored cluster configuration on $node could not be changed. The cluster no longer starts at boot" \
        "there. Run this script again before you start the cluster on that node."
  done
}

end_what_could_take_vips() {
  on_all node_remove_agent_state_files '*'
  on_all node_kill_keepalived "$KEEPALIVED_UNIT" "$strays"
  # Query the nodes again, because VIPs may have moved before maintenance mode began.
  if [[ $dry_run == no ]]; then collect_node_facts; fi
}

# Turns maintenance mode on in the CIB file of a node that is currently not in the cluster. Otherwise Pacemaker would
# take the VIPs if it started on that node later.
node_set_maintenance_mode_in_cib_file() { # CONTROL-NODE
  if systemctl is-active --quiet pacemaker.service; then
    echo "warn $this_node and $1 have lost contact (split brain). Stopping the cluster on $this_node."
    crm_attribute --type crm_config --name maintenance-mode --update true
    crm_resource --wait --timeout=30 || true
    systemctl stop pacemaker.service corosync.service
  fi
  # Turn maintenance mode on in the CIB file. This also raises the CIB's version, so this copy wins over older ones.
  export CIB_file=/var/lib/pacemaker/cib/cib.xml
  if ! crm_attribute --type crm_config --name maintenance-mode --update true; then
    systemctl disable pacemaker.service corosync.service
    return 1
  fi
}

remove_plan_from_cluster() {
  if [[ -n $own_resources ]] && ! cluster_runs; then return 0; fi
  if cluster_runs && [[ -n $own_resources || -e $WORK_DIR/holding-still ]]; then
    remove_plan "$control_node"
    on_member crm_attribute --type crm_config --name maintenance-mode --update false
  fi
  remove_state_files plan pushed removing-plan holding-still
  say "The cluster keeps running without the VIPs. Its properties stay as they were set."
}

forget_cluster() {
  if [[ $cluster_choice == stop ]]; then
    # Delete the marker file `holding-still`, which tells migrate.sh that a kp2pcm script left maintenance mode on.
    # Keep it while resources are only partly deleted from the CIB, so that migrate.sh can finish deleting them.
    if [[ -n $own_resources && ! -e $WORK_DIR/removing-plan ]]; then remove_state_files holding-still; fi
    say "The cluster is stopped${own_resources:+, in maintenance mode}. To migrate again, run migrate.sh."
  elif [[ $cluster_choice == destroy ]]; then
    remove_state_files made-cluster making-cluster plan pushed removing-plan holding-still
    say "The cluster has been destroyed."
  fi
  # Without a cluster, no agent needs its state. This also stops kp2pcm's watcher daemon, which Pacemaker has left running.
  if [[ $cluster_choice != keep ]]; then on_all node_remove_all_agent_states; fi
  if [[ $cluster_choice != keep && -e $WORK_DIR/quorum-device ]]; then # corosync-qdevice 3.0.1 exits with 1 at a stop.
    on_all sh -c 'systemctl reset-failed corosync-qdevice.service || true'
  fi
  remove_agent_states "${planned_ids[@]}" "${earlier_resources[@]}"
}

node_remove_all_agent_states() { node_name_agent_states '' '' && rm -rf "${state_folder:?}"/*; }

print_what_is_left() {
  if [[ $cluster_choice == stop ]]; then
    say "The stopped cluster and its agents are left. To remove them, first run: ${KP_RUN:-bash $WORK_DIR/scripts/}rollback.sh --destroy-cluster"
  fi
  say "These are left on ${nodes[*]}. If you do not migrate again, remove them as root on each node:"
  say "  systemctl disable --now pcsd  # pcsd, which listens on TCP port 2224"
  say "  usermod -p '*' hacluster; rm -f /var/lib/pcsd/{known-hosts,pcs_users.conf}  # its password and login tokens"
  say "  rm -r $(quote_words "$WORK_DIR")  # the scripts, the logs and the backup, which has passwords"
  say "The packages and your firewall rules stay too$(sed 's/.*/, and so do pcsd and corosync-qnetd on &/' "$WORK_DIR/quorum-device" 2>/dev/null)."
}

finish_rollback_and_print_advice() {
  local node
  write_state_file left-out "$left_out"
  copy_state_files_to_nodes
  if [[ ${newest[plain]} == yes ]]; then run on_nodes "${reachable_nodes[*]}" node_disable_old_rollback_script "$WORK_DIR"; fi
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
  if [[ -z $left_out && ($cluster_choice != keep || " ${!facts[*]} " != *' cluster '*) ]]; then print_what_is_left; fi
  if [[ $cluster_choice != keep ]]; then return 0; fi
  # Nodes that migrate.sh has added stay in the cluster, because other resources and the quorum may depend on them.
  for node in $(sort -u "$WORK_DIR/added-nodes" 2>/dev/null | xargs); do
    say "migrate.sh added $node to the cluster, and it stays a member. To remove it, run on another node:" \
      "pcs cluster node remove $node"
  done
  if [[ -n $own_resources && -z $control_node ]]; then
    die "The cluster is not running and still has the plan, in maintenance mode. To remove the plan, start the" \
      "cluster (pcs cluster start --all) and run this script again."
  fi
}
