# Step 5, configure: the plan's commands change a file, which is checked and then given to the cluster at once.
NEW_CIB=$WORK_DIR/new.xml
# The commands for the file, each with the number of its words before it.
queued=()
# `yes` if the cluster has an administrator who may have set some, with a watchdog that fences for example; or `all`.
keeps_properties=no
# Those that the plan does not know, with a space after each.
other_nodes=

queue() { # PROGRAM WORD...
  queued+=("$#" "$@")
  if [[ $changing == no ]]; then say "+ $(quoted "$@")"; fi
}

queue_command() { # PROGRAM WORD...
  if [[ $1 == cibadmin ]]; then
    queue env CIB_file="$NEW_CIB" "$@"
  elif [[ "$2 $3" == 'property set' ]]; then
    set_properties "${@:4}"
  elif [[ "$dry_run $changing $2 $3 ${5:-}" == 'yes yes resource create ocf:kp2pcm:'* ]]; then
    # Its agent is perhaps not there yet.
    queue pcs --force -f "$NEW_CIB" "${@:2}"
  elif [[ ${5:-} == ocf:heartbeat:IPaddr2 && " $* " == *' nodad=true '* ]]; then
    queue_ipv6_vip "$NEW_CIB" "${@:2}"
  elif [[ ${5:-} == ocf:heartbeat:nfsserver ]]; then
    queue_nfs_server "$NEW_CIB" "${@:2}"
  else
    queue pcs -f "$NEW_CIB" "${@:2}"
  fi
}

# The Python that pcs runs with.
run_python() { # OPTION...
  local interpreter
  read -ra interpreter < <(sed -n '1s/^#! *//p' "$(type -P pcs)")
  "${interpreter[@]}" "$@"
}

