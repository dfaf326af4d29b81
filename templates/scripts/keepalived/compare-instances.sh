# Compares the VRRP instances of the nodes with the plan and with each other. The input has the lines of
# node_describe_vrrp_instances and of list_wanted_vips, each after the name of its node. The output has these lines:
#   takes RESOURCE   Every node that can hold this VIP has it in keepalived.conf.
#   lacks TEXT       A VIP would be down, or would not answer.
#   split TEXT       Two nodes would ignore each other's adverts.
#   doubt TEXT       A file has changed, and cannot be compared.
compare_vrrp_instances() {
  awk "$(print_instance_reader && print_instance_comparison)"'
    END {
      for (at = 1; at <= wants; at++) check_vip(want[at])
      for (at = 1; at <= wants; at++) if (split(want[at], word, " ") && !missed[word[3]]++) print "takes", word[3]
      for (at = 1; at <= count; at++) {
        node = nodes[at]
        if (node in lacked) print "lacks keepalived.conf on " node " lacks" lacked[node]
        if (node in dropped) print "lacks keepalived.conf on " node " has vrrp_strict, strict_mode or no_accept, and drops all packets to" dropped[node]
        if (!((node, "unchanged") in has)) changed = 1
        if ((node, "unreadable") in has) unreadable = unreadable " " node
        for (number = 1; (node, number, "name") in set; number++)
          for (other = 1; other <= count; other++) if (other != at) compare(node, number, nodes[other], find_partner(node, number, nodes[other]))
      }
      if (changed && unreadable != "") print "doubt keepalived.conf on" unreadable " is missing, or has a line that this script cannot resolve"
    }'
}

print_instance_reader() {
  cat <<'END'
    # An IPv6 address has several spellings. This one has eight groups without leading zeros.
    function spell(address, groups, total, at, text) {
      if (address !~ /:/) return address
      sub(/^::/, "0::", address); sub(/::$/, "::0", address); total = split(tolower(address), groups, ":")
      for (at = 1; at <= total; at++) {
        if (groups[at] == "") { text = text substr(":0:0:0:0:0:0:0", 1, 2 * (9 - total)); continue }
        sub(/^0+/, "", groups[at]); text = text ":" (groups[at] == "" ? 0 : groups[at])
      }
      return substr(text, 2)
    }
    NF < 2 { next }
    !($1 in known) { known[$1]; nodes[++count] = $1 }
    NF == 2 { has[$1, $2] }
    $2 == "wants" { want[++wants] = $0 }
    $2 == "own" { owner[spell($3)] = owner[spell($3)] " " $1 " " }
    $2 == "network" { networks[$1, $4] = networks[$1, $4] " " $3; interface_on[$1, $3] = $4 }
    $2 == "mentions" { instances_of[$1, spell($3)] = "" }
    $2 == "set" { set[$1, $3, $4] = $4 == "name" ? substr($0, index($0, " name ") + 6) : $4 ~ /^(source|mcast)/ ? spell($5) : $5 }
    $2 == "peer" { peers[$1, $3] = peers[$1, $3] " " spell($4) " " }
    $2 == "advertises" { advertised[$1, $3, spell($4)]; advertised_count[$1, $3]++ }
    $2 == "vip" {
      vips[$1, $3] = vips[$1, $3] " " spell($4); instances_of[$1, spell($4)] = instances_of[$1, spell($4)] " " $3
      devices[$1, spell($4)] = devices[$1, spell($4)] " " $5
    }
    function get(node, number, key) { return (node, number, key) in set ? set[node, number, key] : "" }
    # True if DEVICE of NODE is on none of the networks of the other interface, but another interface of NODE is.
    function is_elsewhere(node, device, other, other_device, list, at, found) {
      if (!((node, device) in networks) || !((other, other_device) in networks)) return 0
      for (at = split(networks[other, other_device], list, " "); at > 0; at--) {
        if (index(networks[node, device] " ", " " list[at] " ")) return 0
        if ((node, list[at]) in interface_on) found = 1
      }
      return found
    }
    function check_vip(line, word, node, address, list, at) {
      split(line, word, " "); node = word[1]; address = spell(word[4])
      if (!((node, address) in instances_of)) {
        missed[word[3]] = 1
        if (word[6] != "former" && !told[node, address]++) lacked[node] = lacked[node] " " word[4]
        return
      }
      if (word[6] == "answers" && split(instances_of[node, address], list, " ") == 1 && get(node, list[1], "drops") && !told[node, address]++)
        dropped[node] = dropped[node] " " word[4]
      if (split(devices[node, address], list, " ") == 1 && is_elsewhere(node, list[1], node, word[5]))
        print "lacks keepalived.conf on " node " has " word[4] " on " list[1] " instead of " word[5]
    }
END
}

