# This part notices changes with pcs that weaken the failover, and prints the command that repairs each of them.
hooks[more_checks]+=' check_changes_by_hand'

# `live` has the configuration of the cluster. The function print_live_configuration defines its keys.
# `planned` has what plan() says beyond the array `plan`. The function record_planned_command defines its keys.
declare -A live=() planned=()
planned_constraints=()

check_changes_by_hand() {
  local key value group before=$problems
  live=() planned=() planned_constraints=()
  while IFS=$'\t' read -r key value; do live[$key]+=${live[$key]:+ }$value; done < <(print_live_configuration)
  if [[ -z ${live[configuration]:-} ]]; then return 0; fi
  for_each_pcs_or_cibadmin_command plan record_planned_command
  report_missing_resources
  report_missing_constraints
  report_changed_vips
  report_lost_on_fail
  for group in ${planned[groups]:-}; do
    if [[ -n ${live["exists $group"]:-} ]]; then report_scores_that_prevent_failover "$group"; fi
  done
  if declare -F report_outdated_notify_parameters >/dev/null; then report_outdated_notify_parameters; fi
  if ((problems == before)); then report_passed_check "the cluster has all resources and constraints of the plan"; fi
}

print_live_value() { printf '%s\n' "${live[$1]:-${2:-}}"; } # KEY [DEFAULT]

# Prints KEY, a tab and VALUE. A location rule is one word: ID|SCORE|ATTRIBUTE|OPERATION|VALUE|ONLY-NODE.
print_live_configuration() {
  cibadmin --query --scope configuration 2>/dev/null | awk -v OFS='\t' '
    function value(name) { split($0, part, " " name "=\""); sub(/".*/, "", part[2]); return part[2] }
    /<crm_config/ { print "configuration", "yes" }
    /<(primitive|group|clone|rsc_location|rsc_colocation|rsc_order) / { print "exists " value("id"), "yes" }
    /<(primitive|group|clone) / { id = value("id") }
    /<group / { group = id }
    /<primitive / && group != "" { print "members " group, id }
    /<\/primitive>/ { id = group }
    /<\/group>|<\/clone>|<\/resources>/ { id = group = "" }
    /<rsc_defaults/ { id = "defaults" }
    /<\/rsc_defaults>/ { id = "" }
    /<nvpair / && id != "" { print "value " id " " value("name"), value("value") }
    /<op / {
      print "interval " id " " value("name"), value("interval")
      print "timeout " id " " value("name"), value("timeout")
      print "on-fail " id " " value("name"), value("on-fail")
    }
    /<rsc_colocation / { print "score " value("id"), value("score") }
    /<rsc_location / {
      constraint = value("id"); resource = value("rsc"); condition = node = ""; count = 0
      if (value("score") ~ /^-?[0-9]+$/) print "prefers " resource " " value("node"), value("score")
    }
    /<rule / && count == 0 { score = value("score") }
    /<expression / && value("attribute") == "#uname" && value("operation") == "eq" { node = value("value"); next }
    /<(date_)?expression / { count++; condition = value("attribute") "|" value("operation") "|" value("value") }
    /<\/rsc_location>/ && count == 1 {
      print "score " constraint, score
      print "rules " resource, constraint "|" score "|" condition "|" node
    }' || true
}

record_planned_command() { # PROGRAM WORD...
  local word operation='' id=${4:-} command
  command=$(quote_words "$@")
  case "$2 $3" in
    'resource create' | 'stonith create')
      # pcs refuses the parameters that only newer releases of IPaddr2 have.
      if [[ $5 == *IPaddr2 ]]; then command+=' --force'; fi
      planned["create $id"]=$command planned[last]=$id
      for word in "${@:6}"; do
        case $operation:$word in
          *:op) operation=next ;;
          next:*) operation=$word ;;
          *:meta) break ;;
          ?*:on-fail=*) planned["on-fail $id"]+=" $operation:$word" ;;
        esac
      done
      ;;
    '--modify --scope') planned["create ${planned[last]}"]+="; $command" ;;
    'resource clone') planned["create $id"]+="; $command" ;;
    'resource group') planned["members $5"]=${*:6} planned[groups]+=" $5" ;;
    'resource meta')
      planned["meta $id"]=$command
      if [[ $* =~ \ resource-stickiness=([0-9]+) ]]; then planned["stickiness $id"]=${BASH_REMATCH[1]}; fi
      ;;
    constraint\ *)
      if [[ ! $* =~ \ constraint-id=([^ ]+) && ! $* =~ \ id=([^ ]+) ]]; then return 0; fi
      word=${BASH_REMATCH[1]}
      planned_constraints+=("$word") planned["create $word"]=$command
      if [[ $3 == colocation ]]; then id=$5; fi
      # A weight is a finite score that a check or a service decides.
      if [[ $* != *' not_defined '* && $* =~ \ score=-?([0-9]+)\  ]]; then planned["weights $id"]+=" $word:${BASH_REMATCH[1]}"; fi
      ;;
  esac
}

