# This part handles the services that the cluster runs. Only the cluster may start and stop their systemd units.
# A unit is spelt as in the plan, without the suffix .service.

list_systemd_units_run_by_cluster() { # NODE
  local id around
  for id in "${planned_ids[@]}"; do
    if [[ ${plan["agent $id"]:-} != systemd:* ]]; then continue; fi
    around=${plan["group $id"]:-$id-clone}
    if [[ -n ${plan["avoids $around $1"]:-} ]]; then continue; fi
    echo "${plan["agent $id"]#systemd:}"
  done
}

add_hook preflight check_systemd_units_are_ready

check_systemd_units_are_ready() {
  local node key unit more node_output
  for node in "${reachable_nodes[@]}"; do
    # shellcheck disable=SC2046 # one word for each unit
    node_output=$(on_node "$node" node_list_systemd_unit_problems $(list_systemd_units_run_by_cluster "$node")) ||
      die "$node does not report the state of its systemd units."
    while read -r key unit more; do report_systemd_unit_problem "$node" "$key" "$unit" "$more"; done <<<"$node_output"
  done
}

report_systemd_unit_problem() { # NODE KEY UNIT MORE
  case $2 in
    missing) problem "$1 has no unit $3, which the cluster must run there." ;;
    alias)
      problem "$1: $3 is an alias of $4, and systemctl disable removes that alias. Use $4 where the configuration or" \
        "kp2pcm.yaml names the service (in a check: systemctl is-active $4), and translate again."
      ;;
    empty)
      problem "$1: $3 does nothing itself and never fails, so the cluster would not notice a failure of the service." \
        "The real service is ${4:-an instance of its template, $3@NAME}. Use that name in the check or in" \
        "kp2pcm.yaml, and translate again."
      ;;
    never-fails)
      if [[ " ${plan[checked_units]} " == *" $3 "* ]]; then
        problem "$1: $3 has no process that systemd monitors, so it never fails and the cluster cannot recover it." \
          "Translate without --manage-services, or name another unit in the check."
      else
        warn "$1: $3 has no process that systemd monitors, so it never fails. The cluster starts and stops it, but" \
          "cannot detect a failure."
      fi
      ;;
    generated)
      warn "$1: systemd starts $3 at boot, in addition to the cluster. A generator enables it, so systemctl disable" \
        "has no effect. For PostgreSQL on Debian and Ubuntu, replace auto with manual in start.conf, next to" \
        "postgresql.conf."
      ;;
  esac
}

# Prints `PROBLEM UNIT [DETAIL]` for each systemd unit that is not ready for the cluster, such as `missing nginx`.
node_list_systemd_unit_problems() { # UNIT...
  local unit key value real
  local -A is
  for unit in "$@"; do
    is=()
    while IFS='=' read -r key value; do
      if [[ -n $key ]]; then is[$key]=$value; fi
    done < <(systemctl show \
      --property=Id,LoadState,ActiveState,UnitFileState,Type,MainPID,RemainAfterExit,ExecStart "$unit")
    if [[ ${is[LoadState]:-} == not-found ]]; then
      real=$(node_resolve_unit_alias "$unit.service")
      if [[ -n $real ]]; then printf 'alias %s %s\n' "$unit" "${real%.service}"; else printf 'missing %s\n' "$unit"; fi
    elif [[ ${is[Id]:-$unit} != "$unit"?(.service) ]]; then
      printf 'alias %s %s\n' "$unit" "${is[Id]%.service}"
    elif [[ ${is[Type]:-} == oneshot && ${is[ExecStart]:-} == *'path='*'/true ;'* ]]; then
      # Report a unit that only runs /bin/true, like Debian's postgresql. Its NAME@INSTANCE units do the real work.
      real=$(systemctl list-units --plain --no-legend --state=active "$unit@*" | sed 's/\.service .*//' | xargs)
      printf 'empty %s %s\n' "$unit" "$real"
    elif [[ ${is[Type]:-} == oneshot ]] ||
      [[ "${is[ActiveState]:-} ${is[MainPID]:-} ${is[RemainAfterExit]:-}" == 'active 0 yes' ]]; then
      printf 'never-fails %s\n' "$unit"
    elif [[ ${is[UnitFileState]:-} == enabled-runtime ]]; then
      printf 'generated %s\n' "$unit"
    fi
  done
}

# Prints the systemd unit whose file has `Alias=NAME`. systemctl cannot look up the alias of a disabled unit.
node_resolve_unit_alias() { # NAME
  { grep -lsE "^Alias=(.* )?${1//./\\.}( |$)" {/etc,/usr/lib,/lib}/systemd/system/*.service || true; } | sed 's#.*/##;q'
}

remove_pacemaker_drop_ins_of_services() {
  local node
  for node in "${reachable_nodes[@]}"; do
    # shellcheck disable=SC2046 # one word for each unit
    remove_drop_ins_of_units "$node" $(list_systemd_units_run_by_cluster "$node")
  done
}

# After a rollback, re-enables the systemd units that were enabled before Pacemaker took them over.
# Each unit is also started, unless Keepalived's notify scripts are responsible for starting it.
reenable_systemd_units() {
  local node unit id
  for node in "${reachable_nodes[@]}"; do
    for unit in $(list_systemd_units_run_by_cluster "$node"); do
      if [[ $dry_run == yes ]]; then
        say "+ enable $unit on $node if it was enabled before the migration"
      elif [[ $(on_node "$node" systemctl show --property=UnitFileState "$unit") != UnitFileState=disabled ]]; then
        continue
      elif was_unit_enabled "$node" "$unit"; then
        if [[ " ${plan[notified_units]} " == *" $unit "* ]]; then
          run on_node "$node" systemctl enable "$unit"
        elif ! run on_node "$node" systemctl enable --now "$unit"; then
          # A broken service must not keep the other units from being enabled.
          run on_node "$node" systemctl enable "$unit"
          warn "$unit does not start on $node. Repair it, and run there: systemctl start $unit"
        fi
      elif [[ " ${plan[notified_units]} " != *" $unit "* ]]; then
        warn "The cluster no longer runs $unit on $node, and systemd does not start it at boot. If systemd did so" \
          "before the migration, run on $node: systemctl enable --now $unit"
      fi
    done
  done
  # The next backup must not inherit the list of enabled units, because the administrator may disable one until then.
  if [[ $dry_run == no && -d $WORK_DIR/backup ]]; then write_state_file backup/units-returned && copy_state_files_to_nodes; fi
  for id in "${planned_ids[@]}"; do
    case ${plan["agent $id"]:-} in
      ocf:heartbeat:Filesystem | ocf:kp2pcm:Filesystem)
        warn "The cluster no longer manages $id. If /etc/fstab mounted ${parameter_of["$id directory"]} before the" \
          "migration, restore that line on the nodes that had it."
        ;;
      ocf:heartbeat:nginx | ocf:kp2pcm:nginx)
        warn "The cluster no longer manages $id. If systemd started it before, run: systemctl enable --now nginx"
        ;;
    esac
  done
}
