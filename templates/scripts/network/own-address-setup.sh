# Each run installs the files of kp2pcm-own-address again, which repairs and updates them.
# An administrator's cluster gets only the sysctl, because its start and its other resources are not the
# business of this script.
add_hook more_questions warn_of_missing_own_address_service
add_hook preview announce_own_address_files

warn_of_missing_own_address_service() {
  if [[ $changing == yes ]] || ! is_step_selected cluster || is_our_cluster; then return 0; fi
  warn "This script does not change how your cluster starts. Unless quorum prevents it, a node that lacks its own" \
    "address can take the VIPs, which it does not with Keepalived."
}

announce_own_address_files() {
  if ! has_option dry-run && is_our_cluster; then say "  kp2pcm-own-address is installed again and restarted, which moves no VIP."; fi
}

unpin_former_quorum_device() { if [[ -e $WORK_DIR/quorum-device ]]; then on_all node_unpin_quorum_device; fi; }

print_planned_corosync_drop_in() {
  local fencing=unfenced token=
  if plan_has_fencing; then fencing=fenced; fi
  if [[ " ${plan[*]}" == *' stonith:'* ]]; then token=$TOKEN; fi
  print_corosync_drop_in "$fencing" "$token"
}

# Corosync writes this file at each change of membership, and exits if the disk is read-only or full. Unlike its
# setting state_dir, a link needs no restart. After a boot, Corosync creates the target and takes the ID from its peers.
node_keep_ring_id_in_memory() {
  local file
  for file in /var/lib/corosync/ringid_*; do
    if [[ -f $file && ! -L $file ]]; then cp "$file" "/run/corosync-${file##*/}" && ln -sf "/run/corosync-${file##*/}" "$file"; fi
  done
}

install_own_address_settings() { # PATH
  local node text
  for node in "${nodes[@]}"; do
    text=
    if [[ $dry_run == no ]]; then text=$(on_node "$node" node_print_own_address_settings "${vip_keys[@]%\%*}"); fi
    # A standby would stop a primary whose replica cannot confirm its writes, and leave no current copy.
    if [[ -n ${plan[followed]} ]]; then text+=$'\nstandby never'; fi
    install_file "$1" 644 "$node" <<<"$text"
  done
}
