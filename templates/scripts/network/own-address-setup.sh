# Each run installs these files again, which repairs and updates them. An administrator's cluster gets only the sysctl,
# because its start and its other resources are not the business of this script.
add_hook more_questions warn_of_missing_own_address_service
add_hook preview install_own_address_files
add_hook cluster_ready install_own_address_files

is_cluster_of_administrator() { [[ ${cluster[state]} != none ]] && ! is_cluster_created_by_migration; }

warn_of_missing_own_address_service() {
  if [[ $changing == yes ]] || ! is_step_selected cluster || ! is_cluster_of_administrator; then return 0; fi
  warn "This script does not change how your cluster starts. Unless quorum prevents it, a node that lacks its own" \
    "address can take the VIPs, which it does not with Keepalived."
}

install_own_address_files() {
  local node unit fencing=unfenced token=
  install_file /etc/sysctl.d/60-kp2pcm.conf 644 < <(print_sysctl_file)
  run on_nodes "${nodes[*]}" sh -c 'echo 1 >/proc/sys/net/ipv4/conf/all/promote_secondaries'
  if [[ -z ${device_host:-} && -e $WORK_DIR/quorum-device ]]; then run on_nodes "${nodes[*]}" node_unpin_quorum_device; fi
  if is_cluster_of_administrator; then return 0; fi
  if plan_has_fencing; then fencing=fenced; fi
  if [[ " ${plan[*]}" == *' stonith:'* ]]; then token=$TOKEN; fi
  for node in "${nodes[@]}"; do install_own_address_settings "$node"; done
  install_file /usr/local/sbin/kp2pcm-own-address 755 < <(print_own_address_program)
  install_file /etc/systemd/system/kp2pcm-own-address.service 644 < <(print_own_address_unit)
  install_file /etc/systemd/system/corosync.service.d/kp2pcm.conf 644 < <(print_corosync_drop_in "$fencing" "$token")
  for unit in pcsd pcsd-ruby; do install_file "/etc/systemd/system/$unit.service.d/kp2pcm.conf" 644 < <(print_pcsd_drop_in); done
  run on_nodes "${nodes[*]}" node_keep_ring_id_in_memory
  run on_nodes "${nodes[*]}" systemctl restart kp2pcm-own-address.service
}

# Corosync writes this file at each change of membership, and exits if the disk is read-only or full. Unlike its
# setting state_dir, a link needs no restart. After a boot, Corosync creates the target and takes the ID from its peers.
node_keep_ring_id_in_memory() {
  local file
  for file in /var/lib/corosync/ringid_*; do
    if [[ -f $file && ! -L $file ]]; then cp "$file" "/run/corosync-${file##*/}" && ln -sf "/run/corosync-${file##*/}" "$file"; fi
  done
}

install_own_address_settings() { # NODE
  local text=''
  if [[ $dry_run == no ]]; then text=$(on_node "$1" node_print_own_address_settings "${vip_keys[@]%\%*}"); fi
  # A standby would stop a primary whose replica cannot confirm its writes, and leave no current copy.
  if [[ -n ${plan[followed]} ]]; then text+=$'\nstandby never'; fi
  install_file /etc/kp2pcm-own-address.conf 644 "$1" <<<"$text"
}
