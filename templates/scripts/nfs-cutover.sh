# Hands the running NFS server to Pacemaker without a restart.
hooks[as_if]+=' assume_standby_servers_stopped'
hooks[after_stop]+=' take_over_nfs_server'
hooks[when_managed]+=' complete_nfs_nodes'

# The agent has nfs_server_scope since resource-agents 4.10, and pcs refuses a parameter that the agent does not have.
agent_lacks_nfs_scope() {
  local agent=${OCF_ROOT:-/usr/lib/ocf}/resource.d/heartbeat/nfsserver
  [[ -e $agent ]] && ! grep -q 'name="nfs_server_scope"' "$agent"
}

queue_nfs_server() { # FILE WORD...
  local word words=()
  for word in "${@:2}"; do
    if [[ $word != nfs_server_scope=* ]] || ! agent_lacks_nfs_scope; then words+=("$word"); fi
  done
  queue pcs -f "$1" "${words[@]}"
}

# Keepalived's checks may need the server on every node, so the other servers stop only after Keepalived.
assume_standby_servers_stopped() {
  local node
  local -A nfs
  read_nfs_plan
  if [[ -z ${nfs[server]} || $changing == yes ]]; then return 0; fi
  for node in "${nodes[@]}"; do
    if [[ $node == "${owner_of[${nfs[group]}]:-$node}" ]]; then continue; fi
    printf '%s\n' --op-inject "${nfs[server]}_monitor_0@$node=7"
  done
}

take_over_nfs_server() {
  local active
  local -A nfs
  read_nfs_plan
  active=${owner_of[${nfs[group]:-none}]:-}
  if [[ -z $active ]]; then return 0; fi
  run on_each "$(list_nfs_nodes)" node_disable_nfs_server "$active" "$WORK_DIR/nfs-server-before"
  if [[ -n ${nfs[state]} ]]; then
    run on "$active" node_link_statd_directory "${nfs[state]}" ||
      warn "${nfs[state]} cannot be prepared, so clients of NFS 3 may lose their locks at each move."
  fi
  if [[ -n ${nfs[notifier]} ]]; then run on "$active" node_skip_lock_notification "${nfs[notifier]}"; fi
}

# Only the cluster may start the server from now on. The record tells rollback.sh how the unit was before.
node_disable_nfs_server() { # ACTIVE-NODE RECORD
  if [[ ! -s $2 ]]; then
    systemctl show --property=ActiveState,UnitFileState nfs-server.service | install -D -m 600 /dev/stdin "$2"
  fi
  systemctl --quiet disable nfs-server.service
  # The agent would keep a running rpc.statd, which then has no permission to write to the shared state directory.
  if [[ $this_node != "$1" ]]; then systemctl stop nfs-server.service rpc-statd.service; fi
}

# nfsnotify looks for the clients of NFS 3 in the subdirectory statd. Debian's rpc.statd writes them one level higher.
node_link_statd_directory() { # DIRECTORY
  if [[ ! -d /var/lib/nfs/sm || -d /var/lib/nfs/statd/sm || -e $1/statd ]]; then return 0; fi
  mkdir -p "$1"
  ln -s . "$1/statd"
}

# The first start of nfsnotify would tell clients of NFS 3 that the server has restarted. The server would refuse their
# reclaims, and they would lose their locks. The agent sends nothing if its state file names the running rpc.statd.
node_skip_lock_notification() { # RESOURCE
  local pid
  pid=$(pgrep -x rpc.statd) || return 0
  install -D -m 644 /dev/stdin "${HA_RSCTMP:-/run/resource-agents}/nfsnotify_$1/rpc.statd_$1.pid" <<<"$pid"
}

# Clients of NFS 4 reclaim their locks only from a server with the scope that they know. The kernel takes the host name.
install_nfs_scope() { # SCOPE
  local start="echo $1 >/proc/sys/kernel/hostname; exec /usr/sbin/rpc.nfsd \$\$RPCNFSDARGS"
  if [[ $1 != +([A-Za-z0-9.-]) ]]; then return 0; fi
  install_file /etc/systemd/system/nfs-server.service.d/kp2pcm.conf 0644 <<END
[Service]
ExecStart=
ExecStart=/usr/bin/unshare --uts /bin/sh -c "$start"
END
}

# Also after a change of the plan, which may have added a node or a VIP.
complete_nfs_nodes() {
  local sources
  local -A nfs
  read_nfs_plan
  if agent_lacks_nfs_scope; then install_nfs_scope "${parameter_of["${nfs[server]} nfs_server_scope"]:-}"; fi
  if [[ -z ${nfs[notifier]} ]]; then return 0; fi
  sources=${parameter_of["${nfs[notifier]} source_host"]:-}
  # shellcheck disable=SC2086 # one word for each VIP
  run on_each "$(list_nfs_nodes)" node_name_nfs_vips ${sources//,/ }
  if [[ -z ${nfs[state]} ]]; then run on_each "$(list_nfs_nodes)" node_link_statd_directory /var/lib/nfs; fi
}

# sm-notify refuses to send from an address that has no name. Clients recognise the server by the address alone.
node_name_nfs_vips() { # VIP...
  local vip
  for vip in "$@"; do
    if getent hosts "$vip" >/dev/null; then continue; fi
    if [[ -n $(tail -c 1 /etc/hosts) ]]; then echo >>/etc/hosts; fi
    echo "$vip nfs-${vip//[.:]/-} # added by kp2pcm for sm-notify" >>/etc/hosts
  done
}
