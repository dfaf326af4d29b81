# This part moves VIPs from the interfaces that Keepalived has created (use_vmac, use_ipvlan) to the base interface.
declare -A found_on=()

# Reports that a VIP's MAC address may change, because the cutover moves the VIP from a use_vmac or use_ipvlan interface
# to the base interface. This counts as a problem unless --accept-new-mac is given.
check_virtual_interface() { # VIP-RESOURCE NODE ERROR-MESSAGE
  local consequence interface more='' wanted=${plan["place $1 $2"]}
  interface=$(list_vip_interface_mismatches "$1" "$2")
  if [[ ${interface#*/} != "${wanted#*/} " ]]; then
    problem "${plan["group $1"]}: $3."
    return 0
  fi
  interface=${interface%/*}
  wanted=${wanted%/*}
  found_on[$1]=$interface
  if [[ ${leaving[$1]} == ipvlan ]]; then
    consequence="moves to $wanted, which has the same MAC address"
  else
    consequence="gets the MAC address of $wanted at the cutover, instead of the virtual one. Clients learn the new"
    consequence+=" MAC address by gratuitous ARP, and a client that ignores it loses its connection"
    more=". To keep the virtual MAC address, translate with --vmac macvlan"
  fi
  if [[ ${option["accept-new-mac"]:-} == yes ]]; then
    say "${plan["address $1"]} is on $interface of $2 and $consequence (--accept-new-mac)."
  else
    problem "${plan["address $1"]} is on $interface of $2 and $consequence. To accept this, add --accept-new-mac$more."
  fi
}

add_hook simulate_options print_options_to_simulate_running_vips

# Prints crm_simulate options that mark the VIPs on Keepalived's VMAC interfaces as running. Without these options, the
# simulation would treat those VIPs as stopped, because Pacemaker looks for them on the base interface, such as eth0.
print_options_to_simulate_running_vips() {
  local id
  for id in "${!found_on[@]}"; do
    printf '%s\n' --op-inject "${id}_monitor_0@${active_node[${plan["group $id"]}]}=0"
  done
}

# Moves the VIPs to the base interfaces, and deletes the VMAC interfaces that the killed Keepalived has left behind.
move_vips_off_vmac_interfaces() {
  local resource node owner key names=("${found_on[@]}")
  local -A leaves=()
  for resource in "${!leaving[@]}"; do
    owner=${active_node[${plan["group $resource"]}]}
    leaves[$owner]+=" $resource ${parameter_of["$resource ip"]} ${plan["place $resource $owner"]%/*}"
  done
  # shellcheck disable=SC2086 # three words for each address
  for node in "${!leaves[@]}"; do run on_node "$node" node_move_vips_to_base_interface ${leaves[$node]}; done
  # Keepalived also creates its VMAC interfaces on BACKUP nodes, so they are deleted on every node.
  for key in "${!parameter_of[@]}"; do
    if [[ "${plan["agent ${key%% *}"]:-} $key" == 'ocf:kp2pcm:vmac '*' interface'* ]]; then
      names+=("${parameter_of[$key]}")
    fi
  done
  if ((${#names[@]} > 0)); then run on_nodes "${nodes[*]}" node_delete_unused_interfaces "${names[@]}"; fi
}

# Moves VIPs from Keepalived's VMAC interfaces to their base interfaces, such as eth0. To lose no packet, it adds each
# VIP to the base interface first. It then turns ARP off on the VMAC interfaces, and deletes them a second later.
node_move_vips_to_base_interface() { # RESOURCE ADDRESS INTERFACE...
  local words=("$@") at old length places=()
  for ((at = 0; at < $#; at += 3)); do
    read -r old length < <(ip -o addr show to "${words[at + 1]}" | awk -v new="${words[at + 2]}" '
      $2 != new && $2 != "lo" { split($5 == "peer" ? $6 : $4, place, "/"); print $2, place[2]; exit }') || continue
    # Add the VIP to its base interface, such as eth0. The interface is passed in an environment variable, because
    # `crm_resource --force-start` ignores resource parameters that are set per node.
    OCF_RESKEY_nic=${words[at + 2]} crm_resource --force-start --resource "${words[at]}"
    if [[ -z $(ip -o addr show dev "${words[at + 2]}" to "${words[at + 1]}") ]]; then return 1; fi
    places+=("${words[at + 1]}" "$old/$length")
  done
  for ((at = 1; at < ${#places[@]}; at += 2)); do node_set_arp_ignore 8 "${places[at]%/*}"; done
  sleep 1.2
  for ((at = 0; at < ${#places[@]}; at += 2)); do
    node_remove_address "${places[@]:at:2}"
    node_delete_unused_interfaces "${places[at + 1]%/*}"
  done
  node_undo_temporary_network_changes
}

# A killed Keepalived leaves its multicast group. If it has adopted its VMAC interface, as after a rollback, that IGMP
# message has the virtual MAC address, and the switch then sends the VIP's traffic to the backup node. An interface that
# is deleted first sends nothing.
add_hook before_kill node_delete_idle_vmac_interfaces

node_delete_idle_vmac_interfaces() {
  local names
  mapfile -t names < <(ip -o link show type macvlan | awk -F ': |@' '/ link\/ether 00:00:5e:00:0[12]:/ { print $2 }')
  node_delete_unused_interfaces "${names[@]}" || true
}

node_delete_unused_interfaces() { # INTERFACE...
  local interface
  for interface in "$@"; do
    if ip link show dev "$interface" >/dev/null 2>&1 &&
      [[ -z $(ip -o -4 addr show dev "$interface")$(ip -o -6 addr show dev "$interface" scope global) ]]; then
      ip link delete dev "$interface"
    fi
  done
}
