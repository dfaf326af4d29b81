# During a rollback, a temporary copy of each VIP on lo (a "placeholder") serves clients until Keepalived adds the VIP.
# A VIP that is tied to one interface, such as the link-local fe80::1%eth0, gets no placeholder.

# Moves VIPs to lo during a rollback, because a starting Keepalived deletes them from their usual interface, such as
# eth0.
node_move_vips_to_lo() { # VIP INTERFACE/LENGTH...
  local address addresses length interface
  mapfile -t addresses < <(printf '%s\n' "$@" | grep -v '[%/]')
  # Set arp_ignore=0, so that the node still answers ARP requests for the VIPs once they are on lo. Skip a node that had
  # extra addresses on lo before the rollback: it may be an LVS real server, which must hide them from ARP.
  if [[ -z $(ip -o -4 addr show dev lo | awk '$4 !~ /^127/') ]]; then
    for interface in all $(node_find_addresses "$@" | awk '$2 != "lo" { print $2 }'); do
      node_set_arp_ignore 0 "$interface"
    done
  fi
  for address in "${addresses[@]}"; do
    length=32
    if [[ $address == *:* ]]; then length=128; fi
    echo "# $address" >>/run/kp2pcm.undo
    if [[ -z $(ip -o addr show dev lo to "$address") ]]; then ip addr add "$address/$length" dev lo; fi
    if [[ $address == *:* ]]; then
      for interface in $(node_find_addresses "$address" | awk '$2 != "lo" { print $2 }'); do
        run_hook ipv6_placeholder "$address" "$interface"
      done
    fi
  done
  for address in "${addresses[@]}"; do node_add_temporary_route_to_vip_subnet "$address"; done
  while (($# > 0)); do
    node_remove_address "${1%%\%*}" "$2"
    shift 2
  done
}

node_set_arp_ignore() { # VALUE INTERFACE
  local file=/proc/sys/net/ipv4/conf/$2/arp_ignore
  if [[ $(<"$file") == "$1" ]]; then return 0; fi
  echo "echo $(<"$file") >$file" >>/run/kp2pcm.undo
  echo "$1" >"$file"
}

# Adds a temporary route to a VIP's subnet, so that clients stay reachable during a rollback. Linux may delete the
# normal route when the rollback removes the VIP from its interface.
node_add_temporary_route_to_vip_subnet() { # ADDRESS
  local version=-4 interface place network spare
  if [[ $1 == *:* ]]; then version=-6; fi
  spare=$(uname -n | cksum | awk '{ printf "169.254.%d.%d/32", $1 / 256 % 254 + 1, $1 % 256 }')
  ip -o addr show to "$1" | awk '$2 != "lo" && $5 != "peer" { print $2, $4 }' | while read -r interface place; do
    network=$(ip "$version" route show exact "$place" dev "$interface" proto kernel | awk 'NR == 1 { print $1 }')
    if [[ -z $network ]]; then continue; fi
    # Add a temporary IPv4 address to an interface that has only VIPs, so that Linux keeps its routes when the rollback
    # removes the VIPs.
    if [[ $version == -4 ]] &&
      ! grep -qvwFf <(node_list_temporary_vips_on_lo) <<<"$(ip -o -4 addr show dev "$interface")"; then
      echo "ip addr del $spare dev $interface" >>/run/kp2pcm.undo
      # Do not add this temporary address to other interfaces, because Keepalived might send VRRP adverts from it.
      ip addr replace "$spare" dev "$interface" scope host
    fi
    echo "ip $version route del $network dev $interface metric 4242" >>/run/kp2pcm.undo
    ip "$version" route replace "$network" dev "$interface" metric 4242
  done
}

node_list_temporary_vips_on_lo() {
  sed -n 's/^# //p' /run/kp2pcm.undo
}

# Undoes temporary changes to routes and ARP settings, by running the commands saved in /run/kp2pcm.undo.
node_undo_temporary_network_changes() {
  # During a rollback, lo holds temporary copies of the VIPs. Undo nothing until the last copy has been removed.
  if [[ ! -e /run/kp2pcm.undo ]]; then return 0; fi
  if grep -qwFf <(node_list_temporary_vips_on_lo) <<<"$(ip -o addr show dev lo)"; then return 0; fi
  tac /run/kp2pcm.undo | bash --norc 2>/dev/null || true # An interface may no longer exist.
  rm -f /run/kp2pcm.undo
}

node_remove_temporary_vips_from_lo() { # ADDRESS...
  local address
  for address in "$@"; do
    # The guard of the placeholder may be faster. A placeholder that remains is reported at the end of the script.
    case $address in
      *:*) node_remove_address "$address" lo/128 || true ;;
      *) node_remove_address "$address" lo/32 || true ;;
    esac
    # Stop answering neighbour solicitations for this VIP at once, because another node may hold it now.
    grep -sF "del proxy $address " /run/kp2pcm.undo | bash --norc 2>/dev/null || true
  done
  node_undo_temporary_network_changes
}

# Removes the temporary copies of the VIPs from lo. A rollback adds them to serve clients while Keepalived starts.
remove_temporary_vips_from_lo() { # all|taken|elsewhere (taken: only for VIPs that are up again on some node)
  local resource node held
  local -A released=()
  for resource in "${resources[@]}"; do
    held=${holders[$resource]:-}
    for node in ${placeholders[$resource]:-}; do
      # With the argument `elsewhere`, remove a VIP from lo only if the VIP is up on another node and not on this one.
      if [[ -z $held && $1 != all || " $held " == *" $node "* && $1 == elsewhere ]]; then continue; fi
      released[$node]+="${parameter_of["$resource ip"]} "
    done
  done
  # shellcheck disable=SC2086 # one word for each address
  for node in "${!released[@]}"; do run on_node "$node" node_remove_temporary_vips_from_lo ${released[$node]}; done
}

# Deletes one address. It turns promote_secondaries on briefly, so that the subnet's other addresses are not deleted.
node_remove_address() { # ADDRESS INTERFACE/LENGTH
  local promoted words=() interface=${2%/*}
  read -ra words < <(ip -o addr show dev "$interface" to "$1" | awk -v bits="${2#*/}" '
    { split($5 == "peer" ? $6 : $4, place, "/") }
    place[2] == bits { print $4, $5 == "peer" ? "peer " $6 : ""; exit }') || true
  if ((${#words[@]} == 0)); then return 0; fi
  promoted=$(<"/proc/sys/net/ipv4/conf/$interface/promote_secondaries")
  echo 1 >"/proc/sys/net/ipv4/conf/$interface/promote_secondaries"
  ip addr del "${words[@]}" dev "$interface"
  echo "$promoted" >"/proc/sys/net/ipv4/conf/$interface/promote_secondaries"
}
