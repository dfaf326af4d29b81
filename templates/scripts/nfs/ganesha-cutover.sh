# Does for the running nfs-ganesha what its drop-in does at a start, so that its clients keep their locks at a move.

share_ganesha_state_again() {
  if [[ $dry_run == yes ]]; then return 0; fi
  collect_node_facts
  share_ganesha_state
}

share_ganesha_state() {
  local vips active name
  if [[ $dry_run == yes ]]; then say "+ record the host name and the clients of nfs-ganesha for all nodes" && return 0; fi
  vips=${plan["members ${plan["group $(find_ganesha_resource)"]}"]:-none}
  active=${holders[${vips%% *}]:-}
  if [[ $active != +([! ]) ]] || ! name=$(on_node "$active" node_print_ganesha_host_name); then return 0; fi
  { run on_node "$active" node_share_ganesha_clients && run on_nodes "${nodes[*]}" node_record_ganesha_host_name "$name"; } ||
    warn "The clients of nfs-ganesha can lose their locks at its next move. Fix the error above, and run this script again."
}

node_share_ganesha_clients() {
  local script=/usr/local/lib/kp2pcm/ganesha-clients.sh
  if [[ -e $script ]]; then sh "$script"; fi
}

# A plan without a shared disk needs the name on each node. On a standby, a link to the disk leads nowhere.
node_record_ganesha_host_name() { # NAME
  local state=/var/lib/nfs/ganesha
  if [[ -d $state || ! -L $state ]]; then node_install_file $state/host-name 0644 "$1"$'\n'; fi
}
