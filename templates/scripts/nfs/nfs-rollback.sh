return_nfs_server_to_systemd() {
  local active
  local -A nfs
  read_nfs_plan
  if [[ -z ${nfs[server]} ]]; then return 0; fi
  # Start the NFS servers before Keepalived starts, because its health checks may need the server on every node.
  run on_nodes "${reachable_nodes[*]}" node_restore_nfs_server "$WORK_DIR/nfs-server-before" ||
    warn "nfs-server.service has not started on every node where it ran before. See: systemctl status nfs-server"
  active=$(find_node_with_nfs_vips)
  if [[ -z $active || -n ${plan["stays ${nfs[group]}"]:-} ]]; then return 0; fi
  if [[ $active != "$(find_preferred_node "${nfs[group]}")" ]]; then
    warn "Keepalived will move ${nfs[group]} away from $active, without fencing. Check afterwards that the disk is" \
      "mounted on one node only."
  fi
}

# Moves /var/lib/nfs back to the local disk during a rollback, by removing its bind mount from the shared disk. With
# that mount left in place, Keepalived's next failover would leave the shared disk mounted on two nodes.
move_nfs_state_to_local_disk() {
  local node
  local -A nfs
  read_nfs_plan
  if [[ -z ${nfs[state]} ]]; then return 0; fi
  run on_nodes "${reachable_nodes[*]}" node_move_nfs_state_to_local_disk "${nfs[state]}" ||
    warn "The state of the NFS clients could not be moved to the local disk: see the messages above."
}

# Warns if /var/lib/nfs is still mounted from the shared disk. The user must then stop the NFS server to unmount it.
warn_if_nfs_state_on_shared_disk() {
  local node
  local -A nfs
  read_nfs_plan
  if [[ -z ${nfs[state]} || $dry_run == yes ]]; then return 0; fi
  for node in "${reachable_nodes[@]}"; do
    if ! on_node "$node" node_uses_shared_nfs_state "${nfs[state]}"; then continue; fi
    warn "$node: /var/lib/nfs is still mounted from the shared disk. If Keepalived moves ${nfs[group]} now, two nodes" \
      "have the disk mounted. Run these commands soon on $node. They restart the server, so clients lose their locks:" \
      "systemctl stop nfs-server rpc-statd rpc_pipefs.target; killall -w rpc.statd; umount -R /var/lib/nfs;" \
      "systemctl start nfs-server"
  done
}

# Moves /var/lib/nfs back to the local disk without stopping the kernel's NFS server, so clients keep their locks.
node_move_nfs_state_to_local_disk() { # DIRECTORY
  local unit units=(rpc-statd.service) pipes=/var/lib/nfs/rpc_pipefs has_pipes=no status=0
  if ! node_uses_shared_nfs_state "$1"; then return 0; fi
  for unit in nfs-mountd.service nfsdcld.service fsidd.service; do
    if systemctl is-active --quiet "$unit"; then units+=("$unit"); fi
  done
  # Ignore signals, so that Ctrl-C cannot interrupt this function while the NFS helper daemons are stopped.
  trap '' HUP INT PIPE TERM
  # Stop only the helper daemons that use /var/lib/nfs. The NFS server stays up, so that clients keep their locks.
  systemctl stop --job-mode=ignore-dependencies "${units[@]}" || status=1
  # Also kill rpc.statd and sm-notify directly, because on Debian the resource agents start them outside systemd.
  killall --quiet --wait rpc.statd sm-notify || true
  if mountpoint -q "$pipes" && umount --lazy "$pipes"; then has_pipes=yes; fi
  if umount /var/lib/nfs; then node_copy_nfs_state "$1" || status=1; else status=1; fi
  if [[ $has_pipes == yes ]]; then mkdir -p "$pipes" && mount -t rpc_pipefs sunrpc "$pipes" || status=1; fi
  systemctl start --job-mode=ignore-dependencies "${units[@]}"
  return "$status"
}

# Copies the lists of NFS exports and clients from DIRECTORY on the shared disk to /var/lib/nfs. Each copy gets the
# owner of the local file that it replaces, because that owner decides which user rpc.statd runs as.
node_copy_nfs_state() { # DIRECTORY
  local name owner
  for name in etab rmtab nfsdcld reexpdb.sqlite3 state sm statd; do
    if [[ ! -e $1/$name || -L $1/$name ]]; then continue; fi
    owner=$(stat -c %u:%g "/var/lib/nfs/$name" 2>/dev/null) || owner=0:0
    cp -R --preserve=mode "$1/$name" /var/lib/nfs/ && chown -R "$owner" "/var/lib/nfs/$name" || return 1
    find "/var/lib/nfs/$name" ! -type l -exec sync /var/lib/nfs {} +
  done
}

# Restores the NFS server's systemd unit to its state before the migration, and removes the VIPs from /etc/hosts.
node_restore_nfs_server() { # RECORD
  local marker=' # added by kp2pcm for sm-notify$'
  if grep -q "$marker" /etc/hosts; then sed -i "/$marker/d" /etc/hosts && sync /etc/hosts /etc; fi
  if [[ ! -s $1 ]]; then
    systemctl is-enabled --quiet nfs-server.service ||
      echo "warn If systemd started the NFS server before the migration: systemctl enable --now nfs-server"
    return 0
  fi
  if grep -qx UnitFileState=enabled "$1"; then systemctl --quiet enable nfs-server.service; fi
  if grep -qx ActiveState=active "$1"; then systemctl start nfs-server.service; fi
  rm "$1"
}
