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
  local key group first place text wanted running=' '
  local -A went_to=()
  if run_hook_or_default excuse_drill false "$1"; then return 0; fi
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
  run_hook standby_ended "$1"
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

# A fault with an earlier rank can explain those with a later one, and so is printed before them:
#   script  migrate.sh or rollback.sh is half done    check   a health check fails
#   data    two primaries, or no writes               vip     a VIP or a resource is not where it should be
#   quorum  the quorum device does not vote           effect  a consequence, such as a missing failover
#   node    a node is offline, or on standby          later   a past fault, or a setting for the next boot or failure
#   fault   any other fault
RANKS='script data quorum outage node fault check vip effect later'

# Prints each fault on one line, and its remedy on the following ones.
print_faults_by_rank() {
  local wanted index
  for wanted in $RANKS; do
    for index in "${!faults[@]}"; do
      if [[ ${ranks[index]} == "$wanted" ]]; then printf 'NOT OK  %s\n' "${faults[index]/. /.$'\n'}"; fi
    done
  done | sed -E '/^$/d; /^NOT OK/!s/^ */        /'
}

# From here on, `say` keeps its lines for print_report, so that the output can begin with the cause.
held_lines=() is_output_held=yes
hold_output_for_report() {
  say() {
    log "$*"
    case $is_output_held:$1 in
      yes:'NOT OK'* | *:'+ '*) ;;
      yes:ok* | yes:note* | yes:RISKY* | yes:Running*) held_lines+=("$*") ;;
      *) printf '%s\n' "$*" 2>/dev/null || true ;;
    esac
  }
  trap print_report EXIT
}

print_report() {
  trap - EXIT
  is_output_held=no
  print_faults_by_rank
  printf '%s\n' "${held_lines[@]}" | grep -Ev '^(RISKY|$)' || true
  printf '%s\n' "${held_lines[@]}" | grep ^RISKY || true
}

