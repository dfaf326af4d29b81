# This part hands the systemd units of the services over to Pacemaker. It starts and stops none of them.

add_hook preflight check_tested_units_run

# A unit may only be guessed from the name of a process. If that process was started without systemd, Pacemaker would
# start the unit beside it, and the unit would fail.
check_tested_units_run() {
  local group id unit node
  while read -r group node id unit; do
    if [[ " ${plan[checked_units]} " != *" $unit "* ]]; then continue; fi
    if [[ $changing == yes ]] && grep -qsF "<clone id=\"$id-clone\"" "$WORK_DIR/new.xml"; then continue; fi
    if [[ $(on_node "$node" systemctl show --property=ActiveState "$unit") == ActiveState=@(inactive|failed) ]]; then
      problem "$node holds the VIPs of $group, but the unit $unit does not run there. If the service is down, start it." \
        "If it runs without systemd or as another unit, name its unit in the check, or translate without --manage-services."
    fi
  done < <(list_units_behind_vips)
}

add_hook preview announce_handover_of_units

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

# Units are disabled only once Pacemaker manages them, so that a node that boots earlier still starts its services.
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
      if was_unit_enabled "$node" "$unit"; then
        run on_node "$node" node_keep_unit_aliases "$unit" || warn "$node: the aliases of $unit no longer work."
      fi
      keep_restart_of_unit "$node" "$unit"
      run on_node "$node" node_stop_unit_after_pacemaker "$unit"
      remove_earlier_drop_ins "$node" "$unit"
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
node_stop_unit_after_pacemaker() { # UNIT
  local file=/run/systemd/system/$1.service.d/50-pacemaker.conf
  if [[ $1 == *.@(socket|mount|timer|path|target) || -e $file ]] || ! systemctl is-active --quiet "$1"; then return 0; fi
  printf '[Unit]\nBefore=pacemaker.service\n[Service]\nRestart=no\n' | install -D -m 644 /dev/stdin "$file"
  systemctl daemon-reload
}

keep_restart_of_unit() { # NODE UNIT
  local text file=/etc/systemd/system/$2.service.d/51-kp2pcm.conf
  text=$(on_node "$1" node_print_restart_drop_in "$2")
  if [[ -n $text ]]; then install_file "$file" 644 "$1" <<<"$text"; else run on_node "$1" node_remove_drop_in "$file"; fi
}

# Pacemaker's drop-in has Restart=no, so a later one repeats the unit's own value. Pacemaker's must stay visible: if its
# Before= outlasted a stop, systemd and Pacemaker would wait for each other at a shutdown.
# An override.conf sorts after both files, and so needs no copy.
node_print_restart_drop_in() { # UNIT
  if [[ $1 == @(keepalived-checker|*.@(socket|mount|timer|path|target)) ]]; then return 0; fi
  { systemctl cat "$1" 2>/dev/null || true; } | LC_ALL=C awk -F / '
    /^# \/.*\/systemd\/.*\.d\/[^\/]*\.conf$/ { is_later = $NF >= "50-pacemaker.conf" }
    !is_later && sub(/^[ \t]*Restart[ \t]*=[ \t]*/, "") { value = $0 }
    END {
      if (value !~ /^(on-|always)/) exit
      print "# kp2pcm repeats this value of the unit, because Pacemaker overrides it.\n[Service]\nRestart=" value
    }'
}

# An earlier plan may have installed this drop-in.
remove_earlier_drop_ins() { # NODE UNIT
  local file=/etc/systemd/system/$2.service.d/kp2pcm-start.conf
  if [[ $(declare -f install_plan_files) != *"$file"* ]]; then run on_node "$1" node_remove_drop_in "$file"; fi
}

# systemctl disable removes aliases such as bind9 for named. With a link in /etc, the unit would still count as enabled.
node_keep_unit_aliases() { # UNIT
  local link
  for link in $(node_list_alias_links "$1"); do
    if [[ -e $link ]]; then continue; fi
    mkdir -p "${link%/*}"
    ln -sf "$(systemctl show --value --property=FragmentPath "$1")" "$link"
    systemctl daemon-reload
  done
}
