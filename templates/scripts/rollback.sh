# Back to Keepalived: Pacemaker goes into maintenance mode, each address gets a placeholder on lo of the node that has
# it, Keepalived starts there and becomes master, the placeholder is removed, and Keepalived starts on the other nodes.
# Any other order loses packets. An IPv6 address on lo answers only those who have just spoken to it.

usage() {
  cat <<'END'
usage: bash rollback.sh [OPTION]...

  --keep-cluster      keep the cluster running, without the VIPs
  --destroy-cluster   destroy the cluster, if migrate.sh created it
  --without NODE      roll back although NODE cannot be reached; can be repeated
  --dry-run           print the commands without running them or contacting a node
  --yes               do not ask for confirmation
  --help              show this help

By default, a cluster that migrate.sh created is stopped and disabled at boot, unless a node is left out.
END
}

# What the cluster has is undone by the script of that plan.
check_notes() {
  local message
  find_notes
  message=$(describe_other_plan rollback.sh)
  if [[ -n $message ]]; then die "$message"; fi
  take_notes
  if [[ ! -s $WORK_DIR/backup/SHA256SUMS ]]; then
    warn "There is no backup in $WORK_DIR. Assuming that Keepalived was enabled and running on ${nodes[*]}."
  elif ! (cd "$WORK_DIR/backup" && sha256sum --check --quiet SHA256SUMS); then
    die "The backup in $WORK_DIR/backup has been changed. Move it away to continue without it."
  fi
}

was() { # NODE PROPERTY=VALUE
  [[ ! -s $WORK_DIR/backup/$1/unit ]] || grep -qx "$2" "$WORK_DIR/backup/$1/unit"
}

# Addresses that Keepalived's files name. It may have the others all the same, written in another way.
named=()
is_named_by_keepalived() { [[ " ${named[*]} " == *" $1 "* ]]; }

# Keepalived has only what its own files say, and those of a later plan may not be there yet.
check_keepalived() {
  local resource names unnamed=
  ask_each "${reachable_nodes[*]}" node_check_keepalived "$KEEPALIVED_UNIT" "$WORK_DIR/backup" "${keys[@]%%\%*}"
  tell_answers
  stop_at_problems "Nothing has been changed."
  names=$(awk '$2 == "names" { print tolower($3) }' <<<"$said")
  for resource in "${resources[@]}"; do
    if grep -qxF "${parameter_of["$resource ip"]}" <<<"$names"; then
      named+=("$resource")
    else
      unnamed+="${plan["address $resource"]} "
    fi
  done
  if [[ -n $unnamed ]]; then
    warn "Keepalived's configuration does not mention ${unnamed% }. A VIP that Keepalived does not take is down after" \
      "the rollback. First install the configuration from which this script was generated."
  fi
}