# Prints at most 200 characters: the first fault, its remedy, and as many other faults as fit. Only the first fault is
# ever cut, because a part of a command can do harm. The fault that was found first has set the status, and is preferred.
exit_like_nagios_plugin() { # STATUS
  local names=(OK WARNING CRITICAL UNKNOWN) lines line text more=''
  mapfile -t lines < <(print_faults_by_rank)
  text="${names[$1]} - ${lines[0]:8}"
  if ((${#text} > 183)); then text="${text:0:180}..." more=yes; fi
  if [[ ${lines[1]:-} == ' '* ]]; then
    if ((${#text} + ${#lines[1]} - 7 <= 200)); then text+=${lines[1]:7}; else more=yes; fi
  fi
  for line in "NOT OK  ${faults[0]%%. *}" "${lines[@]:1}"; do
    line=${line%.}
    if ((${#text} + ${#line} - 5 > 183)) && [[ $text != *"${line:8}"* ]]; then line=${line%%, *} more=yes; fi
    if [[ $line == ' '* || $text == *"${line:8}"* ]]; then continue; fi
    if ((${#text} + ${#line} - 5 <= 183)); then text+=" / ${line:8}"; fi
  done
  if ((${#text} > 183)); then more=''; fi # The remedy matters more than this reference.
  echo "$text${more:+ (more: check.sh)}"
  trap - EXIT
  exit "$1"
}

print_command_to_run() { # SCRIPT
  if [[ -n ${KP_RUN:-} || ${reachable_nodes[*]} == "${nodes[*]}" ]]; then
    echo "run: ${KP_RUN:-bash $WORK_DIR/scripts/}$1"
  else
    echo "run on your workstation: kp2pcm run $1"
  fi
}

# Prints nothing if Pacemaker is in charge of the VIPs.
describe_unfinished_script() {
  local state='is half done, so failover may not be possible. Unless it is still running,'
  if [[ -e $WORK_DIR/rollback-begun ]] &&
    { [[ " ${!pacemaker[*]}" != *' runs '* ]] || runs_keepalived "$this_node" || is_in_maintenance_mode; }; then
    echo "the rollback $state $(print_command_to_run "rollback.sh$(<"$WORK_DIR/rollback-begun")")"
  elif [[ -e $WORK_DIR/holding-still ]] && is_in_maintenance_mode; then # An earlier rollback.sh leaves only this file.
    echo "a change or a rollback $state run migrate.sh or rollback.sh again"
  elif is_cutover_half_done; then
    echo "the cutover $state $(print_command_to_run migrate.sh)"
  elif [[ ! -e $WORK_DIR/cutover-begun ]] && runs_keepalived "$this_node" &&
    { [[ " ${!pacemaker[*]}" != *' runs '* ]] || is_in_maintenance_mode; }; then
    echo "Keepalived is in charge, as before a cutover or after a rollback. To migrate, $(print_command_to_run migrate.sh)"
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

# Without a manager of the VIPs on this node, most checks would only repeat that one cause, or give wrong advice.
exit_unless_pacemaker_is_in_charge() {
  local cause status=2 advice='' is_running=yes
  if [[ -z $this_node ]]; then return 0; fi
  collect_node_facts
  try_read_cluster_status "$this_node" 2>/dev/null || is_running=no
  cause=$(describe_unfinished_script)
  cause=${cause:-$(describe_lost_address "$this_node")}
  if [[ -z $cause ]]; then
    if [[ $is_running == no ]] && on_node "$this_node" systemctl is-active --quiet pacemaker.service; then return 0; fi
    if [[ $is_running == yes && (-n ${pacemaker[quorum]:-} || $(read_cluster_property no-quorum-policy) == ignore) ]]; then return 0; fi
    run_hook before_vip_checks
  fi
  rank=vip run_hook vip_checks # The later checks ask Pacemaker.
  if ((problems == 0)); then status=1 advice=', but the VIPs are up'; fi
  if [[ -n $cause ]]; then
    rank=script report_failed_check "$cause"
  elif [[ $is_running == no ]]; then
    rank=node report_failed_check "$(advise_on_stopped_cluster "$this_node" "$advice")"
  elif [[ ${#holders[@]} == 0 && -n $(list_unseen_nodes) ]] && run_hook_or_default is_outvoted false; then
    status=1
  else
    run_hook cause_checks
    report_failed_check "$this_node has no quorum$advice. To see the votes, run: corosync-quorumtool -s"
    advice=$(if [[ $status == 2 && ${#holders[@]} == 0 ]]; then print_advice_for_last_nodes; fi)
    if [[ -n $advice ]]; then offer_last_resort "$advice"; fi
  fi
  if [[ ${option[brief]:-} == yes ]]; then exit_like_nagios_plugin "$status"; else exit 1; fi
}

# Prints a one-line status and exits like a Nagios plugin: CRITICAL (2) if a VIP is down or not where it should be, if
# its service is down, or unless exactly one server accepts writes, WARNING (1) for any other problem, and otherwise OK (0).
print_brief_status() {
  local check
  run_hook before_vip_checks
  # The first failure ends the loop, because the later checks need Pacemaker, which may be down.
  for check in $(list_hook_functions vip_checks place_checks); do
    if ((problems == 0)); then rank=vip "$check"; fi
  done
  if ((problems > 0)); then
    if try_read_cluster_status "$this_node" 2>/dev/null; then run_hook cause_checks; fi
    exit_like_nagios_plugin 2
  fi
  patience=0 check_health
  if [[ " ${ranks[*]} " == *' data '* ]]; then exit_like_nagios_plugin 2; fi
  if ((problems > 0)); then exit_like_nagios_plugin 1; fi
  echo "OK - ${#resources[@]} addresses, ${#nodes[@]} nodes"
}

# Exits if this check.sh was generated for a different cluster configuration, because it would report false failures.
exit_if_cluster_plan_differs() {
  local message
  find_newest_state_files
  message=$(describe_plan_mismatch check.sh)
  if [[ -z $message ]]; then return 0; fi
  if [[ ${option[brief]:-} != yes ]]; then die "$message"; fi
  report_failed_check "$message"
  exit_like_nagios_plugin 3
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
    hold_output_for_report
    take_lock_and_open_log check
  fi
  read_vips_of_all_plans
  find_this_node
  find_reachable_nodes 2>/dev/null
  if ((${#reachable_nodes[@]} == 0)); then die "Run this script on one of ${nodes[*]}, or with: kp2pcm run check.sh"; fi
  exit_if_cluster_plan_differs
  exit_unless_pacemaker_is_in_charge
  # A move that is under way, as after the end of a standby, is no fault. A monitoring system does not wait long.
  if [[ ${option[brief]:-} == yes ]]; then
    wait_until_idle 5
    print_brief_status
    return 0
  fi
  wait_until_idle 20
  quiet=${option[drill]:-no} check_placement
  quiet=${option[drill]:-no} check_health
  print_report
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
