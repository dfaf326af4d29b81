# The steps follow. `run` runs a command on this node, and `on_all` on every node, through ssh. A failure ends the
# script. After a change to a unit come systemctl daemon-reload or systemctl reset-failed. A call without a comment only
# tests, waits, or records the progress in /var/lib/kp2pcm/, unless it is a function of this page.

# 1. Test the nodes, their ports, keepalived.conf and the VIPs. This changes nothing, but runs each of your checks.
run_preflight_step() { check_nodes_and_plan; }

# 2. After the question, rollback.sh is written beside this script. /var/lib/kp2pcm/ on every node gets the scripts,
# their state and logs, and a backup of the Keepalived, network and cluster configuration.
run_backup_step() { back_up_nodes; }

# 3. Install the software.
run_prepare_step() {
#if ldirectord
  # An update keeps a copy of the file that ldirectord has loaded.
  copy_loaded_ldirectord_files
#end
  if has_option install; then install_packages; fi # apt-get install or dnf install, for missing packages
  on_all systemctl enable --now pcsd.service
  begin_installation # Starts a new list of the installed files, for check.sh.
#if command-secrets
  # Copies the passwords of commands from keepalived.conf to /var/lib/kp2pcm/secrets/.
  store_secrets_of_commands
#end
#if files
  install_plan_files
#end
#if standby-scripts
  # Writes FILE.kp2pcm for each copy_script above, and a spare in /var/lib/kp2pcm/spare-copies/.
  install_script_copies
#end
  # An update validates the plan again. This changes nothing.
  test_update_with_new_agents
#if lvs
  # An update runs systemctl reload-or-restart keepalived-checker, if Keepalived checks the real servers.
  reload_real_server_checkers
#end
#if ldirectord
  # An update reloads it with pkill. If the last working real server leaves, ipvsadm first adds the new ones.
  reload_ldirectord
#end
}

# 4. Create the cluster, or use yours. Keepalived still holds the VIPs. pcs writes to /etc/corosync/, /etc/pacemaker/,
# /var/lib/pacemaker/ and /var/lib/pcsd/.
run_cluster_step() {
#if quorum-device
  # Only with --install and after a question, this sets up the machine of the quorum device:
  # systemctl mask corosync; apt-get install or dnf install; systemctl unmask corosync;
  # pcs qdevice setup; systemctl enable --now pcsd corosync-qnetd; chpasswd
  prepare_quorum_device
#end
#if watchdog
  # Runs systemctl disable sbd, unless you have set sbd up.
  disable_unconfigured_sbd
#end
  find_cluster
  set_missing_passwords   # chpasswd, only where hacluster has no password
  destroy_unused_clusters # pcs cluster kill and pcs cluster destroy, only for an empty one such as Debian's default
  if has_no_cluster; then
    create_cluster # Runs cluster() above. crm_attribute sets dc-deadtime to 1s, until the nodes are online.
    run pcs cluster start --all
  else
    add_missing_nodes # pcs host auth and pcs cluster node add
  fi
  wait_for_cluster # Runs pcs cluster start if our own cluster is stopped, as after a rollback.
  # Our own cluster gets knet_mtu, to_logfile: no and the timers above: pcs cluster config update, pcs cluster reload.
  update_corosync_settings
#if quorum-device
  # Adds the address of the device to /etc/hosts, if only DNS knows its name.
  pin_quorum_device
  # Runs quorum_device() above, unless you have added a device. Then: systemctl enable corosync-qdevice.
  # A repair uses pcs quorum device update or remove, pcs cluster sync, and systemctl restart corosync-qdevice.
  set_up_quorum_device
#else
  # Deletes the quorum device of an earlier plan from /etc/hosts.
  unpin_former_quorum_device
#end
  # Without this setting, stopping a VIP can remove other addresses of its network.
  install_file /etc/sysctl.d/60-kp2pcm.conf 644 < <(print_sysctl_file)
  on_all sh -c 'echo 1 >/proc/sys/net/ipv4/conf/all/promote_secondaries'
  if is_our_cluster; then
    # This daemon keeps the VIPs off a node that lacks its own address. It also announces and repairs VIPs, saves the
    # CIB and enlarges a full /dev/shm. The drop-ins start it with Corosync, and limit the stop of pcsd to 3 s.
    install_own_address_settings /etc/kp2pcm-own-address.conf
    install_file /usr/local/sbin/kp2pcm-own-address 755 < <(print_own_address_program)
    install_file /etc/systemd/system/kp2pcm-own-address.service 644 < <(print_own_address_unit)
    install_file /etc/systemd/system/corosync.service.d/kp2pcm.conf 644 < <(print_planned_corosync_drop_in)
    install_file /etc/systemd/system/pcsd.service.d/kp2pcm.conf 644 < <(print_pcsd_drop_in)
    install_file /etc/systemd/system/pcsd-ruby.service.d/kp2pcm.conf 644 < <(print_pcsd_drop_in)
    on_all node_keep_ring_id_in_memory # Links the ring ID in /var/lib/corosync/ to /run, in case the disk fails.
    on_all systemctl restart kp2pcm-own-address.service
  fi
  enable_cluster_at_boot # pcs cluster enable, if our own cluster is not enabled yet
#if watchdog
  # Unless sbd is set up: systemctl stop pacemaker; systemctl stop corosync; the drop-ins below; a copy of the settings
  # as sbd.before-kp2pcm; watchdog() above; pcs cluster start, which arms the watchdog. An interrupted setup is first
  # undone with systemctl disable sbd. Our own cluster gets the drop-in /etc/systemd/system/sbd.service.d/kp2pcm.conf,
  # and with a quorum device also /etc/systemd/system/corosync-qdevice.service.d/kp2pcm.conf.
  restart_cluster_with_sbd
#end
}

