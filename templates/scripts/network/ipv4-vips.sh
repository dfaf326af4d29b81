add_hook vip_checks check_vips_on_unreachable_nodes
add_hook interface_checks node_warn_if_removing_vip_deletes_host_ip node_report_wrong_arp_sender

# Sends an ARP probe for each group's first VIP, to find out whether a node that has left the cluster holds it too.
check_vips_on_unreachable_nodes() {
  local group resource node interface answer
  if [[ -z $(list_unseen_nodes) ]]; then return 0; fi
  for group in "${moving_groups[@]}"; do
    resource=${plan["members $group"]%% *}
    node=${holders[$resource]:-}
    if [[ $node != +([! ]) || ${parameter_of["$resource ip"]} == *:* ]] || ! is_reachable "$node"; then continue; fi
    interface=${plan["place $resource $node"]%/*}
    answer=$(on_node "$node" node_send_arp_probe "$interface" "${parameter_of["$resource ip"]}" 2>&1) || true
    if [[ $answer =~ ([0-9A-Fa-f]{2}(:[0-9A-Fa-f]{2}){5,}) ]]; then
      report_failed_check "${plan["address $resource"]} is on more than one node, namely $node and the one with the MAC address ${BASH_REMATCH[1]}"
    fi
  done
}

node_send_arp_probe() { # INTERFACE VIP
  if node_has_other_arping; then arping -0 -c 1 -w 1 -i "$@"; else arping -D -c 1 -w 1 -I "$@"; fi
}

# migrate.sh chooses the sender, but somebody may replace arping afterwards.
node_report_wrong_arp_sender() { # INTERFACE
  if node_has_other_arping && cibadmin --query --xpath "//nvpair[@value='iputils_arping']" &>/dev/null; then
    echo "a failover would not be announced on $1, because arping is not that of iputils. Run migrate.sh again."
  fi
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
