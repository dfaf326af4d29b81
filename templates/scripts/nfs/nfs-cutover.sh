# Hands the running NFS server to Pacemaker without a restart.
add_hook simulate_options print_options_to_simulate_stopped_nfs

# True if the nfsserver agent lacks the parameter nfs_server_scope (resource-agents before 4.10), so pcs refuses it.
nfsserver_lacks_scope_parameter() {
  local agent=${OCF_ROOT:-/usr/lib/ocf}/resource.d/heartbeat/nfsserver
  [[ -e $agent ]] && ! grep -q 'name="nfs_server_scope"' "$agent"
}

queue_nfs_server_creation() { # CIB-FILE PCS-ARGUMENT...
  local word words=()
  for word in "${@:2}"; do
    if [[ $word != nfs_server_scope=* ]] || ! nfsserver_lacks_scope_parameter; then words+=("$word"); fi
  done
  queue_pcs_command "$1" "${words[@]}"
}

# Prints options that make crm_simulate assume that the NFS server is stopped on the BACKUP nodes. In reality, it may
# run there until the cutover, because Keepalived's track scripts may need it.
print_options_to_simulate_stopped_nfs() {
  local node
  local -A nfs
  read_nfs_plan
  if [[ -z ${nfs[server]} || $changing == yes ]]; then return 0; fi
  for node in "${nodes[@]}"; do
    if [[ $node == "${active_node[${nfs[group]}]:-$node}" ]]; then continue; fi
    printf '%s\n' --op-inject "${nfs[server]}_monitor_0@$node=7"
  done
}

take_over_nfs_server() {
  local active
  local -A nfs
  read_nfs_plan
  active=${active_node[${nfs[group]:-none}]:-}
  if [[ -z $active ]]; then return 0; fi
  run on_nodes "$(list_nfs_nodes)" node_disable_nfs_server "$active" "$WORK_DIR/nfs-server-before"
  if [[ -n ${nfs[state]} ]]; then
    run on_node "$active" node_link_statd_directory "${nfs[state]}" ||
      warn "${nfs[state]} cannot be prepared, so clients of NFS 3 may lose their locks at each move."
  fi
  if [[ -n ${nfs[notifier]} ]]; then run on_node "$active" node_suppress_nfs_restart_notification "${nfs[notifier]}"; fi
}

# Disables nfs-server.service at boot, and also stops it if this is a standby node. The unit's previous state is saved
# in the file RECORD, for rollback.sh.
node_disable_nfs_server() { # ACTIVE-NODE RECORD
  if [[ ! -s $2 ]]; then
    rm -f "$2.new" # The install of uutils cannot replace a file with the content of a pipe.
    systemctl show --property=ActiveState,UnitFileState nfs-server.service | install -D -m 600 /dev/stdin "$2.new"
    node_rename_durably "$2.new" "$2"
  fi
  systemctl --quiet disable nfs-server.service
  # Stop the NFS server on a passive node. Stop rpc.statd too, or it could not write its state files after a failover.
  if [[ $this_node != "$1" ]]; then systemctl stop nfs-server.service rpc-statd.service; fi
}

# Creates DIRECTORY/statd as a symlink to DIRECTORY, so that the nfsnotify agent finds the list of NFS 3 clients.
# The agent reads that list from DIRECTORY/statd/sm, but Debian's rpc.statd writes it to DIRECTORY/sm.
node_link_statd_directory() { # DIRECTORY
  if [[ ! -d /var/lib/nfs/sm || -d /var/lib/nfs/statd/sm || -e $1/statd ]]; then return 0; fi
  mkdir -p "$1"
  ln -s . "$1/statd"
}

# Keeps the nfsnotify agent from announcing a server restart at the cutover, which would cost NFS 3 clients their locks.
node_suppress_nfs_restart_notification() { # NFSNOTIFY-RESOURCE
  local pid file=${HA_RSCTMP:-/run/resource-agents}/nfsnotify_$1/rpc.statd_$1.pid
  pid=$(pgrep -x rpc.statd) || return 0
  # The nfsnotify agent announces a server restart to NFS clients unless its PID file has the current PID of rpc.statd.
  # The server has not restarted, so write that PID file to prevent the announcement.
  mkdir -p "${file%/*}"
  echo "$pid" >"$file"
}

# Writes a systemd drop-in that makes the NFS server see HOST-NAME as its host name on every node. NFS 4 clients reclaim
# their locks after a failover only if the server's identity (its "scope", taken from the host name) is unchanged.
set_nfs_server_scope_via_systemd() { # HOST-NAME
  local start="echo $1 >/proc/sys/kernel/hostname; exec /usr/sbin/rpc.nfsd \$\$RPCNFSDARGS"
  if [[ $1 != +([A-Za-z0-9.-]) ]]; then return 0; fi
  install_file /etc/systemd/system/nfs-server.service.d/kp2pcm.conf 0644 <<END
[Service]
ExecStart=
ExecStart=/usr/bin/unshare --uts /bin/sh -c "$start"
END
}

# Gives the NFS server the same NFS 4 server scope on all nodes, and prepares the restart notifications for NFS 3
# clients. This also runs when a running cluster is updated, because the new plan may add a node or a VIP.
configure_nfs_nodes() {
  local sources
  local -A nfs
  read_nfs_plan
  if nfsserver_lacks_scope_parameter; then set_nfs_server_scope_via_systemd "${parameter_of["${nfs[server]} nfs_server_scope"]:-}"; fi
  if [[ -z ${nfs[notifier]} ]]; then return 0; fi
  sources=${parameter_of["${nfs[notifier]} source_host"]:-}
  # shellcheck disable=SC2086 # one word for each VIP
  run on_nodes "$(list_nfs_nodes)" node_add_nfs_vips_to_etc_hosts ${sources//,/ }
  if [[ -z ${nfs[state]} ]]; then run on_nodes "$(list_nfs_nodes)" node_link_statd_directory /var/lib/nfs; fi
}

# Adds a host name to /etc/hosts for each VIP that has none, because sm-notify refuses to send from a nameless address.
# Any name works, because clients recognise the server by its address.
node_add_nfs_vips_to_etc_hosts() { # VIP...
  local vip
  for vip in "$@"; do
    if getent hosts "$vip" >/dev/null; then continue; fi
    if [[ -n $(tail -c 1 /etc/hosts) ]]; then echo >>/etc/hosts; fi
    echo "$vip nfs-${vip//[.:]/-} # added by kp2pcm for sm-notify" >>/etc/hosts
    sync /etc/hosts
  done
}
