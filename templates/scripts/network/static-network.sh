# kp2pcm-static-network.service keeps the static addresses, routes and rules. It is enabled before Keepalived is
# disabled, so that a node has these entries after a boot at any moment.
add_hook update_recorded start_static_network

start_static_network() {
  local node
  for node in "${nodes[@]}"; do
    if [[ -z $(print_planned_static_script "$node") ]]; then continue; fi
    log_description_and_run "enable and restart kp2pcm-static-network.service on $node" \
      on_node "$node" node_start_static_network
  done
}

node_start_static_network() {
  systemctl enable kp2pcm-static-network.service
  systemctl restart kp2pcm-static-network.service
  sed "s/^/$this_node warn a static entry cannot be added: /" /run/kp2pcm-static-network/missing 2>/dev/null || true
}
