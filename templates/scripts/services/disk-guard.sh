# Keeps Keepalived from starting beside a cluster with a shared disk, even if somebody has removed the mask. It would hear
# no adverts and become MASTER, and its notify script would mount the disk on a second node.
add_hook when_managed install_disk_guard

# node_unmask_keepalived deletes this drop-in. The rollback.sh of 0.9.1 and earlier does not, so the assertions also hold
# while a rollback runs, and after it.
install_disk_guard() {
  install_file "/etc/systemd/system/$KEEPALIVED_UNIT.d/kp2pcm-disk.conf" 0644 <<END
# Written by kp2pcm. Pacemaker mounts a shared disk, so only rollback.sh may start this unit.
[Unit]
AssertPathExists=|!$WORK_DIR/cutover-begun
AssertPathExists=|$WORK_DIR/holding-still
END
}
