# This part removes the health checker of LVS from a node that has no virtual servers left. A checker that stayed would
# keep balancing, and keep Keepalived from starting after a rollback.
add_hook preview warn_of_removed_checkers
add_hook after_update remove_checkers_of_earlier_plan

checker_unit_file=/etc/systemd/system/keepalived-checker.service

list_nodes_that_lose_checker() {
  local node
  for node in "${nodes[@]}"; do
    if [[ " ${plan[balancers]} " != *" $node "* ]] && on_node "$node" test -e "$checker_unit_file"; then echo "$node"; fi
  done
}

warn_of_removed_checkers() {
  local node
  if [[ $changing == no ]]; then return 0; fi
  for node in $(list_nodes_that_lose_checker); do warn "$node loses all its virtual servers."; done
}

remove_checkers_of_earlier_plan() {
  local node
  for node in $(list_nodes_that_lose_checker); do
    run on_node "$node" systemctl disable --now "${checker_unit_file##*/}"
    run on_node "$node" rm "$checker_unit_file"
    run on_node "$node" systemctl daemon-reload
  done
}
