# The rollback loses no packets because it keeps this order:
# 1. Pacemaker enters maintenance mode, and each VIP moves to the loopback interface (lo), where it keeps answering.
# 2. Keepalived starts on the active nodes, becomes MASTER, and adds the VIPs to their usual interfaces.
# 3. The VIPs are removed from lo, and Keepalived starts on the other nodes.

usage() {
  cat <<'END'
usage: bash rollback.sh [OPTION]...

  --keep-cluster      keep the cluster running, without the VIPs
  --destroy-cluster   destroy the cluster, if migrate.sh created it
  --without NODE      roll back although NODE cannot be reached; can be repeated
  --accept-losses     roll back even if that causes a split brain, or takes a VIP or your own resource down
  --dry-run           print the commands without running them or contacting a node
  --yes               do not ask for confirmation
  --help              show this help

By default, the script stops and disables a cluster that migrate.sh created. With --without, the cluster keeps running.
END
}

load_and_check_state_files() {
  local message
  find_newest_state_files
  refuse_unsupported_cluster
  message=$(describe_plan_mismatch rollback.sh)
  if [[ -n $message ]]; then die "$message"; fi
  fetch_newest_state_files
  if [[ ! -s $WORK_DIR/backup/SHA256SUMS ]]; then
    warn "There is no backup in $WORK_DIR. Assuming that Keepalived was enabled and running on ${nodes[*]}."
  elif ! (cd "$WORK_DIR/backup" && sha256sum --check --quiet SHA256SUMS); then
    die "The backup in $WORK_DIR/backup has been changed. Move it away to continue without it."
  fi
}

report_what_is_continued() {
  local node waiting='' left=''
  for node in "${reachable_nodes[@]}"; do runs_keepalived "$node" || waiting+=" $node"; done
  if [[ -n $waiting ]]; then left+=" start Keepalived on$waiting,"; fi
  if ((${#placeholders[@]} > 0)); then left+=" remove the placeholders from lo,"; fi
  if [[ -n $control_node && -n $own_resources ]]; then left+=" take the VIPs out of the cluster,"; fi
  say "This run continues a rollback that was interrupted. Still to do:$left clean up."
}

should_keepalived_run() { # NODE
  has_unit_property_in_backup "$1" ActiveState=active && ! run_hook_or_default stays_out false "$1"
}

named_vips=() # The VIPs that keepalived.conf has on all nodes that can hold them.
is_vip_in_keepalived_config() { [[ " ${named_vips[*]} " == *" $1 "* ]]; }

# True if the rollback starts no Keepalived, and takes no VIP from Pacemaker. The files then change nothing.
is_keepalived_in_charge() {
  local node
  for node in "${reachable_nodes[@]}"; do runs_keepalived "$node" || return 1; done
  [[ -z $control_node || -z $own_resources ]] || is_in_maintenance_mode
}

refuse_rollback_with_losses() {
  local kind text losses=0
  find_rollback_obstacles "$live_resources" "${planned_ids[*]} $earlier_ids"
  while read -r kind text; do
    case $kind in
      takes) named_vips+=("$text") ;;
      problem | warn) "$kind" "$text" ;;
      loss | doubt | added)
        if [[ $kind != added ]] && is_keepalived_in_charge; then continue; fi
        if [[ -n ${option["accept-losses"]:-} ]]; then warn "$text."; else problem "$text." && losses=$((losses + 1)); fi
        ;;
    esac
  done <<<"$rollback_obstacles"
  if ((losses < problems)); then exit_if_problems_found "Nothing has been changed."; fi
  exit_if_problems_found "Nothing has been changed. To roll back in spite of that, add --accept-losses."
}

# A node that gets the order passes it on through the cluster, for a node whose connection has just broken.
node_start_keepalived_when_all_ready() { # UNIT ID-OF-THIS-ATTEMPT
  echo ready
  until read -r -t 1 _; do
    if (($? <= 128)); then return 1; fi # The input has ended.
    if [[ $(timeout 1 attrd_updater --query --all --name kp-rollback 2>/dev/null) == *"\"$2\""* ]]; then break; fi
  done
  # A starting Keepalived sends traffic to all LVS real servers, even dead ones, until it has checked them. So with LVS,
  # start it through a helper function that sets the weight of the dead servers to 0.
  $(compgen -A function node_start_lvs_without_failed_servers) systemctl start "$1"
  if [[ -e /run/kp2pcm.undo ]]; then echo ': Keepalived has started' >>/run/kp2pcm.undo; fi
  timeout 2 attrd_updater --private --name kp-rollback --update "$2" &>/dev/null || true
}

vips_to_return=() # The VIPs that were up before Keepalived started.

