# This part notices scores and stickiness that keep a group from moving. It uses the arrays of the part plan-drift.
add_hook drift_checks report_scores_that_prevent_failover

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
    if [[ $value != 0 ]]; then sum=$((sum + $(print_score_as_number "$value"))); fi
  done
  echo "$sum"
}

# kp2pcm.yaml can give a service a stickiness of its own.
print_planned_stickiness() { # GROUP
  local id value sum=0
  for id in ${planned["members $1"]}; do
    value=${planned["meta $id resource-stickiness"]:-${planned["meta $1 resource-stickiness"]:-0}}
    if [[ $value != 0 ]]; then sum=$((sum + $(print_score_as_number "$value"))); fi
  done
  echo "$sum"
}

print_score_as_number() { # SCORE
  if [[ ${1/INFINITY/1000000} =~ ^[+]?(-?)([0-9]+)$ ]]; then echo "${BASH_REMATCH[1]}$((10#${BASH_REMATCH[2]}))"; else echo 0; fi
}

# Prints what is left of a weight of the plan. The result is negative if its sign was changed. A missing constraint has
# its own message, and counts as unchanged here.
print_live_weight() { # CONSTRAINT:PLANNED-SCORE
  local score=${1#*:}
  if [[ -n ${live["exists ${1%:*}"]:-} ]]; then score=$(print_score_as_number "${live["score ${1%:*}"]:-}"); fi
  echo $((${1#*:} < 0 ? -score : score))
}

# True if the agents lower a node to one point below the lowest preference of the group when a member cannot start
# there. That single point moves the group only if it has no stickiness, and if all preferences are above 0.
is_moved_by_marks() { # GROUP
  [[ ${live["rules $1"]:-} == *'||kp_incomplete_'* && $(print_planned_stickiness "$1") == 0 ]]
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
  local node rank stickiness planned_stickiness planned_scores=() live_scores=()
  for node in "${nodes[@]}"; do
    if [[ -z ${planned["score $1 $node"]:-} ]]; then continue; fi
    if [[ -z ${live["prefers $1 $node"]:-} ]]; then return 0; fi
    planned_scores+=("${planned["score $1 $node"]}") live_scores+=("$(print_live_score "$1" "$node")")
  done
  stickiness=$(print_live_stickiness "$1")
  if is_moved_by_marks "$1" && ((stickiness > 0)); then
    echo "with a stickiness, a VIP or route that cannot start no longer moves it"
  fi
  planned_stickiness=$(print_planned_stickiness "$1")
  mapfile -t planned_scores < <(printf '%s\n' "${planned_scores[@]}" | sort -rn)
  mapfile -t live_scores < <(printf '%s\n' "${live_scores[@]}" | sort -rn)
  # A failover has to overcome the lead of the active node over the next one, also while better nodes are down.
  for ((rank = 1; rank < ${#planned_scores[@]}; rank++)); do
    for node in "${nodes[@]}"; do
      list_weights_on_node "$1" "$node" | find_outweighed_constraints \
        $((planned_scores[rank - 1] - planned_scores[rank] + planned_stickiness)) \
        $((live_scores[rank - 1] - live_scores[rank] + stickiness))
    done
  done | sort -u
}

# Prints a line for each weight: its constraint, its size in the plan, and its size in the cluster.
list_weights_on_node() { # GROUP NODE
  local entry weight
  for entry in ${planned["weights $1"]:-}; do
    weight=${entry#*:}
    if [[ ${planned["only on ${entry%:*}"]:-$2} == "$2" ]]; then echo "${entry%:*} ${weight#-} $(print_live_weight "$entry")"; fi
  done
}

# Several checks may fail together. Of all sets of weights that exceed the lead in the plan, this function finds the set
# that is now the lightest. For each planned sum, `least` has the smallest live sum and `names` has its constraints.
find_outweighed_constraints() { # PLANNED-LEAD LIVE-LEAD
  awk -v planned_lead="$1" -v live_lead="$2" '
    BEGIN { least[0] = 0; enough = planned_lead + 1 }
    {
      for (sum in least) { before[sum] = least[sum]; named[sum] = names[sum] }
      for (sum in before) {
        total = sum + $2 < enough ? sum + $2 : enough
        if (sum + 0 == enough || (total in least && least[total] <= before[sum] + $3)) continue
        least[total] = before[sum] + $3; names[total] = named[sum] (named[sum] == "" ? "" : " and ") $1
      }
    }
    END {
      if (enough < 1 || !(enough in least) || least[enough] > live_lead + 0) exit
      if (names[enough] ~ / /) print "the constraints " names[enough] " together no longer move it"
      else print "the constraint " names[enough] " no longer moves it"
    }'
}

# Prints the commands that restore the preferences, the stickiness and the weights of the plan.
print_score_repair() { # GROUP
  local id entry weight repair=${planned["prefers $1"]} stickiness=${planned["meta $1 resource-stickiness"]:-0}
  if [[ ${live["value $1 resource-stickiness"]:-} != "$stickiness" ]]; then
    repair+="; pcs resource meta $1 resource-stickiness=$stickiness"
  fi
  for id in ${live["members $1"]:-}; do
    stickiness=${planned["meta $id resource-stickiness"]:-}
    if [[ ${live["value $id resource-stickiness"]:-} != "$stickiness" ]]; then
      repair+="; $(quote_words pcs resource meta "$id" "resource-stickiness=$stickiness")"
    fi
    if [[ -n ${live["preferences $id"]:-} ]]; then repair+="; pcs constraint delete ${live["preferences $id"]}"; fi
  done
  for entry in ${planned["weights $1"]:-}; do
    id=${entry%:*} weight=${entry#*:}
    if (($(print_live_weight "$entry") < ${weight#-})); then
      repair+="; pcs constraint delete $id; ${planned["create $id"]}"
    fi
  done
  echo "$repair"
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