run_one_by_one() { # NUMBER-OF-WORDS PROGRAM WORD...
  while (($# > 0)); do
    env "${@:2:$1}" </dev/null || { echo "This command failed: ${*:2:$1}" && return 1; }
    shift "$(($1 + 1))"
  done
}

# 0.12 would rather have the condition of a rule in one argument, which 0.11 refuses.
run_queued() {
  if [[ $dry_run == yes && $changing == no ]]; then return 0; fi
  # Only plans with many commands have run_commands, which is faster.
  if declare -F run_commands >/dev/null; then
    printf '%s\0' "${queued[@]}" | run_commands "$(type -P pcs)"
  else
    run_one_by_one "${queued[@]}"
  fi 2>&1 |
    { grep -vE 'node existence|^Warning: Agent|multiple arguments' || true; } | { tee -a "$log_file" || true; }
}

# Those that nobody has set. Pacemaker 3.0.2 has renamed that of fencing, and its checks fail on the old name.
set_properties() { # NAME=VALUE...
  local planned names name value version kept force=() set=()
  if [[ $1 == --force ]]; then force=("$1") && shift; fi
  if [[ $keeps_properties == all ]]; then return 0; fi
  version=$(crm_resource --version 2>/dev/null | awk 'NR == 1 { print $2 }') || true
  for planned in "$@"; do
    names=${planned%%=*}
    if [[ $names == stonith-enabled ]]; then
      names='stonith-enabled fencing-enabled stonith-watchdog-timeout fencing-watchdog-timeout'
      if printf '%s\n' 3.0.2 "$version" | sort -VC; then planned=fencing-enabled=${planned#*=}; fi
    fi
    kept=
    # Devices are of no use with fencing off, and data may depend on them.
    if [[ $keeps_properties == yes && $planned != *-enabled=true ]]; then
      for name in $names; do
        value=$(cluster_property "$name")
        if [[ -n $value && $name=$value != *-timeout=0 ]]; then kept=$name=$value; fi
      done
    fi
    if [[ -z $kept ]]; then
      set+=("$planned")
    elif [[ $kept != "$planned" ]]; then
      warn "The cluster keeps its setting $kept. The plan would set $planned."
    fi
  done
  if ((${#set[@]} > 0)); then queue pcs -f "$NEW_CIB" property set "${force[@]}" "${set[@]}"; fi
}

# A change needs the file for its comparison, in a dry run too.
on_file() { if [[ $changing == yes ]]; then "$@"; else run "$@"; fi; } # COMMAND...

# Newer releases of IPaddr2 take an address from a node whose link is down. What a link means is in the plan.
leave_links_to_the_plan() { # FILE
  local agent=${OCF_ROOT:-/usr/lib/ocf}/resource.d/heartbeat/IPaddr2 ids
  local begin='<instance_attributes ' pair='<nvpair id="\1-check_link_status" name="check_link_status" value="false"\/>'
  if ((${#resources[@]} == 0)) || ! grep -q check_link_status "$agent" 2>/dev/null; then return 0; fi
  ids=$(IFS='|' && printf '%s' "${resources[*]%%/*}")
  on_file sed -i -E "/( provider=\"heartbeat\"| type=\"IPaddr2\"){2}/,/$begin/s/${begin}id=\"(${ids//./\\.})-.*\">/&$pair/" "$1"
}

# Has an earlier run pushed it already? One push brings all or nothing, so anything else is an administrator's.
is_configured() { # FILE
  if ! grep -qFf <(printf ' id="%s"\n' "${planned_ids[@]}") "$1"; then return 1; fi
  if [[ ! -e $WORK_DIR/pushed || $(<"$WORK_DIR/pushed") != "$(plan_sum)" ]]; then
    die "The cluster already has some of the resources ${planned_ids[*]}, and this plan did not create them."
  fi
  say "The cluster already has this configuration."
}

plan_sum() {
  declare -f plan | cksum
}

check_new_configuration() { # FILE-AS-IT-WAS
  local moves
  if declare -F require_fencing >/dev/null; then require_fencing "$NEW_CIB"; fi
  die_unless_valid "$NEW_CIB" "Pacemaker refuses the configuration in $NEW_CIB. The cluster has not been changed."
  moves=$(planned_moves --xml-file "$NEW_CIB")
  if [[ -n $moves ]]; then die "The cluster has not been changed. With $NEW_CIB it would do this:"$'\n'"$moves"; fi
  # --config replaces the configuration: what somebody has changed since must not get lost.
  if ! cibadmin --query --scope configuration | cmp -s - "$1"; then
    die "The cluster's configuration was changed in the meantime. Run the step again."
  fi
  note pushed "$(plan_sum)"
}

# Left by a rollback.sh that was interrupted while it took the plan out.
finish_removal() {
  if [[ -e $WORK_DIR/pushed && $(<"$WORK_DIR/pushed") != "$(plan_sum)" ]] && in_maintenance; then note removing-plan; fi
  if [[ ! -e $WORK_DIR/removing-plan ]]; then return 0; fi
  if ! in_maintenance; then
    die "rollback.sh was interrupted, and the cluster has left maintenance mode since. Run rollback.sh again first."
  fi
  say "The cluster is in maintenance mode and still has all or part of an earlier plan. That plan is removed first."
  note holding-still
  find_earlier_elements
  remove_plan "$this_node"
  forget pushed removing-plan
}

look_at_cluster() { # FILE ["LEAVING-NODE... "]
  local key
  read_cluster "$this_node"
  for key in "${!pacemaker[@]}"; do
    if [[ $key == 'node '* && " ${nodes[*]} ${2:-}" != *" ${key#node } "* ]]; then
      other_nodes+="${key#node } "
    fi
  done
  if [[ $changing == yes ]]; then
    # As with the earlier plan, which has set them or not.
    keeps_properties=all
    for key in ${plan[properties]}; do
      if grep -q " name=\"$key\"" "$WORK_DIR/new.xml" && ! grep -q " name=\"$key\"" "$1"; then keeps_properties=; fi
    done
  elif grep -qE '<(primitive|bundle) ' "$1"; then
    say "The cluster runs other resources, so its properties are kept. They are all unmanaged until the cutover."
    keeps_properties=all
  elif [[ -n $other_nodes ]]; then
    say "The cluster has other nodes (${other_nodes% }), so its properties are kept. Fencing, if on, needs a device."
    keeps_properties=all
  elif ! made_here; then
    keeps_properties=yes
  fi
}

make_configuration() {
  local node id
  for_each_command plan queue_command
  # Keepalived did not run there: nothing of the plan is to be there either.
  for node in $other_nodes; do
    for id in "${planned_ids[@]}"; do
      if [[ -n ${plan["group $id"]:-} || " ${planned_ids[*]} " == *" $id-clone "* ]]; then continue; fi
      queue pcs -f "$NEW_CIB" constraint location "$id" avoids "$node"
    done
  done
  run_queued
  leave_links_to_the_plan "$NEW_CIB"
  if declare -F let_migrate_only_safely >/dev/null; then let_migrate_only_safely "$NEW_CIB"; fi
}

step_configure() {
  local before=$WORK_DIR/before.xml pushed=$NEW_CIB
  if [[ $changing == yes ]]; then
    if [[ $dry_run == yes ]]; then say "+ apply these changes to the cluster"; else push_change; fi
    return 0
  fi
  if [[ $dry_run == no ]]; then
    look
    finish_removal
    cibadmin --query --scope configuration >"$scratch/live.xml"
    if is_configured "$scratch/live.xml"; then return 0; fi
    mv "$scratch/live.xml" "$before"
    # A rollback.sh that was interrupted has left it so.
    if in_maintenance && [[ ! -e $WORK_DIR/holding-still ]]; then
      die "The cluster is in maintenance mode, which this script did not turn on. Turn it off first."
    fi
    look_at_cluster "$before"
    cibadmin --query >"$NEW_CIB"
  fi
  # Until the cutover Pacemaker must look at the addresses, and touch nothing.
  run env CIB_file="$NEW_CIB" crm_attribute --type crm_config --name maintenance-mode --update true
  make_configuration
  if [[ $dry_run == no ]]; then check_new_configuration "$before"; fi
  if [[ $dry_run == no ]] && declare -F put_in_secrets >/dev/null; then
    pushed=$WORK_DIR/secret.xml
    put_in_secrets "$NEW_CIB" "$pushed"
  fi
  run cibadmin --replace --scope configuration --xml-file "$pushed"
  forget holding-still secret.xml
  settle
  say "The configuration is loaded, and the cluster is in maintenance mode. Keepalived still holds the VIPs."
}
