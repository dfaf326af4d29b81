# Checks that each disk is mounted on the node where its Filesystem resource runs, and on no other node.
add_hook place_checks check_mounts

check_mounts() {
  local id node directory active others
  for id in "${planned_ids[@]}"; do
    if [[ ${plan["agent $id"]:-} != ocf:@(heartbeat|kp2pcm):Filesystem || -z ${plan["group $id"]:-} ]]; then continue; fi
    directory=${parameter_of["$id directory"]}
    active=${pacemaker["runs $id"]:-}
    if [[ -n $active ]] && ! is_reachable "$active"; then
      report_passed_check "Pacemaker reports $directory as mounted on $active"
    elif [[ -n $active ]] && on_node "$active" mountpoint -q -- "$directory"; then
      report_passed_check "$directory is mounted on $active"
    else
      report_failed_check "$directory is not mounted on ${active:-any node}, and $id runs on ${active:-no node}"
    fi
    others=
    for node in "${reachable_nodes[@]}"; do
      if [[ $node == "$active" ]]; then continue; fi
      if on_node "$node" node_has_mounted "${parameter_of["$id device"]:-}" "$directory"; then others+=" $node"; fi
    done
    run_check_and_print_ok_or_failure "$directory is mounted on no other node" \
      "$directory or its device is mounted on$others, where $id does not run" test -z "$others"
  done
}

# A unit that somebody has started on a standby lacks its data. At a failover, Pacemaker would leave it as it is.
add_hook more_checks check_units_run_only_beside_disks

check_units_run_only_beside_disks() {
  local id unit node
  local -A node_with_disk=()
  for id in "${planned_ids[@]}"; do
    if [[ ${plan["agent $id"]:-} != ocf:@(heartbeat|kp2pcm):Filesystem || -z ${plan["group $id"]:-} ]]; then continue; fi
    node_with_disk[${plan["group $id"]}]=${pacemaker["runs $id"]:-no node}
  done
  for id in "${planned_ids[@]}"; do
    if [[ ${plan["agent $id"]:-} != systemd:* || -z ${node_with_disk[${plan["group $id"]:--}]:-} ]]; then continue; fi
    unit=${plan["agent $id"]#systemd:}
    for node in "${reachable_nodes[@]}"; do
      if [[ $node == "${node_with_disk[${plan["group $id"]}]}" ]] || ! on_node "$node" systemctl is-active --quiet "$unit"; then continue; fi
      report_failed_check "$unit runs on $node without its disk, so a failover to that node would fail. Run there:" \
        "systemctl stop $unit"
    done
  done
}

# True if something is mounted at DIRECTORY, or if the block device DEVICE is mounted at any path.
node_has_mounted() { # DEVICE DIRECTORY
  mountpoint -q -- "$2" || { [[ $1 == @(/dev/*|UUID=*|LABEL=*) ]] && findmnt --source "$1" >/dev/null; }
}
