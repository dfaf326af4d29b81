# `on_member` runs a command on a node of the running cluster, and `on_all` on every node that can be reached. Any
# failure ends the script. A changed or killed unit is followed by systemctl daemon-reload or systemctl reset-failed.
main() {
  # Tests the nodes and their keepalived.conf, and asks. The state and the log are in /var/lib/kp2pcm/.
  begin_rollback "$@"

  say '== maintenance mode' # 1. In this mode, the VIPs stay up whatever happens to the cluster.
#if standby-scripts
  wait_for_postponed_standbys
#end
#if watchdog
  # With this pcs resource op defaults, a failed stop fences no node during the rollback.
  prepare_watchdog_for_rollback
#end
  # A failure before step 3 runs systemctl enable keepalived where that is safe.
  begin_handover
  if cluster_runs_plan; then
    let_pacemaker_settle # With allow-migrate, cibadmin --delete-all first undoes each `pcs resource move`.
    on_member crm_attribute --type crm_config --name maintenance-mode --update true
    on_member crm_resource --wait --timeout=30 || true # Maintenance mode can block a pending action forever.
  fi
  pause_nodes_outside_of_cluster # There: systemctl stop pacemaker corosync, and that mode in /var/lib/pacemaker/
  end_what_could_take_vips       # systemctl kill keepalived if it is frozen or runs beside Pacemaker

  say '== start Keepalived' # 2. The active nodes come first, so that the VIPs stay where they are.
#if standby-scripts
  # crm_attribute ends the standby that a script has caused. Keepalived stays stopped there.
  record_nodes_that_stay_out
#end
#if quiet-start
  # On active nodes, mount --bind covers Keepalived's files for its start, and systemd-run sets a time limit. The copies
  # lack the notify lines and the startup delay, and have a longer advert_int where the node is BACKUP.
  suppress_notify_scripts_at_start
#end
#if nfs-server
  # If /var/lib/nfs is on the shared disk: systemctl stop and systemctl start for the helpers of NFS, umount, and a copy
  move_nfs_state_to_local_disk
  # Restores /etc/hosts, and runs systemctl enable nfs-server and systemctl start nfs-server, as before the migration.
  return_nfs_server_to_systemd
#end
#if primary
  announce_moves_to_replicas
  # crm_resource --set-parameter is-managed=false for a clone of your own. A database keeps running, and loses
  # /etc/systemd/system/UNIT.d/kp2pcm-server.conf. drbdadm turns DRBD's fencing off if it needs Pacemaker.
  release_followed_clones
#end
#if lvs
  # pkill for ldirectord. Otherwise: systemctl disable keepalived-checker; systemctl kill keepalived-checker;
  # systemctl stop keepalived-checker. Its unit is deleted, and so is its file unless you have edited it.
  stop_real_server_checks
  # When Keepalived starts, failed real servers keep weight 0, with systemd-run and ipvsadm --restore.
#end
#if network-agents
  # Returns routes and interfaces with ip route change and ip link set alias, and ends the readers of notify FIFOs.
  return_network_setup_to_keepalived
#end
  # Deletes each /etc/systemd/system/UNIT.d/kp2pcm-disk.conf.
  remove_disk_guards
  on_all node_unmask_keepalived "$KEEPALIVED_UNIT" # systemctl unmask keepalived
  # Each VIP is served from lo until Keepalived has it: ip addr add, ip addr del, ip addr replace, ip route replace and
  # ip route del, with arp_ignore and promote_secondaries for that time. attrd_updater passes the order to start on.
#if ipv6
  # IPv6 also needs ip neigh replace and ip neigh del, with proxy_ndp, proxy_delay, forwarding and accept_ra.
#end
#if several-groups
  # Runs systemctl start keepalived on these nodes at the same moment. If a VIP then moves, a guard that
  # systemd-run has started takes it off lo.
  start_keepalived_on_active_nodes start_placeholder_guard
#else
  # Runs systemctl start keepalived on these nodes at the same moment.
  start_keepalived_on_active_nodes
#end
#if quiet-start
  # Uncovers the files: umount; systemctl stop kp2pcm-quiet-start; systemctl reload keepalived.
  # If a VIP has moved, it runs systemctl restart keepalived instead, so that the notify scripts run.
  restore_notify_scripts
#end
  start_keepalived_on_all_nodes # systemctl start keepalived and systemctl enable keepalived, as before the migration
#if network-agents
  # Deletes the firewall rules of the agent no-accept, with nft delete table or iptables.
  remove_no_accept_rules
#end

  say "== $cluster_choice the cluster" # 3. A cluster of your own is always kept.
  case $cluster_choice in
    keep) remove_plan_from_cluster ;; # cibadmin --delete-all; crm_resource --refresh; maintenance mode ends
    stop)
      if cluster_runs; then
        delete_manual_move_constraints # cibadmin --delete-all, for what `pcs resource move` has left
#if watchdog
        # With systemctl stop pacemaker first, sbd resets no node.
        stop_pacemaker_on_all_nodes
#end
        on_member pcs cluster stop --all || on_all systemctl stop pacemaker.service corosync.service
      fi
      on_all pcs cluster disable
      ;;
#if watchdog
    destroy)
      stop_pacemaker_on_all_nodes
      on_all pcs cluster destroy
      ;;
#else
    destroy) on_all pcs cluster destroy ;;
#end
  esac

  # 4. Delete what migrate.sh has installed.
  forget_cluster # Deletes the states of the agents in /run/resource-agents/.
  # This first runs systemctl stop kp2pcm-own-address. It also restores /var/lib/corosync/ and /etc/hosts.
  on_all node_remove_own_address_files /etc/systemd/system/kp2pcm-own-address.service \
    /usr/local/sbin/kp2pcm-own-address /etc/kp2pcm-own-address.conf /etc/sysctl.d/60-kp2pcm.conf \
    /run/kp2pcm-deferred-start
  for file in /etc/systemd/system/{corosync,pcsd,pcsd-ruby}.service.d/kp2pcm.conf; do
    on_all node_remove_drop_in "$file"
  done
#if may-store-secrets
  on_all rm -rf /var/lib/kp2pcm/secrets || warn "/var/lib/kp2pcm/secrets is left on a node."
#end
  on_all node_remove_static_network_service # systemctl disable --now kp2pcm-static-network, if any. The entries stay.
#if standby-scripts
  # Deletes each FILE.kp2pcm, /var/lib/kp2pcm/spare-copies/, /usr/local/sbin/kp2pcm-standby and
  # kp2pcm-unstandby.service.
  remove_script_copies
#end
#if watchdog
  # Unless the cluster is kept: systemctl stop pacemaker; systemctl stop corosync; systemctl disable sbd, with its
  # former settings; pcs quorum update. Otherwise cibadmin --delete-all lets a failed stop cause fencing again.
  finish_watchdog_rollback
#end
#if services
  # Deletes the drop-ins of the services, the links for their aliases, and their units kp2pcm-wait.
  remove_pacemaker_drop_ins_of_services
  # Runs systemctl enable --now UNIT for each service that was enabled before the migration.
  reenable_systemd_units
#end
#if nfs-server
  warn_if_nfs_state_on_shared_disk
#end
  # Deletes the unused agents in /usr/lib/ocf/resource.d/kp2pcm/, and tests that each VIP is on one node.
  finish_rollback
}
