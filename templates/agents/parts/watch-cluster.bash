# Prints nothing if Pacemaker does not answer, and otherwise these lines:
#   epoch NUMBER                       The version of the configuration.
#   offline NODE                       This node is not in the cluster.
#   own ID AGENT GROUP STOPS VIP...    This resource runs only here. STOPS identifies the operations that have left it
#                                      stopped on the other online nodes, and whether these are joining or
#                                      leaving. Without any, it is "unprobed" if a peer has joined and no node is
#                                      offline, and otherwise "none".
#   banned ID                          This VIP has failed to start on all online nodes, and no VIP of its group runs.
#   unstopped ID UNIT                  The last operation of this unit here is a failed stop with on-fail=ignore, and
#                                      it has no fail count.
describe_cluster() {
  # shellcheck disable=SC2016 # awk expands it
  local program='
    function value(name, text) { text = $0; return sub(".* " name "=\"", "", text) && sub(/".*/, "", text) ? text : "" }
    /<cib / { print "epoch", value("epoch") }
    /<\/?group[ >]/ { group = value("id") }
    /<(primitive|lrm_resource) / { id = value("type") ~ ENVIRON["agents"] ? value("id") : "" }
    id && /<primitive / { ids[++count] = id; agent[id] = value("type"); group_of[id] = group ? group : id }
    /<\/primitive>/ { id = "" }
    /<node_state / { node = value("crmd") ~ /^(offline|0)$/ ? "" : value("uname"); is_here = node == ENVIRON["self"] }
    /<node_state / { if (node) online++; else { offline++; print "offline", value("uname") } }
    node && !is_here && /<node_state | name="shutdown"/ { phases = phases value("(join|value)") }
    id && / name="ip"/ { vips[id] = vips[id] " " value("value") }
    node && / name="last-failure-/ { failures[value("name")]++ }
    is_here && / name="fail-count-/ { split(value("name"), parts, "#"); counted[parts[1]] }
    /<(primitive|lrm_resource) / { service = value("id"); unit = / class="systemd"/ ? value("type") : "" }
    unit && /<op .*name="stop"/ && / on-fail="ignore"/ { ignores_stop[service] = 1 }
    is_here && ignores_stop[service] && /_last_0"/ && / operation="stop"/ && value("rc-code") !~ /^(0|193)$/ {
      unstopped[service] = unit
    }
    id && node && /<lrm_rsc_op .*_(last|migrate_to|migrate_from)_0"/ {
      copy = id "@" node
      call = value("call-id") == -1 ? 2 ^ 31 : value("call-id") + 0 # A pending operation is the latest.
      if (call < latest[copy]) next
      latest[copy] = call; id_of[copy] = id; is_moving[copy] = call == 2 ^ 31 || value("operation") == "migrate_to"
      stop[copy] = value("rc-code") == (value("operation") == "stop" ? 0 : 7) ? value("transition-key") : ""
    }
    END {
      for (copy in stop)
        if (stop[copy]) stops[id_of[copy]] = stops[id_of[copy]] stop[copy] ","
        else running[id_of[copy]] = running[id_of[copy]] (is_moving[copy] ? "?" : copy)
      for (id in unstopped) if (!(("fail-count-" id) in counted)) print "unstopped", id, unstopped[id]
      no_stops = online > 1 && !offline ? "unprobed" : "none" # A node that starts alone has no state for its peers.
      for (at = 1; at <= count; at++) {
        id = ids[at]
        if (running[id] == id "@" ENVIRON["self"])
          print "own", id, agent[id], group_of[id], (stops[id] ? stops[id] phases : no_stops) vips[id]
        if (running[id]) serves[group_of[id]] = 1
        if (online && failures["last-failure-" id "#start_0"] == online && !serves[group_of[id]]) print "banned", id
      }
    }'
  # As arguments, the program or the name of the node could satisfy a check with `pgrep -f`.
  cibadmin --query 2>/dev/null | self=$self agents="^($vip_agents)\$" awk -f <(echo "$program")
}

