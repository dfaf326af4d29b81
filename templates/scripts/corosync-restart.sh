# Without fencing, a node whose Corosync has crashed keeps its VIPs while another node starts them. The unit of Debian
# does not restart Corosync, so this split brain would last. rollback.sh removes the drop-in.
COROSYNC_DROP_IN=/etc/systemd/system/corosync.service.d/kp2pcm.conf
hooks[cluster_ready]+=' install_corosync_restart'
hooks[at_end]+=' remove_corosync_restart'

install_corosync_restart() {
  if plans_fencing || ! made_here || on_each "${nodes[*]}" test -e "$COROSYNC_DROP_IN"; then return 0; fi
  install_file "$COROSYNC_DROP_IN" 644 <<<$'[Service]\nRestart=on-failure\nRestartSec=1s'
}

remove_corosync_restart() { run on_each "${reachable_nodes[*]}" node_remove_drop_in "$COROSYNC_DROP_IN"; }

node_remove_drop_in() { # FILE
  if [[ ! -e $1 ]]; then return 0; fi
  rm "$1"
  rmdir --ignore-fail-on-non-empty "${1%/*}"
  systemctl daemon-reload
}
