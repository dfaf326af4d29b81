# Pacemaker adds a drop-in with Restart=no to each unit that it starts, and removes it only when it stops the unit. So the
# drop-in would stay when systemd gets a running unit back.
remove_pacemaker_drop_ins() { # NODE UNIT...
  local unit
  for unit in "${@:2}"; do
    run on_node "$1" node_remove_drop_in "/run/systemd/system/$unit.service.d/50-pacemaker.conf"
  done
}

# Every update and rollback removes the drop-ins of the part disk-guard, because an earlier plan may have had a disk.
add_hook before_update remove_disk_guards

remove_disk_guards() { if [[ $dry_run == no ]]; then on_nodes "${reachable_nodes[*]}" node_remove_disk_guards; fi; }

node_remove_disk_guards() {
  local file
  for file in /etc/systemd/system/*.d/kp2pcm-disk.conf; do node_remove_drop_in "$file"; done
}

node_remove_drop_in() { # FILE
  if [[ ! -e $1 ]]; then return 0; fi
  rm "$1"
  rmdir --ignore-fail-on-non-empty "${1%/*}"
  systemctl daemon-reload
}
