# This part finds the ports of the cluster that a firewall closes between the nodes. It needs no cluster software: for a
# few seconds, systemd-socket-activate listens in place of pcsd and Corosync. The firewall is never changed.
add_hook preflight check_cluster_ports

check_cluster_ports() {
  local node node_output protocols='tcp udp' links=()
  if [[ $dry_run == yes ]]; then say "+ test the ports of the cluster between the nodes" && return 0; fi
  # A running cluster has proved its ports, and the cluster of an administrator may use other UDP ports.
  if [[ ${cluster[state]} == there && ${facts["$this_node cluster-runs"]:-} == active ]]; then return 0; fi
  if [[ ${cluster[state]} != none ]] && ! is_cluster_created_by_migration; then protocols=tcp; fi
  # shellcheck disable=SC2206 # one word for each link
  for node in "${reachable_nodes[@]}"; do links+=("$node" ${links_of[$node]:-}); done
  node_output=$(list_closed_ports on_node "$protocols" "${links[@]}") || die "The ports could not be tested."
  print_messages_from_nodes
}

# Prints `NODE problem|warn TEXT`. pcsd uses the first address of a node. Each link of Corosync has a port of its own.
list_closed_ports() { # COMMAND-THAT-RUNS-A-FUNCTION-ON-A-NODE "tcp [udp]" NODE [addr=ADDRESS...]...
  local entry node addresses address port places probes listening='' members=()
  for entry in "${@:3}"; do
    if [[ $entry == addr=* ]]; then members[-1]+=" ${entry#addr=}"; else members+=("$entry"); fi
  done
  for entry in "${members[@]}"; do
    read -r node addresses <<<"$entry"
    places=() port=5405
    for address in ${addresses:-$node}; do
      if [[ $address != *:* && $address == *[!0-9.]* ]]; then address=$(look_up_node_ip_address "$address"); fi
      if [[ -n $address && $port == 5405 ]]; then places+=("tcp $address 2224"); fi
      if [[ -n $address && $2 == *udp ]]; then places+=("udp $address $port"); fi
      port=$((port + 1))
    done
    listening+=$("$1" "$node" node_listen_on_ports "$node" "${places[@]}")$'\n' || return
  done
  grep '^[^ ]* warn ' <<<"$listening" || true
  probes=$(for node in "${members[@]%% *}"; do "$1" "$node" node_probe_ports "$node" "$listening" & done && wait)
  for node in "${members[@]%% *}"; do "$1" "$node" node_report_closed_ports "$node" "$probes" || return; done
}

# Prints `NODE PROTOCOL ADDRESS PORT` for each port that can be probed. The listeners end when their file is removed, or
# after a minute.
node_listen_on_ports() { # NODE "PROTOCOL ADDRESS PORT"...
  local place protocol address port socket query listener heard=/run/kp2pcm-ports
  # Let the listeners of an interrupted run end.
  if [[ -e $heard ]]; then rm "$heard" && sleep 1; fi
  : >"$heard"
  for place in "${@:2}"; do
    read -r protocol address port <<<"$place"
    socket=$address:$port
    if [[ $address == *:* ]]; then socket=[$address]:$port; fi
    query=(--tcp sport ":$port") listener=(sleep 60)
    if [[ $protocol == udp ]]; then query=(--udp src "$socket") listener=(--datagram sh -c 'exec cat <&3'); fi
    if [[ -n $(ss -Hln "${query[@]}") ]]; then
      # pcsd can answer the probe itself. A second listener would take the packets of a running Corosync.
      if [[ $protocol == tcp ]]; then echo "$1 $place"; fi
      continue
    fi
    (
      systemd-socket-activate --listen "$socket" "${listener[@]}" &
      for _ in {1..300}; do if [[ -e $heard ]]; then sleep 0.2; fi; done
      kill "$!"
    ) </dev/null >>"$heard" 2>/dev/null 9>&- &
    for _ in {1..50}; do
      if [[ -n $(ss -Hln "${query[@]}") ]]; then echo "$1 $place" && continue 2; fi
      sleep 0.1
    done
    echo "$1 warn ${protocol^^} port $port is not tested, because nothing can listen on $address here."
  done
}

# Prints `NODE PROTOCOL ADDRESS PORT SENDER SOURCE-ADDRESS open|unknown` for each port. Only the receiver knows whether
# a datagram has arrived.
node_probe_ports() { # SENDER OUTPUT-OF-NODE_LISTEN_ON_PORTS
  local node protocol address port source result
  while read -r node protocol address port; do
    if [[ $protocol != tcp && ($protocol != udp || $node == "$1") ]]; then continue; fi
    source=$(ip -o route get "$address" 2>/dev/null | sed -n 's/.* src \([^ ]*\).*/\1/p') || true
    (
      result=unknown
      if [[ $protocol == udp ]]; then
        for _ in 1 2 3; do
          echo "$address $port $1" 2>/dev/null >"/dev/udp/$address/$port" || true
          sleep 0.1
        done
      elif node_can_connect "$address" "$port"; then
        result=open
      fi
      echo "$node $protocol $address $port $1 ${source:--} $result"
    ) &
  done <<<"$2"
  wait
}

