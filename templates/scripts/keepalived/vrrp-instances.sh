# Describes what this node's Keepalived would do at its next start. compare_vrrp_instances reads these lines:
#   set INSTANCE KEY VALUE           A setting as Keepalived uses it, with its defaults. INSTANCE is a number.
#   vip INSTANCE ADDRESS INTERFACE   A VIP. "advertises INSTANCE ADDRESS" follows unless it is excluded from adverts.
#   peer INSTANCE ADDRESS            An entry of unicast_peer.
#   own ADDRESS                      An address that the node has now.
#   network PREFIX INTERFACE         A network to which the node is connected.
#   mounts                           A notify script mounts something.
#   tolerant                         This Keepalived accepts adverts with other VIPs than its own, as since 2.3.3.
#   unchanged                        The files *.conf in /etc/keepalived mean the same as in the backup.
#   unreadable                       The file is missing or cannot be resolved. Lines "mentions ADDRESS" replace the instances.
# A password is replaced by the beginning of its checksum with SALT. That is enough to compare the nodes.
node_describe_vrrp_instances() { # UNIT BACKUP-DIRECTORY SALT VIP...
  local lines line release
  ip -o addr show | awk '{ sub(/\/.*/, "", $4); print "own", $4 }'
  ip -o route show proto kernel scope link | awk '{ print "network", $1, $3 }'
  release=$({ keepalived --version 2>&1 || true; } | sed -nE '1s/^Keepalived v([0-9.]+).*/\1/p')
  if printf '%s\n' 2.3.3 "$release" | sort -CV; then echo tolerant; fi
  if lines=$(node_sum_up_configuration "$2/$this_node") && [[ $lines == "$(node_sum_up_configuration /)" ]]; then echo unchanged; fi
  if ! lines=$(node_list_keepalived_lines "$1"); then
    echo unreadable
    # The backup has the output of `ip addr` from before the migration, and so the VIPs that a variable has made.
    grep -RhowsiF -f <(printf '%s\n' "${@:4}") /etc/keepalived "$2"/*/addresses | sort -u | sed 's/^/mentions /' || true
    return 0
  fi
  if printf '%s\n' "$lines" | node_print_notify_code | grep -E '^[^#]*\bmount\b' >/dev/null; then echo mounts; fi
  printf '%s\n' "$lines" | node_read_vrrp_instances | while IFS= read -r line; do
    if [[ $line =~ ^(set\ [0-9]+\ auth_pass\ )(.+) ]]; then
      line=${BASH_REMATCH[1]}$(printf %s "$3${BASH_REMATCH[2]}" | sha256sum | cut -c -8)
    fi
    # While an interrupted rollback hides the configuration behind a copy, advert_int is not the real one.
    if [[ $line != 'set '*' advert_int '* || ! -e /run/kp2pcm-quiet-start/files ]]; then printf '%s\n' "$line"; fi
  done
}

# Prints a checksum of the files *.conf without their comments and priorities.
node_sum_up_configuration() { # ROOT-DIRECTORY
  cd "$1/etc/keepalived" 2>/dev/null &&
    find -L . -name '*.conf' -type f -print0 | sort -z | xargs -0r sed -E '/^\s*([#!]|priority\s[^{}]*$|$)/d' | sha256sum
}

# Reads the output of node_list_keepalived_lines. Prints the notify commands, and the scripts that they run.
node_print_notify_code() {
  local word words
  awk -F '\t' '$NF ~ /^notify(_master)? / { gsub(/[\047;]/, " "); print $NF }' | sort -u | while read -ra words; do
    printf '%s\n' "${words[*]}"
    for word in "${words[@]}"; do
      if [[ $word == /* && -f $word ]]; then grep -Is '' "$word" || true; fi
    done
  done
}

# Reads the output of node_list_keepalived_lines. Keepalived uses eight bytes of a password, and none with VRRP version
# 3 or in strict mode. With version 3, a BACKUP adopts the advert_int of the MASTER.
node_read_vrrp_instances() {
  LC_ALL=C awk -F '\t' '
    function get(key, global, otherwise) { return (at, key) in set ? set[at, key] : global in globals ? globals[global] : otherwise }
    function show(key, value) { if (value != "") print "set", at, key, value }
    { words = split($NF, word, " "); value = words > 1 ? word[2] : "on" }
    NF == 2 && word[1] == "vrrp_instance" { set[++count, "name"] = substr($2, 15) }
    NF == 3 && $2 == "global_defs" { globals[word[1]] = value }
    NF < 3 || $2 !~ /^vrrp_instance / { next }
    NF == 3 { set[count, word[1]] = value }
    NF == 3 && word[1] ~ /^(no_)?accept$/ { set[count, "mode"] = word[1] }
    NF == 3 && word[1] ~ /^(uni|m)cast_src_ip$/ { set[count, "source"] = value }
    NF == 4 && $3 == "authentication" { set[count, "auth " word[1]] = substr($4, length(word[1]) + 2, 8) }
    NF == 4 && $3 == "unicast_peer" { set[count, "transport"] = "unicast"; print "peer", count, word[1] }
    NF == 4 && $3 ~ /^virtual_ipaddress(_excluded)?$/ {
      sub(/\/.*/, "", word[1]); vips[++total] = word[1]; instance[total] = count
      for (at = 2; at < words; at++) if (word[at] == "dev") device[total] = word[at + 1]
      if ($3 ~ /excluded/) next
      print "advertises", count, word[1]
      if (!((count, "family") in set)) set[count, "family"] = word[1] ~ /:/ ? 6 : 4
    }
    END {
      for (at = 1; at <= count; at++) {
        family = get("family", "", 4); version = family == 6 ? 3 : get("version", "vrrp_version", 2)
        strict = get("strict_mode", "vrrp_strict", "off") !~ /^(off|no|false)$/
        type = version == 2 && !strict && get("auth auth_pass") != "" ? get("auth auth_type") : ""
        show("name", get("name")); show("interface", get("interface")); show("source", get("source"))
        show("virtual_router_id", get("virtual_router_id") + 0); show("version", version)
        show("auth_type", type ~ /^(PASS|AH)$/ ? type : "none"); show("transport", get("transport", "", "multicast"))
        if (type ~ /^(PASS|AH)$/) show("auth_pass", get("auth auth_pass"))
        if (version == 2) show("advert_int", get("advert_int", "", 1) + 0 < 1 ? 1 : int(get("advert_int", "", 1) + 0.5))
        if (get("transport") == "") show("mcast_dst_ip", get("mcast_dst_ip", "vrrp_mcast_group" family, family == 6 ? "ff02::12" : "224.0.0.18"))
        if (get("priority") != 255 && (get("mode") == "no_accept" || strict && (get("mode") != "accept" || version == 2))) show("drops", "yes")
      }
      for (vip = 1; vip <= total; vip++) {
        at = instance[vip]
        print "vip", at, vips[vip], vip in device ? device[vip] : get("interface", "", "-")
      }
    }'
}
