# Disks are mounted where the cluster says, and nowhere else: not manually, by fstab, or left by a script.
hooks[place_checks]+=' check_mounts'

check_mounts() {
  local id node directory mounted places
  for id in "${planned_ids[@]}"; do
    if [[ ${plan["agent $id"]:-} != ocf:heartbeat:Filesystem || -z ${plan["group $id"]:-} ]]; then continue; fi
    directory=${parameter_of["$id directory"]}
    mounted=
    for node in "${reachable_nodes[@]}"; do
      if on "$node" mountpoint -q -- "$directory"; then mounted+=${mounted:+ }$node; fi
    done
    places=${pacemaker["runs $id"]:-}
    if [[ -n $places && $mounted == "$places" ]]; then
      ok "$directory is mounted on $places and nowhere else"
    else
      bad "$directory is mounted on ${mounted:-no node}, and $id runs on ${places:-no node}"
    fi
  done
}
