# Hands each followed clone to Pacemaker, which adopts the running servers in their current roles. Until Keepalived has
# stopped, maintenance mode keeps the clone unmanaged.

# Keepalived may have changed the roles since the configure step, so Pacemaker probes the servers again. A probe also
# sets the promotion scores, without which Pacemaker would demote the primary.
probe_followed_clones() {
  local clone node promoted
  # The drill of an earlier migration says nothing about this one.
  if [[ $dry_run == no ]]; then on_nodes "${reachable_nodes[*]}" rm -f "$WORK_DIR/drill-passed"; fi
  for clone in ${plan[followed]}; do
    if ! is_clone_in_plan "$clone"; then
      run cibadmin --delete-all --force --xpath "//resources/*[@id='$clone']//meta_attributes/nvpair[@name='is-managed']"
    fi
    run crm_resource --refresh --resource "$clone"
    if [[ $dry_run == yes ]]; then continue; fi
    for _ in {1..30}; do
      wait_until_idle
      promoted=$(list_promoted_nodes "$clone" "$this_node")
      if [[ -n $promoted ]]; then break; fi
      sleep 1
    done
    # After an interrupted cutover, Pacemaker must take over in any state, because nothing else fails over.
    for node in "${nodes[@]}"; do
      if runs_keepalived "$node"; then check_primary_is_beside_vips "$clone" "$promoted" && break; fi
    done
  done
  exit_if_problems_found "Keepalived has not been touched. pcs status --full shows what the agent has found."
}

# This runs after the handover, to keep the time without failover short. The groups are still pinned to their nodes.
take_servers_from_systemd() {
  local clone node unit
  if [[ $dry_run == yes ]]; then
    say "+ keep systemd from starting or stopping the servers of${plan[followed]}"
    return 0
  fi
  for clone in ${plan[followed]}; do
    inspect_copies "$clone" "$this_node"
    while read -r node unit _; do
      if [[ $unit != drbd* ]]; then run on_node "$node" node_keep_systemd_from_managing "$unit" "$clone" "$WORK_DIR"; fi
    done < <(list_findings_about_copies unit)
  done
}

# An upgrade of the package stops or restarts the unit. That must neither stop the server nor start a second one. Masking
# would not prevent the stop, and is impossible for a unit in /etc.
node_keep_systemd_from_managing() { # UNIT CLONE WORK-DIRECTORY
  local text
  # The adopted server stays in its unit until the agent stops it, so this drop-in is needed only until the next boot.
  # systemd must leave the process, its pid file and the directory of its socket alone.
  if systemctl is-active --quiet "$1"; then
    printf -v text '%s\n' '[Unit]' 'Before=pacemaker.service' '[Service]' 'Restart=no' 'ExecStop=' 'ExecStopPost=' \
      'KillMode=none' 'PIDFile=' 'RuntimeDirectoryPreserve=yes'
    node_install_file "/run/systemd/system/$1.d/zzzz-kp2pcm.conf" 644 "$text"
  fi
  # Every rollback.sh removes this state file, so the unit also works again after one that does not know the drop-in.
  # The first sentence is a frozen marker, by which later scripts find the unit.
  printf -v text '%s\n' "# Pacemaker runs this server as $2. Use pcs to start, stop or restart it." '[Unit]' \
    "AssertPathExists=!$3/cutover-begun"
  node_install_file "/etc/systemd/system/$1.d/kp2pcm-server.conf" 644 "$text"
}
