# A rollback starts Keepalived on the active nodes with a changed copy of its configuration. Keepalived reloads the real
# one once it holds the VIPs. The copy prevents two outages:
# - Keepalived would run notify_backup, and notify_master only seconds later, so services would be down in between.
# - The node that starts first would take the VIPs of a node whose Keepalived starts late.
# It also skips vrrp_startup_delay, during which failover would be impossible.
add_hook displaced_group find_displaced_group

# held_before[NODE] lists the VIPs that the node held when the rollback turned its notify scripts off.
declare -A held_before=()

list_vips_on_node() { # NODE [with-placeholders]
  local resource holder
  for resource in "${resources[@]}"; do
    holder=${holders[$resource]:-${2:+${placeholders[$resource]:-}}}
    if [[ -n ${plan["group $resource"]:-} && $holder == "$1" ]]; then printf '%s ' "$resource"; fi
  done
}

# Prints a group that is not on its preferred node. A group that follows a primary prefers none.
find_displaced_group() {
  local group vip node
  for group in "${moving_groups[@]}"; do
    vip=${plan["members $group"]%% *}
    node=${holders[$vip]:-${placeholders[$vip]:-}}
    if [[ -z $node || -n ${plan["follows $group"]:-} ]]; then continue; fi
    if [[ $node != "$(find_preferred_node "$group")" ]]; then echo "$group" && return 0; fi
  done
}

list_addresses_held_elsewhere() { # NODE
  local resource holder
  for resource in "${resources[@]}"; do
    holder=${holders[$resource]:-${placeholders[$resource]:-$1}}
    if [[ " $holder " != *" $1 "* ]]; then printf '%s ' "${plan["key $resource $1"]:-}"; fi
  done
}

suppress_notify_scripts_at_start() {
  local node held
  for node in "${reachable_nodes[@]}"; do
    held=$(list_vips_on_node "$node" with-placeholders) # An interrupted rollback may have moved the VIPs to lo.
    if [[ -z $held ]] || runs_keepalived "$node"; then continue; fi
    held_before[$node]=$held
    run on_node "$node" node_disable_notify_scripts "$KEEPALIVED_UNIT" "$TAKEOVER" "$(list_addresses_held_elsewhere "$node")" ||
      warn "Keepalived runs any notify scripts when it starts on $node, and may take the VIPs of a slower node." \
        "Services may be down for a few seconds."
  done
}

# True if the node has gained or lost a VIP since the rollback turned its notify scripts off.
has_node_gained_or_lost_vip() { # NODE
  local resource now
  now=$(list_vips_on_node "$1")
  for resource in ${held_before[$1]} $now; do
    if [[ " ${held_before[$1]}" == *" $resource "* && " $now" == *" $resource "* ]]; then continue; fi
    # Ignore a VIP that is down everywhere and missing from keepalived.conf, because Keepalived does not manage it.
    if [[ -n ${holders[$resource]:-} ]] || is_vip_in_keepalived_config "$resource"; then return 0; fi
  done
  return 1
}

# Turns Keepalived's notify scripts back on, on all reachable nodes. This also cleans up after an interrupted rollback.
restore_notify_scripts() {
  local node
  if [[ $dry_run == no ]]; then collect_node_facts; fi
  for node in "${reachable_nodes[@]}"; do
    # If the node gained or lost a VIP while its notify scripts were off, restart Keepalived so that they run now.
    if [[ -v held_before[$node] ]] && has_node_gained_or_lost_vip "$node"; then
      run on_node "$node" node_restore_notify_scripts "$KEEPALIVED_UNIT" restart
    fi
  done
  # The reloads run in parallel, because a failback can follow the first one, and needs the scripts of both nodes.
  run on_nodes "${reachable_nodes[*]}" node_restore_notify_scripts "$KEEPALIVED_UNIT" reload
}

