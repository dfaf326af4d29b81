# While the cluster is in maintenance mode and Keepalived is disabled, nothing would start the VIPs after a reboot. If a
# script stops in that state, this part enables Keepalived wherever that is safe, and warns of the other nodes.

# `handover` during such a time of a cutover or a rollback. `update` in an update, where keepalived.conf may be outdated.
boot_gap=no

begin_boot_gap() { if [[ $dry_run == no ]]; then boot_gap=$1; fi; } # handover|update

end_boot_gap() { boot_gap=no; }

has_unit_property_in_backup() { # NODE PROPERTY=VALUE
  [[ ! -s $WORK_DIR/backup/$1/unit ]] || grep -qx "$2" "$WORK_DIR/backup/$1/unit"
}

may_hold_vip() { [[ " ${holders[*]} ${placeholders[*]} " == *" $1 "* ]] || ! is_reachable "$1"; } # NODE

# False if another node holds a VIP without sending adverts, or may do so. A booting Keepalived would take that VIP too.
can_boot_with_keepalived() { # NODE
  local node
  if runs_keepalived "$1"; then return 0; fi
  for node in "${nodes[@]}"; do
    if [[ $node == "$1" ]] || runs_keepalived "$node"; then continue; fi
    if may_hold_vip "$node"; then return 1; fi
  done
}

node_enable_keepalived() { # UNIT
  node_restore_systemd_auto_restart "$1"
  node_unmask_keepalived "$1"
  systemctl enable "$1"
}

# Prints the nodes on which it has enabled Keepalived.
enable_keepalived_where_safe() {
  local node
  find_reachable_nodes 2>/dev/null
  collect_node_facts
  for node in "${reachable_nodes[@]}"; do
    if ! has_unit_property_in_backup "$node" UnitFileState=enabled || ! can_boot_with_keepalived "$node"; then continue; fi
    run_hook before_enable "$node" >&2
    if run on_node "$node" node_enable_keepalived "$KEEPALIVED_UNIT" >&2; then printf '%s ' "$node"; fi
  done
}

close_boot_gap_after_failure() {
  local enabled='' until='Until migrate.sh or rollback.sh has finished,'
  if [[ $boot_gap == no ]]; then return 0; fi
  case "$boot_gap $(read_cluster_property maintenance-mode)" in
    *' false') return 0 ;;
    'handover true') enabled=$(enable_keepalived_where_safe) || true ;;
  esac
  if [[ -z $enabled ]]; then
    alert "Do not reboot. $until no node is certain to start the VIPs at boot."
  elif [[ $enabled != "${nodes[*]} " ]]; then
    alert "$until the VIPs start at boot only on ${enabled% }, where Keepalived is enabled again."
  else
    say "Keepalived is enabled again on all nodes, so the VIPs return after a reboot."
  fi
}
