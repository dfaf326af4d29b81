# This part notices changes with pcs that weaken the failover, and prints the command that repairs each of them.

# `live` has the configuration of the cluster. The function print_live_configuration defines its keys.
declare -A live=()

read_live_configuration() {
  local key value
  while IFS=$'\t' read -r key value; do live[$key]+=${live[$key]:+ }$value; done < <(print_live_configuration)
}

# Call read_live_configuration first, and record_planned_command for each command of the plan.
# shellcheck disable=SC2120 # a simple plan has no further checks
report_differences_from_plan() { # FURTHER-CHECK...
  local check
  if [[ -z ${live[configuration]:-} ]]; then return 0; fi
  for check in report_missing_resources report_changed_constraints report_missing_preferences report_changed_vips \
    report_changed_interfaces report_changed_monitors report_lost_on_fail "$@"; do
    "$check"
  done
}

print_live_value() { printf '%s\n' "${live[$1]:-${2:-}}"; } # KEY [DEFAULT]

# Prints KEY, a tab and VALUE. A location rule is one word: ID|SCORE|ATTRIBUTE|OPERATION|VALUE|ONLY-NODE.
# A monitor is one word too: ID|ROLE|CHECK-LEVEL|INTERVAL|ENABLED.
print_live_configuration() {
  cibadmin --query --scope configuration 2>/dev/null | node_read_xml '
    BEGIN { OFS = "\t" }
    /<crm_config/ { print "configuration", "yes" }
    /<(primitive|group|clone|rsc_location|rsc_colocation|rsc_order) / { print "exists " value("id"), "yes" }
    /<(primitive|group|clone) / { id = value("id") }
    /<(primitive|group) / { print "parent " id, group != "" ? group : clone }
    /<clone / { clone = id }
    /<group / { group = id }
    /<primitive / && group != "" { print "members " group, id }
    /<\/primitive>/ { id = group != "" ? group : clone }
    /<\/group>/ { id = clone; group = "" }
    /<\/clone>|<\/resources>/ { id = group = clone = "" }
    /<rsc_defaults/ { id = "defaults" }
    /<\/rsc_defaults>/ { id = "" }
    /<nvpair / && id != "" { print "value " id " " value("name"), value("value") }
    /<op / {
      print "interval " id " " value("name"), value("interval")
      print "timeout " id " " value("name"), value("timeout")
      print "on-fail " id " " value("name"), value("on-fail")
      monitor = value("name") == "monitor" ? value("id") "|" value("role") : ""
      level = value("OCF_CHECK_LEVEL"); schedule = value("interval") "|" value("enabled")
    }
    /<nvpair / && value("name") == "OCF_CHECK_LEVEL" { level = value("value") }
    /<op .*\/>|<\/op>/ && monitor != "" { print "monitors " id, monitor "|" level + 0 "|" schedule }
    /<rsc_colocation / { print "score " value("id"), value("score") }
    /<rsc_location / {
      constraint = value("id"); resource = value("rsc"); condition = node = ""; count = rules = 0
      score = value("score"); sub(/^[+]/, "", score); sub(/INFINITY/, 1000000, score)
      if (score ~ /^-?[0-9]+$/ && constraint !~ /^cli-ban-/) {
        print "prefers " resource " " value("node"), score
        print "preferences " resource, constraint
      }
    }
    /<rule / && constraint != "" && rules++ == 0 { score = value("score"); print "score " constraint, score }
    /<expression / && value("attribute") == "#uname" && value("operation") == "eq" { node = value("value"); next }
    /<(date_)?expression / { count++; condition = value("attribute") "|" value("operation") "|" value("value") }
    /<\/rsc_location>/ && count == 1 { print "rules " resource, constraint "|" score "|" condition "|" node }
    /<rsc_location .*\/>|<\/rsc_location>/ { constraint = "" }' || true
}

report_missing_resources() {
  local id group repair
  for id in ${planned[resources]}; do
    group=${planned["group $id"]:-} repair=
    if [[ -z ${live["exists $id"]:-} ]]; then repair=${planned["create $id"]}; fi
    if [[ -n $group && " ${live["members $group"]:-} " != *" $id "* ]]; then
      repair+="${repair:+; }pcs resource group add $group $id$(print_position_in_group "$id" "$group")"
      if [[ -z ${live["exists $group"]:-} ]]; then repair+=${planned["meta $group"]:+; ${planned["meta $group"]}}; fi
    fi
    if [[ -z $repair ]]; then continue; fi
    report_failed_check "the resource $id of the plan is missing${group:+ from $group}." \
      "If that is intended, apply a plan without it. Otherwise run: $repair"
  done
}

