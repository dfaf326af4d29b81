# Pacemaker adds a drop-in with Restart=no to each unit that it starts, and removes it only when it stops the unit. So the
# drop-in would stay when systemd gets a running unit back.
remove_pacemaker_drop_ins() { # NODE UNIT...
  local unit
  for unit in "${@:2}"; do
    run on_node "$1" node_remove_drop_in "/run/systemd/system/$unit.service.d/50-pacemaker.conf"
  done
}

# Every rollback.sh removes the drop-in of the part disk-guard, because an earlier plan may have had a disk.
get_disk_guard_file() { echo "/etc/systemd/system/$KEEPALIVED_UNIT.d/kp2pcm-disk.conf"; }

remove_disk_guard() {
  if [[ $dry_run == no ]]; then on_nodes "${reachable_nodes[*]}" node_remove_drop_in "$(get_disk_guard_file)"; fi
}

node_remove_drop_in() { # FILE
  if [[ ! -e $1 ]]; then return 0; fi
  rm "$1"
  rmdir --ignore-fail-on-non-empty "${1%/*}"
  systemctl daemon-reload
}