# 5. Load the plan in one piece. In maintenance mode, Pacemaker starts and stops nothing.
run_configure_step() {
#if watchdog
  # Sets on-fail=block for stops with pcs resource op defaults, so that a failed stop fences no node until step 6 ends.
  block_failed_stops
#end
  if is_update; then # The cluster runs an earlier plan.
    # Applies the differences that it has shown, with cibadmin --patch and crm_resource, in maintenance mode if needed.
    # Then it removes what has left the plan: pcs cluster node remove; ip addr del; ip route del; ip rule del;
    # attrd_updater; systemctl enable UNIT; systemctl stop or disable for kp2pcm-static-network or keepalived-checker
#if routes
    # A route that changes its agent gets Keepalived's protocol number, with ip route change.
#end
#if static-network
    # It runs systemctl restart kp2pcm-static-network.
#end
#if ldirectord
    # If ldirectord replaces Keepalived as the checker, it runs systemctl kill keepalived-checker.
#end
#if replica-guard
    # If the parameters of Redis change, a temporary constraint first stops all servers.
#end
#if command-secrets
    # It deletes the stored scripts of kp2pcm 1 and shortens its log, because they have passwords.
#end
    update_cluster_to_new_plan
  else
    copy_cib "$NEW_CIB" # After an interrupted rollback, cibadmin --delete-all first removes the earlier plan.
    if ! is_plan_loaded; then
      run env CIB_file="$NEW_CIB" crm_attribute --type crm_config --name maintenance-mode --update true
      build_configuration     # Runs plan() above with pcs -f. A cluster of your own keeps its properties.
      check_new_configuration # crm_verify and crm_simulate
#if secrets
      # This copy is deleted after the next command.
      insert_secrets "$NEW_CIB" "$WORK_DIR/secret.xml"
      run cibadmin --replace --scope configuration --xml-file "$WORK_DIR/secret.xml"
#else
      run cibadmin --replace --scope configuration --xml-file "$NEW_CIB"
#end
      finish_loading
    fi
  fi
#if quorum-device
#else
  # Runs pcs quorum device remove if an earlier plan has added a device.
  remove_former_quorum_device
#end
#if watchdog
  # After a rollback, crm_attribute sets stonith-watchdog-timeout again.
  restore_watchdog_wait
  # Removes that default, but only in an update whose --step leaves out step 6.
  unblock_failed_stops_after_change
#end
}

