# The other drift parts accept each change that leaves the failover working. With replicated data, nobody can tell that
# from a single value. So this part compares everything that decides about a promotion with the plan.
add_hook drift_checks report_weakened_protections

# These meta attributes take a resource out of service or allow a second primary. They count even if the plan omits them.
PROTECTING_DEFAULTS='target-role=Started is-managed=true maintenance=false requires=fencing promoted-max=1 master-max=1'

# True for a followed clone, for its guard, and for the primitives of both.
is_data_resource() { # RESOURCE
  local id=${planned["child $1"]:-$1}
  [[ -n ${plan["followers $1"]:-}${plan["followers $1-clone"]:-} || ${plan["agent $id"]:-} == *:replica-guard ]]
}

# The part plan-drift reports what is missing altogether.
report_weakened_protections() {
  local id name
  for name in priority-fencing-delay no-quorum-policy; do
    if [[ -n ${planned["property $name"]:-} ]]; then compare_property "$name=${planned["property $name"]}"; fi
  done
  for id in ${planned[resources]}; do
    if [[ -n ${live["exists $id"]:-} ]]; then compare_resource "$id"; fi
  done
  for id in ${planned[clones]}; do
    if [[ -n ${live["exists $id"]:-} ]] && is_data_resource "$id"; then compare_clone "$id"; fi
  done
  for id in ${planned[groups]}; do
    if [[ -z ${plan["follows $id"]:-} || -z ${live["exists $id"]:-} ]]; then continue; fi
    for name in ${planned["meta-names $id"]:-}; do
      if [[ $name == @(priority|resource-stickiness) ]]; then compare_meta "$id" "$name=${planned["meta $id $name"]}"; fi
    done
  done
  for id in ${planned[constraints]}; do
    for name in ${planned["constrained $id"]}; do
      if [[ $id == *-moves-primary ]] || is_data_resource "$name"; then compare_constraint "$id" && break; fi
    done
  done
}

compare_resource() { # RESOURCE
  local name value
  if is_data_resource "$1"; then
    for name in ${planned["value-names $1"]:-}; do
      value=${planned["value $1 $name"]}
      if [[ $value != @secret:* ]]; then compare_value "$1" "$name=$value" "${live["value $1 $name"]:-}" resource update "$1"; fi
    done
    if [[ ${planned["agent $1"]} == *:replica-guard ]]; then compare_interval "$1" && compare_nodes_of_guard "$1"; fi
  elif [[ ${planned[*]} == *"fail-count-$1#monitor_"* ]]; then
    # The rule that moves the primary away from this service contains both values.
    compare_interval "$1"
    compare_meta "$1" "migration-threshold=$(print_planned_meta "$1" migration-threshold)"
  fi
}

compare_clone() { # CLONED-RESOURCE
  local name word
  for name in ${planned["meta-names $1-clone"]:-}; do compare_meta "$1" "$name=${planned["meta $1-clone $name"]}"; done
  for word in $PROTECTING_DEFAULTS; do
    name=${word%=*}
    if [[ -z ${planned["meta $1-clone $name"]:-} && -n $(print_live_meta "$1" "$name") ]]; then compare_meta "$1" "$word"; fi
  done
}

report_weakened_protection() { # DIFFERENCE REPAIR
  report_failed_check "$1. The plan needs that to protect the replicated data and its failover." \
    "If the change is intended, apply a plan that has it. Otherwise run: $2"
}

compare_value() { # OWNER NAME=PLANNED-VALUE LIVE-VALUE PCS-ARGUMENT...
  if [[ $3 == "${2#*=}" ]]; then return 0; fi
  report_weakened_protection "$1 no longer has $2" "$(quote_words pcs "${@:4}" "$2")"
}

# A cluster that existed before the migration has kept its own properties. new.xml shows what migrate.sh has left.
compare_property() { # NAME=VALUE
  if [[ -s $WORK_DIR/new.xml ]] && ! does_cib_file_set "$WORK_DIR/new.xml" "${1%=*}" "${1#*=}"; then return 0; fi
  compare_value 'the cluster' "$1" "$(crm_attribute --name "${1%=*}" --query --quiet 2>/dev/null)" property set
}

