# This part checks groups without a VIP, such as that of an instance which only runs notify scripts or writes to a FIFO.
hooks[place_checks]+=' check_groups_without_vip'

list_groups_without_vip() {
  local id group
  for id in "${planned_ids[@]}"; do
    group=${plan["group $id"]:-}
    if [[ -n $group && -z ${plan["members $group"]:-} && " ${planned_ids[*]} " != *" $group-clone "* ]]; then
      echo "$group"
    fi
  done | sort -u
}

# All resources of a group without a VIP must be running on the same node.
check_groups_without_vip() {
  local group id places
  for group in $(list_groups_without_vip); do
    places=$(for id in ${pacemaker["parts $group"]:-$group}; do
      printf '%s\n' "${pacemaker["runs $id"]:-no node}"
    done | sort -u)
    if [[ $places == *[[:space:]]* ]]; then
      report_failed_check "$group must run on exactly one node, but its resources run on: ${places//$'\n'/, }"
    else
      report_passed_check "$group runs on $places"
    fi
  done
}
