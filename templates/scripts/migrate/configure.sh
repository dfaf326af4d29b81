# Step 5, configure: runs the generated pcs commands on a copy of the CIB, checks the copy, and loads it in one update.
NEW_CIB=$WORK_DIR/new.xml
# The queue of commands that will edit a copy of the CIB. Each is stored as its number of words, followed by the words.
queued=()
# Protects cluster properties, such as no-quorum-policy, from being changed by migrate.sh. The value `all` protects
# every property, `yes` protects those that the administrator has set, and `no` protects none.
keeps_properties=no
# With fencing, these settings could get a slow node fenced.
settings_without_fencing=(dc-deadtime=3s cluster-delay=5s load-threshold=400%)
# Lists the cluster's nodes that are not in the plan, each followed by a space.
other_nodes=

queue_cib_command() { # PROGRAM WORD...
  queued+=("$#" "$@")
  if [[ $changing == no ]]; then say "+ $(quote_words "$@")"; fi
}

queue_plan_command() { # PROGRAM WORD...
  if [[ $1 == cibadmin ]]; then
    queue_cib_command env CIB_file="$NEW_CIB" "$@"
  elif [[ "$2 $3" == 'property set' ]]; then
    set_cluster_properties "${@:4}"
  elif [[ ${5:-} == ocf:@(heartbeat:|kp2pcm:retry-)IPaddr2 ]]; then
    queue_ipaddr2_creation "$NEW_CIB" "${@:2}"
  elif [[ ${5:-} == ocf:heartbeat:nfsserver ]]; then
    queue_nfs_server_creation "$NEW_CIB" "${@:2}"
  else
    queue_pcs_command "$NEW_CIB" "${@:2}"
  fi
}

# pcs rejects an agent that is missing, or too old for a parameter. So the preview of an update, which sets
# awaits_agents, uses --force for the agents that the prepare step may install.
has_unvalidated_resources=no
queue_pcs_command() { # CIB-FILE PCS-ARGUMENT...
  local agent=${planned["agent ${4:-}"]:-}
  if [[ "$2 $3" == @(resource|stonith)\ create ]] && is_agent_awaited "$5"; then
    has_unvalidated_resources=yes
    queue_cib_command pcs --force -f "$@"
  elif [[ "$2 $3 $agent" == resource\ clone\ ocf:+([[:alnum:]_.:-]) ]] && is_agent_awaited "$agent"; then
    # Even with --force, pcs 0.11.5 refuses to clone a resource without its agent. Pacemaker's test agent stands in.
    queue_change_of_agent "$1" "$4" ocf:pacemaker:Stateful
    queue_cib_command pcs -f "$@"
    queue_change_of_agent "$1" "$4" "$agent"
  else
    queue_cib_command pcs -f "$@"
  fi
}

is_agent_awaited() { [[ ${awaits_agents:-} == yes && ($1 == ocf:kp2pcm:* || -n ${option[install]:-}) ]]; } # AGENT

queue_change_of_agent() { # CIB-FILE RESOURCE ocf:PROVIDER:TYPE
  local provider type
  IFS=: read -r _ provider type <<<"$3"
  queue_cib_command env CIB_file="$1" cibadmin --modify --scope resources \
    --xml-text "<primitive id=\"$2\" provider=\"$provider\" type=\"$type\"/>"
}

run_with_pcs_python_interpreter() { # OPTION...
  local interpreter
  read -ra interpreter < <(sed -n '1s/^#! *//p' "$(type -P pcs)")
  "${interpreter[@]}" "$@"
}