# A primitive and its clone can both have a meta attribute. Pacemaker reads some from the one, and some from the other.
compare_meta() { # RESOURCE NAME=VALUE
  local name=${2%%=*} parent=${live["parent $1"]:-} id owners=
  for id in "$1" $parent; do owners+=${live["value $id $name"]:+ $id}; done
  for id in ${owners:-${parent:-$1}}; do
    compare_value "$id" "$2" "$(print_live_meta "$id" "$name")" resource meta "$id"
  done
}

# The part operation-drift reports a monitor that no longer runs.
compare_interval() { # RESOURCE
  local options interval wanted
  if [[ ${live["interval $1 monitor"]:-} != *[1-9]* || ! ${planned["monitors $1"]:-} =~ \ interval=([[:alnum:]]+) ]]; then return 0; fi
  wanted=${BASH_REMATCH[1]}
  for interval in ${live["interval $1 monitor"]:-}; do
    if [[ $(print_seconds "$interval") == "$(print_seconds "$wanted")" ]]; then return 0; fi
  done
  read -ra options <<<"${planned["monitors $1"]#$'\n'}"
  report_weakened_protection "$1 is no longer monitored every $wanted" \
    "$(quote_words pcs resource update "$1" op monitor "${options[@]}")"
}

# Without a guard beside the primary, a replica stays marked as current for ever.
compare_nodes_of_guard() { # GUARD
  local id node copies=${parameter_of["$1 copies"]} condition="@rsc='$1' or @rsc='$1-clone'" on_copy=''
  for node in "${nodes[@]}"; do
    if [[ -z ${plan["avoids $1-clone $node"]:-} ]]; then on_copy+=" or @node='$node'"; fi
  done
  for id in $(cibadmin --query --xpath "//rsc_location[$condition][rule$on_copy]" 2>/dev/null |
    node_read_xml '/<rsc_location / { print value("id") }'); do
    report_weakened_protection "with the constraint $id, $1 may no longer run beside each copy" "pcs constraint delete $id"
  done
  if (($(print_score_as_number "${live["value $1-clone clone-max"]:-$copies}") < copies)); then compare_meta "$1" "clone-max=$copies"; fi
}

compare_constraint() { # ID
  local id=$1 kind=${planned["kind $1"]} wanted has lost added
  if [[ -z ${live["exists $id"]:-} ]]; then return 0; fi
  wanted=$(print_sorted_words "${planned["attributes $id"]}" | normalise_attributes "$kind")
  has=$(list_live_attributes "$id" | normalise_attributes "$kind")
  if [[ $has == "$wanted" ]]; then return 0; fi
  lost=$(comm -23 <(echo "$wanted") <(echo "$has") | paste -sd ' ')
  added=$(comm -13 <(echo "$wanted") <(echo "$has") | paste -sd ' ')
  report_weakened_protection "the constraint $id no longer has its planned form${lost:+, and lacks $lost}${added:+, and has $added}" \
    "pcs constraint delete $id; ${planned["create $id"]}"
}

# Prints the XML attributes of a constraint and of its rule as NAME=VALUE.
list_live_attributes() { # CONSTRAINT
  # shellcheck disable=SC2016 # awk expands these fields
  cibadmin --query --xpath "//constraints/*[@id='$1']" | node_read_xml '{
    for (i = 2; i <= NF; i++) if (split($i, halves, "=\"") > 1) print halves[1] "=" value(halves[1])
  }'
}

# Leaves out IDs and defaults, which differ between the releases of pcs, and the scores that the other parts judge.
normalise_attributes() { # KIND
  local judged='|score'
  if [[ $1 == order ]]; then judged=''; fi
  sed -E "/^(id|constraint-id$judged)=/d; s/role=(master|promoted)\$/role=Promoted/I
    /^(kind=Mandatory|symmetrical=true|boolean-op=and|rsc-role=Started)\$/d" | sort
}
