# Keeps Keepalived from starting beside a cluster with a shared disk, even if somebody has removed the mask. It would hear
# no adverts and become MASTER, and its notify script would mount the disk on a second node.
add_hook before_handover remove_disk_guard # An aborted cutover may have to enable Keepalived again.
add_hook when_managed install_disk_guard

# The rollback.sh of 0.9.1 and earlier leaves this drop-in. So one of its assertions holds during a rollback, and the
# other one after it.
install_disk_guard() {
  install_file "$(get_disk_guard_file)" 0644 <<END
# Written by kp2pcm. Pacemaker mounts a shared disk, so only rollback.sh may start this unit.
[Unit]
AssertPathExists=|!$WORK_DIR/cutover-begun
AssertPathExists=|$WORK_DIR/holding-still
END
}
