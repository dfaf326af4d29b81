add_hook more_checks check_static_network

check_static_network() {
  local node text
  query_nodes "${reachable_nodes[*]}" node_check_static_network
  while read -r node text; do
    if [[ -n $text ]]; then report_failed_check "$node $text"; fi
  done <<<"$node_output"
}

# The running unit restores a lost entry at once. So an entry is missing only if the unit has failed to add it.
node_check_static_network() {
  local entry unit=kp2pcm-static-network.service
  if [[ ! -e /etc/systemd/system/$unit ]]; then return 0; fi
  if ! systemctl is-enabled --quiet "$unit"; then
    echo "would lack its static addresses, routes and rules after a boot. Run there: systemctl enable --now $unit"
  elif ! systemctl is-active --quiet "$unit"; then
    echo "does not restore its static addresses, routes and rules. Run there: systemctl start $unit"
  fi
  { cat /run/kp2pcm-static-network/missing 2>/dev/null || true; } | while read -r entry; do
    echo "lacks a static entry: $entry. Repair the network, and the entry returns by itself"
  done
}
