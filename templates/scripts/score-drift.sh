# This part notices scores and stickiness that keep a group from moving. It uses the arrays of the part plan-drift.

report_scores_that_prevent_failover() {
  local group effects
  for group in ${planned[groups]:-}; do
    if [[ -z ${live["exists $group"]:-} ]]; then continue; fi
    effects=$(list_harmful_preferences "$group" && list_outweighed_constraints "$group")
    if [[ -z $effects ]]; then continue; fi
    report_failed_check "the scores of $group were changed: ${effects//$'\n'/, }. Run: $(print_score_repair "$group")"
  done
}

# Prints the preference of a group for a node. Pacemaker adds the preferences of the members to it.
print_live_score() { # GROUP NODE
  local id score sum=0
  for id in "$1" ${live["members $1"]:-}; do
    for score in ${live["prefers $id $2"]:-}; do sum=$((sum + score)); done
  done
  echo "$sum"
}

# Prints the sum of the stickiness of all members. A member without a value inherits that of its group.
print_live_stickiness() { # GROUP
  local id value sum=0 inherited=${live["value $1 resource-stickiness"]:-${live["value defaults resource-stickiness"]:-0}}
  for id in ${live["members $1"]:-}; do
    value=${live["value $id resource-stickiness"]:-$inherited}
    value=${value/INFINITY/1000000}
    if [[ $value =~ ^[+]?([0-9]+)$ ]]; then sum=$((sum + 10#${BASH_REMATCH[1]})); fi
  done
  echo "$sum"
}

# True if the agents lower a node to one point below the lowest preference of the group when a member cannot start
# there. That single point moves the group only if it has no stickiness, and if all preferences are above 0.
is_moved_by_marks() { # GROUP
  [[ ${live["rules $1"]:-} == *'||kp_incomplete_'* && ${planned["stickiness $1"]:-0} == 0 ]]
}

list_harmful_preferences() { # GROUP
  local node score own
  for node in "${nodes[@]}"; do
    # report_missing_preferences reports a node without a preference.
    own=${live["prefers $1 $node"]:-}
    if [[ -z ${planned["score $1 $node"]:-} || -z $own ]]; then continue; fi
    score=$(print_live_score "$1" "$node")
    if ((score < ${planned["score $1 $node"]} && score + $(print_sum_of_penalties "$1" "$node") < 0)); then
      echo "the score on $node can fall below zero, which bans that node"
    elif ((score >= 1000000)) && [[ -n ${planned["weights $1"]:-}${planned["variable score $1"]:-} ]]; then
      echo "the preference INFINITY for $node outweighs all other scores"
    elif is_moved_by_marks "$1" && ((score == 0 || score != ${own// /+})); then
      echo "with the score $score on $node, a VIP or route that cannot start no longer moves it"
    fi
  done
}

list_outweighed_constraints() { # GROUP
  local node entry score members stickiness planned_lead live_lead planned_scores=() live_scores=()
  for node in "${nodes[@]}"; do
    if [[ -z ${planned["score $1 $node"]:-} ]]; then continue; fi
    if [[ -z ${live["prefers $1 $node"]:-} ]]; then return 0; fi
    planned_scores+=("${planned["score $1 $node"]}") live_scores+=("$(print_live_score "$1" "$node")")
  done
  stickiness=$(print_live_stickiness "$1")
  if is_moved_by_marks "$1" && ((stickiness > 0)); then
    echo "with a stickiness, a VIP or route that cannot start no longer moves it"
  fi
  read -ra members <<<"${planned["members $1"]}"
  planned_lead=$(($(print_lead "${planned_scores[@]}") + ${planned["stickiness $1"]:-0} * ${#members[@]}))
  live_lead=$(($(print_lead "${live_scores[@]}") + stickiness))
  for entry in ${planned["weights $1"]:-}; do
    score=${live["score ${entry%:*}"]:-}
    if [[ $score =~ ^-?[0-9]+$ ]] && ((${entry#*:} > planned_lead && ${score#-} <= live_lead)); then
      echo "the constraint ${entry%:*} no longer moves it"
    fi
  done
}

# Prints the commands that restore the preferences, the stickiness and the weights of the plan.
print_score_repair() { # GROUP
  local id entry score repair=${planned["prefers $1"]} stickiness=${planned["stickiness $1"]:-0}
  if [[ ${live["value $1 resource-stickiness"]:-} != "$stickiness" ]]; then
    repair+="; pcs resource meta $1 resource-stickiness=$stickiness"
  fi
  for id in ${live["members $1"]:-}; do
    if [[ -n ${live["value $id resource-stickiness"]:-} ]]; then repair+="; pcs resource meta $id resource-stickiness="; fi
    if [[ -n ${live["preferences $id"]:-} ]]; then repair+="; pcs constraint delete ${live["preferences $id"]}"; fi
  done
  for entry in ${planned["weights $1"]:-}; do
    id=${entry%:*} score=${live["score ${entry%:*}"]:-}
    if [[ $score =~ ^-?[0-9]+$ ]] && ((${score#-} < ${entry#*:})); then
      repair+="; pcs constraint delete $id; ${planned["create $id"]}"
    fi
  done
  echo "$repair"
}

# Prints the distance between the two highest of these scores.
print_lead() { # SCORE...
  printf '%s\n' "$@" | sort -rn | awk 'NR == 1 { best = $1 } NR == 2 { lead = best - $1 } END { print lead + 0 }'
}

# Leaves out the penalty for checks without a result, which lasts only for seconds.
print_sum_of_penalties() { # GROUP NODE
  local rule score operation node sum=0
  for rule in ${live["rules $1"]:-}; do
    IFS='|' read -r _ score _ operation _ node <<<"$rule"
    if [[ $score == -[0-9]* && $operation != not_defined && ${node:-$2} == "$2" ]]; then sum=$((sum + score)); fi
  done
  echo "$sum"
}