print_position_in_group() { # MEMBER GROUP
  local id later=" ${planned["members $2"]} "
  for id in ${later#* "$1" }; do
    if [[ " ${live["members $2"]:-} " == *" $id "* ]]; then echo " --before $id" && return 0; fi
  done
}

# The part score-drift judges the finite scores of the plan.
report_changed_constraints() {
  local id wanted has
  for id in ${planned[constraints]:-}; do
    wanted=${planned["mandatory $id"]:-} has=${live["score $id"]:-}
    if [[ -z ${live["exists $id"]:-} ]]; then
      report_failed_check "the constraint $id of the plan is missing. Run: ${planned["create $id"]}"
    elif [[ -n $wanted && ${has#+} != @("$wanted"|"${wanted/INFINITY/1000000}") ]]; then
      report_failed_check "the constraint $id has the score ${has:-0} instead of $wanted, so it is no longer" \
        "mandatory. Run: pcs constraint delete $id; ${planned["create $id"]}"
    fi
  done
}

report_missing_preferences() {
  local group node missing
  for group in ${planned[groups]:-}; do
    missing=
    for node in "${nodes[@]}"; do
      if [[ -n ${planned["score $group $node"]:-} && -z ${live["prefers $group $node"]:-} ]]; then missing+=" $node"; fi
    done
    if [[ -z $missing ]]; then continue; fi
    report_failed_check "the preference of $group for$missing is missing. Run: ${planned["prefers $group"]}"
  done
}

# Prints the name of the parameter that has the address of a VIP, or a list of addresses. Fails for other resources.
print_address_parameter() { # RESOURCE
  [[ ${planned["agent $1"]} == *@(IPaddr2|:vip|:address|:addresses) && -n ${planned["group $1"]:-} ]] || return
  if [[ -n ${planned["value $1 addresses"]:-} ]]; then echo addresses; else echo ip; fi
}

# Another address is harmless, unless the old one is still in use. A list of addresses must also keep its interfaces.
report_changed_vips() {
  local id name old new address users repair
  for id in ${planned[resources]}; do
    name=$(print_address_parameter "$id") || continue
    old=${planned["value $id $name"]} new=${live["value $id $name"]:-} users=
    if [[ -z $new || $new == "$old" ]]; then continue; fi
    repair="keepalived.conf too and apply the new plan, or run: $(quote_words pcs resource update "$id" "$name=$old")"
    for address in $old; do
      if [[ " $new" != *" ${address%%/*}"@(| *|/*) ]]; then users+=$(list_users_of_address "${address%%/*}"); fi
    done
    if [[ -n $users ]]; then
      report_failed_check "$id has the address $new, but the old address is still in:$users. Change $repair"
    elif (($(wc -w <<<"$new") < $(wc -w <<<"$old"))) ||
      [[ $(list_interfaces "$new") != "$(list_interfaces "$old")" ]]; then
      report_failed_check "$id has lost a VIP, or has one on another interface: $new. Change $repair"
    else
      report_note "$id has the address $new, but rollback.sh knows only $old. Before a rollback, change $repair"
    fi
  done
}

list_interfaces() { tr ' ' '\n' <<<"$1" | sed 's/^[^%]*//; s/:.*//' | sort -u; } # "ADDRESS[%INTERFACE[:LABEL]]..."

# Prints RESOURCE:PARAMETER for each use. The heuristics of a quorum device also name the VIPs in corosync.conf.
list_users_of_address() { # ADDRESS
  local key
  for key in "${!live[@]}"; do
    if [[ $key != 'value '* || " ${live[$key]} " != *" $1"[/\ ]* ]]; then continue; fi
    key=${key#value }
    printf ' %s' "${key/ /:}"
  done
  if grep -qswF "$1" /etc/corosync/corosync.conf; then printf ' corosync.conf'; fi
}

# A VIP has the parameter nic, and its link monitor has the parameter interface.
report_changed_interfaces() {
  local id name wanted has
  for id in ${planned[resources]}; do
    for name in ${live["exists $id"]:+nic interface}; do
      wanted="${planned["value $id $name"]:-}${planned["others $id $name"]:-}" has=${live["value $id $name"]:-}
      if [[ -z $wanted || $(print_sorted_words "$has") == "$(print_sorted_words "$wanted")" ]]; then continue; fi
      report_failed_check "$id has $name=$has instead of ${wanted# }, so a lost link may not cause a failover." \
        "Change keepalived.conf too and apply the new plan, or run:" \
        "$(quote_words pcs resource update "$id" "$name=${planned["value $id $name"]:-}")${planned["on nodes $id"]:-}"
    done
  done
}

print_sorted_words() { tr -s ' ' '\n' <<<"${1# }" | sort; } # "WORD..."
