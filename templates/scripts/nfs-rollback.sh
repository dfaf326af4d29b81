# Gives the running NFS server back to systemd and to Keepalived's scripts.
hooks[before_return]+=' give_back_nfs_server'
hooks[at_end]+=' report_shared_nfs_state'

give_back_nfs_server() {
  local active
  local -A nfs
  read_nfs_plan
  if [[ -z ${nfs[server]} ]]; then return 0; fi
  # Keepalived's checks may need the server on every node.
  run on_each "${reachable_nodes[*]}" node_restore_nfs_server "$WORK_DIR/nfs-server-before" ||
    warn "nfs-server.service has not started on every node where it ran before: systemctl status nfs-server"
  active=$(find_nfs_holder)
  if [[ -n $active && -z ${plan["stays ${nfs[group]}"]:-} && $active != "$(best_of "${nfs[group]}")" ]]; then
    warn "Keepalived will move ${nfs[group]} away from $active, without fencing. Check afterwards that the disk is" \
      "mounted on one node only."
  fi
}

# The mount at /var/lib/nfs keeps the disk in use after a notify script has unmounted it. Only a restart of the server
# releases it, and the administrator chooses the time.
report_shared_nfs_state() {
  local node
  local -A nfs
  read_nfs_plan
  if [[ -z ${nfs[state]} || $dry_run == yes ]]; then return 0; fi
  for node in "${reachable_nodes[@]}"; do
    if ! on "$node" node_uses_shared_nfs_state "${nfs[state]}"; then continue; fi
    warn "$node: /var/lib/nfs is still mounted from the shared disk. If Keepalived moves ${nfs[group]} now, two nodes" \
      "have the disk mounted. Release it soon on $node. Clients then wait for the server and lose their locks:" \
      "systemctl stop nfs-server rpc-statd rpc_pipefs.target; killall -w rpc.statd; umount -R /var/lib/nfs;" \
      "systemctl start nfs-server"
  done
}

node_restore_nfs_server() { # RECORD
  local marker=' # added by kp2pcm for sm-notify$'
  if grep -q "$marker" /etc/hosts; then sed -i "/$marker/d" /etc/hosts; fi
  if [[ ! -s $1 ]]; then
    systemctl is-enabled --quiet nfs-server.service ||
      echo "If systemd started the NFS server before the migration: systemctl enable --now nfs-server"
    return 0
  fi
  if grep -qx UnitFileState=enabled "$1"; then systemctl --quiet enable nfs-server.service; fi
  if grep -qx ActiveState=active "$1"; then systemctl start nfs-server.service; fi
  rm "$1"
}
