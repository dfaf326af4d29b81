# This part prints the commands that open the ports which the part `ports` has found closed. They admit only the nodes.

# Under `kp2pcm run`, all machines get one joint command, because the first ssh would read any further pasted lines.
print_firewall_commands() { # PROBES CLOSED-PORTS
  local node own sources targets ports text login joined=''
  # A node may send from another address than the one on which it listens.
  sources=$(awk -v node_list=" ${nodes[*]} " 'index(node_list, " " $2 " ") { print $4 } $6 != "-" { print $6 }' <<<"$1" |
    sort -u | xargs)
  # The cause can be on the receiver of a lost probe, or on its sender.
  for node in $(awk '$2 == "closed" { print $1; print $3 }' <<<"$2" | sort -u | xargs); do
    own=$(awk -v node="$node" '$1 == node && $2 == "closed" { print $4 }' <<<"$2") targets='' ports='tcp/2224 tcp/5403'
    if is_reachable "$node"; then ports='tcp/2224 udp/5404-5412'; fi
    if [[ $2 == *" closed $node "* ]]; then targets=$(cut -d ' ' -f 4 <<<"$1" | sort -u | xargs); fi
    text=$(on_node "$node" node_list_firewall_commands "$own" "${own:+$sources}" "$ports" "$targets") || text=''
    if [[ $text == unsaved$'\n'* ]]; then
      alert "$node: Also add the new rules to what loads the firewall at boot, or a reboot splits the cluster."
    fi
    text=${text#unsaved$'\n'} && text=${text//$'\n'/' && '}
    if [[ -z $text && -n $own ]]; then
      alert "$node: Neither firewalld, ufw nor nftables seems to be the cause. Open the ports $ports for $sources in" \
        "iptables, or in the firewall of the network."
    elif [[ -n $text && -z ${KP_RUN:-} ]]; then
      alert "These commands need root. Run on $node: $text"
    elif [[ -n $text ]]; then
      # Each line of KP_LOGINS has the name of a machine, and the words that run a command there as root.
      login=$(awk -v node="$node" '$1 == node { sub(/^[^ ]* /, ""); print; exit }' <<<"${KP_LOGINS:-}")
      joined+=${joined:+$' &&\n'}"${login:-ssh -o RemoteCommand=none -t $node sudo} $(double_quote "sh -c $(double_quote "$text")")"
    fi
  done
  if [[ -n $joined ]]; then alert "To open the ports for the nodes only, run this on your workstation:"$'\n'"$joined"; fi
}

# The commands have single quotes, which quote_words would make hard to read.
double_quote() { sed 's/[\\"$`]/\\&/g; s/.*/"&"/' <<<"$1"; } # LINE

# Prints one command in each line. A first line `unsaved` means that the rules will not survive a reboot.
node_list_firewall_commands() { # "CLOSED-OWN-ADDRESS..." "SOURCE..." "PROTOCOL/PORTS..." "TARGET..."
  local address family port zone file rules=()
  if firewall-cmd --state &>/dev/null; then
    for address in $2; do
      if [[ $address == *:* ]]; then family=ipv6; else family=ipv4; fi
      rules+=("--add-rich-rule='rule family=$family source address=$address service name=high-availability accept'")
    done
    # firewalld prefers the zone of the source to that of the interface. A source can be a subnet, an ipset or a MAC
    # address. So each zone with sources gets the rules, which have no effect where the nodes do not belong.
    for address in $1; do
      firewall-cmd --get-zone-of-interface="$(ip -o addr show to "$address" | awk '{ print $2; exit }')" 2>/dev/null ||
        firewall-cmd --get-default-zone
      firewall-cmd --get-active-zones | awk '/^[^ ]/ { zone = $1 } $1 == "sources:" && zone != "trusted" { print zone }'
    done | sed '/^no zone$/d' | sort -u | while read -r zone; do
      # A reload would drop the rules that are not permanent, and the one for VRRP may be among them.
      printf '%s\n' "firewall-cmd "{,'--permanent '}"--zone=$zone ${rules[*]}"
    done
  elif [[ $(ufw status 2>/dev/null) == 'Status: active'* ]]; then
    for address in $2; do
      for port in ${3//-/:}; do echo "ufw prepend allow from $address to any port ${port#*/} proto ${port%/*}"; done
    done
  else
    mapfile -t rules < <(node_list_nftables_rules input saddr "$2" "$3" &&
      node_list_nftables_rules output daddr "$4" 'tcp/2224 tcp/5403 udp/5404-5412')
    if ((${#rules[@]} == 0)); then return 0; fi
    # A rule for a chain that the file lacks would keep the whole firewall from loading at boot. So try it first.
    file=$(systemctl show --property=ExecStart nftables.service | grep -om 1 '/etc/[a-z/]*nftables\.conf') || true
    if [[ -n $file ]] && systemctl is-enabled --quiet nftables.service &&
      printf '%s\n' 'flush ruleset' "include \"$file\"" '' "${rules[@]}" | nft --check -f - &>/dev/null; then
      echo "(echo$(printf '; echo %s' "${rules[@]@Q}")) | tee -a $file | nft -f -"
    else
      echo unsaved && printf 'nft %s\n' "${rules[@]@Q}"
    fi
  fi
}

# Prints rules for each chain that can drop the packets, because an accept in one table does not overrule another table.
# iptables could not read its own chains after such a change. RHEL's main.nft has a chain INPUT too, in the family inet.
node_list_nftables_rules() { # input|output saddr|daddr "ADDRESS..." "PROTOCOL/PORTS..."
  { nft list ruleset 2>/dev/null || true; } | awk -v hook="$1" -v side="$2" -v all="$3" -v ports="$4" '
    BEGIN {
      for (i = split(all, list, " "); i > 0; i--) {
        ip = list[i] ~ /:/ ? "ip6" : "ip"
        others = ip in set ? ", " set[ip] : ""
        set[ip] = list[i] others
      }
      count = split(ports, port, "[ /]")
    }
    $1 == "table" { family = $2; table = $3 }
    $1 == "chain" { chain = $2; filters = 0 }
    $0 ~ "type filter hook " hook " " && table !~ /^(keepalived|kp2pcm)/ {
      filters = (family " " table " " chain) !~ /^ip6? (filter|mangle|raw|security) (IN|OUT)PUT$/
    }
    filters && /[ \t](drop|reject|jump|goto)( |;|$)/ {
      for (ip in set) if (family == "inet" || family == ip) for (i = 1; i < count; i += 2)
        print "insert rule", family, table, chain, ip, side, "{", set[ip], "}", port[i], "dport", port[i + 1], "accept"
      filters = 0
    }'
}
