# This part removes a quorum device that an earlier plan has added. The state file quorum-device marks such a device. A
# device that the administrator has added stays. The removal follows the configure step, so that the cluster already has
# the quorum policy of the new plan when it loses the vote.
add_hook preview remove_unplanned_quorum_device

# Prints the settings of the cluster's present quorum device as NAME=VALUE, or nothing.
read_configured_device_settings() {
  if [[ -n ${cluster[inside]} ]]; then on_node "${cluster[inside]%% *}" node_print_quorum_device_settings; fi
}

read_configured_device_host() { read_configured_device_settings | sed -n 's/^host=//p'; }

# The preview of a dry run has already printed the commands.
remove_former_quorum_device() { if [[ $dry_run == no ]]; then remove_unplanned_quorum_device; fi; }

remove_unplanned_quorum_device() {
  local host
  if [[ -n ${device_host:-} || ! -e $WORK_DIR/quorum-device ]]; then return 0; fi
  host=$(read_configured_device_host)
  if [[ -z $host ]]; then
    # An interrupted removal may have changed corosync.conf on only one node, or not have reloaded it.
    distribute_and_reload_corosync_conf
  elif [[ $host == "$(<"$WORK_DIR/quorum-device")" ]]; then
    say "  The quorum device $host is removed from the cluster. corosync-qnetd keeps running there."
    remove_quorum_device
  fi
  remove_state_files quorum-device
  copy_state_files_to_nodes
}

distribute_and_reload_corosync_conf() {
  run pcs cluster sync
  run pcs cluster reload corosync
}

remove_quorum_device() {
  # pcs takes the vote away first. It then fails if sbd without a disk depends on that vote.
  if [[ $dry_run == no ]] && ! on_nodes "${nodes[*]}" node_can_do_without_device_vote; then
    die "sbd is enabled without a disk, and needs the vote of the quorum device. The device has not been removed."
  fi
  # Without the vote, the cluster has quorum only while all nodes are online.
  if [[ $dry_run == no ]] && ! are_all_nodes_online; then
    die "The quorum device can only be removed while all of ${nodes[*]} are online. It has not been removed."
  fi
  run pcs quorum device remove
  # corosync-qdevice 3.0.1 exits with 1 when it is stopped.
  run on_nodes "${nodes[*]}" sh -c 'systemctl reset-failed corosync-qdevice.service || true'
}

node_can_do_without_device_vote() {
  ! systemctl is-enabled --quiet sbd.service 2>/dev/null || grep -qsE '^SBD_DEVICE="?/' /etc/{default,sysconfig}/sbd
}
