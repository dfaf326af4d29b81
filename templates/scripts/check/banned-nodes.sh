add_hook excuse_failover report_if_group_has_one_allowed_node

# Prints a note and returns true if the resource group may run on only one node, so that it cannot fail over.
report_if_group_has_one_allowed_node() { # GROUP ACTIVE-NODE
  local candidate candidates=0
  for candidate in "${nodes[@]}"; do
    if [[ -z ${plan["avoids $1 $candidate"]:-} ]]; then candidates=$((candidates + 1)); fi
  done
  ((candidates < 2)) && say "note    the plan lets $1 run only on $2"
}