node_can_connect() { # HOST PORT
  # shellcheck disable=SC2016 # the inner shell expands its arguments
  timeout 5 bash -c ': <"/dev/tcp/$0/$1"' "$1" "$2" 2>/dev/null
}

node_report_closed_ports() { # NODE OUTPUT-OF-NODE_PROBE_PORTS
  local node protocol address port sender result heard closed='' senders='' own='' cluster_addresses
  heard=$(cat /run/kp2pcm-ports 2>/dev/null) || true
  rm -f /run/kp2pcm-ports
  while read -r node protocol address port sender _ result; do
    if [[ $node != "$1" || $result == open ]] || grep -qxF "$address $port $sender" <<<"$heard"; then continue; fi
    closed+="${protocol^^} port $port"$'\n' senders+="$sender"$'\n' own+="$address "
  done <<<"$2"
  if [[ -z $closed ]]; then return 0; fi
  cluster_addresses=$(awk '{ print $3 } $6 != "-" { print $6 }' <<<"$2" | sort -u | xargs)
  echo "$1 problem $(printf %s "$senders" | sort -u | xargs) cannot reach" \
    "$(printf %s "$closed" | sort -u | paste -sd , | sed 's/,/ and /g') here." \
    "$(node_print_firewall_advice "$1" "$own" "$cluster_addresses")"
}

# Prints how to open the ports. The text ends with the commands, so that they are easy to copy.
node_print_firewall_advice() { # NODE "OWN-ADDRESS..." "ADDRESS-OF-ANY-NODE..."
  local address interface zone rule rules file advice='' commands=()
  if firewall-cmd --state &>/dev/null; then
    for address in $2; do
      interface=$(ip -o addr show to "$address" | awk '{ print $2; exit }')
      zone=$(firewall-cmd --get-zone-of-interface="$interface" 2>/dev/null) || zone=$(firewall-cmd --get-default-zone)
      # A reload would drop the rules that are not permanent, and the one for VRRP may be among them.
      commands+=("firewall-cmd "{,'--permanent '}"--zone=$zone --add-service=high-availability")
    done
  elif [[ $(LC_ALL=C ufw status 2>/dev/null) == 'Status: active'* ]]; then
    for address in $3; do
      commands+=("ufw prepend allow from $address to any port "{'2224 proto tcp','5404:5412 proto udp'})
    done
  else
    mapfile -t rules < <(node_list_nftables_rules "$3")
    for rule in "${rules[@]}"; do commands+=("nft '$rule'"); done
    advice='Also add these rules to what loads the firewall at boot, or a reboot splits the cluster. '
    # A rule for a chain that the file lacks would keep the whole firewall from loading at boot. So try it first.
    file=$(systemctl show --property=ExecStart nftables.service | grep -om 1 '/etc/[a-z/]*nftables\.conf') || true
    if ((${#rules[@]} > 0)) && [[ -n $file ]] && systemctl is-enabled --quiet nftables.service &&
      printf '%s\n' 'flush ruleset' "include \"$file\"" '' "${rules[@]}" | nft --check -f - &>/dev/null; then
      advice='' commands=("printf '\\n%s\\n' ${rules[*]@Q} | tee -a $file | nft -f -")
    fi
  fi
  if ((${#commands[@]} > 0)); then
    printf '%s' "${advice}The commands need root. Run on $1: "
    printf '%s\n' "${commands[@]}" | awk '!seen[$0]++ { printf "%s%s", (NR > 1 ? "; " : ""), $0 }'
  else
    echo "Neither firewalld, ufw nor nftables seems to be the cause. Open TCP port 2224 and UDP ports 5404 to 5412" \
      "between $3 in iptables, or in the firewall of the network."
  fi
}

# Prints rules for each chain that can drop the packets, because an accept in one table does not overrule another table.
# The chains INPUT and OUTPUT belong to iptables, which cannot read them any more after such a change.
node_list_nftables_rules() { # "ADDRESS..."
  { nft list ruleset 2>/dev/null || true; } | awk -v all="$1" '
    BEGIN {
      for (i = split(all, list, " "); i > 0; i--) {
        ip = list[i] ~ /:/ ? "ip6" : "ip"
        others = ip in set ? ", " set[ip] : ""
        set[ip] = list[i] others
      }
    }
    $1 == "table" { family = $2; table = $3 }
    $1 == "chain" { chain = $2; side = "" }
    /type filter hook (in|out)put / && table !~ /^(keepalived|kp2pcm)/ && chain !~ /^(IN|OUT)PUT$/ {
      side = /hook input/ ? "saddr" : "daddr"
    }
    side && /[ \t](drop|reject|jump|goto)( |;|$)/ {
      for (ip in set) if (family == "inet" || family == ip) {
        rule = "insert rule " family " " table " " chain " " ip " " side " { " set[ip] " }"
        print rule " tcp dport 2224 accept\n" rule " udp dport 5404-5412 accept"
      }
      side = ""
    }'
}
