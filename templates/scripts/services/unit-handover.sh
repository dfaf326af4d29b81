# This part hands the systemd units of the services over to Pacemaker. It starts and stops none of them.

add_hook preflight check_replaced_units_run

# A unit may only be guessed from the name of a process. If that process was started without systemd, Pacemaker would
# start the unit beside it, and the unit would fail.
check_replaced_units_run() {
  local group clone unit node vip
  while read -r group clone _; do
    read -r vip _ <<<"${plan["members $group"]:-none}"
    unit=${plan["agent ${clone%-clone}"]:-} node=${holders[$vip]:-}
    if [[ $node != +([! ]) || " ${plan[checked_units]} " != *" ${unit#systemd:} "* ]]; then continue; fi
    if [[ $changing == yes ]] && grep -qsF "<clone id=\"$clone\"" "$WORK_DIR/new.xml"; then continue; fi
    unit=${unit#systemd:}
    if [[ $(on_node "$node" systemctl show --property=ActiveState "$unit") == ActiveState=@(inactive|failed) ]]; then
      problem "$node holds the VIPs of $group, but the unit $unit does not run there. If the service is down, start it." \
        "If it runs without systemd or as another unit, name its unit in the check, or translate without --manage-services."
    fi
  done < <(printf %s "${planned[colocations]:-}")
}

add_hook preview announce_handover_of_units
# Units are disabled only once Pacemaker manages them, so that a node that boots earlier still starts its services.
add_hook when_managed hand_units_over_to_pacemaker

announce_handover_of_units() {
  local node unit
  for node in "${reachable_nodes[@]}"; do
    for unit in $(list_systemd_units_run_by_cluster "$node"); do
      if is_unit_enabled "$node" "$unit"; then say "  $unit on $node is started by the cluster, and no longer at boot"; fi
    done
  done
}

is_unit_enabled() { # NODE UNIT
  [[ $(on_node "$1" systemctl show --property=UnitFileState "$2") == UnitFileState=enabled ]]
}

hand_units_over_to_pacemaker() {
  local node unit
  for node in "${nodes[@]}"; do
    for unit in $(list_systemd_units_run_by_cluster "$node"); do
      if [[ $dry_run == yes ]]; then
        say "+ disable $unit on $node if it is enabled, without stopping it"
        continue
      fi
      if is_unit_enabled "$node" "$unit"; then
        record_enabled_unit "$node" "$unit"
        run on_node "$node" systemctl disable "$unit"
      fi
      run on_node "$node" node_stop_unit_after_pacemaker "$unit"
      # zzzz-kp2pcm.conf has taken the place of this drop-in of 0.7.0.
      run on_node "$node" node_remove_drop_in "/etc/systemd/system/$unit.service.d/kp2pcm-start.conf"
    done
  done
}

# The backup lacks the instances of template units, and the units that were enabled after the migration.
record_enabled_unit() { # NODE UNIT
  if was_unit_enabled "$1" "$2"; then return 0; fi
  mkdir -p "$WORK_DIR/backup"
  echo "$1 $(name_unit_file "$2")" >>"$WORK_DIR/backup/enabled-units"
  copy_state_files_to_nodes
}

# Pacemaker writes this drop-in when it starts a unit, and removes it when it stops the unit. A unit that it has only
# found running lacks it. At the next shutdown, systemd would stop that unit while the node still holds the VIPs.
# The plan's own drop-in overrides Restart=no, which counts only if somebody deletes that file.
node_stop_unit_after_pacemaker() { # UNIT
  local file=/run/systemd/system/$1.service.d/50-pacemaker.conf
  if [[ $1 == *.@(socket|mount|timer|path|target) || -e $file ]] || ! systemctl is-active --quiet "$1"; then return 0; fi
  printf '[Unit]\nBefore=pacemaker.service\n[Service]\nRestart=no\n' | install -D -m 644 /dev/stdin "$file"
  systemctl daemon-reload
}

# A rollback stops no resource, so it leaves the state file of ocf:pacemaker:attribute. The next probe would fail on it.
# That probe comes when a stopped cluster starts with its old configuration, or when a plan adds the resource.
add_hook before_cluster_step reset_ready_markers
add_hook check_cib reset_ready_markers
add_hook before_update reset_ready_markers

reset_ready_markers() {
  local id
  for id in "${planned_ids[@]}"; do
    if [[ ${plan["agent $id"]:-} != ocf:pacemaker:attribute || ${parameter_of["$id name"]:-} != kp_ready_* ]]; then continue; fi
    run on_nodes "${nodes[*]}" node_reset_ready_marker "$id" "${parameter_of["$id state"]}" "${parameter_of["$id name"]}"
  done
}

node_reset_ready_marker() { # RESOURCE STATE-FILE ATTRIBUTE
  if [[ ! -e $2 ]]; then return 0; fi
  if systemctl is-active --quiet pacemaker; then
    if cibadmin --query --xpath "//primitive[@id='$1']" >/dev/null 2>&1; then return 0; fi
    attrd_updater --name "$3" --delete
  fi
  rm "$2"
}
