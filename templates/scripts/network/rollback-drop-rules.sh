# With no_accept or strict mode, a starting Keepalived drops all packets to the VIPs, even if they answer now. The
# rollback says so before it asks for confirmation.
warn_if_keepalived_will_drop_packets() {
  local node
  for node in "${reachable_nodes[@]}"; do
    if runs_keepalived "$node"; then continue; fi
    query_nodes "$node" node_warn_if_keepalived_will_drop_packets "$KEEPALIVED_UNIT"
    print_messages_from_nodes
  done
}

node_warn_if_keepalived_will_drop_packets() { # UNIT
  local places
  places=$({ node_list_keepalived_settings "$1" || true; } | awk -F '\t' '
    $2 ~ / > (vrrp_strict|no_accept|strict_mode( on| yes| true)?)$/ { sub(/.* > /, "", $2); printf "%s in %s, ", $2, $1 }')
  if [[ -z $places ]]; then return 0; fi
  echo "warn because of ${places}Keepalived will drop all packets to the VIPs concerned, even if they answer now." \
    "Exceptions are priority 255, and accept with VRRP version 3. If the VIPs must answer after the rollback," \
    "remove that from keepalived.conf first."
}
