# This part finds the ports of the cluster that a firewall closes. It needs no cluster software: for a few seconds,
# systemd-socket-activate listens in place of the daemons. The firewall is never changed.
add_hook preflight check_cluster_ports

check_cluster_ports() {
  local node_output ports machines probes
  if [[ $dry_run == yes ]]; then say "+ test the ports of the cluster between the nodes" && return 0; fi
  ports=$(list_cluster_ports && run_hook more_ports)
  if [[ -z $ports ]]; then return 0; fi
  machines=$(cut -d ' ' -f 1 <<<"$ports" | uniq | xargs)
  query_nodes "$machines" node_listen_on_ports "$ports"
  print_messages_from_nodes
  query_nodes "${reachable_nodes[*]}" node_probe_ports "$node_output"
  probes=$node_output
  query_nodes "$machines" node_report_closed_ports "$probes"
  print_messages_from_nodes
  if [[ $node_output == *' problem '* ]]; then print_firewall_commands "$probes" "$node_output"; fi
}

# Prints `NODE PROTOCOL ADDRESS PORT`. pcsd uses the first address of a node. Each link of Corosync has its own port.
list_cluster_ports() {
  local node address port has_own_links=no
  # A running cluster has proved its ports, and the cluster of an administrator may use other UDP ports.
  if [[ ${cluster[state]} == there && ${facts["$this_node cluster-runs"]:-} == active ]]; then return 0; fi
  if [[ ${cluster[state]} == none ]] || is_cluster_created_by_migration; then has_own_links=yes; fi
  for node in "${reachable_nodes[@]}"; do
    port=5405
    for address in ${links_of[$node]:-$node}; do
      address=${address#addr=}
      if [[ $address != *:* && $address == *[!0-9.]* ]]; then address=$(look_up_node_ip_address "$address"); fi
      if [[ -n $address && $port == 5405 ]]; then echo "$node tcp $address 2224"; fi
      if [[ -n $address && $has_own_links == yes ]]; then echo "$node udp $address $port"; fi
      port=$((port + 1))
    done
  done
}

# Prints `PROTOCOL ADDRESS PORT` for each port of this machine that can be probed. The listeners end when their file is
# removed, or after a minute.
node_listen_on_ports() { # OUTPUT-OF-LIST_CLUSTER_PORTS
  local node protocol address port socket query listener heard=/run/kp2pcm-ports
  # Let the listeners of an interrupted run end.
  if [[ -e $heard ]]; then rm "$heard" && sleep 1; fi
  : >"$heard"
  while read -r node protocol address port; do
    if [[ $node != "$this_node" ]]; then continue; fi
    socket=$address:$port
    if [[ $address == *:* ]]; then socket=[$address]:$port; fi
    query=(--tcp sport ":$port") listener=(sleep 60)
    if [[ $protocol == udp ]]; then query=(--udp src "$socket") listener=(--datagram sh -c 'exec cat <&3'); fi
    if [[ -n $(ss -Hln "${query[@]}") ]]; then
      # A daemon can answer a TCP probe itself. A second listener would take the packets of a running Corosync.
      if [[ $protocol == tcp ]]; then echo "$protocol $address $port"; fi
      continue
    fi
    (
      systemd-socket-activate --listen "$socket" "${listener[@]}" &
      for _ in {1..300}; do if [[ -e $heard ]]; then sleep 0.2; fi; done
      kill "$!"
    ) </dev/null >>"$heard" 2>/dev/null 9>&- &
    for _ in {1..50}; do
      if [[ -n $(ss -Hln "${query[@]}") ]]; then echo "$protocol $address $port" && continue 2; fi
      sleep 0.1
    done
    echo "warn ${protocol^^} port $port is not tested, because nothing can listen on $address here."
  done <<<"$1"
}

# Prints `RECEIVER PROTOCOL ADDRESS PORT SOURCE-ADDRESS open|unknown` for each port. Only the receiver knows whether a
# datagram has arrived.
node_probe_ports() { # LISTENING-PORTS
  local node protocol address port source result
  while read -r node protocol address port; do
    if [[ $protocol != tcp && ($protocol != udp || $node == "$this_node") ]]; then continue; fi
    source=$(ip -o route get "$address" 2>/dev/null | sed -n 's/.* src \([^ ]*\).*/\1/p') || true
    (
      result=unknown
      if [[ $protocol == udp ]]; then
        for _ in 1 2 3; do
          echo "$address $port $this_node" 2>/dev/null >"/dev/udp/$address/$port" || true
          sleep 0.1
        done
      elif node_can_connect "$address" "$port"; then
        result=open
      fi
      echo "$node $protocol $address $port ${source:--} $result"
    ) &
  done <<<"$1"
  wait
}

node_can_connect() { # HOST PORT
  # shellcheck disable=SC2016 # the inner shell expands its arguments
  timeout 5 bash -c ': <"/dev/tcp/$0/$1"' "$1" "$2" 2>/dev/null
}

# Ends the listeners. Prints `closed SENDER ADDRESS` for each probe that has not arrived here, and one problem for all.
node_report_closed_ports() { # PROBES
  local sender node protocol address port result heard closed='' senders=''
  heard=$(cat /run/kp2pcm-ports 2>/dev/null) || true
  # Wait until the listeners have ended, so that a later check does not take one of them for a daemon.
  rm -f /run/kp2pcm-ports && sleep 0.3
  while read -r sender node protocol address port _ result; do
    if [[ $node != "$this_node" || $result == open ]] || grep -qxF "$address $port $sender" <<<"$heard"; then continue; fi
    echo "closed $sender $address"
    closed+="${protocol^^} port $port"$'\n' senders+="$sender"$'\n'
  done <<<"$1"
  if [[ -z $closed ]]; then return 0; fi
  echo "problem $(printf %s "$senders" | sort -u | xargs) cannot reach" \
    "$(printf %s "$closed" | sort -u | paste -sd , | sed 's/,/ and /g') here."
}
