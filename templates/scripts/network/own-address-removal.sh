add_hook at_end remove_own_address_files

remove_own_address_files() {
  local unit
  run on_nodes "${reachable_nodes[*]}" node_remove_own_address_files /etc/systemd/system/kp2pcm-own-address.service \
    /usr/local/sbin/kp2pcm-own-address /etc/kp2pcm-own-address.conf /etc/sysctl.d/60-kp2pcm.conf /run/kp2pcm-deferred-start
  for unit in corosync pcsd pcsd-ruby; do
    run on_nodes "${reachable_nodes[*]}" node_remove_drop_in "/etc/systemd/system/$unit.service.d/kp2pcm.conf"
  done
}

node_remove_own_address_files() { # UNIT-FILE FILE...
  if [[ -s $1 ]]; then systemctl stop "${1##*/}"; fi
  rm -f "$@"
  node_unpin_quorum_device
  # The links in /var/lib/corosync become files again.
  find /var/lib/corosync/ -lname '/run/corosync-ringid_*' -printf '%l\n%p\n' -delete 2>/dev/null | xargs -rn 2 cp 2>/dev/null || true
}
