# This part compares the networks of Corosync with those of VRRP.

# Prints these lines, which only depend on the subnets, and not on the kinds of the interfaces:
#   lease NODE ADDRESS INTERFACE   This address of Corosync has a limited lifetime.
#   apart NODE ADDRESS INTERFACE   Corosync has no address of this node in a subnet of a VRRP interface.
#   link NODE ADDRESS              All nodes have an address of their own in such a subnet. IPv4 is preferred.
compare_corosync_with_vrrp() { # "NODE LINE-OF-IP-ADDR"-LINES "COROSYNC-ADDRESS..." "VIP..."
  local node
  {
    for node in "${nodes[@]}"; do print_assumed_settings "$node" | sed "s/^/$node /"; done
    sort -sk 4,4 <<<"$1"
  } | awk -v node_list="${nodes[*]}" -v corosync="$2" -v vips="$3" '
    # The empty part of an IPv6 address is padded with spaces, which count as zeros.
    function to_bits(address, part, count, at, hex, digit, bits) {
      count = split(tolower(address), part, /[.:]/)
      for (at = 1; at <= count; at++)
        if (address !~ /:/) hex = hex sprintf("%02x", part[at])
        else hex = hex sprintf("%" (part[at] == "" && at < count ? 36 - 4 * count : 4) "s", part[at])
      for (at = 1; at <= length(hex); at++) {
        digit = index("123456789abcdef", substr(hex, at, 1))
        bits = bits int(digit / 8) int(digit / 4) % 2 int(digit / 2) % 2 digit % 2
      }
      return bits
    }
    BEGIN {
      for (at = split(corosync, list); at; at--) of_corosync[to_bits(list[at])]
      for (at = split(vips, list); at; at--) of_keepalived[to_bits(list[at])]
    }
    $2 == "vrrp_instance" && $(NF - 1) == "interface" { has_vrrp[$1, $NF]; knows_vrrp = 1 }
    $2 == "static_ipaddress" { split($4, list, "/"); of_keepalived[to_bits(list[1])] }
    $4 ~ /^inet6?$/ && !/ scope (link|host)/ {
      split($5, list, "/"); bits = to_bits(list[1]); subnet = $4 (list[2] ? substr(bits, 1, list[2]) : bits)
      if (bits in of_corosync) { used[$1, subnet]; place[$1] = $1 " " list[1] " " $3 }
      if (bits in of_corosync && / dynamic /) print "lease", place[$1]
      if (!(bits in of_corosync) && (bits in of_keepalived || / (temporary|deprecated) /)) next
      if (($1, $3) in has_vrrp) subnets[++subnet_count] = subnet
      if (!(($1, subnet) in own)) { own[$1, subnet] = list[1]; owners[subnet]++ }
    }
    END {
      count = split(node_list, list)
      for (number = subnet_count; number; number--) {
        if (owners[subnets[number]] == count) shared = subnets[number]
        for (at = 1; at <= count; at++) if ((list[at], subnets[number]) in used) delete place[list[at]]
      }
      for (at = 1; at <= count; at++) if (knows_vrrp && list[at] in place) print "apart", place[list[at]]
      for (at = 1; at <= count; at++) if (shared) print "link", list[at], own[list[at], shared]
    }'
}

list_compared_addresses() { # lease|apart COMPARISON. Fails if there are none.
  awk -v kind="$1" '$1 == kind { printf "%s%s on %s of %s", (count++ ? ", " : ""), $3, $4, $2 }
    END { exit !count }' <<<"$2"
}

describe_leased_addresses() { # COMPARISON. Fails if there are none.
  local found
  found=$(list_compared_addresses lease "$1") || return
  echo "Corosync uses a DHCP lease or another dynamic address: $found. A node leaves the cluster if its address" \
    "changes. Make the address static, or reserve it on the DHCP server."
}

describe_other_network() { # COMPARISON. Fails if Corosync uses a network of VRRP.
  local found
  found=$(list_compared_addresses apart "$1") || return
  echo "Corosync depends on another network than VRRP: $found. A failure of that network would cause a split brain" \
    "or stop the VIPs."
  if [[ $1 == *$'\nlink '* ]]; then return 0; fi
  echo "The nodes have no addresses in a common subnet of a VRRP interface. Add them, and run this script again."
}

print_addresses_for_yaml() { # COMPARISON "NODE-NAME-IN-THE-TRANSLATION..."
  awk -v name_list="$2" 'BEGIN { split(name_list, name) } $1 == "link" {
    if (!count++) print "To use the network of VRRP, add these lines to kp2pcm.yaml, and translate again:\nnodes:"
    print "  " name[count] ": { addresses: [\"" $3 "\"] }" }' <<<"$1"
}
