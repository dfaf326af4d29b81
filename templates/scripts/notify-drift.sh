# The notify agent has copies of the location rules, priorities and VIPs of its group. This part notices if a change with
# pcs has left them behind.

report_outdated_notify_parameters() {
  local member id group
  for member in "${planned_ids[@]}"; do
    id=${parameter_of["$member tell"]:-} group=${plan["group $member"]:-}
    if [[ -z $id || -z $(print_live_value "exists $id") ]]; then continue; fi
    report_outdated_rules "$id" "$group"
    if [[ -n ${parameter_of["$id priority"]:-} ]]; then report_outdated_priority "$id" "$group"; fi
    mention_unlisted_vips "$id" "$group"
  done
}

# Prints the words of a value such as `150 @lb2 100` that apply to a node.
print_words_for_node() { # VALUE NODE
  local text=" ${1//\'/} "
  text=${text#* @"$2" }
  xargs <<<"${text%% @*}"
}

# Prints a value such as `150 @lb2 100`. A node is named only if its words differ from those of the first node.
join_words_of_nodes() { # NODE WORDS [NODE WORDS]...
  local first=$2
  printf '%s' "$first"
  while shift 2 && (($# > 0)); do
    if [[ $2 != "$first" ]]; then printf ' @%s %s' "$1" "$2"; fi
  done
}

# Prints the location rules that decide FAULT and the priority, one on each line, as the agent takes them.
print_rules_for_notify_agent() { # GROUP NODE
  local rule score attribute operation value node
  for rule in $(print_live_value "rules $1"); do
    IFS='|' read -r _ score attribute operation value node <<<"$rule"
    if [[ ${node:-$2} != "$2" || $attribute == @(\#*|kp_incomplete_*|fail-count-*) ]]; then continue; fi
    case $score:$operation in
      :defined) echo "$attribute score - -" ;;
      ?*:eq | ?*:lt | ?*:lte | ?*:gt | ?*:gte) echo "$attribute $operation $value $score" ;;
    esac
  done
}

report_outdated_rules() { # RESOURCE GROUP
  local node has wanted by_node=() outdated=
  for node in "${nodes[@]}"; do
    if [[ -n ${plan["avoids $2 $node"]:-} ]]; then continue; fi
    has=$(print_words_for_node "$(print_live_value "value $1 rules")" "$node" | xargs -r -n 4 | sort)
    # The entries for services stand for colocations, and are kept.
    wanted=$({ print_rules_for_notify_agent "$2" "$node" && awk '$2 == "service"' <<<"$has"; } | sort)
    if [[ $has != "$wanted" ]]; then outdated=yes; fi
    by_node+=("$node" "${wanted//$'\n'/ }")
  done
  if [[ -z $outdated ]]; then return 0; fi
  report_failed_check "the parameter rules of $1 differs from the location rules of $2, so the notify scripts get a" \
    "wrong state or priority. Run: $(quote_words pcs resource update "$1" "rules=$(join_words_of_nodes "${by_node[@]}")")"
}

# A priority that somebody has changed is trusted. The thousands of a score are not part of the priority.
report_outdated_priority() { # RESOURCE GROUP
  local node has score change by_node=() outdated=
  for node in "${nodes[@]}"; do
    if [[ -z ${plan["score $2 $node"]:-} ]]; then continue; fi
    has=$(print_words_for_node "$(print_live_value "value $1 priority" 100)" "$node")
    score=$(print_live_value "prefers $2 $node" "${plan["score $2 $node"]}")
    change=$((${score// /+} % 1000 - ${plan["score $2 $node"]} % 1000))
    if [[ $change != 0 && $has == "$(print_words_for_node "${parameter_of["$1 priority"]}" "$node")" ]]; then
      score=$((has + change < 1 ? 1 : has + change > 254 ? 254 : has + change))
      if ((score != has)); then has=$score outdated=yes; fi
    fi
    by_node+=("$node" "$has")
  done
  if [[ -z $outdated ]]; then return 0; fi
  report_failed_check "the parameter priority of $1 differs from the scores of $2, so the notify scripts get a wrong" \
    "priority. Run: $(quote_words pcs resource update "$1" "priority=$(join_words_of_nodes "${by_node[@]}")")"
}

mention_unlisted_vips() { # RESOURCE GROUP
  local id address listed unlisted=
  listed=$(print_live_value "value $1 addresses")
  for id in $(print_live_value "members $2"); do
    address=$(print_live_value "value $id ip")
    if [[ -z $address || $address == "${parameter_of["$id ip"]:-}" || $address == */* ]]; then continue; fi
    if [[ " $listed " != *" $address "* ]]; then unlisted+=" $address"; fi
  done
  if [[ -z $unlisted ]]; then return 0; fi
  say "note    the notify scripts of $2 do not wait until$unlisted has left a node. To change that:" \
    "$(quote_words pcs resource update "$1" "addresses=$listed$unlisted")"
}
