# This part checks resource groups that have no VIP. For example, a VRRP instance may exist only to run notify scripts.
add_hook place_checks check_groups_without_vip
add_hook more_groups list_groups_without_vip

list_groups_without_vip() {
  local id group
  for id in "${planned_ids[@]}"; do
    group=${plan["group $id"]:-}
    if [[ -n $group && -z ${plan["members $group"]:-}${planned["child $group-clone"]:-} ]]; then
      echo "$group"
    fi
  done | sort -u
}

# Checks that each resource group without a VIP has all its resources running on one node.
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
