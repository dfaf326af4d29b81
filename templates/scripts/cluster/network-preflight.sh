# The node names often belong to a management network, whose failure did not affect Keepalived. This part keeps Corosync
# from depending on such a network without the user's knowledge.
add_hook risks check_corosync_network

check_corosync_network() {
  local addresses comparison text planned_links=${links_of[${nodes[0]}]:-}
  if ((${#reachable_nodes[@]} < ${#nodes[@]})); then return 0; fi
  addresses=$(list_corosync_addresses | xargs)
  query_nodes "${nodes[*]}" ip -o addr show
  comparison=$(compare_corosync_with_vrrp "$node_output" "$addresses" "${vip_keys[*]%\%*}")
  if text=$(describe_leased_addresses "$comparison"); then report_network_risk KP771 "$text" lease "$comparison"; fi
  # The addresses of a plan are those of VRRP, or the user's choice. But an existing cluster may not have them.
  if [[ -n $planned_links && " $addresses " == *" ${planned_links//addr=/}"* ]]; then return 0; fi
  text=$(describe_other_network "$comparison") || return 0
  if [[ -n ${cluster[inside]} ]]; then
    addresses=$(awk '$1 == "link" { printf " %s=%s", $2, $3 }' <<<"$comparison")
    text+=${addresses:+ $(print_advice_on_adding_link "$addresses")}
  else
    text+=$(echo && print_addresses_for_yaml "$comparison" "${names_as_written:-${nodes[*]}}")
  fi
  report_network_risk KP778 "$text" apart "$comparison"
}

report_network_risk() { # CODE TEXT lease|apart COMPARISON
  local affected
  mapfile -t affected < <(awk -v kind="$3" '$1 == kind { print $2 }' <<<"$4")
  report_risk "$1" "$2" "${affected[@]}"
}

# Prints the addresses that Corosync has, and those that the cluster step will give it.
list_corosync_addresses() {
  local node word link_hosts=''
  if [[ -n ${cluster[inside]} ]]; then link_hosts=$(on_node "${cluster[inside]%% *}" node_list_link_addresses); fi
  for node in ${cluster[missing]}; do link_hosts+=" ${links_of[$node]:-$node}"; done
  for word in ${link_hosts//addr=/}; do
    if [[ $word != *:* && $word == *[!0-9.]* ]]; then look_up_node_ip_address "$word"; else echo "$word"; fi
  done
}

node_list_link_addresses() { awk '$1 ~ /^ring[0-7]_addr:$/ { print $2 }' /etc/corosync/corosync.conf; }

# The timeout of a cluster's only link is longer than the token, so its failure would cause a split brain despite the new
# link. pcs changes a link only in a stopped cluster, but `link add` sends the edited file to all nodes and reloads it.
print_advice_on_adding_link() { # " NODE=ADDRESS..."
  local timeout
  timeout=$(print_timeout_for_several_links)
  echo "To add the link, open the UDP ports 5405 to 5412 on its network, and run this on one node:"
  echo "   sed -i 's/knet_ping_timeout: .*/knet_${timeout/=/: }/' /etc/corosync/corosync.conf &&" \
    "pcs cluster link add$1 options ping_interval=200 $timeout pong_count=1"
  echo "List all addresses of each node in kp2pcm.yaml, the old ones first. If that changes the file, translate again."
}
