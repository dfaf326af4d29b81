# NFS helper functions that migrate.sh, rollback.sh and check.sh share. They assume at most one NFS server per plan.

# Fills the caller's associative array `nfs` from the plan. The keys `server`, `group`, `notifier` and `exports` hold
# resource IDs. The key `state` holds the shared directory in which the server records its clients.
read_nfs_plan() {
  local id
  nfs=([server]='' [group]='' [state]='' [notifier]='' [exports]='')
  for id in "${planned_ids[@]}"; do
    if [[ ${plan["agent $id"]:-} == ocf:heartbeat:nfsserver && -n ${plan["group $id"]:-} ]]; then
      nfs[server]=$id
      nfs[group]=${plan["group $id"]}
      nfs[state]=${parameter_of["$id nfs_shared_infodir"]:-}
    fi
  done
  nfs[notifier]=$(list_nfs_group_resources nfsnotify)
  nfs[exports]=$(list_nfs_group_resources exportfs)
}

list_nfs_group_resources() { # AGENT-NAME, such as exportfs
  local id
  for id in "${planned_ids[@]}"; do
    if [[ ${plan["group $id"]:-none} != "${nfs[group]}" ]]; then continue; fi
    if [[ ${plan["agent $id"]:-} == ocf:@(heartbeat|kp2pcm):"$1" ]]; then echo "$id"; fi
  done
}

list_nfs_nodes() {
  local node
  for node in "${reachable_nodes[@]}"; do
    if [[ -z ${plan["avoids ${nfs[group]} $node"]:-} ]]; then printf '%s ' "$node"; fi
  done
}

find_node_with_nfs_vips() {
  local vips=${plan["members ${nfs[group]}"]:-none}
  echo "${holders[${vips%% *}]:-}"
}

# True if /var/lib/nfs is a mount of DIRECTORY on the shared disk. The nfsserver agent creates that mount at its start.
node_uses_shared_nfs_state() { # DIRECTORY
  [[ /var/lib/nfs -ef $1 ]]
}

# True if the daemon nfsdcld runs, but the kernel's NFS server does not use it to keep its list of NFS 4 clients. The
# sign of this is that nfsdcld has not opened nfsd/cld, its pipe to the kernel.
node_is_nfsdcld_unused() {
  local pid
  pid=$(systemctl show --property=MainPID nfsdcld.service | cut -d= -f2)
  [[ $pid == [1-9]* && -z $(find "/proc/$pid/fd" -lname '*/nfsd/cld') ]]
}

add_hook more_checks check_nfs_state

check_nfs_state() {
  local active cause
  local -A nfs
  read_nfs_plan
  active=${pacemaker["runs ${nfs[server]}"]:-}
  if [[ -z ${nfs[state]} ]] || ! is_reachable "${active:-no node}"; then return 0; fi
  if ! on_node "$active" node_uses_shared_nfs_state "${nfs[state]}"; then
    cause='still has its local state'
  elif on_node "$active" node_is_nfsdcld_unused; then
    cause='has started without nfsdcld, which records its NFS 4 clients'
  else
    report_passed_check "the NFS server keeps the state of its clients on the shared disk"
    return 0
  fi
  say "note    the NFS server on $active $cause, so clients lose their locks at its next move or" \
    "restart. To choose that time (MIGRATION.md states the pause): pcs resource restart ${nfs[server]}"
}