print_instance_comparison() {
  cat <<'END'
    # Names may differ between the nodes. The partner of an instance is the one that shares most VIPs with it.
    function find_partner(node, number, other, list, at, numbers, each, score, best) {
      for (at = split(vips[node, number], list, " "); at > 0; at--)
        if ((other, list[at]) in instances_of)
          for (each = split(instances_of[other, list[at]], numbers, " "); each > 0; each--) score[numbers[each]] += 4
      for (each = 1; vips[node, number] == "" && (other, each, "name") in set; each++)
        if (vips[other, each] == "" && get(other, each, "name") == get(node, number, "name")) score[each] = 4
      for (each in score) {
        score[each] += 2 * (get(other, each, "virtual_router_id") == get(node, number, "virtual_router_id"))
        score[each] += get(other, each, "interface") == get(node, number, "interface")
      }
      for (each in score) if (!best || score[each] > score[best] || score[each] == score[best] && each + 0 < best + 0) best = each
      return best
    }
    # An instance with a source address receives unicast adverts only there.
    function check_addresses(node, number, other, partner, source, list, at, found) {
      source = get(node, number, "source")
      if (source != "" && !index(owner[source], " " node " ") && (get(node, number, "transport") == "unicast" || owner[source] != ""))
        if (!told[node, number]++) print "split keepalived.conf on " node " has a source address in " get(node, number, "name") " that this node lacks"
      if (get(node, number, "transport") != "unicast") return
      source = get(other, partner, "source")
      for (at = split(peers[node, number], list, " "); at > 0; at--)
        if (source != "" ? list[at] == source : index(owner[list[at]], " " other " ")) found = 1
      if (!found) print "split keepalived.conf on " node " lacks the address of " other " in unicast_peer of " get(node, number, "name")
    }
    function compare(node, number, other, partner, name, keys, at, one, two, list, shared) {
      if (!partner || (other, partner, node, number) in compared) return
      compared[node, number, other, partner]
      name = get(node, number, "name")
      for (at = split("mcast_dst_ip transport advert_int auth_pass auth_type version virtual_router_id", keys, " "); at > 0; at--) {
        one = get(node, number, keys[at]); two = get(other, partner, keys[at])
        if (one == "" || two == "" || one "" == two "") continue
        if (keys[at] == "auth_pass") print "split keepalived.conf has another auth_pass for " name " on " node " than on " other
        else print "split keepalived.conf has " keys[at] " " one " for " name " on " node ", but " two " on " other
      }
      for (at = split(vips[node, number], list, " "); at > 0; at--)
        shared += (node, number, list[at]) in advertised && (other, partner, list[at]) in advertised
      if ((shared != advertised_count[node, number] || shared != advertised_count[other, partner]) && !((node, "tolerant") in has && (other, "tolerant") in has))
        print "split keepalived.conf has other VIPs in " name " on " node " than on " other
      one = get(node, number, "interface"); two = get(other, partner, "interface")
      if (is_elsewhere(node, one, other, two) || is_elsewhere(other, two, node, one))
        print "split keepalived.conf has " name " on " one " of " node ", but on " two " of " other ", which is another network"
      if (get(node, number, "transport") != get(other, partner, "transport")) return
      check_addresses(node, number, other, partner); check_addresses(other, partner, node, number)
    }
END
}
