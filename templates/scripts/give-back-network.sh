# What agents of kp2pcm have set up on the nodes and Keepalived has itself again after a rollback.
hooks[before_return]+=' forget_agents'
hooks[after_return]+=' accept_packets'

forget_agents() {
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
      ocf:heartbeat:Route) mark_route "$id" ;;
    esac
  done
  run on_each "${reachable_nodes[*]}" node_forget_states "${fifos[@]}"
  mapfile -t words < <(printf %s "$interfaces" | sort -u)
  if ((${#words[@]} > 0)); then run on_each "${reachable_nodes[*]}" node_forget_vmacs "${words[@]}"; fi
}

# The agents forget the state that the node is in, and what reads the FIFOs ends. Keepalived, which comes next, starts
# from the beginning and has its own readers.
node_forget_states() { # FIFO-RESOURCE...
  local id agent=/usr/lib/ocf/resource.d/kp2pcm/fifo
  for id in "$@"; do
    if [[ -x $agent ]]; then OCF_RESOURCE_INSTANCE=$id "$agent" stop; fi
  done
  rm -rf /run/resource-agents/kp2pcm-notify
}

# Keepalived continues with an interface that it finds. Without the agent's mark a later migration takes it for
# Keepalived's again.
node_forget_vmacs() { # INTERFACE...
  local interface
  for interface in "$@"; do
    if ip link show dev "$interface" >/dev/null 2>&1; then ip link set dev "$interface" alias ''; fi
  done
}

# Keepalived has rules of its own for no_accept and strict mode now.
accept_packets() {
  local id
  for id in "${planned_ids[@]}"; do
    if [[ ${plan["agent $id"]:-} == ocf:kp2pcm:no-accept ]]; then
      run on_each "${reachable_nodes[*]}" node_accept_again "$id"
    fi
  done
}

node_accept_again() { # RESOURCE
  local agent=/usr/lib/ocf/resource.d/kp2pcm/no-accept
  if [[ -x $agent ]]; then OCF_RESOURCE_INSTANCE=$1 "$agent" stop; fi
}
