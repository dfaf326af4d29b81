# This part runs the checks of the part plan-drift in check.sh.
add_hook plan_parsed adopt_changed_addresses
add_hook more_checks check_changes_by_hand

report_note() { say "note    $*"; }

# The other checks then look for each VIP at the address that it has in the cluster.
adopt_changed_addresses() {
  local id name
  read_live_configuration
  for id in "${planned_ids[@]}"; do
    if [[ ${plan["agent $id"]:-} != *:@(IPaddr2|vip|address|addresses) ]]; then continue; fi
    for name in ip addresses cidr_netmask; do
      if [[ -z ${parameter_of["$id $name"]:-} || -z ${live["value $id $name"]:-} ]]; then continue; fi
      record_resource_parameter "$id" "$name" "${live["value $id $name"]}"
    done
  done
}

check_changes_by_hand() {
  local before=$problems
  if [[ -z ${live[configuration]:-} ]]; then return 0; fi
  # shellcheck disable=SC2046 # one word for each function
  report_differences_from_plan $(list_hook_functions drift_checks)
  if ((problems == before)); then report_passed_check "the cluster has all resources and constraints of the plan"; fi
}