# Starts Keepalived at the same moment on all nodes that hold a VIP. A node that started first would hear no adverts and
# take all VIPs. Priorities hardly prevent that: a node with priority 100 waits only 0.2 s longer than one with 150.
# shellcheck disable=SC2120 # only a plan with several groups has the argument
start_keepalived_on_active_nodes() { # [FUNCTION, which gets each node, and its VIPs on lo with their interfaces]
  local node resource key place room started=
  vips_to_return=("${!holders[@]}" "${!placeholders[@]}")
  for node in "${reachable_nodes[@]}"; do
    room=()
    if [[ " ${holders[*]} ${placeholders[*]} " != *" $node "* ]] || runs_keepalived "$node"; then continue; fi
    for resource in "${resources[@]}"; do
      for place in ${facts["$node has $resource"]:-}; do
        key=${plan["key $resource $node"]}
        # If several nodes hold the VIP (split brain), keep it only on the first node. On the other nodes, append `%no`
        # to the address. That suffix tells node_move_vips_to_lo to delete the VIP instead of moving it.
        if [[ ${holders[$resource]%% *} != "$node" ]]; then key=${key%%\%*}%no; fi
        if [[ -n ${plan["noted $node ${parameter_of["$resource ip"]} $place"]:-} ]]; then
          room+=("$key" "$place")
        else
          warn "${plan["address $resource"]} on $node ($place) was not added by any plan, and is left in place."
        fi
      done
    done
    if ((${#room[@]} > 0)); then run on_node "$node" node_move_vips_to_lo "${room[@]}"; fi
    "${1:-:}" "$node" "${room[@]}"
    started+="$node "
  done
  if [[ -n $started ]] && ! log_description_and_run "start $KEEPALIVED_UNIT at the same moment on ${started% }" \
    run_synchronized_on_nodes 1 "$started" node_start_keepalived_when_all_ready "$KEEPALIVED_UNIT" "$$-$RANDOM"; then
    warn "Keepalived has not started on all nodes. The placeholders on lo serve the VIPs until a node takes them."
  fi
  wait_for_keepalived_vips "${vips_to_return[@]}" ||
    warn "Keepalived runs, but has not taken ${missing_vips% } on exactly one node. Is it in FAULT? Starting it on the" \
      "other nodes now."
}

missing_vips=  # The VIPs that are down or active on several nodes. wait_for_keepalived_vips sets this variable.
split_vips=' ' # The VIPs that Keepalived had on several nodes before the rollback, which the rollback does not change.

record_existing_split_brain() {
  local resource
  for resource in "${resources[@]}"; do
    if has_keepalived_split_brain "$resource"; then split_vips+="$resource "; fi
  done
}

wait_for_keepalived_vips() { # RESOURCE...
  local resource end=$((SECONDS + TAKEOVER + 10))
  if [[ $dry_run == yes ]]; then return 0; fi
  while ((SECONDS < end)); do
    missing_vips=
    collect_node_facts
    for resource in "$@"; do
      if [[ $split_vips == *" $resource "* ]] && has_keepalived_split_brain "$resource"; then continue; fi
      if [[ ${holders[$resource]:-} != +([! ]) ]]; then missing_vips+="${plan["address $resource"]} "; fi
    done
    remove_temporary_vips_from_lo elsewhere
    if [[ -z $missing_vips ]]; then break; fi
    sleep 0.2
  done
  # Wait a second before removing the temporary VIPs from lo, so that Keepalived can send its first adverts.
  sleep 1
  remove_temporary_vips_from_lo taken
  [[ -z $missing_vips ]]
}

elections_end=0 # By this value of SECONDS, a Keepalived that hears no adverts has become MASTER.

start_keepalived_on_all_nodes() {
  local node resource start=(systemctl start)
  if [[ -n ${plan[balancers]} ]]; then start=(node_start_lvs_without_failed_servers systemctl start); fi
  for node in "${reachable_nodes[@]}"; do
    if should_keepalived_run "$node"; then run on_node "$node" "${start[@]}" "$KEEPALIVED_UNIT" || true; fi
    if has_unit_property_in_backup "$node" UnitFileState=enabled; then run on_node "$node" systemctl enable "$KEEPALIVED_UNIT" || true; fi
  done
  elections_end=$((SECONDS + TAKEOVER + 1))
  end_boot_gap
  if wait_for_keepalived_vips "${vips_to_return[@]}"; then return 0; fi
  for resource in "${named_vips[@]}"; do
    if [[ " $missing_vips" != *" ${plan["address $resource"]} "* ]]; then continue; fi
    # A split brain does not stop the rollback, because Keepalived has the VIP. verify_rollback reports it.
    if has_keepalived_split_brain "$resource"; then continue; fi
    die "No Keepalived has taken ${missing_vips% }. Are all nodes in FAULT? The placeholders on lo still answer." \
      "See journalctl -u $KEEPALIVED_UNIT, then run this script again."
  done
}

verify_rollback() {
  local resource node place reason absent='' split=''
  # A split brain that the files do not show, as through a firewall, begins only then.
  while ((SECONDS < elections_end)); do sleep 0.5; done
  wait_for_keepalived_vips "${named_vips[@]}" || true
  remove_temporary_vips_from_lo all
  collect_node_facts
  for resource in "${resources[@]}"; do
    place=${holders[$resource]:-}${placeholders[$resource]:+ and lo of ${placeholders[$resource]}}
    reason=$(print_why_vip_is_down "$resource")
    if ! is_vip_in_keepalived_config "$resource"; then reason=", and Keepalived's configuration does not mention it"; fi
    if [[ -n $place && $place != *' '* ]]; then
      say "${plan["address $resource"]} is on $place"
    elif [[ -z $place && -n $reason ]]; then
      absent+="${plan["address $resource"]} "
      say "${plan["address $resource"]} is down$reason."
    elif has_keepalived_split_brain "$resource" && [[ $split_vips == *" $resource "* ]]; then
      split+="${plan["address $resource"]} "
      warn "${plan["address $resource"]} is on $place, as before the rollback. $(print_split_brain_causes)"
    elif has_keepalived_split_brain "$resource"; then
      problem "${plan["address $resource"]} is on $place. $(print_split_brain_causes)"
    else
      problem "${plan["address $resource"]} is on ${place:-no node}."
    fi
  done
  for node in "${reachable_nodes[@]}"; do
    if should_keepalived_run "$node" && ! runs_keepalived "$node"; then problem "Keepalived does not run on $node."; fi
    if has_unit_property_in_backup "$node" UnitFileState=enabled && [[ ${facts["$node UnitFileState"]} != enabled* ]]; then
      problem "Keepalived would not start at the next boot of $node."
    fi
    if [[ $cluster_choice != keep && ${facts["$node cluster-boot"]:-} == enabled ]]; then
      problem "Pacemaker would start at the next boot of $node: systemctl disable pacemaker corosync"
    fi
  done
  exit_if_problems_found "Check Keepalived: journalctl -u $KEEPALIVED_UNIT"
  remove_state_files places all-places rollback-begun
  finish_rollback_and_print_advice
  finish "Keepalived holds the VIPs${absent:+, except ${absent% }}${split:+, but has ${split% } on several nodes}."
}

report_stopped_rollback() {
  local status=$?
  if ((status == 0)); then return 0; fi
  close_boot_gap_after_failure
  if [[ -e $WORK_DIR/cutover-begun && (-n ${plan[followed]} || ${plan[*]} =~ systemd:|:nfsserver|:nginx) ]]; then
    alert "Until the rollback has finished, the services that the cluster has run may not start at boot."
  fi
  alert "Fix the cause and run rollback.sh again. It continues from here."
}

on_all() { run on_nodes "${reachable_nodes[*]}" "$@"; } # COMMAND...

begin_rollback() { # OPTION...
  local name
  parse_options "$@"
  validate_option without "${nodes[*]}"
  read_plan
  # A closed terminal or pipe must not stop the rollback halfway.
  trap '' HUP PIPE
  take_lock_and_open_log rollback
  if [[ $dry_run == yes ]]; then
    read_vips_of_all_plans
    fake_cluster_state_for_dry_run
  else
    find_this_node
    check_no_concurrent_kp2pcm_script
    find_reachable_nodes
    load_and_check_state_files
    read_vips_of_all_plans
    include_vips_of_earlier_plans
    collect_node_facts
    find_node_running_pacemaker
    read_cluster_resources
    if [[ -e $WORK_DIR/rollback-begun ]]; then report_what_is_continued; fi
    check_unreachable_nodes
    decide_whether_to_keep_cluster
    refuse_rollback_with_losses
    warn_of_manually_added_cib_elements
    record_existing_split_brain
    run_hook rollback_checks
    confirm "Keepalived will take the VIPs back, and this script will $cluster_choice the cluster." ' Nothing has been changed.'
    trap report_stopped_rollback EXIT
    trap 'exit 130' INT
    trap 'exit 143' TERM
    # check.sh advises the rerun with these options.
    write_state_file rollback-begun "$(for name in keep-cluster destroy-cluster accept-losses; do printf %s "${option[$name]:+ --$name}"; done)"
  fi
}

finish_rollback() {
  remove_state_files cutover-begun
  remove_unused_agents ''
  if [[ $dry_run == no ]]; then verify_rollback; else finish_dry_run; fi
}