# 6. Cut over. A killed Keepalived leaves its VIPs up, and Pacemaker starts them where they are.
run_cutover_step() {
#if watchdog
  # As in step 5, unless that default is still set.
  block_failed_stops
#end
  find_state_of_cutover
  if needs_handover; then
    repeat_last_checks
    forget_earlier_migration # After a rollback, deletes states in /run/resource-agents/ and the crm_attribute standby.
#if nfs-server
    check_nfs_disks_again
#end
#if ganesha
    # Records the server's host name on all nodes. On the active one, links /var/lib/nfs/ganesha to any shared disk.
    share_ganesha_state
#end
#if primary
    # Runs crm_resource --refresh for the database or disk. cibadmin --delete-all ends is-managed=false of your clone.
    probe_followed_clones
#end
#if replica-guard
    # attrd_updater marks the running primary as the current copy. An older mark in /var/lib/kp2pcm/ is deleted.
    mark_adopted_primaries
#end
#if disks
    # Deletes each kp2pcm-disk.conf, because an aborted cutover may have to enable Keepalived again.
    remove_disk_guards
#end
#if checks
    # attrd_updater gives Pacemaker the current result of each check.
    adopt_check_results
#end
    # Stops the script if crm_simulate shows that Pacemaker would move a VIP.
    begin_cutover
    pin_resource_groups_to_active_node "${moving_groups[@]}" # cibadmin --modify adds the constraints kp-cutover-*.
    for group in "${moving_groups[@]}"; do run crm_resource --refresh --resource "$group"; done
    wait_until_idle
#if static-network
    # The static entries need systemctl enable kp2pcm-static-network and systemctl restart kp2pcm-static-network.
    if keepalived_runs; then start_static_network; fi
#end
#if user-scripts
    # With busctl call, the daemons that your scripts have started outlive Keepalived.
    if keepalived_runs; then move_daemons_out_of_keepalived_cgroup; fi
#end
    begin_handover # A failure from here to finish_handover runs systemctl enable keepalived where that is safe.
    on_all systemctl disable "$KEEPALIVED_UNIT"
    # Runs systemctl kill keepalived with SIGSTOP and SIGKILL, under a temporary Restart=no in /run/systemd/system/.
    # attrd_updater passes the order on, in case a connection breaks.
    kill_keepalived_on_all_nodes_or_none
#if nfs-server
    # systemctl disable nfs-server. Only on a standby node: systemctl stop nfs-server rpc-statd. For the locks of NFS 3,
    # the directory of statd in /var/lib/nfs/ becomes a link.
    take_over_nfs_server
#end
#if notify
    # Records the VRRP states in /run/resource-agents/, so that no notify script runs.
    initialize_notify_agent_states
#end
#if virtual-interfaces
    # Runs crm_resource --force-start, ip addr del and ip link delete, and sets arp_ignore for a second.
    move_vips_off_vmac_interfaces
#end
#if lvs
    # If Keepalived is the checker: systemctl enable keepalived-checker; systemctl start keepalived-checker.
    # Failed real servers keep weight 0, through systemd-run and ipvsadm --restore. The start commands of Keepalived's
    # unit are copied to /etc/systemd/system/keepalived-checker.service.d/kp2pcm.conf.
    start_real_server_checkers
    adopt_checks_after_late_start
#end
    run crm_attribute --type crm_config --name maintenance-mode --update false
    finish_handover # Removes that Restart=no.
  fi
  remove_unplanned_drop_rules # nft delete element or ipset del, for what the killed Keepalived has left
#if user-scripts
  wait_for_first_check_results
#end
#if unit-handover
  # Runs systemctl disable UNIT for each service of the plan, which keeps running.
  # /etc/systemd/system/UNIT.d/51-kp2pcm.conf keeps its Restart=, links in /usr/local/lib/systemd/system/ keep its
  # aliases, and a drop-in in /run/systemd/system/ makes a shutdown stop it after Pacemaker. The drop-ins of an earlier
  # plan are deleted.
  hand_units_over_to_pacemaker
#end
#if nfs-server
  # Sets the server's scope in /etc/systemd/system/nfs-server.service.d/kp2pcm.conf, if the agent cannot. For the locks
  # of NFS 3, nameless VIPs get a name in /etc/hosts.
  configure_nfs_nodes
#end
#if ganesha
  # Repeats share_ganesha_state, which an update does not reach.
  share_ganesha_state_again
#end
#if primary
  # /etc/systemd/system/UNIT.d/kp2pcm-server.conf makes systemd leave each database alone.
  take_servers_from_systemd
#end
#if disks
  # With /etc/systemd/system/keepalived.service.d/kp2pcm-disk.conf, Keepalived does not start even without its mask.
  guard_disks_from_keepalived
  # With /etc/systemd/system/UNIT.d/kp2pcm-disk.conf, a service starts only on the node that has its disk.
  keep_units_from_starting_without_disks
#end
  # Runs ip addr del for stray copies of a VIP, and repeats the simulation. The groups are then released.
  check_adopted_vips
  run cibadmin --delete-all --force --xpath '//rsc_location[starts-with(@id,"kp-cutover-")]'
  wait_until_idle
  on_all systemctl mask "$KEEPALIVED_UNIT" || true # This fails if the unit file is in /etc. It then stays disabled.
#if watchdog
  # cibadmin --delete-all removes the operation default of block_failed_stops.
  unblock_failed_stops_or_exit
#end
  # Deletes the agents in /usr/lib/ocf/resource.d/kp2pcm/ that no resource uses.
  remove_unused_agents "$AGENTS"
}

# 7. Test that each VIP is on one node, and that a simulated failure of that node moves it. This changes nothing.
run_check_step() { check_result; }

main() { run_steps 'preflight backup prepare cluster configure cutover check' "$@"; }
