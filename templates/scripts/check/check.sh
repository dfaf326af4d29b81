usage() {
  cat <<'END'
usage: bash check.sh [--brief | --drill] [--yes]

  --brief   print one line and exit like a Nagios or Icinga plugin; takes no lock
  --drill   test failover: put each node on standby and back, and check where the groups move
  --yes     do not ask for confirmation
  --help    show this help
END
}

on_standby=

take_node_out_of_standby() {
  if [[ -z $on_standby ]]; then return 0; fi
  run pcs node unstandby "$on_standby" || warn "$on_standby is still on standby. Run: pcs node unstandby $on_standby"
  on_standby=
}

test_node_failover() { # NODE
  local key group first place text wanted tied running=' '
  local -A went_to=()
  tied=$(list_groups_tied_to_node "$1" | xargs)
  if [[ -n $tied ]]; then
    say "note    $1 is not tested, because a role check keeps $tied off all other nodes. Test that with a switchover."
    return 0
  fi
  for key in "${!pacemaker[@]}"; do
    if [[ $key == 'runs '* && " ${pacemaker[$key]} " == *" $1 "* ]]; then running+="${key#runs } "; fi
  done
  while read -r text; do
    if [[ -n $text ]]; then say "Warning: $text" >&2; fi # It is repeated before each question.
  done <<<"${plan[drill_warnings]:-}"
  confirm "Put $1 on standby? These resources will move or stop:$running"
  say "== standby of $1"
  on_standby=$1
  trap take_node_out_of_standby EXIT
  trap 'exit 1' HUP INT TERM
  trap '' PIPE
  run pcs node standby "$1"
  wait_until_idle
  quiet=yes check_placement
  for group in "${moving_groups[@]}"; do
    if [[ $running != *" ${plan["members $group"]%%[ /]*} "* ]]; then continue; fi
    place=${holders[${plan["members $group"]%% *}]:-no node}
    went_to[$group]=$place
    run_check_and_print_ok_or_failure "$group has left $1" "$1 is on standby, but $group is on $place" test "$place" != "$1"
  done
  take_node_out_of_standby
  wait_until_idle
  read_cluster_status "$this_node"
  for group in "${!went_to[@]}"; do
    first=${plan["members $group"]%%[ /]*}
    wanted=$1
    if [[ -n ${plan["stays $group"]:-} ]]; then wanted=${went_to[$group]}; fi
    if [[ -n ${plan["delay $group"]:-} ]]; then wait_for_failback "$group" "$1"; fi
    place=${pacemaker["runs $first"]:-no node}
    text="$group went to ${went_to[$group]} and is on $place"
    run_check_and_print_ok_or_failure "$text, as it should be" "$text, but should be on $wanted" test "$place" = "$wanted"
  done
  wait_until_idle
  quiet=yes check_placement
}

exit_like_nagios_plugin() { # STATUS TEXT...
  local names=(OK WARNING CRITICAL UNKNOWN) texts=("${@:2}") IFS=';'
  echo "${names[$1]} - ${texts[*]//$'\n'/ }"
  trap - EXIT
  exit "$1"
}

# Prints a reason if Pacemaker on this node cannot know what the rest of the cluster runs.
describe_why_node_is_outside_of_cluster() {
  if ! try_read_cluster_status "$this_node" 2>/dev/null; then
    if on_node "$this_node" systemctl is-active --quiet pacemaker.service; then return 0; fi
    echo "the cluster is not running on $this_node (pcs cluster start)"
  elif [[ -z ${pacemaker[quorum]:-} && $(read_cluster_property no-quorum-policy) != ignore ]]; then
    echo "$this_node has no quorum (pcs quorum status)"
  fi
}

# Prints how to give quorum to the nodes that are left. Nothing is printed unless all missing nodes are silent.
print_advice_for_last_nodes() {
  local node missing='' online=0
  for node in "${nodes[@]}"; do
    if is_online "$node"; then online=$((online + 1)); else missing+=" $node"; fi
  done
  if [[ $online == 0 || -z $missing || " $(list_unseen_nodes)" != "$missing" ]]; then return 0; fi
  print_command_for_last_nodes "$online"
}

print_command_for_last_nodes() { # NUMBER-OF-NODES-THAT-ARE-LEFT
  printf 'To go on without the other nodes, make sure that they are switched off, or you cause a split brain. '
  case $(corosync-quorumtool -s 2>/dev/null | grep '^Flags:') in
    # With expected-votes, Corosync would still count the vote of the device.
    *Qdevice*) echo 'Until a node or the device is back, set: pcs property set no-quorum-policy=ignore' ;;
    *2Node*) echo 'Then run: pcs quorum unblock' ;;
    *) echo "Then run: pcs quorum expected-votes $1" ;;
  esac
}

