# If several nodes hold VIPs, a starting Keepalived can take a VIP from another node. rollback.sh then removes the
# placeholder there. This part leaves a guard on each node, which does that even if the script has lost its connection.
add_hook rollback_checks warn_if_guard_lacks_ping

warn_if_guard_lacks_ping() {
  local node
  for node in "${reachable_nodes[@]}"; do
    on_node "$node" command -v ping >/dev/null ||
      warn "$node has no ping. If this script is interrupted, a VIP may stay on two nodes. Install ping to prevent that."
  done
}

start_placeholder_guard() { # NODE [VIP INTERFACE/LENGTH]...
  if (($# == 1)); then return 0; fi
  run on_node "$1" node_start_placeholder_guard "${@:2}" || warn "If this script is interrupted, a VIP may stay on two nodes."
}

node_start_placeholder_guard() { # VIP INTERFACE/LENGTH...
  local script=/run/kp2pcm.undo.guard
  { declare -f && echo "rm $script" && printf 'node_guard_placeholder %q %q &\n' "$@" && echo wait; } >"$script"
  systemd-run --quiet --collect bash "$script"
}

# Removes a placeholder as soon as another node has taken its VIP. If a machine answers before Keepalived can have done
# that, such as a router with proxy ARP, the answers prove nothing.
node_guard_placeholder() { # VIP INTERFACE/LENGTH
  if [[ $1 == *%* ]] || node_does_neighbour_answer "$@"; then return 0; fi
  while [[ -n $(ip -o addr show dev lo to "$1") ]]; do
    if node_does_neighbour_answer "$@"; then node_remove_temporary_vips_from_lo "$1"; else sleep 0.2; fi
  done
}

# A ping that is bound to the interface asks the network for the address, although this node has it on lo.
node_does_neighbour_answer() { # VIP INTERFACE/LENGTH
  ip neighbour flush to "$1" dev "${2%/*}" &>/dev/null
  ping -c 1 -W 1 -I "${2%/*}" "$1" &>/dev/null
  [[ $(ip neighbour show to "$1" dev "${2%/*}" 2>/dev/null) == *REACHABLE* ]]
}