run_commands_sequentially() { # NUMBER-OF-WORDS PROGRAM WORD...
  while (($# > 0)); do
    env "${@:2:$1}" </dev/null || { echo "This command failed: ${*:2:$1}" && return 1; }
    shift "$(($1 + 1))"
  done
}

run_queued_commands() {
  if [[ $dry_run == yes && $changing == no ]]; then return 0; fi
  run_hook_or_default run_queue run_commands_sequentially "${queued[@]}" 2>&1 | { tee -a "$log_file" || true; } |
    hide_expected_pcs_output | hide_warnings_about_old_agents
}

hide_warnings_about_old_agents() {
  local warnings='(invalid|required) resource option|.* is not a valid operation name'
  if [[ ${awaits_agents:-} == yes ]]; then sed -E "/^Warning: ($warnings)/d"; else cat; fi
}

# Removes what pcs says about settings that kp2pcm has chosen on purpose. Its errors and other warnings stay.
hide_expected_pcs_output() {
  # Pacemaker accepts milliseconds. An older IPaddr2 ignores these parameters. The report says if fencing is off.
  local chosen="'[0-9]+ms' is not a valid|invalid resource options?:? ('(check_link_status|proto)',? ?)+, allowed"
  chosen+='|Setting property .* no enabled means to fence'
  # pcs cannot check node names in a file, or the attributes of a clone. Only the old syntax of rules works everywhere.
  local limits='Agent |.*node existence|Meta attributes .*are not validated|.*rule as multiple arguments'
  grep -vE "^(Deprecation )?Warning: ($chosen|$limits)|^(Adding .*Options: |Assumed agent name |CIB updated)" || true
}

# Pacemaker 3.0.2 has renamed the properties stonith-* to fencing-*.
rename_property() { # NAME[=VALUE]
  if { echo Pacemaker 3.0.2 && crm_resource --version | grep '^Pacemaker '; } 2>/dev/null | sort -VC; then set -- "${1/#stonith-/fencing-}"; fi
  echo "$1"
}

# Queues a `pcs property set` command for those of the given cluster properties that migrate.sh is allowed to change.
set_cluster_properties() { # NAME=VALUE...
  local wanted names name value version kept keeps_fencing=no force=() set=()
  if [[ $1 == --force ]]; then force=("$1") && shift; fi
  if [[ $keeps_properties == all ]]; then return 0; fi
  version=$(crm_resource --version 2>/dev/null | awk 'NR == 1 { print $2 }') || true
  for wanted in "$@"; do
    # The timeouts of the plan do not fit an sbd that the administrator has set up, and could shut Pacemaker down.
    if [[ $wanted == stonith-*timeout=* ]] && is_sbd_left_to_administrator; then continue; fi
    if [[ $keeps_fencing == yes ]] && suits_only_unfenced_cluster "$wanted"; then continue; fi
    names=${wanted%%=*}
    if [[ $names == stonith-enabled ]]; then names+=' stonith-watchdog-timeout'; fi
    if [[ $names == stonith-* ]]; then names+=" ${names//stonith-/fencing-}" wanted=$(rename_property "$wanted"); fi
    if [[ $wanted == no-quorum-policy=demote && $version == @(1.*|2.0.[0-4]*) ]]; then
      warn "Pacemaker $version lacks $wanted, so the cluster gets stop. A loss of quorum then stops the database servers."
      wanted=no-quorum-policy=stop
    fi
    kept=
    # Do not overwrite a cluster property that the administrator has set, except to enable fencing for data safety.
    if [[ $keeps_properties == yes && $wanted != *-enabled=true ]] || would_update_weaken_joined_cluster "$wanted"; then
      for name in $names; do
        value=$(read_property_of_administrator "$name")
        if [[ -n $value && $name=$value != *-timeout=0 ]]; then kept=$name=$value; fi
      done
    fi
    if [[ -z $kept ]]; then
      set+=("$wanted")
    elif [[ $kept != "$wanted" ]]; then
      warn "The cluster keeps its setting $kept. The plan would set $wanted."
      if [[ $wanted == *-enabled=false && ${kept,,} != *=@(false|no|off|n|0) ]]; then keeps_fencing=yes; fi
    fi
  done
  if ((${#set[@]} > 0)); then queue_cib_command pcs -f "$NEW_CIB" property set "${force[@]}" "${set[@]}"; fi
}

suits_only_unfenced_cluster() { [[ " ${settings_without_fencing[*]} " == *" $1 "* ]]; } # NAME=VALUE

would_update_weaken_joined_cluster() { # NAME=VALUE
  [[ $1 == @(*-enabled=false|no-quorum-policy=ignore) ]] || suits_only_unfenced_cluster "$1" || return
  [[ $changing == yes ]] && ! is_cluster_created_by_migration
}

# An update builds its plan on the configuration from before the migration, because the cluster has the earlier plan.
read_property_of_administrator() { # NAME
  if [[ $changing == no ]]; then read_cluster_property "$1" && return 0; fi
  CIB_file=$NEW_CIB crm_attribute --type crm_config --name "$1" --query --quiet 2>/dev/null || true
}

# A rollback leaves the cluster properties in place. A later plan, such as one with fencing, may not overwrite them all.
remove_properties_of_earlier_plan() {
  local setting name
  if [[ $keeps_properties == all ]] || ! is_cluster_created_by_migration; then return 0; fi
  for setting in "${settings_without_fencing[@]}" 'transition-delay=[124]00ms'; do
    name=${setting%=*}
    if [[ -z ${plan["property $name"]:-} ]] && grep -q "name=\"$name\" value=\"${setting#*=}\"" "$NEW_CIB"; then
      queue_cib_command pcs -f "$NEW_CIB" property unset "$name"
    fi
  done
}

# Runs a command that edits a temporary copy of the CIB. A dry run of a first migration only prints the command. A dry
# run of an update really runs it, because the edited copy is needed to show what would change.
edit_cib_file() { if [[ $changing == yes ]]; then "$@"; else run "$@"; fi; } # COMMAND...

# True if an earlier run has loaded this configuration. Exits if other resources in the CIB already use the same IDs.
is_plan_already_loaded() { # FILE
  node_read_xml '/ id=/ { print value("id") }' <"$1" |
    grep -xFf <(printf '%s\n' "${planned_ids[@]}") >/dev/null || return 1
  if [[ ! -e $WORK_DIR/pushed || $(<"$WORK_DIR/pushed") != "$(compute_plan_checksum)" ]]; then
    die "The cluster already has some of the resources ${planned_ids[*]}, and this plan did not create them."
  fi
  say "The cluster already has this configuration."
}

compute_plan_checksum() {
  declare -f plan | cksum
}

check_new_configuration() {
  local moves
  if [[ $dry_run == yes ]]; then return 0; fi
  run_hook check_cib "$NEW_CIB"
  die_unless_cib_is_valid "$NEW_CIB" "Pacemaker refuses the configuration in $NEW_CIB. The cluster has not been changed."
  moves=$(list_pending_moves --xml-file "$NEW_CIB")
  if [[ -n $moves ]]; then die "The cluster has not been changed. With $NEW_CIB it would do this:"$'\n'"$moves"; fi
  # Abort if somebody has changed the live CIB since it was copied, because loading the copy would undo that change.
  if ! cibadmin --query --scope configuration | cmp -s - "$WORK_DIR/before.xml"; then
    die "The cluster's configuration was changed in the meantime. Run the step again."
  fi
  sync "$WORK_DIR/before.xml" "$NEW_CIB" # rollback.sh finds the resources of the plan by comparing these files.
  write_state_file pushed "$(compute_plan_checksum)"
}

finish_removing_earlier_plan() {
  if [[ -e $WORK_DIR/pushed && $(<"$WORK_DIR/pushed") != "$(compute_plan_checksum)" ]] && is_in_maintenance_mode; then
    write_state_file removing-plan
  fi
  if [[ ! -e $WORK_DIR/removing-plan ]]; then return 0; fi
  if ! is_in_maintenance_mode; then
    die "rollback.sh was interrupted, and the cluster has left maintenance mode since. Run rollback.sh again first."
  fi
  say "The cluster is in maintenance mode and still has all or part of an earlier plan. That plan is removed first."
  write_state_file holding-still
  find_cib_ids_of_earlier_plans
  remove_plan "$this_node"
  remove_state_files pushed removing-plan
}

# True if a CIB has resources. The clones that the groups follow do not count in a cluster that migrate.sh has created.
has_unrelated_resources() { # FILE
  local related=
  if [[ -n ${plan[followed]:-} ]] && is_cluster_created_by_migration; then related=${plan[followed]}; fi
  node_read_xml '
    /<(clone|master) / { is_related = index(related, " " value("id") " ") }
    /<\/(clone|master)>/ { is_related = 0 }
    /<(primitive|bundle) / && !is_related { found = 1 }
    END { exit !found }' related="$related " <"$1"
}

inspect_existing_cluster() { # FILE ["LEAVING-NODE... "]
  local key
  read_cluster_status "$this_node"
  for key in "${!pacemaker[@]}"; do
    if [[ $key == 'node '* && " ${nodes[*]} ${2:-}" != *" ${key#node } "* ]]; then
      other_nodes+="${key#node } "
    fi
  done
  if [[ $changing == yes ]]; then
    # When updating a migrated cluster, set cluster properties only if migrate.sh has set some before. For example, a
    # cluster that also runs unrelated resources must keep its own properties.
    keeps_properties=all
    for key in ${planned[properties]}; do
      if does_cib_file_set "$WORK_DIR/new.xml" "$key" && ! does_cib_file_set "$1" "$key"; then keeps_properties=; fi
    done
    # After a rollback and a new migration, the cluster had all these properties before, but from migrate.sh.
    if [[ -z $other_nodes ]] && is_cluster_created_by_migration && ! has_unrelated_resources "$1"; then keeps_properties=; fi
  elif has_unrelated_resources "$1"; then
    say "The cluster runs other resources, so its properties are kept. They are all unmanaged until the cutover."
    keeps_properties=all
  elif [[ -n $other_nodes ]]; then
    say "The cluster has other nodes (${other_nodes% }), so its properties are kept. Fencing, if on, needs a device."
    keeps_properties=all
  elif ! is_cluster_created_by_migration; then
    keeps_properties=yes
  fi
}

build_configuration() {
  local node id
  queued=()
  for_each_pcs_or_cibadmin_command plan queue_plan_command
  remove_properties_of_earlier_plan
  # Ban the new resources from the cluster nodes on which Keepalived did not run.
  for node in $other_nodes; do
    for id in "${planned_ids[@]}"; do
      if [[ -n ${plan["group $id"]:-}${planned["child $id-clone"]:-} ]]; then continue; fi
      queue_cib_command pcs -f "$NEW_CIB" constraint location "$id" avoids "$node"
    done
  done
  run_queued_commands
  run_hook edit_cib "$NEW_CIB"
}

has_plan=no
is_plan_loaded() { [[ $has_plan == yes ]]; }

# Copies the CIB, unless an earlier run has loaded the plan.
copy_cib() { # FILE
  if [[ $dry_run == yes ]]; then return 0; fi
  collect_node_facts
  finish_removing_earlier_plan
  cibadmin --query --scope configuration >"$scratch/live.xml"
  if is_plan_already_loaded "$scratch/live.xml"; then has_plan=yes && return 0; fi
  mv "$scratch/live.xml" "$WORK_DIR/before.xml"
  # Refuse to continue in maintenance mode, unless a kp2pcm script such as an interrupted rollback.sh turned it on.
  if is_in_maintenance_mode && [[ ! -e $WORK_DIR/holding-still ]]; then
    die "The cluster is in maintenance mode, which this script did not turn on. Turn it off first."
  fi
  inspect_existing_cluster "$WORK_DIR/before.xml"
  cibadmin --query >"$1"
}

finish_loading() {
  remove_state_files holding-still secret.xml
  wait_until_idle
  log "The configuration is loaded, and the cluster is in maintenance mode. Keepalived still holds the VIPs."
}