find_own_name() { self=${self:-$(crm_node --name 2>/dev/null)}; }

# Prints ADDRESS/LENGTH%INTERFACE for each VIP that this node has.
locate_vips() { # VIP...
  (($# == 0)) || printf 'address show up to %s\n' "${@%%[/%]*}" | ip -o -force -batch - | awk '{ print $4 "%" $2 }'
}

# The senders of resource-agents would omit the router flag of IPv6, so that clients would delete their routes.
announce_vips() { # VIP...
  local places frames=$(cat parts/announcement-frames.py)
  mapfile -t places < <(locate_vips "$@" | grep -v %lo$)
  ((${#places[@]} > 0)) && printf '%s\n' "$frames" 'prepare(sys.argv[1:]); announce()' |
    "$(command -v python3 || echo /usr/libexec/platform-python)" -IS - "${places[@]}"
}

# A peer that cannot send or receive starts the VIPs too, and still answers ARP. Like Keepalived's MASTER, the node that
# had them first takes the clients back, unless it has lost its address or its own firewall keeps it from sending.
should_defend_vips() {
  local address
  inspect_interfaces
  if [[ -e $lost ]] || ! has_property no-quorum-policy ignore || is_cut_off; then return 1; fi
  for address in $(read_corosync_conf ring0_addr); do
    [[ -n $(ip -o addr show to "$address") ]] || echo >"/dev/udp/$address/5405" || return
  done 2>/dev/null
}

# After a split brain, Pacemaker may stop one copy of a VIP without restarting the other. Clients would then keep
# sending to the node that has stopped it. So each new stop on another node causes an announcement. So does a peer that
# stops or restarts Pacemaker and has not yet probed the VIP, because a Keepalived may have held it there.
watch_cluster() {
  local kind id unit stops vips epoch is_whole own stopped first_own=() interval=5
  local -A announced
  while true; do
    sleep "$interval" # A script with `killall sleep` must not end the loop.
    make_room_in_shared_memory
    find_own_name
    epoch='' is_whole=yes own=() stopped=() interval=5
    # shellcheck disable=SC2206 # one word for each VIP
    while read -r kind id unit _ stops vips; do
      case $kind in
        epoch) epoch=$id ;;
        offline) is_whole=no ;;
        banned) retry_failed_start "$id" </dev/null ;;
        unstopped) confirm_late_stop "$id" "$unit" </dev/null ;;
        own)
          own+=($vips)
          if [[ $stops != none && $stops != "${announced[$id]}" ]]; then stopped+=($vips) announced[$id]=$stops; fi
          ;;
      esac
    done < <(describe_cluster)
    if announce_vips "${stopped[@]}"; then echo "Announced again for a change on another node: ${stopped[*]}"; fi
    give_up_orphaned_vips "$epoch"
    if [[ -z $epoch ]]; then continue; fi
    resume_saving_of_cib "$epoch"
    if [[ $is_whole == yes ]]; then
      first_own=("${own[@]}")
    elif ((${#first_own[@]} > 0)) && should_defend_vips; then
      # The peer repeats its announcements for a few seconds.
      announce_vips "${first_own[@]}" && interval=2
    fi
  done
}

# A restart of the network deletes the VIPs, and IPaddr2 would notice that only at its next monitor.
# Pacemaker also restarts the later members of a group. The DC schedules nothing while requests keep arriving, so all
# are sent at once. Each one reads the whole CIB, so the groups after the tenth are left to their monitors.
restore_deleted_vips() {
  local kind id agent group vip restored='' requests=0
  if has_property maintenance-mode true; then return; fi
  find_own_name
  while ((requests < 10)) && read -r kind id agent group _ vip; do
    [[ "$kind $agent" == 'own IPaddr2' && $group != "$restored" && -z $(ip -o addr show to "$vip") ]] || continue
    restored=$group requests=$((requests + 1))
    echo "$vip has been deleted. Pacemaker probes $id again."
    crm_resource --refresh --force --resource "$id" --node "$self" </dev/null >/dev/null &
  done < <(describe_cluster)
  wait
}
