# Disks are mounted where the cluster says, and nowhere else: not manually, by fstab, or left by a script.
hooks[place_checks]+=' check_mounts'

check_mounts() {
  local id node directory active others
  for id in "${planned_ids[@]}"; do
    if [[ ${plan["agent $id"]:-} != ocf:heartbeat:Filesystem || -z ${plan["group $id"]:-} ]]; then continue; fi
    directory=${parameter_of["$id directory"]}
    active=${pacemaker["runs $id"]:-}
    if [[ -n $active ]] && is_reachable "$active" && on "$active" mountpoint -q -- "$directory"; then
      ok "$directory is mounted on $active"
    else
      bad "$directory is not mounted on ${active:-any node}, and $id runs on ${active:-no node}"
    fi
    others=
    for node in "${reachable_nodes[@]}"; do
      if [[ $node != "$active" ]] && on "$node" node_has_mounted "${parameter_of["$id device"]:-}" "$directory"; then
        others+=" $node"
      fi
    done
    judge "$directory is mounted on no other node" \
      "$directory or its device is mounted on$others, where $id does not run" test -z "$others"
  done
}

# A block device also counts at any other directory, such as a bind mount that has been left behind.
node_has_mounted() { # DEVICE DIRECTORY
  mountpoint -q -- "$2" || { [[ $1 == @(/dev/*|UUID=*|LABEL=*) ]] && findmnt --source "$1" >/dev/null; }
}
