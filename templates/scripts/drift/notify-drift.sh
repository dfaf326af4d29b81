# The notify agent has copies of the location rules, priorities and VIPs of its group. This part notices if a change with
# pcs has left them behind.
add_hook drift_checks report_outdated_notify_agents

report_outdated_notify_agents() {
  local member id group
  for member in ${planned[resources]}; do
    id=${planned["value $member tell"]:-} group=${planned["group $member"]:-}
    if [[ -z $id || -z $(print_live_value "exists $id") ]]; then continue; fi
    report_outdated_parameter "$id" "$group" rules '' 'location rules' 'state or priority'
    if [[ -n ${planned["value $id priority"]:-} ]]; then
      report_outdated_parameter "$id" "$group" priority 100 scores priority
    fi
    mention_unlisted_vips "$id" "$group"
  done
}

# The function print_current_PARAMETER gets the words that the parameter has on a node, and prints the right ones.
report_outdated_parameter() { # RESOURCE GROUP PARAMETER DEFAULT WHAT-IT-COPIES WHAT-THE-SCRIPTS-GET
  local node has wanted by_node=() outdated=
  for node in "${nodes[@]}"; do
    if [[ -z ${planned["score $2 $node"]:-} ]]; then continue; fi
    has=$(print_words_for_node "$(print_live_value "value $1 $3" "$4")" "$node")
    wanted=$("print_current_$3" "$1" "$2" "$node" "$has")
    if [[ $has != "$wanted" ]]; then outdated=yes; fi
    by_node+=("$node" "$wanted")
  done
  if [[ -z $outdated ]]; then return 0; fi
  report_failed_check "the parameter $3 of $1 differs from the $5 of $2, so the notify scripts get a wrong $6." \
    "Run: $(quote_words pcs resource update "$1" "$3=$(join_words_of_nodes "${by_node[@]}")")"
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
    if [[ ${node:-$2} != "$2" || $attribute == @(\#*|kp_cut_off_*|kp_incomplete_*|fail-count-*) ]]; then continue; fi
    if [[ $rule == *'-moves-primary|'* ]]; then continue; fi
    case $score:$operation in
      :defined) echo "$attribute score - -" ;;
      ?*:eq | ?*:lt | ?*:lte | ?*:gt | ?*:gte) echo "$attribute $operation $value $score" ;;
    esac
  done
}

print_current_rules() { # RESOURCE GROUP NODE WORDS
  local has wanted
  has=$(xargs -r -n 4 <<<"$4" | sort)
  # The entries for services stand for colocations, and are kept.
  wanted=$({ print_rules_for_notify_agent "$2" "$3" && awk '$2 == "service"' <<<"$has"; } | sort)
  if [[ $has == "$wanted" ]]; then echo "$4"; else echo "${wanted//$'\n'/ }"; fi
}

# A priority that somebody has changed is trusted. The thousands of a score are not part of the priority, and the scores
# 0 and INFINITY stand for no priority.
print_current_priority() { # RESOURCE GROUP NODE PRIORITY
  local score priority=$4
  score=$(print_live_value "prefers $2 $3" 0)
  score=$((${score// /+}))
  if ((score > 0 && score < 1000000)) && [[ $4 == "$(print_words_for_node "${planned["value $1 priority"]}" "$3")" ]]; then
    priority=$(($4 + score % 1000 - ${planned["score $2 $3"]} % 1000))
    if ((priority != $4)); then priority=$((priority < 1 ? 1 : priority > 254 ? 254 : priority)); fi
  fi
  echo "$priority"
}

mention_unlisted_vips() { # RESOURCE GROUP
  local id address listed unlisted=
  listed=$(print_live_value "value $1 addresses")
  for id in $(print_live_value "members $2"); do
    address=$(print_live_value "value $id ip")
    if [[ -z $address || $address == "${planned["value $id ip"]:-}" || $address == */* ]]; then continue; fi
    if [[ " $listed " != *" $address "* ]]; then unlisted+=" $address"; fi
  done
  if [[ -z $unlisted ]]; then return 0; fi
  report_note "the notify scripts of $2 do not wait until$unlisted has left a node. To change that:" \
    "$(quote_words pcs resource update "$1" "addresses=$listed$unlisted")"
}
