# Notify scripts: their agent continues from the state that is there.
hooks[after_stop]+=' adopt_states'

adopt_states() {
  local id node owner state
  local -A states=()
  for id in "${planned_ids[@]}"; do
    owner=${owner_of[${plan["group $id"]:-none}]:-}
    if [[ ${plan["agent $id"]:-} != ocf:kp2pcm:notify || -z $owner || " $earlier " == *" $id "* ]]; then continue; fi
    for node in "${nodes[@]}"; do
      state=BACKUP
      if [[ $node == "$owner" ]]; then state=MASTER; fi
      states[$node]+="${parameter_of["$id tell"]} $state "
    done
  done
  # shellcheck disable=SC2086 # two words for each
  for node in "${!states[@]}"; do run on "$node" node_adopt_states ${states[$node]}; done
}

node_adopt_states() { # CLONE STATE...
  while (($# > 0)); do
    OCF_RESKEY_tell=$1 /usr/lib/ocf/resource.d/kp2pcm/notify adopt "$2"
    shift 2
  done
}
