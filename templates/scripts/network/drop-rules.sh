# Prints the addresses to which the loaded nftables and iptables rules drop every packet, as Keepalived's rules for
# no_accept and strict mode do. A rule does not count if an earlier rule of its chain may let some packets through.
node_list_dropped_addresses() {
  local kind name
  { nft list ruleset 2>/dev/null || true; } | awk '
    { gsub(/[{},"]|counter packets [0-9]+ bytes [0-9]+| comment .*/, " ") }
    $1 == "table" { split("", members) }
    $1 == "set" || $1 == "chain" { set = $1 == "set" ? $2 : ""; counts = $2 == "in_link_local"; next }
    set != "" { for (at = 1; at <= NF; at++) members["@" set] = members["@" set] $at "\n"; next }
    / hook input / { counts = 1; next }
    counts && /^[ \t]*ip6? daddr (\. iif(name)? )?[^ ]+ +drop *$/ {
      print ($(NF - 1) in members) ? members[$(NF - 1)] : $(NF - 1)
    }
    / (accept|jump|goto|return|vmap|queue)( |$)|^[ \t]*(accept|jump|goto)/ && !/icmpv6 type|goto in_link_local/ { counts = 0 }'
  for name in iptables ip6tables iptables-legacy ip6tables-legacy; do "$name-save" 2>/dev/null || true; done | awk '
    /^\*/ { split("", counts); counts["INPUT"] = $1 == "*filter" }
    $1 != "-A" || !counts[$2] || /icmpv6-type/ { next }
    /^-A [^ ]+ -d [^ ]+\/(32|128) (-i [^ ]+ )?-j DROP$/ { sub("/.*", "", $4); print "address", $4 }
    /^-A [^ ]+ (-d fe80::\/10 )?-m set --match-set [^ ]+ dst(,src)? -j DROP$/ { print "set", $(NF - 3) }
    NF == 4 { counts[$4] = 1 }
    !/-j (DROP|REJECT|LOG)/ { counts[$2] = 0 }' | while read -r kind name; do
    if [[ $kind == address ]]; then
      echo "$name"
    else
      { ipset save "$name" 2>/dev/null || true; } | awk '$1 == "add" { sub(",.*", "", $3); print $3 }'
    fi
  done
}
