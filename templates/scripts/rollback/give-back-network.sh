# During a rollback, this part hands FIFOs, VMAC interfaces and routes from the resource agents back to Keepalived.

return_network_setup_to_keepalived() {
  local id word words interfaces='' fifos=()
  for id in "${planned_ids[@]}"; do
    case ${plan["agent $id"]:-} in
      ocf:kp2pcm:fifo) fifos+=("$id") ;;
      ocf:kp2pcm:vmac)
        for word in "${!parameter_of[@]}"; do
          if [[ $word == "$id interface" || $word == "$id interface@"* ]]; then
            interfaces+="${parameter_of[$word]}"$'\n'
          fi
        done
        ;;
      ocf:heartbeat:Route) set_keepalived_route_protocol "$id" ;;
    esac
  done
  run on_nodes "${reachable_nodes[*]}" node_stop_scripts_that_read_notify_fifos "${fifos[@]}"
  mapfile -t words < <(printf %s "$interfaces" | sort -u)
  if ((${#words[@]} > 0)); then run on_nodes "${reachable_nodes[*]}" node_clear_vmac_interface_aliases "${words[@]}"; fi
}

# Stops the scripts that read the notify FIFOs, as Keepalived will start its own.
node_stop_scripts_that_read_notify_fifos() { # FIFO-RESOURCE...
  local id agent=/usr/lib/ocf/resource.d/kp2pcm/fifo
  for id in "$@"; do
    if [[ -x $agent ]]; then OCF_RESOURCE_INSTANCE=$id "$agent" stop; fi
  done
}

# Clears the description (`ip link set alias`) of each VMAC interface that a rollback returns to Keepalived. Otherwise a
# later migration would conclude from that description that kp2pcm's vmac agent created the interface.
node_clear_vmac_interface_aliases() { # INTERFACE...
  local interface
  for interface in "$@"; do
    if ip link show dev "$interface" >/dev/null 2>&1; then ip link set dev "$interface" alias ''; fi
  done
}

# Removes the firewall rules of the no-accept resource agent. After a rollback, Keepalived adds such rules itself.
remove_no_accept_rules() {
  local id
  for id in "${planned_ids[@]}"; do
    if [[ ${plan["agent $id"]:-} == ocf:kp2pcm:no-accept ]]; then
      run on_nodes "${reachable_nodes[*]}" node_remove_vip_firewall_rules "$id"
    fi
  done
}

node_remove_vip_firewall_rules() { # ID-OF-FIREWALL-RESOURCE
  local agent=/usr/lib/ocf/resource.d/kp2pcm/no-accept
  if [[ -x $agent ]]; then OCF_RESOURCE_INSTANCE=$1 "$agent" stop; fi
}
