add_hook at_end remove_own_address_files

remove_own_address_files() {
  run on_nodes "${reachable_nodes[*]}" node_remove_own_address_files /etc/systemd/system/kp2pcm-own-address.service \
    /usr/local/sbin/kp2pcm-own-address /etc/kp2pcm-own-address.conf /etc/sysctl.d/60-kp2pcm.conf /run/kp2pcm-deferred-start
  run on_nodes "${reachable_nodes[*]}" node_remove_drop_in /etc/systemd/system/corosync.service.d/kp2pcm.conf
}

node_remove_own_address_files() { # UNIT-FILE FILE...
  if [[ -s $1 ]]; then systemctl stop "${1##*/}"; fi
  rm -f "$@"
  node_unpin_quorum_device
}
