# This part names each node that the agent ocf:kp2pcm:neighbours has marked.
add_hook cause_checks report_cut_off_nodes

report_cut_off_nodes() {
  local id node interface
  for id in "${planned_ids[@]}"; do
    if [[ ${plan["agent $id"]:-} != ocf:kp2pcm:neighbours ]]; then continue; fi
    for node in "${nodes[@]}"; do
      if [[ ${pacemaker["attribute $node ${parameter_of["$id attribute"]}"]:-} != 1 ]]; then continue; fi
      interface=${parameter_of["$id interface@$node"]:-${parameter_of["$id interface"]}}
      rank=node report_failed_check "$node is cut off from the network on $interface, so it cannot hold the VIPs there." \
        "Check its link, its switch port and its VLAN"
    done
  done
}
