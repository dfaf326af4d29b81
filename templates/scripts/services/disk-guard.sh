# While the cluster mounts a shared disk, these drop-ins keep systemd from starting a unit that would do harm.
# An archived rollback.sh may leave them. So they let the unit start during a rollback, and after it.

# Somebody may remove the mask. Keepalived would hear no adverts and become MASTER, and its notify script would mount
# the disk on a second node.
guard_disks_from_keepalived() {
  install_file "/etc/systemd/system/$KEEPALIVED_UNIT.d/kp2pcm-disk.conf" 0644 <<END
# Written by kp2pcm. Pacemaker mounts a shared disk, so only rollback.sh may start this unit.
[Unit]
AssertPathExists=|!$WORK_DIR/cutover-begun
AssertPathExists=|$WORK_DIR/holding-still
END
}

# A condition skips the start without an error, so a package upgrade or a configuration run on a standby goes on.
keep_units_from_starting_without_disks() {
  local unit disk directory
  while read -r -u 3 unit disk; do
    directory=$(realpath --canonicalize-missing --no-symlinks -- "${parameter_of["$disk directory"]}")
    if [[ $unit != *.@(service|socket|mount|timer|path|target) ]]; then unit+=.service; fi
    install_file "/etc/systemd/system/$unit.d/kp2pcm-disk.conf" 0644 "$(list_nodes_of_disk "$disk")" <<END
# Written by kp2pcm. Until the rollback, this unit starts only on the node that has mounted its disk.
[Unit]
ConditionPathExists=|!$WORK_DIR/cutover-begun
ConditionPathExists=|$WORK_DIR/holding-still
ConditionPathIsMountPoint=|${directory//%/%%}
END
  done 3< <(list_units_with_disks)
}
