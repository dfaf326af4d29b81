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

# Prints `UNIT FILESYSTEM-RESOURCE` for each service that starts after a disk of its group. That disk is the last one
# before the service, so the others are mounted too.
list_units_with_disks() {
  local group id disk
  for group in ${planned[groups]}; do
    disk=
    for id in ${planned["members $group"]}; do
      case ${disk:+after }${plan["agent $id"]:-} in
        *ocf:heartbeat:Filesystem | *ocf:kp2pcm:Filesystem) disk=$id ;;
        'after systemd:'* | 'after service:'* | 'after lsb:'*) echo "${plan["agent $id"]#*:} $disk" ;;
        'after ocf:heartbeat:nfsserver') echo "nfs-server $disk" ;;
        'after ocf:'*:nginx) # With another configuration, the unit is another server.
          if [[ ${parameter_of["$id configfile"]:-} == ?(/etc/nginx/nginx.conf) ]]; then echo "nginx $disk"; fi
          ;;
      esac
    done
  done
}

# A unit that runs on a standby lacks its data. At a failover, Pacemaker would leave it as it is.
add_hook more_checks check_units_run_only_beside_disks

check_units_run_only_beside_disks() {
  local unit disk node
  while read -r -u 3 unit disk; do
    for node in $(list_nodes_of_disk "$disk"); do
      if [[ $node == "${pacemaker["runs $disk"]:-}" ]] || ! on_node "$node" systemctl is-active --quiet "$unit"; then continue; fi
      report_failed_check "$unit runs on $node without its disk, so a failover to that node would fail. Run there:" \
        "systemctl stop $unit"
    done
  done 3< <(list_units_with_disks)
}

list_nodes_of_disk() { # FILESYSTEM-RESOURCE
  local node
  for node in "${reachable_nodes[@]}"; do
    if [[ -z ${plan["avoids ${plan["group $1"]} $node"]:-} ]]; then printf '%s ' "$node"; fi
  done
}

# True if something is mounted at DIRECTORY, or if the block device DEVICE is mounted at any path.
node_has_mounted() { # DEVICE DIRECTORY
  mountpoint -q -- "$2" || { [[ $1 == @(/dev/*|UUID=*|LABEL=*) ]] && findmnt --source "$1" >/dev/null; }
}
