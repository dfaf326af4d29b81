node_print_backup_archive() { # UNIT
  local directory
  directory=$(mktemp -d)
  systemctl show --property=UnitFileState,ActiveState,FragmentPath,DropInPaths,Restart,KillMode "$1" >"$directory/unit"
  systemctl cat "$1" >"$directory/unit-file" 2>&1 || true
  # Without --root, systemd itself reads all units. On a busy node, that times out, and holds up the health checks.
  systemctl list-unit-files --root=/ --no-legend --state=enabled | awk '{ print $1, "enabled" }' >"$directory/services"
  node_test_keepalived_config "$1" >"$directory/complaints"
  ip -o addr show >"$directory/addresses"
  ip route show table all >"$directory/routes"
  ip -6 route show table all >"$directory/routes-ipv6"
  ip rule show >"$directory/rules"
  ip -6 rule show >"$directory/rules-ipv6"
  cibadmin --query >"$directory/cib.xml" 2>/dev/null || rm -f "$directory/cib.xml"
  node_copy_files "$directory" etc/keepalived etc/default/keepalived etc/sysconfig/keepalived etc/corosync/corosync.conf
  tar -cf - -C "$directory" .
  rm -rf "$directory"
}

# Copies files into DIRECTORY, following symbolic links. It lists the links and their targets in DIRECTORY/links.
node_copy_files() { # DIRECTORY PATH...
  cd /
  { find -L "${@:2}" -type f -print0 2>/dev/null || true; } | xargs -0 -r cp --parents -L -p -t "$1"
  { find "${@:2}" -type l -printf '%p -> %l\n' 2>/dev/null || true; } >"$1/links"
}

# Backs up every node's configuration. Once the cutover has begun, an existing backup is not overwritten.
back_up_nodes() {
  local directory=$WORK_DIR/backup node left
  if [[ -e $WORK_DIR/cutover-begun && -s $directory/SHA256SUMS ]]; then
    say "The backup from before the cutover is kept."
    return 0
  fi
  say "+ back up the Keepalived, network and cluster configuration of ${nodes[*]} to $directory"
  if [[ $dry_run == yes ]]; then return 0; fi
  rm -rf "$directory.new"
  mkdir -p "$directory.new"
  for node in "${nodes[@]}"; do
    mkdir "$directory.new/$node"
    on_node "$node" node_print_backup_archive "$KEEPALIVED_UNIT" | tar -C "$directory.new/$node" --warning=no-timestamp -xf - ||
      die "The backup is not complete. See above."
    # Merge in the old backup's list of enabled units, so that a rollback re-enables units that an earlier run disabled.
    if [[ ! -e $directory/units-returned ]]; then cat "$directory/$node/services" >>"$directory.new/$node/services" 2>/dev/null || true; fi
  done
  # Keep the old backup of a node that `rollback.sh --without NODE` skipped. A new one would show the migrated state.
  left=$(cat "$WORK_DIR/left-out" 2>/dev/null || true)
  for node in $left; do
    if [[ -d $directory/$node ]]; then rm -rf "$directory.new/$node" && mv "$directory/$node" "$directory.new"; fi
  done
  (cd "$directory.new" && find ./*/ -type f -print0 | sort -z | xargs -0 sha256sum >SHA256SUMS)
  chmod -R go= "$directory.new"
  rm -rf "$directory"
  node_rename_durably "$directory.new" "$directory"
  copy_state_files_to_nodes
  say "The backup is in $directory on every node. Only root can read it, because it contains passwords."
}
