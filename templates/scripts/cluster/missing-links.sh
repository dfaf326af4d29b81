# This script adds no link to a cluster that exists, because its ports may be closed. This part names each link of the
# plan that such a cluster lacks.
add_hook risks warn_of_missing_links

warn_of_missing_links() {
  local number node words address pairs is_missing present
  if [[ -z ${cluster[inside]} ]] || ((${#reachable_nodes[@]} < ${#nodes[@]})); then return 0; fi
  present=" $(list_corosync_addresses | xargs) "
  for number in {0..7}; do
    pairs='' is_missing=yes
    for node in ${cluster[inside]}; do
      read -ra words <<<"${links_of[$node]//addr=/}"
      address=${words[number]:-}
      if [[ -z $address ]]; then break 2; fi
      pairs+=" $node=$address"
      if [[ $present == *" "@("$address"|"$(look_up_node_ip_address "$address")")" "* ]]; then is_missing=no; fi
    done
    if [[ $is_missing == no ]]; then continue; fi
    warn "The cluster lacks a Corosync link of the plan:$pairs. $(print_advice_on_adding_link "$pairs")"
  done
}
