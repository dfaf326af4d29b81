add_hook vip_checks check_vips_on_unreachable_nodes
add_hook interface_checks node_warn_if_removing_vip_deletes_host_ip

# Sends an ARP probe for each group's first VIP, to find out whether a node that has left the cluster holds it too.
check_vips_on_unreachable_nodes() {
  local group resource node interface answer
  if [[ -z $(list_unseen_nodes) ]]; then return 0; fi
  for group in "${moving_groups[@]}"; do
    resource=${plan["members $group"]%% *}
    node=${holders[$resource]:-}
    if [[ $node != +([! ]) || ${parameter_of["$resource ip"]} == *:* ]] || ! is_reachable "$node"; then continue; fi
    interface=${plan["place $resource $node"]%/*}
    answer=$(on_node "$node" arping -D -c 1 -w 1 -I "$interface" "${parameter_of["$resource ip"]}" 2>&1) || true
    if [[ $answer =~ reply\ from\ [0-9.]+\ \[([0-9A-Fa-f:]+)\] ]]; then
      report_failed_check "${plan["address $resource"]} is on more than one node, namely $node and the one with the MAC address ${BASH_REMATCH[1]}"
    fi
  done
}

# Reports a VIP that is the primary address of the node's own subnet, if the sysctl promote_secondaries is off. Removing
# such a VIP would make the kernel delete the node's own address too.
node_warn_if_removing_vip_deletes_host_ip() { # INTERFACE VIP...
  local primary vips
  if grep -qsx 1 /proc/sys/net/ipv4/conf/{all,"$1"}/promote_secondaries; then return 0; fi
  vips=$(printf '%s\n' "${@:2}")
  for primary in $(ip -o -4 addr show dev "$1" primary | awk '{ print $4 }' | grep -wF "$vips"); do
    if ip -o -4 addr show dev "$1" secondary to "$primary" | grep -vwF "$vips" >/dev/null; then
      echo "the next move of $primary would also delete the node's own address:" \
        "sysctl -w net.ipv4.conf.all.promote_secondaries=1"
    fi
  done
}