# A node outside of the cluster can only look for the VIPs. The other checks would repeat that one cause many times.
exit_if_node_is_outside_of_cluster() {
  local reason advice=
  if [[ -z $this_node ]]; then return 0; fi
  reason=$(describe_why_node_is_outside_of_cluster)
  if [[ -z $reason ]]; then return 0; fi
  try_read_cluster_status "$this_node" 2>/dev/null || true
  run_hook before_vip_checks
  run_hook vip_checks # The later checks ask Pacemaker.
  if [[ ${#holders[@]} == 0 && -n $(list_unseen_nodes) ]] && run_hook_or_default is_outvoted false; then
    exit_with_status 1 "$this_node has lost contact to the other node, which has the vote of the quorum device and should hold the VIPs. Run check.sh there"
  fi
  if ((problems == 0)); then exit_with_status 1 "$reason, but the VIPs are up"; fi
  if [[ -z $(list_unseen_nodes) ]]; then exit_with_status 2 "${faults[@]}" "$reason"; fi
  if ((${#holders[@]} == 0)); then advice=$(print_advice_for_last_nodes); fi
  exit_with_status 2 "$reason" "${faults[@]}" ${advice:+"$advice"}
}

# Without --brief, it prints the texts that are not among the failed checks above, and exits with 1.
exit_with_status() { # STATUS-OF-A-NAGIOS-PLUGIN TEXT...
  local text
  if [[ ${option[brief]:-} == yes ]]; then exit_like_nagios_plugin "$@"; fi
  for text in "${@:2}"; do
    if [[ "${faults[*]}" != *"$text"* ]]; then alert "$text"; fi
  done
  exit 1
}

# Prints a one-line status and exits like a Nagios plugin: CRITICAL (2) if a VIP is down or not where it should be,
# WARNING (1) for any other problem, and otherwise OK (0).
print_brief_status() {
  local check
  # The first failure ends the loop, because the later checks need Pacemaker, which may be down.
  for check in $(list_hook_functions before_vip_checks vip_checks place_checks); do
    "$check"
    if ((problems > 0)); then exit_like_nagios_plugin 2 "${faults[@]}"; fi
  done
  patience=0 check_health
  if ((${#faults[@]} > 0)); then exit_like_nagios_plugin 1 "${faults[@]}"; fi
  echo "OK - ${#resources[@]} addresses, ${#nodes[@]} nodes"
}

# Exits if this check.sh was generated for a different cluster configuration, because it would report false failures.
exit_if_cluster_plan_differs() {
  local message
  find_newest_state_files
  message=$(describe_plan_mismatch check.sh)
  if [[ -z $message ]]; then return 0; fi
  exit_with_status 3 "$message"
}

main() {
  local node
  if [[ " $* " == *' --brief '* ]]; then
    trap 'if (($? != 0)); then echo "UNKNOWN - a wrong option, or no answer from the nodes or the cluster: bash check.sh"
      exit 3; fi' EXIT
  fi
  parse_options "$@"
  read_plan
  if [[ ${option[brief]:-} == yes ]]; then
    say() { :; }
    local KP_SSH=${KP_SSH/ConnectTimeout=10/ConnectTimeout=1}
  else
    take_lock_and_open_log check
  fi
  read_vips_of_all_plans
  find_this_node
  find_reachable_nodes 2>/dev/null
  if ((${#reachable_nodes[@]} == 0)); then die "Run this script on one of ${nodes[*]}, or with: kp2pcm run check.sh"; fi
  exit_if_cluster_plan_differs
  exit_if_node_is_outside_of_cluster
  if [[ ${option[brief]:-} == yes ]]; then
    print_brief_status
    return 0
  fi
  quiet=${option[drill]:-no} check_placement
  quiet=${option[drill]:-no} check_health
  for node in "${nodes[@]}"; do
    if is_reachable "$node" || ! is_online "$node"; then continue; fi
    say "note    ssh does not reach $node, so only Pacemaker was asked about it. Run check.sh there too, or kp2pcm run check.sh"
    if [[ ${option[drill]:-} == yes && -n ${plan[followed]} ]]; then
      die "The failover test must watch the replicas on all nodes. $(print_advice_on_ssh 'check.sh --drill')"
    fi
  done
  if [[ ${option[drill]:-} == yes ]]; then
    if ((problems > 0)); then die "The failover test does not run while a check fails."; fi
    check_no_concurrent_kp2pcm_script
    run_hook before_drill
    for node in "${nodes[@]}"; do test_node_failover "$node"; done
    run_hook after_drill
  fi
  finish "All checks passed."
}
