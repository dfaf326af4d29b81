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

end_standby() {
  if [[ -z $on_standby ]]; then return 0; fi
  run pcs node unstandby "$on_standby" || warn "$on_standby is still on standby. Run: pcs node unstandby $on_standby"
  on_standby=
}

drill_node() { # NODE
  local key group first place text wanted running=' '
  local -A went_to=()
  for key in "${!pacemaker[@]}"; do
    if [[ $key == 'runs '* && " ${pacemaker[$key]} " == *" $1 "* ]]; then running+="${key#runs } "; fi
  done
  confirm "Put $1 on standby? These resources will move or stop:$running"
  # An end by a key or a lost terminal must not leave it there.
  on_standby=$1
  trap end_standby EXIT
  trap 'exit 1' HUP INT TERM
  trap '' PIPE
  run pcs node standby "$1"
  settle
  run_all "${hooks[place_checks]}"
  for group in "${moving_groups[@]}"; do
    if [[ $running != *" ${plan["members $group"]%%[ /]*} "* ]]; then continue; fi
    place=${holders[${plan["members $group"]%% *}]:-no node}
    went_to[$group]=$place
    judge "$group has left $1" "$1 is on standby, but $group is on $place" test "$place" != "$1"
  done
  end_standby
  settle
  read_cluster "$this_node"
  for group in "${!went_to[@]}"; do
    first=${plan["members $group"]%%[ /]*}
    wanted=$1
    if [[ -n ${plan["stays $group"]:-} ]]; then wanted=${went_to[$group]}; fi
    if [[ -n ${plan["delay $group"]:-} ]]; then wait_for_failback "$group" "$1"; fi
    place=${pacemaker["runs $first"]:-no node}
    text="$group went to ${went_to[$group]} and is on $place"
    judge "$text, as it should be" "$text, but should be on $wanted" test "$place" = "$wanted"
  done
  settle
  run_all "${hooks[place_checks]}"
}

# OK 0, WARNING 1, CRITICAL 2, UNKNOWN 3: an address that is not where it should be is critical, all else a warning.
brief() {
  local check problems=0
  # One by one: the first asks no Pacemaker, which may be down.
  for check in ${hooks[place_checks]}; do
    "$check"
    if ((problems == 0)); then continue; fi
    echo "CRITICAL - $(IFS=';' && echo "${faults[*]//$'\n'/ }")"
    trap - EXIT
    exit 2
  done
  patience=0 run_all "check_watched ${hooks[more_checks]}"
  if ((${#faults[@]} > 0)); then
    echo "WARNING - $(IFS=';' && echo "${faults[*]//$'\n'/ }")"
    trap - EXIT
    exit 1
  fi
  echo "OK - ${#resources[@]} addresses, ${#nodes[@]} nodes"
}

# The script of an earlier plan would report what a later plan has changed as faults.
refuse_other_plan() {
  local message
  find_notes
  message=$(describe_other_plan check.sh)
  if [[ -z $message ]]; then return 0; fi
  if [[ ${option[brief]:-} != yes ]]; then die "$message"; fi
  echo "UNKNOWN - $message"
  trap - EXIT
  exit 3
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
    open_work_directory check
  fi
  read_places
  find_this_node
  find_reachable_nodes
  refuse_other_plan
  if ((${#reachable_nodes[@]} < ${#nodes[@]})); then bad "not every node answers"; fi
  if [[ ${option[brief]:-} == yes ]]; then
    brief
    return 0
  fi
  run_all "${hooks[place_checks]} check_watched ${hooks[more_checks]}"
  if [[ ${option[drill]:-} == yes ]]; then
    if ((problems > 0)); then die "The failover test does not run while a check fails."; fi
    check_no_other_run
    for node in "${nodes[@]}"; do drill_node "$node"; done
  fi
  if ((problems > 0)); then die "$problems check(s) failed."; fi
  say "All checks passed."
}
