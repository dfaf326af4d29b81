# Step 6, cutover: all of Keepalived is stopped with SIGSTOP and SIGKILL, which leaves the addresses up, and Pacemaker
# starts them where they are (measured: no packet lost).

step_cutover() {
  local node running=
  check_rollback_script
  if [[ $dry_run == yes && $changing == yes ]]; then return 0; fi
  if [[ $dry_run == yes ]]; then
    if ((${#reachable_nodes[@]} > 0)); then look && find_owners; fi
    take_over "${nodes[*]}"
    remove_pins
    mask_keepalived
    return 0
  fi
  stop_at_problems "The cutover does not start without a rollback script."
  look
  for node in "${nodes[@]}"; do
    if runs_keepalived "$node"; then running+="$node "; fi
  done
  if in_maintenance; then
    find_owners
    stop_at_problems "The cutover needs each VIP on exactly one node. Nothing has been changed."
    # Unless this is the second half of a cutover, something unknown would keep the addresses.
    if [[ -z $running && ! -e $WORK_DIR/cutover-begun ]]; then
      die "$KEEPALIVED_UNIT does not run on any node. Find out what holds the VIPs. Nothing has been changed."
    elif [[ ! -s $WORK_DIR/backup/SHA256SUMS && ! -e $WORK_DIR/cutover-begun ]]; then
      die "rollback.sh needs a backup in $WORK_DIR/backup. Run --step backup first. Nothing has been changed."
    fi
    take_over "$running"
  elif [[ -n $running ]]; then
    die "Pacemaker is not in maintenance mode, and Keepalived runs on ${running% }. Run --step configure, or" \
      "rollback.sh."
  else
    say "Pacemaker already manages the VIPs."
    run_all "${hooks[when_managed]}"
  fi
  finish_cutover
}

take_over() { # "NODE-WITH-KEEPALIVED..."
  local group
  say "The VIPs are on $(printf '%s\n' "${owner_of[@]}" | sort -u | xargs). Keepalived runs on: ${1:-no node}"
  if [[ -n $1 && $dry_run == no ]]; then
    run_all "${hooks[before_stop]}"
    stop_at_problems "Keepalived has not been touched."
    check_moves "Keepalived has not been touched. Move the VIPs to their preferred nodes first (is a check failing?)," \
      "or allow the moves with --accept-moves."
    note cutover-begun
    share_notes
  fi
  # All that takes time, as long as there is a failover.
  pin_groups "${moving_groups[@]}"
  # In maintenance mode and with pins, so that Pacemaker does not find them again.
  for group in "${moving_groups[@]}"; do run crm_resource --refresh --resource "$group"; done
  settle
  if [[ -n $1 ]]; then
    if declare -F release_daemons >/dev/null; then release_daemons; fi
    # Else the next boot brings a second owner.
    run on_each "${nodes[*]}" systemctl disable "$KEEPALIVED_UNIT"
    run on_each "${nodes[*]}" node_forbid_restart "$KEEPALIVED_UNIT"
    # From here to the end of maintenance mode there is no failover. One that goes on alone takes the others' addresses
    # after some seconds; told to end it would remove what it has made: static addresses, and services of IPVS.
    doing "SIGSTOP, then SIGKILL, to $KEEPALIVED_UNIT on ${nodes[*]} at the same moment" \
      at_once 2 "${nodes[*]}" node_kill_asleep "$KEEPALIVED_UNIT" "${says[all]:-}" "${keys[@]}" || case $? in
      2) die "Keepalived still holds the VIPs. Run the script again." ;;
      *) die "Keepalived has not stopped on all nodes, and will soon take the other nodes' VIPs. Run rollback.sh." ;;
    esac
  fi
  run_all "${hooks[after_stop]}"
  end_maintenance
  run on_each "${nodes[*]}" node_kill_keepalived "$KEEPALIVED_UNIT" asleep
  run_all "${hooks[when_managed]}"
}

# Keeps each group on its owner, whatever the scores, and lets Pacemaker look for it nowhere: what it does not find
# running it starts, and the agents are content with what is there. Only of what it has started does it know how to stop
# it.
pin_groups() { # GROUP...
  local group id owner constraints=
  for group in "$@"; do
    owner=${owner_of[$group]:-}
    if [[ -z $owner ]]; then continue; fi
    id=kp-cutover-$group
    constraints+="<rsc_location id='$id' rsc='$group' node='$owner' score='INFINITY' resource-discovery='never'/>
      <rsc_location id='$id-others' rsc='$group' resource-discovery='never'><rule id='$id-rule' score='0'>
      <expression id='$id-node' attribute='#uname' operation='ne' value='$owner'/></rule></rsc_location>"
  done
  if [[ -z $constraints ]]; then return 0; fi
  doing "pin $* to their current nodes with temporary constraints (kp-cutover-*)" \
    cibadmin --modify --allow-create --scope constraints --xml-text "<constraints>$constraints</constraints>"
}

hold_still() {
  note holding-still
  share_notes
  run crm_attribute --type crm_config --name maintenance-mode --update true
  settle
}

# Pacemaker starts what it does not know of, where it is.
end_maintenance() {
  run crm_attribute --type crm_config --name maintenance-mode --update false
  forget holding-still
  settle
}

remove_pins() {
  run cibadmin --delete-all --force --xpath '//rsc_location[starts-with(@id,"kp-cutover-")]'
  settle
}

# What Pacemaker would do without the pins if it managed everything now, from a copy of the live cluster.
check_moves() { # WHAT-TO-DO-ELSE
  local copy=$scratch/prediction.xml moves found
  cibadmin --query >"$copy"
  CIB_file=$copy cibadmin --delete-all --force --xpath '//rsc_location[starts-with(@id,"kp-cutover-")]'
  # Those of an earlier migration, on nodes that have not booted since: no check has reported in maintenance mode.
  if in_maintenance; then
    CIB_file=$copy cibadmin --delete-all --force --xpath "//transient_attributes//nvpair[starts-with(@name,'kp_')]"
  fi
  CIB_file=$copy crm_attribute --type crm_config --name maintenance-mode --update false
  mapfile -t found < <(run_all "${hooks[as_if]}")
  moves=$(planned_moves --xml-file "$copy" "${found[@]}")
  if ((${#found[@]} > 0)); then moves=$(grep -v '^ *\* Restart ' <<<"$moves" || true); fi
  if [[ -z $moves ]]; then return 0; fi
  # An agent that cannot work here has usually said why.
  crm_mon -1 --include=none,failures || true
  say "$moves"
  # The simulation says Stop only if the resource starts on no other node.
  if grep -qFf <(printf '* Stop %s (\n' "${resources[@]%%/*}") < <(tr -s ' ' <<<"$moves"); then
    die "Pacemaker would stop a VIP and start it on no other node. No option overrides this. The VIPs are still up." \
      "Fix the cause (pcs status --full, crm_simulate -sL), then run: pcs resource cleanup"
  fi
  say "The scores make Pacemaker take the actions above after the cutover (--accept-moves). A resource that it" \
    "migrates stays up. Any other resource is down for a few tenths of a second."
  if [[ ${option["accept-moves"]:-} != yes ]]; then die "$*"; fi
}

# The whole unit: if only its parent is killed, Keepalived's child removes the address. Where another owner is not ready
# it resumes, before the others could consider it failed.
node_kill_asleep() { # UNIT WHAT-WAS-SEEN KEY...
  local there state=asleep
  # Without a connection it resumes, too.
  trap '' PIPE
  echo ready
  read -r _
  node_signal SIGSTOP "$1"
  there=$(node_find_addresses "${@:3}" | sed "s/^/$this_node address-of /")
  if [[ $there != "$(grep "^$this_node address-of " <<<"$2")" ]]; then state=moved; fi
  if ! { echo "$state" && read -r -t 3 _; }; then
    node_signal SIGCONT "$1"
    return 1
  fi
  node_signal SIGKILL "$1"
  node_wait_for_end "$1"
}

# Also by itself, after a run that was interrupted.
finish_cutover() {
  local quiet=yes
  remove_leftovers
  release_placeholders taken
  check_addresses
  check_boot
  stop_at_problems "The groups stay pinned to their nodes until this is fixed."
  check_moves "The VIPs are up and stay where they are. To let them move: --step cutover,check --accept-moves."
  remove_pins
  mask_keepalived
}

# Its package enables and starts it when it is installed again, unless it is masked. A unit whose file is in /etc cannot
# be, and stays disabled. Scripts of earlier releases, with which a change can be undone, refuse one that is.
mask_keepalived() {
  local before=$WORK_DIR/scripts-before/migrate.sh
  if [[ ! -e $before ]] || grep -q node_unmask_keepalived "$before"; then
    run on_each "${nodes[*]}" systemctl mask "$KEEPALIVED_UNIT" || true
  fi
}

# What plans have put on a node, and Pacemaker has or is about to start elsewhere, or has there in its new place too.
# What it runs nowhere is a problem instead. `in-place`: what has to start elsewhere stays until it has.
remove_leftovers() { # [in-place]
  local resource node place left runs
  look
  read_cluster "$this_node"
  for resource in "${resources[@]}" "${former[@]}"; do
    runs=${pacemaker["runs ${resource%%/*}"]:-${owner_of[${plan["group $resource"]:-none}]:-}}
    if [[ -z $runs && -n ${plan["group $resource"]:-} ]]; then continue; fi
    for node in ${holders[$resource]:-}; do
      if runs_keepalived "$node"; then continue; fi
      left=${says["$node has $resource"]}
      if [[ " $runs " == *" $node "* ]]; then
        if [[ " $left " != *" ${plan["place $resource $node"]} "* ]]; then continue; fi
        left=$(misplaced "$resource" "$node")
      elif [[ ${1:-} == in-place ]]; then
        continue
      fi
      for place in $left; do
        if [[ -z ${plan["noted $node ${parameter_of["$resource ip"]} $place"]:-} ]]; then continue; fi
        run on "$node" node_remove_address "${parameter_of["$resource ip"]}" "$place"
      done
    done
  done
}
