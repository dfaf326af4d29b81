# This part calculates the score of a group on a node from the plan and the current results of the checks. The score is
# the priority that Keepalived would have: the configured priority plus the weights.

# The location rules, separated by spaces, in the format of store_rule. Each rule is stored twice: under its group, and
# under the node attribute or service that it tests.
declare -A rules_of=()

store_rules_of_checks() {
  local id group score check operation value node clone
  while read -r id group score check operation value node; do
    # The penalty that moves a primary and the rules about failed resources are no part of Keepalived's priority.
    if [[ $id == *-moves-primary || $operation == gte ]]; then continue; fi
    store_rule "$group" "$score" "$check" "$operation" "$value" "$node"
  done < <(printf %s "${planned[rules]:-}")
  # A colocation with a cloned service counts like the rule of the check that the service has replaced.
  while read -r group clone score; do
    if [[ $score == INFINITY ]]; then
      store_rule "$group" -INFINITY "${planned["child $clone"]:-$clone}" ne runs
    else
      store_rule "$group" "$score" "${planned["child $clone"]:-$clone}" eq runs
    fi
  done < <(printf %s "${planned[colocations]:-}")
}

store_rule() { # GROUP SCORE CHECK OPERATION VALUE [ONLY-NODE]
  local IFS='|'
  # Attributes that no check sets, such as those for preempt_delay, do not change Keepalived's priority.
  if [[ -z ${plan["tracker $3"]:-} ]]; then return 0; fi
  rules_of["group $1"]+=" $*"
  rules_of["check $3"]+=" $*"
}

# Prints the node attribute of a check. For a service, prints `runs` or `stopped`.
get_check_value() { # CHECK NODE
  if [[ -n ${plan["bad $1"]} ]]; then
    echo "${pacemaker["attribute $2 $1"]:-}"
  elif [[ " ${pacemaker["runs $1"]:-} " == *" $2 "* ]]; then
    echo runs
  else
    echo stopped
  fi
}

# Prints the score that a rule gives a node on which its check has this value. Prints nothing if the rule does not apply.
print_score_of_rule() { # RULE NODE VALUE
  local score operation value node
  IFS='|' read -r _ score _ operation value node <<<"$1"
  if [[ ${node:-$2} != "$2" ]]; then return 0; fi
  case $operation in
    eq) [[ $3 == "$value" ]] ;;
    ne) [[ $3 != "$value" ]] ;;
    lt) [[ $3 =~ ^[0-9]+$ ]] && (($3 < value)) ;;
    defined) [[ $3 =~ ^-?([0-9]+|INFINITY)$ ]] && score=$3 ;;
  esac || return 0
  echo "$score"
}

# Prints the groups that must leave a node while a check has this value there.
list_groups_banned_by_check() { # CHECK NODE VALUE
  local rule
  for rule in ${rules_of["check $1"]:-}; do
    if [[ $(print_score_of_rule "$rule" "$2" "$3") == -INFINITY ]]; then echo "${rule%%|*}"; fi
  done
}

# True if the result of a check on this node matters to some group that may run there.
does_check_matter_on_node() { # CHECK NODE
  local rule group node
  for rule in ${rules_of["check $1"]:-}; do
    IFS='|' read -r group _ _ _ _ node <<<"$rule"
    if [[ ${node:-$2} == "$2" && -z ${plan["avoids $group $2"]:-} ]]; then return 0; fi
  done
  return 1
}

# Prints the resource that runs a check on a node, or nothing. Nodes that define a check differently share its attribute.
find_check_resource() { # CHECK NODE
  local id
  for id in ${plan["setters $1"]:-${plan["tracker $1"]}}; do
    if [[ -z ${plan["avoids $id-clone $2"]:-} ]]; then echo "$id" && return 0; fi
  done
}

calculate_score() { # GROUP NODE
  local rule check score total=${plan["score $1 $2"]}
  for rule in ${rules_of["group $1"]:-}; do
    IFS='|' read -r _ _ check _ <<<"$rule"
    score=$(print_score_of_rule "$rule" "$2" "$(get_check_value "$check" "$2")")
    score=${score/INFINITY/1000000} # This is Pacemaker's value for INFINITY.
    total=$((total + ${score:-0}))
  done
  echo "$total"
}

# Prints the node with the highest score for the group. Nodes that are known to be offline or on standby are skipped.
# The weights count only if the status of the cluster has been read.
find_preferred_node() { # GROUP
  local node
  for node in "${nodes[@]}"; do
    if [[ -n ${plan["score $1 $node"]:-} && ${pacemaker["node $node"]:-online} == @(online|maintenance) ]]; then
      printf '%s %s\n' "$(calculate_score "$1" "$node")" "$node"
    fi
  done | sort -srnk 1,1 | sed 's/.* //;q'
}
