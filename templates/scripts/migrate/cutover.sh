# Step 6, the cutover, kills Keepalived in a way that leaves the VIPs up. Pacemaker then takes over each VIP on the node
# that already holds it, so no packet is lost.

keepalived_nodes='' # Keepalived ran on these nodes when this step began.
handover=over

keepalived_runs() { [[ -n $keepalived_nodes ]]; }
needs_handover() { [[ $handover == due ]]; }

find_state_of_cutover() {
  local node
  check_rollback_script
  if [[ $dry_run == yes ]]; then
    if is_update; then return 0; fi
    if ((${#reachable_nodes[@]} > 0)); then collect_node_facts && find_active_nodes; fi
    keepalived_nodes=${nodes[*]} handover=due
    return 0
  fi
  exit_if_problems_found "The cutover does not start without a rollback script."
  collect_node_facts
  for node in "${nodes[@]}"; do
    if runs_keepalived "$node"; then keepalived_nodes+="$node "; fi
  done
  if is_in_maintenance_mode; then
    find_active_nodes
    exit_if_problems_found "The cutover needs each VIP on exactly one node. Nothing has been changed."
    if ! keepalived_runs && [[ ! -e $WORK_DIR/cutover-begun ]]; then
      die "$KEEPALIVED_UNIT does not run on any node. Find out what holds the VIPs. Nothing has been changed."
    elif [[ ! -s $WORK_DIR/backup/SHA256SUMS && ! -e $WORK_DIR/cutover-begun ]]; then
      die "rollback.sh needs a backup in $WORK_DIR/backup. Run --step backup first. Nothing has been changed."
    fi
    handover=due
  elif keepalived_runs; then
    die "Pacemaker is not in maintenance mode, and Keepalived runs on ${keepalived_nodes% }. Run --step configure, or" \
      "rollback.sh."
  else
    say "Pacemaker already manages the VIPs."
  fi
}

repeat_last_checks() {
  log "The VIPs are on $(printf '%s\n' "${active_node[@]}" | sort -u | xargs). Keepalived runs on: ${keepalived_nodes:-no node}"
  if [[ $dry_run == yes ]] || ! keepalived_runs; then return 0; fi
  run_hook before_stop # The preflight step runs these checks too.
  exit_if_problems_found "Keepalived has not been touched."
}

# The first page then pins each group to its node. That is slow, so it happens while Keepalived can still fail over. It
# also erases the probe results, because Pacemaker would otherwise skip the start of the VIPs that it has found running.
begin_cutover() {
  if [[ $dry_run == yes ]] || ! keepalived_runs; then return 0; fi
  abort_on_predicted_resource_moves "Keepalived has not been touched. Move the VIPs to their preferred nodes first" \
    "(is a check failing?), or allow the moves with --accept-moves."
  write_state_file cutover-begun
  copy_state_files_to_nodes
}

# Keepalived is disabled before it is killed, because a reboot would otherwise start it beside Pacemaker.
begin_handover() {
  say "The handover takes a few seconds. If this script is killed now, run it again before you reboot a node."
  begin_boot_gap handover
}

kill_keepalived_on_all_nodes_or_none() {
  if ! keepalived_runs; then return 0; fi
  log_description_and_run "give $KEEPALIVED_UNIT Restart=no in /run/systemd/system on ${nodes[*]}" \
    on_nodes "${nodes[*]}" node_disable_systemd_auto_restart "$KEEPALIVED_UNIT"
  # Kill Keepalived on all nodes at the same moment, because the last one running would take all VIPs. SIGKILL is used
  # because Keepalived removes its addresses and LVS virtual servers when it gets SIGTERM.
  log_description_and_run "SIGSTOP, then SIGKILL, to $KEEPALIVED_UNIT on ${nodes[*]} at the same moment" \
    run_synchronized_on_nodes 2 "${nodes[*]}" node_suspend_and_kill_keepalived "$KEEPALIVED_UNIT" "$$-$RANDOM" "${facts[all]:-}" "${vip_keys[@]}" || case $? in
    2) die "Keepalived still holds the VIPs. Run the script again." ;;
    *) die "Not every node has confirmed that Keepalived is stopped. If a connection has broken, run the script again." \
      "If Keepalived still runs on a node, it will soon take the other nodes' VIPs, so run rollback.sh." ;;
  esac
}

finish_handover() {
  record_end_of_maintenance_mode
  log_description_and_run "remove that Restart=no, and kill a Keepalived that is still frozen" \
    on_nodes "${nodes[*]}" node_kill_keepalived "$KEEPALIVED_UNIT" asleep
}

# While Keepalived runs, Pacemaker has started nothing, so any state file of the plan is from an earlier migration. An
# archived rollback.sh may leave these files, and so does an interrupted rollback.
forget_earlier_migration() {
  local id ids stopped_ids=()
  if [[ $dry_run == yes ]] || ! keepalived_runs; then return 0; fi
  for id in "${planned_ids[@]}"; do # A database does run, and its probe has just recorded its role.
    if [[ ${plan["agent $id"]:-} != *:@(pgsqlms|redis) ]]; then stopped_ids+=("$id"); fi
  done
  remove_agent_states "${stopped_ids[@]}"
  ids=$(awk '{ print $2 }' <<<"$node_output" | sort -u)
  for id in $ids; do run crm_resource --refresh --resource "$id"; done
  if [[ -n $ids ]]; then wait_until_idle; fi
  end_standby_of_earlier_migration "$keepalived_nodes"
}

# A rollback starts Keepalived even on a node that is on standby, and the stopped cluster remembers that standby. In a
# cluster with other resources, the standby may still be wanted.
end_standby_of_earlier_migration() { # "NODE-WITH-KEEPALIVED..."
  local node others
  read_cluster_status "$this_node"
  for node in $1; do
    if [[ ${pacemaker["node $node"]:-} != standby ]] || ! is_cluster_created_by_migration; then continue; fi
    others=$(cibadmin --query --scope resources | node_extract_resource_ids | grep -vxFf <(printf '%s\n' "${planned_ids[@]}")) || true
    if [[ -z $others ]]; then run crm_attribute --type nodes --node "$node" --name standby --delete; fi
  done
}

pin_resource_groups_to_active_node() { # GROUP...
  local group id owner constraints=
  for group in "$@"; do
    owner=${active_node[$group]:-}
    if [[ -z $owner ]]; then continue; fi
    id=kp-cutover-$group
    # Pacemaker must run each VIP's start action, which records the parameters that a later stop uses. It would skip the
    # start if a probe found the VIP already up. So turn probes off. Starting a VIP that is already up is harmless.
    constraints+="<rsc_location id='$id' rsc='$group' node='$owner' score='INFINITY' resource-discovery='never'/>
      <rsc_location id='$id-others' rsc='$group' resource-discovery='never'><rule id='$id-rule' score='0'>
      <expression id='$id-node' attribute='#uname' operation='ne' value='$owner'/></rule></rsc_location>"
  done
  if [[ -z $constraints ]]; then return 0; fi
  log_description_and_run "keep the VIPs of $* where they are, with temporary constraints (kp-cutover-*)" \
    cibadmin --modify --allow-create --scope constraints --xml-text "<constraints>$constraints</constraints>"
}

start_maintenance_mode() {
  write_state_file holding-still
  copy_state_files_to_nodes
  say "Maintenance mode takes a few seconds. If this script is killed now, run it again before you reboot a node."
  begin_boot_gap update
  run crm_attribute --type crm_config --name maintenance-mode --update true
  wait_until_idle
}

end_maintenance_mode() {
  run crm_attribute --type crm_config --name maintenance-mode --update false
  record_end_of_maintenance_mode
}

record_end_of_maintenance_mode() {
  end_boot_gap
  remove_state_files holding-still
  wait_until_idle
}

# Simulates the end of the cutover. Exits if Pacemaker would then move a resource, unless --accept-moves is given.
abort_on_predicted_resource_moves() { # ERROR-MESSAGE...
  local copy=$scratch/prediction.xml moves found current=
  cibadmin --query >"$copy"
  CIB_file=$copy cibadmin --delete-all --force --xpath '//rsc_location[starts-with(@id,"kp-cutover-")]'
  # Maintenance mode keeps the results of the checks (kp_* attributes) from updating. So simulate only with the results
  # that this run has just collected.
  if is_in_maintenance_mode; then
    current=$(run_hook current_checks)
    CIB_file=$copy cibadmin --delete-all --force --xpath \
      "//transient_attributes//nvpair[starts-with(@name,'kp_')][not(contains(' $current ',concat(' ',@name,' ')))]"
  fi
  CIB_file=$copy crm_attribute --type crm_config --name maintenance-mode --update false
  mapfile -t found < <(run_hook simulate_options)
  moves=$(list_pending_moves --xml-file "$copy" "${found[@]}")
  if ((${#found[@]} > 0)); then moves=$(grep -v '^ *\* Restart ' <<<"$moves" || true); fi
  if [[ -z $moves ]]; then return 0; fi
  crm_mon -1 --include=none,failures || true
  say "$moves"
  # Abort the cutover if the simulation has a Stop action for a VIP, which means that no node would run that VIP.
  if grep -qFf <(printf '* Stop %s (\n' "${resources[@]%%/*}") < <(tr -s ' ' <<<"$moves"); then
    die "Pacemaker would stop a VIP and start it on no other node. No option overrides this. The VIPs are still up." \
      "Fix the cause (pcs status --full, crm_simulate -sL), then run: $WAIT_FIRST pcs resource cleanup"
  fi
  say "The scores make Pacemaker take the actions above after the cutover (--accept-moves). A resource that it" \
    "migrates stays up. Any other resource is down for a few tenths of a second."
  if [[ ${option["accept-moves"]:-} != yes ]]; then die "$*"; fi
}

# Kills Keepalived on this node. It first suspends all of Keepalived's processes, so that none can remove the VIPs.
node_suspend_and_kill_keepalived() { # UNIT ID-OF-THIS-ATTEMPT EXPECTED-VIP-LOCATIONS VIP...
  local there state=asleep
  # Ignore SIGPIPE, so that this function survives a broken ssh connection and can still resume Keepalived.
  trap '' PIPE
  echo ready
  read -r _
  node_send_signal_to_systemd_unit SIGSTOP "$1"
  there=$(node_find_addresses "${@:4}" | sed "s/^/$this_node address-of /")
  if [[ $there != "$(grep "^$this_node address-of " <<<"$3")" ]]; then state=moved; fi
  # Keepalived is suspended now. Wait up to 3 s for migrate.sh to order the kill, and resume Keepalived otherwise. A
  # node that gets the order passes it on through the cluster, for a node whose connection has just broken. This ensures
  # that Keepalived is killed on all nodes or on none.
  if echo "$state" && read -r -t 3 _; then
    timeout 2 attrd_updater --private --name kp-cutover --update "$2" || true
  elif [[ $(timeout 1 attrd_updater --query --all --name kp-cutover 2>/dev/null) != *"\"$2\""* ]]; then
    node_send_signal_to_systemd_unit SIGCONT "$1"
    return 1
  fi
  node_send_signal_to_systemd_unit SIGKILL "$1"
  node_wait_until_stopped "$1"
}

check_adopted_vips() {
  local quiet=yes
  if [[ $dry_run == yes ]]; then return 0; fi
  remove_vips_from_wrong_nodes_or_nics
  remove_temporary_vips_from_lo taken
  check_vips
  check_services_enabled_at_boot
  exit_if_problems_found "The groups stay pinned to their nodes until this is fixed."
  abort_on_predicted_resource_moves "The VIPs are up and stay where they are. To let them move: --step cutover,check --accept-moves."
}

# Deletes stray copies of the VIPs: addresses on a node or interface other than the one that Pacemaker uses.
# With the argument `in-place`, it cleans up only on each VIP's active node.
remove_vips_from_wrong_nodes_or_nics() { # [in-place, to clean up only on each VIP's active node]
  local resource node place left runs
  collect_node_facts
  read_cluster_status "$this_node"
  for resource in "${resources[@]}" "${former_vips[@]}"; do
    runs=${pacemaker["runs ${resource%%/*}"]:-${active_node[${plan["group $resource"]:-none}]:-}}
    # If Pacemaker should run a VIP but has not started it on any node, a leftover copy of the address may be the only
    # one that serves clients. So do not delete any copy of that VIP.
    if [[ -z $runs && -n ${plan["group $resource"]:-} ]]; then continue; fi
    for node in ${holders[$resource]:-}; do
      if runs_keepalived "$node"; then continue; fi
      left=${facts["$node has $resource"]}
      if [[ " $runs " == *" $node "* ]]; then
        if [[ " $left " != *" ${plan["place $resource $node"]} "* ]]; then continue; fi
        left=$(list_vip_interface_mismatches "$resource" "$node")
      elif [[ ${1:-} == in-place ]]; then
        continue
      fi
      for place in $left; do
        # Do not delete an IP address that kp2pcm never configured on this node and interface.
        if [[ -z ${plan["noted $node ${parameter_of["$resource ip"]} $place"]:-} ]]; then continue; fi
        run on_node "$node" node_remove_address "${parameter_of["$resource ip"]}" "$place"
      done
    done
  done
}
