# sbd resets a node that loses quorum while Pacemaker runs there, even in maintenance mode. It also resets a node that
# Pacemaker wants to fence. This part keeps migrate.sh and rollback.sh from causing either, even if they are killed.

# Lets a failed stop block the resource, as in a cluster without fencing. A node that is lost is still fenced.
block_failed_stops() {
  if [[ $dry_run == no ]] && are_failed_stops_blocked; then return 0; fi
  run on_node "${control_node:-$this_node}" pcs resource op defaults set create id=kp-block-failed-stop score=INFINITY \
    meta on-fail=block rule 'op stop'
}

# Undoes block_failed_stops. Fails, and changes nothing, if Pacemaker would then fence a node.
unblock_failed_stops() {
  if [[ $dry_run == no ]] && ! are_failed_stops_blocked; then return 0; fi
  log_description_and_run "let a failed stop cause fencing again (delete kp-block-failed-stop)" \
    on_node "${control_node:-$this_node}" node_unblock_failed_stops
}

node_unblock_failed_stops() {
  local copy actions
  copy=$(mktemp -p /run)
  cibadmin --query >"$copy"
  CIB_file=$copy node_delete_stop_block
  actions=$(crm_simulate --simulate --xml-file "$copy") || actions=UNCLEAN
  rm -f "$copy"
  if [[ $actions == *UNCLEAN* || $actions == *'* Fence '* ]]; then return 1; fi
  node_delete_stop_block
}

node_delete_stop_block() {
  cibadmin --delete-all --force --xpath '//op_defaults/meta_attributes[@id="kp-block-failed-stop"]'
}

# Exits if the cluster has an online member that this script cannot stop. That member would lose its quorum.
require_all_members_reachable() {
  local key
  for key in "${!pacemaker[@]}"; do
    if [[ $key != 'node '* ]] || ! is_online "${key#node }" || is_reachable "${key#node }"; then continue; fi
    die "${key#node } is in the cluster, but not in this plan, and sbd would reset it when the other nodes stop. Stop it" \
      "first: pcs cluster stop ${key#node }"
  done
}

# Exits if sbd might take a clean stop of Pacemaker for a crash. That happens if the two assume different defaults for
# SBD_SYNC_RESOURCE_STARTUP, as in Debian 12. `pcs stonith sbd enable` drops that setting unless it is given.
require_sbd_in_sync_with_pacemaker() {
  if [[ $dry_run == yes ]] || on_nodes "${reachable_nodes[*]}" node_is_sbd_in_sync_with_pacemaker; then return 0; fi
  die "sbd runs without SBD_SYNC_RESOURCE_STARTUP, and could reset a node when Pacemaker stops. On one node after the" \
    "other: add SBD_SYNC_RESOURCE_STARTUP=yes to /etc/default/sbd or /etc/sysconfig/sbd, then run pcs cluster stop and" \
    "pcs cluster start."
}

node_is_sbd_in_sync_with_pacemaker() {
  if ! systemctl is-active --quiet sbd.service || ! systemctl is-active --quiet pacemaker.service; then return 0; fi
  grep -qs '^SBD_SYNC_RESOURCE_STARTUP=' /etc/{default,sysconfig}/sbd
}

# Stops Pacemaker on all nodes, and leaves Corosync running, so that no node loses quorum. After a clean stop of
# Pacemaker, sbd no longer cares about quorum. `pcs cluster stop --all` is not enough: if it fails to stop Pacemaker on
# one node, it still stops Corosync on the others.
stop_pacemaker_on_all_nodes() {
  require_sbd_in_sync_with_pacemaker
  run on_nodes "${reachable_nodes[*]}" systemctl stop pacemaker.service ||
    die "Pacemaker has not stopped on all nodes. Corosync keeps running, so that sbd resets none of them."
}

# Stops the whole cluster, and undoes the setup of sbd on the nodes.
stop_cluster_and_remove_sbd() {
  stop_pacemaker_on_all_nodes
  run on_nodes "${reachable_nodes[*]}" node_stop_corosync_and_sbd
  run on_nodes "${reachable_nodes[*]}" node_remove_sbd_setup
}

node_stop_corosync_and_sbd() {
  # sbd.service refuses to be stopped by itself. It stops together with Corosync, and then disarms the watchdog.
  systemctl stop corosync.service
  for _ in {1..100}; do
    if [[ $(systemctl show --property=ActiveState sbd.service) != *=@(active|*activating) ]]; then return 0; fi
    sleep 0.2
  done
  echo "sbd still runs, although Corosync has stopped. Do not kill it. See systemctl status sbd." >&2
  return 1
}

node_remove_sbd_setup() {
  local name file cib=/var/lib/pacemaker/cib/cib.xml
  if [[ -z $(node_print_watchdog_record) ]]; then return 0; fi
  # Pacemaker shuts down if it has this property and sbd does not run. So delete the property before disabling sbd.
  for name in stonith-watchdog-timeout fencing-watchdog-timeout; do
    if grep -qs " name=\"$name\"" "$cib"; then CIB_file=$cib crm_attribute --type crm_config --name "$name" --delete; fi
  done
  if grep -qs kp-block-failed-stop "$cib"; then CIB_file=$cib node_delete_stop_block; fi
  systemctl disable sbd.service
  for file in /etc/{default,sysconfig}/sbd; do
    if [[ -e $file.before-kp2pcm ]]; then mv -f "$file.before-kp2pcm" "$file"; fi
  done
  node_remove_drop_in "$(node_print_qdevice_drop_in_path)"
  node_remove_drop_in "$(node_print_sbd_drop_in_path)"
}

node_print_qdevice_drop_in_path() { echo /etc/systemd/system/corosync-qdevice.service.d/kp2pcm.conf; }
