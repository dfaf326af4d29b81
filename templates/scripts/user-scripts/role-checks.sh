# This part is for the role checks of kp2pcm.yaml, which fail on some nodes by design.
add_hook check_counted report_surplus_successes
add_hook excuse_drill report_groups_tied_to_node

# Prints a message if a check succeeds on more nodes than kp2pcm.yaml allows, as with two primary databases.
describe_surplus_successes() { # CHECK NODE-WHERE-IT-SUCCEEDS...
  if [[ ${plan["succeeds-on $1"]:-} == one-node ]] && (($# > 2)); then
    echo "${plan["tracker $1"]} succeeds on ${*:2}, but kp2pcm.yaml says that it succeeds on only one node"
  fi
}

report_surplus_successes() { # CHECK NODE-WHERE-IT-SUCCEEDS...
  local text
  text=$(describe_surplus_successes "$@")
  if [[ -n $text ]]; then report_failed_check "$text"; fi
}

report_groups_tied_to_node() { # NODE
  local tied
  tied=$(list_groups_tied_to_node "$1" | xargs)
  [[ -n $tied ]] && say "note    $1 is not tested, because a role check keeps $tied off all other nodes. Test that with a switchover."
}

# Prints the groups on a node that role checks keep off all other nodes. A standby of the node would stop them.
list_groups_tied_to_node() { # NODE
  local group other is_tied
  for group in "${moving_groups[@]}"; do
    if [[ ${pacemaker["runs ${plan["members $group"]%%[ /]*}"]:-} != "$1" ]]; then continue; fi
    is_tied=no
    for other in "${nodes[@]}"; do
      if [[ $other == "$1" || -n ${plan["avoids $group $other"]:-} ]]; then continue; fi
      if [[ -z $(list_expected_bans "$group" "$other") ]]; then continue 2; fi
      is_tied=yes
    done
    if [[ $is_tied == yes ]]; then echo "$group"; fi
  done
}
