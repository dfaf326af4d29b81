# A health checker of LVS that stayed would keep balancing, and keep Keepalived from starting after a rollback.
add_hook preview remove_checkers_of_earlier_plan
add_hook after_update remove_checkers_of_earlier_plan

remove_checkers_of_earlier_plan() {
  local node unit=/etc/systemd/system/keepalived-checker.service
  for node in "${nodes[@]}"; do
    if [[ $changing == no || " ${plan[balancers]} " == *" $node "* ]] || ! on_node "$node" test -e "$unit"; then continue; fi
    warn "$node loses all its virtual servers."
    run on_node "$node" systemctl disable --now "${unit##*/}"
    run on_node "$node" rm -f "$unit" "$unit.d/kp2pcm.conf"
    run on_node "$node" systemctl daemon-reload
  done
}