# Gives the instances of these VIPs a long advert_int, with which a BACKUP waits two minutes for a MASTER. Otherwise a
# Keepalived that starts 0.2 s before that of the active node would take the VIPs, but not start their services.
node_slow_down_instances() { # "VIP..." <CONFIGURATION
  awk -v vips=" $1 " '
    function flush() { printf "%s", found ? slowed : original; original = slowed = found = "" }
    /^[^#!]*vrrp_instance/ { flush() }
    { original = original $0 "\n" }
    /^[^#!]*virtual_ipaddress/ { in_list = 1 }
    in_list { line = tolower($0); sub(/^[^#!]*[{]/, "", line); gsub(/[\/}]/, " ", line); split(line, words) }
    in_list && words[1] != "" && index(vips, " " words[1] " ") { found = 1 }
    /^[^#!]*[}]/ { in_list = 0 }
    /^[ \t]*virtual_router_id[^\\]*$/ { slowed = slowed "advert_int 40\n" }
    { sub(/advert_int[ \t]+[0-9.]+/, "advert_int 40"); slowed = slowed $0 "\n" }
    END { flush() }'
}

node_blank_notify_lines() { sed -E 's/^\s*(@\S+\s+)?notify(_master|_backup|_fault)?\s.*//' "$@"; } # FILE...

node_has_notify_keyword() { grep -qE '^[^#!]*\bnotify(_master|_backup|_fault)?\s' "$@"; } # FILE...

# Prints Keepalived's configuration files. Fails if a notify keyword is in the middle of a line. Disabling only some
# scripts is unsafe: notify_backup could stop a service that the disabled notify_master would never start again.
node_list_files_to_hide() { # UNIT
  local file list
  file=$(node_find_config_file "$1")
  list=$(node_list_included_files 0 "${file:-/etc/keepalived/keepalived.conf}" | sort -u | grep .) || return 1
  while IFS= read -r file; do
    if node_has_notify_keyword <<<"$(node_blank_notify_lines "$file")"; then return 1; fi
  done <<<"$list"
  echo "$list"
}

# Hides each configuration file behind a bind-mounted copy, which has no notify lines and slows down other nodes' VIPs.
# It has no startup delay either. After a reload during that delay, Keepalived 2.2.8 to 2.3.1 ignores all adverts.
node_disable_notify_scripts() { # UNIT FAILOVER-SECONDS "VIP-ON-ANOTHER-NODE..."
  local list files file elsewhere='' count=0 directory=/run/kp2pcm-quiet-start
  node_restore_notify_scripts "$1" reload
  list=$(node_list_files_to_hide "$1") || return 1
  mapfile -t files <<<"$list"
  # If an earlier attempt has started Keepalived, its scripts may have stopped a service, which notify_master must start.
  if grep -qsx ': Keepalived has started' /run/kp2pcm.undo && node_has_notify_keyword "${files[@]}"; then
    echo "warn Keepalived starts again on $this_node, with its notify scripts. Services may be down briefly."
    return 0
  fi
  # The real configuration must be back before the wait of a slowed instance ends.
  if (($2 < 20)); then elsewhere=$3; fi
  if [[ -z $elsewhere ]] && ! node_has_notify_keyword "${files[@]}" && ! grep -q '^[^#!]*vrrp_startup_delay' "${files[@]}"; then
    return 0
  fi
  install -d -m 700 "$directory"
  if node_has_notify_keyword "${files[@]}"; then : >"$directory/has-scripts"; fi
  printf '%s\n' "${files[@]}" >"$directory/files"
  declare -f node_restore_notify_scripts node_restore_after_interruption >"$directory/restore"
  echo "node_restore_after_interruption ${1@Q} $2" >>"$directory/restore"
  systemd-run --quiet --collect --unit=kp2pcm-quiet-start bash "$directory/restore"
  for file in "${files[@]}"; do
    count=$((count + 1))
    if ! { cp --preserve=all "$file" "$directory/$count" &&
      node_blank_notify_lines "$file" | sed -E 's/\bvrrp_startup_delay\s+\S+//' |
      node_slow_down_instances "$elsewhere" >"$directory/$count" &&
      mount --bind "$directory/$count" "$file"; }; then
      node_restore_notify_scripts "$1" reload
      return 1
    fi
  done
}

# Restores the real configuration if the rollback has not done so in time. The wait begins when Keepalived has started,
# for which systemd allows 90 s. It covers Keepalived's election, and a peer that starts 20 s later.
node_restore_after_interruption() { # KEEPALIVED-UNIT FAILOVER-SECONDS
  until ((SECONDS > 90)) || systemctl is-active --quiet "$1"; do sleep 1; done
  sleep $(($2 + 20))
  node_restore_notify_scripts "$1" reload
}

node_restore_notify_scripts() { # KEEPALIVED-UNIT SYSTEMCTL-ACTION (reload or restart)
  local file action=reload count=0 directory=/run/kp2pcm-quiet-start
  if [[ ! -e $directory/files ]]; then return 0; fi
  while IFS= read -r file; do
    count=$((count + 1))
    if [[ $file -ef $directory/$count ]]; then umount --lazy "$file"; fi
  done <"$directory/files"
  # A restart takes the VIPs down, and is only needed to run the notify scripts.
  if [[ -e $directory/has-scripts ]]; then action=$2; fi
  if systemctl is-active --quiet "$1"; then # A unit without ExecReload needs the signal.
    systemctl "$action" "$1" || systemctl kill --kill-who=main --signal=HUP "$1"
  fi
  rm -rf "$directory"
  # This comes last, because that service may be the caller. An archived rollback.sh starts it with a timer.
  systemctl stop kp2pcm-quiet-start.{timer,service} 2>/dev/null || true
}
