# migrate.sh marks each node on which it has set up sbd with a systemd drop-in. rollback.sh switches sbd off only on
# such nodes, so an sbd that the administrator has set up stays as it is.
node_print_sbd_drop_in_path() { echo /etc/systemd/system/sbd.service.d/kp2pcm.conf; }

# Prints the nodes and settings for which migrate.sh has set up sbd on this node, or nothing.
node_print_watchdog_record() {
  sed -n 's/^# Set up for //p' "$(node_print_sbd_drop_in_path)" 2>/dev/null || true
}
