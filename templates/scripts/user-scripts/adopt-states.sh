# Tells the notify agent which nodes are MASTER and BACKUP, so that it does not rerun the scripts that Keepalived ran.
# The agent itself changes BACKUP to FAULT if a check bans the group from the node.
add_hook update_recorded initialize_notify_agent_states

initialize_notify_agent_states() {
  local id node owner state
  local -A states=()
  for id in "${planned_ids[@]}"; do
    owner=${active_node[${plan["group $id"]:-none}]:-}
    if [[ ${plan["agent $id"]:-} != ocf:kp2pcm:notify || -z $owner ]]; then continue; fi
    # When migrate.sh updates an existing cluster, skip resources that were there before. They know their VRRP state.
    if [[ $changing == yes && " $earlier_ids " == *" $id "* ]]; then continue; fi
    for node in "${nodes[@]}"; do
      state=BACKUP
      if [[ $node == "$owner" ]]; then state=MASTER; fi
      states[$node]+="${parameter_of["$id tell"]} $state "
    done
  done
  # shellcheck disable=SC2086 # two words for each
  for node in "${!states[@]}"; do run on_node "$node" node_record_current_vrrp_states ${states[$node]}; done
}

node_record_current_vrrp_states() { # CLONE STATE...
  while (($# > 0)); do
    OCF_RESKEY_tell=$1 /usr/lib/ocf/resource.d/kp2pcm/notify adopt "$2"
    shift 2
  done
}