report_missing_resources() {
  local id group repair
  for id in "${planned_ids[@]}"; do
    group=${plan["group $id"]:-} repair=
    if [[ -z ${planned["create $id"]:-} ]]; then continue; fi
    if [[ -z ${live["exists $id"]:-} ]]; then repair=${planned["create $id"]}; fi
    if [[ -n $group && " ${live["members $group"]:-} " != *" $id "* ]]; then
      repair+="${repair:+; }pcs resource group add $group $id$(print_position_in_group "$id" "$group")"
      if [[ -z ${live["exists $group"]:-} && -n ${planned["meta $group"]:-} ]]; then repair+="; ${planned["meta $group"]}"; fi
    fi
    if [[ -z $repair ]]; then continue; fi
    report_failed_check "the resource $id of the plan is missing${group:+ from $group}. If that is intended, apply a plan" \
      "without it. Otherwise run: $repair"
  done
}

print_position_in_group() { # MEMBER GROUP
  local id later=" ${planned["members $2"]} "
  for id in ${later#* "$1" }; do
    if [[ " ${live["members $2"]:-} " == *" $id "* ]]; then echo " --before $id" && return 0; fi
  done
}

report_missing_constraints() {
  local id
  for id in "${planned_constraints[@]}"; do
    if [[ -z ${live["exists $id"]:-} ]]; then
      report_failed_check "the constraint $id of the plan is missing. Run: ${planned["create $id"]}"
    fi
  done
}

report_changed_vips() {
  local id address
  for id in "${resources[@]}"; do
    address=${live["value $id ip"]:-}
    if [[ -z $address || $address == "${parameter_of["$id ip"]}" ]]; then continue; fi
    report_failed_check "$id has the address $address, but this script and rollback.sh know only ${parameter_of["$id ip"]}." \
      "Change keepalived.conf too and apply the new plan, or run: pcs resource update $id ip=${parameter_of["$id ip"]}"
  done
}

# `pcs resource update ID op ...` replaces all options of the operation, including those that it does not name.
report_lost_on_fail() {
  local id entry key
  for id in "${planned_ids[@]}"; do
    for entry in ${live["exists $id"]:+${planned["on-fail $id"]:-}}; do
      key="$id ${entry%:*}"
      # The monitor of a route or policy rule does not need it, because the agent then restores them in place.
      if [[ -n ${live["on-fail $key"]:-} || ${entry%:*}${plan["agent $id"]} == monitor*:@(Route|ip-route|rule) ]]; then continue; fi
      report_failed_check "the operation ${entry%:*} of $id has lost ${entry#*:}, so its failure could stop or block the" \
        "VIPs. Run: pcs resource update $id op ${entry%:*} interval=${live["interval $key"]:-0s}" \
        "timeout=${live["timeout $key"]:-20s} ${entry#*:}"
    done
  done
}

# Prints the distance between the two highest of these scores.
print_lead() { # SCORE...
  printf '%s\n' "$@" | sort -rn | awk 'NR == 1 { best = $1 } NR == 2 { lead = best - $1 } END { print lead + 0 }'
}

report_scores_that_prevent_failover() { # GROUP
  local node entry score members stickiness planned_lead live_lead repair="pcs constraint location $1 prefers"
  local planned_scores=() live_scores=() disabled=
  for node in "${nodes[@]}"; do
    if [[ -z ${plan["score $1 $node"]:-} ]]; then continue; fi
    score=${live["prefers $1 $node"]:-0}
    planned_scores+=("${plan["score $1 $node"]}") live_scores+=("$((${score// /+}))")
    repair+=" $node=${plan["score $1 $node"]}"
    if ((live_scores[-1] < planned_scores[-1] && live_scores[-1] + $(print_sum_of_penalties "$1" "$node") < 0)); then
      disabled+=", the score on $node can fall below zero, which bans that node"
    fi
  done
  read -ra members <<<"${live["members $1"]:-}"
  stickiness=${live["value $1 resource-stickiness"]:-${live["value defaults resource-stickiness"]:-0}}
  stickiness=${stickiness/INFINITY/1000000}
  if [[ ! $stickiness =~ ^[0-9]+$ ]]; then stickiness=0; fi
  if ((stickiness > ${planned["stickiness $1"]:-0})); then
    repair+="; pcs resource meta $1 resource-stickiness=${planned["stickiness $1"]:-0}"
    if [[ ${live["rules $1"]:-} == *'||kp_incomplete_'* && -z ${plan["stays $1"]:-} ]]; then
      disabled+=", a VIP or route that cannot start no longer moves it"
    fi
  fi
  live_lead=$(($(print_lead "${live_scores[@]}") + stickiness * ${#members[@]}))
  read -ra members <<<"${planned["members $1"]}"
  planned_lead=$(($(print_lead "${planned_scores[@]}") + ${planned["stickiness $1"]:-0} * ${#members[@]}))
  for entry in ${planned["weights $1"]:-}; do
    score=${live["score ${entry%:*}"]:-}
    if [[ ! $score =~ ^-?[0-9]+$ ]] || ((${entry#*:} <= planned_lead || ${score#-} > live_lead)); then continue; fi
    disabled+=", the constraint ${entry%:*} no longer moves it"
    if ((${score#-} != ${entry#*:})); then repair+="; pcs constraint delete ${entry%:*}; ${planned["create ${entry%:*}"]}"; fi
  done
  if [[ -n $disabled ]]; then report_failed_check "the scores of $1 were changed:${disabled#,}. Run: $repair"; fi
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
