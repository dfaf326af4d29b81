# If Corosync crashes in a cluster without fencing, that node keeps its VIPs and another node starts them too. Debian
# does not restart Corosync by default, so this systemd drop-in does. rollback.sh removes the drop-in.
COROSYNC_DROP_IN=/etc/systemd/system/corosync.service.d/kp2pcm.conf
add_hook cluster_ready enable_corosync_auto_restart
add_hook at_end disable_corosync_auto_restart

enable_corosync_auto_restart() {
  if plan_has_fencing || ! is_cluster_created_by_migration || on_nodes "${nodes[*]}" test -e "$COROSYNC_DROP_IN"; then return 0; fi
  install_file "$COROSYNC_DROP_IN" 644 <<<$'[Service]\nRestart=on-failure\nRestartSec=1s'
}

disable_corosync_auto_restart() { run on_nodes "${reachable_nodes[*]}" node_remove_drop_in "$COROSYNC_DROP_IN"; }

# Pacemaker adds a drop-in with Restart=no to each unit that it starts, and removes it only when it stops the unit. So the
# drop-in would stay when systemd gets a running unit back.
remove_pacemaker_drop_ins() { # NODE UNIT...
  local unit
  for unit in "${@:2}"; do
    run on_node "$1" node_remove_drop_in "/run/systemd/system/$unit.service.d/50-pacemaker.conf"
  done
}

node_remove_drop_in() { # FILE
  if [[ ! -e $1 ]]; then return 0; fi
  rm "$1"
  rmdir --ignore-fail-on-non-empty "${1%/*}"
  systemctl daemon-reload
}