# With complaints that the backup has not, and that leave an instance without its addresses, it is better not to begin.
node_check_keepalived() { # UNIT BACKUP ADDRESS...
  local state
  state=$(systemctl show --property=LoadState "$1")
  # Of one that is masked systemd does not know whether it is there.
  if [[ $state != *=loaded ]] && ! { [[ $state == *=masked ]] && command -v keepalived >/dev/null; }; then
    echo "problem the unit $1 does not exist, so it cannot take the VIPs. Is the package installed?"
    return 0
  fi
  node_test_keepalived | grep -vxFf <(cat "$2/$this_node/complaints" 2>/dev/null || true) | sed -E '
    s/^/warn Keepalived complains about its configuration: /
    /missing|No VIP|must be set|[Nn]on-existent|Unknown interface/s/^warn/problem/' || true
  # Also those that it had when it was stopped.
  grep -RhowsiF -f <(printf '%s\n' "${@:3}") /etc/keepalived "$2"/*/addresses | sort -u | sed 's/^/names /' || true
}

node_start_at_go() { # UNIT
  echo ready
  read -r _
  # The function is there in plans that balance load.
  $(compgen -A function node_spare_failed_servers) systemctl start "$1"
}

# Together, since nodes that back each other up consider each other failed after some seconds without an advert: one
# with a priority that is higher by 50 does so 0.2 s before the other.
start_on_holders() {
  local node resource key place room started=
  for node in "${reachable_nodes[@]}"; do
    room=()
    if [[ " ${holders[*]} ${placeholders[*]} " != *" $node "* ]] || runs_keepalived "$node"; then continue; fi
    for resource in "${resources[@]}"; do
      for place in ${says["$node has $resource"]:-}; do
        key=${plan["key $resource $node"]}
        # What is on two nodes gets one placeholder.
        if [[ ${holders[$resource]%% *} != "$node" ]]; then key=${key%%\%*}%no; fi
        if [[ -n ${plan["noted $node ${parameter_of["$resource ip"]} $place"]:-} ]]; then
          room+=("$key" "$place")
        else
          warn "${plan["address $resource"]} on $node ($place) was not added by any plan, and is left in place."
        fi
      done
    done
    if ((${#room[@]} > 0)); then run on "$node" node_make_room "${room[@]}"; fi
    started+="$node "
  done
  if [[ -z $started ]]; then return 0; fi
  if ! doing "start $KEEPALIVED_UNIT at the same moment on ${started% }" \
    at_once 1 "$started" node_start_at_go "$KEEPALIVED_UNIT"; then
    warn "Keepalived has not started on all nodes. The placeholders on lo serve the VIPs until a node takes them."
  fi
}

# An address that another node takes, which VRRP may decide, loses its placeholder at once. False if one is `missing`.
missing=

wait_for_return() { # RESOURCE...
  local resource end=$((SECONDS + TAKEOVER + 10))
  if [[ $dry_run == yes ]]; then return 0; fi
  while ((SECONDS < end)); do
    missing=
    look
    for resource in "$@"; do
      if [[ ${holders[$resource]:-} != +([! ]) ]]; then missing+="${plan["address $resource"]} "; fi
    done
    release_placeholders elsewhere
    if [[ -z $missing ]]; then break; fi
    sleep 0.2
  done
  # The first adverts go out while the placeholders still answer too.
  sleep 1
  release_placeholders taken
  [[ -z $missing ]]
}

# Where a check keeps Keepalived from taking its addresses back, one of the other nodes has to.
give_back() {
  local node resource up=("${!holders[@]}" "${!placeholders[@]}") start=(systemctl start)
  if [[ -n ${plan[balancers]} ]]; then start=(node_spare_failed_servers systemctl start); fi
  run on_each "${reachable_nodes[*]}" node_unmask_keepalived "$KEEPALIVED_UNIT"
  start_on_holders
  wait_for_return "${up[@]}" ||
    warn "Keepalived runs, but has not taken ${missing% }. Is it in FAULT? Starting it on the other nodes now."
  run_all "${hooks[holders_started]}"
  for node in "${reachable_nodes[@]}"; do
    if was "$node" ActiveState=active; then run on "$node" "${start[@]}" "$KEEPALIVED_UNIT" || true; fi
    if was "$node" UnitFileState=enabled; then run on "$node" systemctl enable "$KEEPALIVED_UNIT" || true; fi
  done
  if wait_for_return "${up[@]}"; then return 0; fi
  for resource in "${named[@]}"; do
    if [[ " $missing" != *" ${plan["address $resource"]} "* ]]; then continue; fi
    die "No Keepalived has taken ${missing% }. Are all nodes in FAULT? The placeholders on lo still serve the VIPs." \
      "See journalctl -u $KEEPALIVED_UNIT, then run this script again."
  done
}

# Every address once, Keepalived where it was, and Pacemaker gone or without them.
look_at_end() {
  local resource node place reason absent=''
  wait_for_return "${named[@]}" || true
  release_placeholders all
  look
  for resource in "${resources[@]}"; do
    place=${holders[$resource]:-}${placeholders[$resource]:+ and lo of ${placeholders[$resource]}}
    reason=$(failing_everywhere "$resource")
    if ! is_named_by_keepalived "$resource"; then reason=", and Keepalived's configuration does not mention it"; fi
    if [[ -n $place && $place != *' '* ]]; then
      say "${plan["address $resource"]} is on $place"
    elif [[ -z $place && -n $reason ]]; then
      absent+="${plan["address $resource"]} "
      say "${plan["address $resource"]} is down$reason."
    else
      problem "${plan["address $resource"]} is on ${place:-no node}."
    fi
  done
  for node in "${reachable_nodes[@]}"; do
    if was "$node" ActiveState=active && ! runs_keepalived "$node"; then problem "Keepalived does not run on $node."; fi
    if was "$node" UnitFileState=enabled && [[ ${says["$node UnitFileState"]} != enabled* ]]; then
      problem "Keepalived would not start at the next boot of $node."
    fi
    if [[ $cluster_choice != keep && ${says["$node cluster-boot"]:-} == enabled ]]; then
      problem "Pacemaker would start at the next boot of $node: systemctl disable pacemaker corosync"
    fi
  done
  stop_at_problems "Check Keepalived: journalctl -u $KEEPALIVED_UNIT"
  forget places all-places
  report_cluster
  say "Keepalived holds the VIPs${absent:+, except ${absent% }}."
}

main() {
  parse_options "$@"
  check_words without "${nodes[*]}"
  read_plan
  # The loss of the terminal, or of who reads what it says, must not stop it half way.
  trap '' HUP PIPE
  open_work_directory rollback
  if [[ $dry_run == yes ]]; then
    read_places
    assume_holders
  else
    find_this_node
    check_no_other_run
    find_reachable_nodes
    check_notes
    read_places
    include_former
    look
    find_control_node
    read_cluster_resources
    check_left_out
    choose_cluster_action
    name_additions
    check_keepalived
    confirm "Keepalived will take the VIPs back, and this script will $cluster_choice the cluster."
    trap 'if (($? != 0)); then warn "Fix the cause and run rollback.sh again. It continues from here."; fi' EXIT
  fi
  set_maintenance
  # Only now nothing moves them any more.
  if [[ $dry_run == no ]]; then look; fi
  run_all "${hooks[before_return]}"
  give_back
  run_all "${hooks[after_return]}"
  leave_cluster
  run_all "${hooks[at_end]}"
  forget cutover-begun
  remove_unused_agents
  if [[ $dry_run == no ]]; then look_at_end; else say "This was a dry run: nothing has been changed."; fi
}
