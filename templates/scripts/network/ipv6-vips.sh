# This part handles IPv6 VIPs of ocf:heartbeat:IPaddr2, whose features depend on the release of resource-agents.
add_hook preflight check_ipv6_announcements
add_hook agent_checks check_ipv6_vips_in_vrfs

check_ipv6_announcements() {
  query_nodes "${reachable_nodes[*]}" node_warn_if_ipv6_vips_cannot_be_announced "${OCF_ROOT:-/usr/lib/ocf}"
  print_messages_from_nodes
}

node_warn_if_ipv6_vips_cannot_be_announced() { # OCF-ROOT
  local directory
  if [[ ! -e $1/lib/heartbeat/ocf-directories ]]; then return 0; fi
  # shellcheck disable=SC2016 # the inner shell expands it
  directory=$(sh -c '. "$1" && echo "$HA_BIN"' sh "$1/lib/heartbeat/ocf-directories")
  if [[ -x $directory/send_ua ]]; then return 0; fi
  echo "warn there is no $directory/send_ua, so IPaddr2 does not announce IPv6 VIPs. After a move, clients can take" \
    "half a minute to find the new node. Install that program, or translate again with --agents fast."
}

check_ipv6_vips_in_vrfs() {
  local id node places
  for id in "${resources[@]}"; do
    if [[ ${plan["agent $id"]:-} != ocf:heartbeat:IPaddr2 || ${parameter_of["$id ip"]} != *:* ]]; then continue; fi
    places=' '
    for node in "${nodes[@]}"; do places+="$node/${plan["place $id $node"]} "; done
    check_resource_on_nodes "$id" node_check_ipv6_vip_in_vrf "${parameter_of["$id ip"]}" "$places"
  done
}

# IPaddr2's send_ua cannot bind to a global address in a VRF. PLACE is as for node_check_ipaddr2.
node_check_ipv6_vip_in_vrf() { # OCF-ROOT VIP PLACE
  local place=${3#*" ${this_node:-}/"}
  if [[ $2 == fe[89ab]?:* ]] || grep -qsx 1 /proc/sys/net/ipv6/ip_nonlocal_bind; then return 0; fi
  if [[ $(ip -d link show dev "${place%%/*}" 2>&1) != *' vrf_slave '* ]]; then return 0; fi
  echo "problem ${place%%/*} is in a VRF, where IPaddr2 cannot announce $2. A failover could take a minute." \
    "Set net.ipv6.ip_nonlocal_bind=1 permanently, or translate again with --agents fast."
}

# Fails with a warning if IPaddr2 lacks the parameter `nodad` (resource-agents before 4.12).
does_ipaddr2_have_nodad() { # RESOURCE
  local agent=${OCF_ROOT:-/usr/lib/ocf}/resource.d/heartbeat/IPaddr2
  if [[ ! -e $agent ]] || grep -q 'name="nodad"' "$agent"; then return 0; fi
  warn "The installed IPaddr2 has no parameter nodad, so each move of $1 takes about 2 s longer."
  return 1
}
