# This part changes a cluster that already runs an earlier plan. Only the differences between the plans are applied.

# `yes` if this run updates a cluster that has already been migrated. `no` during the first migration from Keepalived.
changing=no
# These variables describe what changes when migrate.sh updates a cluster that has already been migrated.
leaving_nodes='' earlier_plan='' taken_over='' left_units=''

is_update() { [[ $changing == yes ]]; }

enter_update_mode_if_already_migrated() {
  local own=$WORK_DIR
  find_newest_state_files
  refuse_unsupported_cluster
  if [[ -z ${newest[directory]} || -z $this_node ]]; then return 0; fi
  if [[ $dry_run == yes ]]; then set_work_dir "$scratch/state"; fi
  fetch_newest_state_files
  collect_node_facts
  # The plain scripts leave `pushed` empty. They do not save the CIB, because they always create the cluster.
  if [[ -e $WORK_DIR/pushed && ! -s $WORK_DIR/pushed ]] && is_cluster_created_by_migration; then
    write_state_file before.xml '<configuration><crm_config/><nodes/><resources/><constraints/></configuration>'
  fi
  find_cib_ids_of_earlier_plans
  if ! has_earlier_plan || is_cutover_under_way; then
    set_work_dir "$own"
  elif is_in_maintenance_mode && [[ ! -e $WORK_DIR/holding-still ]]; then
    die "The cluster is in maintenance mode, which this script did not turn on. Turn it off first."
  else
    changing=yes
  fi
}

# True if the cluster is in maintenance mode because the cutover from Keepalived to Pacemaker is not finished.
is_cutover_under_way() {
  local node
  if ! is_in_maintenance_mode; then return 1; fi
  for node in "${reachable_nodes[@]}"; do
    if runs_keepalived "$node"; then return 0; fi
  done
  [[ ! -e $WORK_DIR/holding-still && $(cat "$WORK_DIR/pushed" 2>/dev/null) == "$(compute_plan_checksum)" ]]
}

# Builds the new configuration on a copy of the CIB from before the migration. The installed configuration was built on
# the same CIB, so comparing the two shows only what the user has changed.
build_planned_cib() {
  local NEW_CIB=$scratch/planned.xml
  cp "$WORK_DIR/new.xml" "$NEW_CIB"
  CIB_file=$NEW_CIB cibadmin --replace --scope configuration --xml-file "$WORK_DIR/before.xml"
  build_configuration
  merge_plan_into_live_cib
}

# The preview comes before the question, and so before the installation of the agents. pcs needs them to validate the
# parameters and to add the default operations.
test_update_with_new_agents() {
  if [[ $has_unvalidated_resources == no || $dry_run == yes ]]; then return 0; fi
  read_cluster_status "$this_node"
  build_planned_cib
}

# Goes through the installation as a dry run, and prints each agent that it would add or change on this node.
list_outdated_agents() {
  (
    # shellcheck disable=SC2317 # the hook calls it
    install_file() { cmp -s - "$1" || { cat >/dev/null && echo "$1"; }; }
    dry_run=yes log_file=/dev/null run_hook planned_files
  ) | grep '^/usr/lib/ocf/' || true
}

preview_plan_update() {
  local node awaits_agents=$dry_run
  if is_step_selected prepare && [[ -n ${option[install]:-}$(list_outdated_agents) ]]; then awaits_agents=yes; fi
  for node in ${facts["$this_node member"]}; do
    if [[ " ${nodes[*]} " == *" $node "* ]]; then continue; fi
    if [[ -d $WORK_DIR/backup/$node ]] || grep -qsx "$node" "$WORK_DIR/added-nodes"; then leaving_nodes+="$node "; fi
  done
  inspect_existing_cluster "$WORK_DIR/before.xml" "$leaving_nodes"
  build_planned_cib
  say "Changes in the plan:"
  for node in $leaving_nodes; do say "  $node leaves the cluster"; done
  for node in ${cluster[missing]}; do say "  $node joins the cluster"; done
  if [[ -e $WORK_DIR/scripts/rollback.sh ]]; then
    { diff -U 0 <(extract_pcs_commands_from_script "$WORK_DIR/scripts/rollback.sh") <(extract_pcs_commands_from_script "$0") || true; } |
      sed -n 's/^[-+] /&/p' | hide_arguments_of_removed_commands
  fi
  if [[ $dry_run == no ]]; then dry_run=yes update_corosync_settings; fi # A dry run prints that in its step.
  dry_run=yes run_hook preview
  warn_if_agents_option_changed
  report_vip_changes
  exit_if_problems_found "The cluster has not been changed."
}

# The plans of kp2pcm 1 have the passwords of commands.
hide_arguments_of_removed_commands() {
  if has_stored_script_of_version_1 scripts; then node_hide_arguments_of_commands '^-'; else cat; fi
}

has_stored_script_of_version_1() { # DIRECTORY-IN-WORK_DIR
  [[ -e $WORK_DIR/$1/migrate.sh ]] && ! grep -q needs_secrets_of_command "$WORK_DIR/$1/migrate.sh"
}

node_hide_arguments_of_commands() { # PATTERN-OF-THE-LINES
  sed -E "/$1/s/(['\"](command|script|notify[a-z_]*)=[^ '\"]*) .*/\\1 .../; /$1/s/_user=-.*/_user=.../"
}

# The CIB tells the profile if no migrate.sh is stored, as after a plain script.
read_installed_agent_profile() {
  local cib=$WORK_DIR/new.xml
  sed -n 's/^AGENTS=\([a-z]*\).*/\1/p; /^cluster() {$/q' "$WORK_DIR/scripts/migrate.sh" 2>/dev/null | grep . ||
    if grep -qs 'provider="kp2pcm"' "$cib" && ! grep -q 'type="ethmonitor"' "$cib"; then echo fast; else echo standard; fi
}

warn_if_agents_option_changed() {
  local profile
  profile=$(read_installed_agent_profile)
  if [[ $profile == "$AGENTS" ]]; then return 0; fi
  warn "The cluster has the $profile profile, and this script converts it to the $AGENTS profile. To keep the profile," \
    "stop here and translate again with: kp2pcm --agents $profile"
}

extract_pcs_commands_from_script() { # SCRIPT
  sed -n '/^  # /d; /^$/d; /^plan() {$/,/^}$/p' "$1"
}

# Writes two CIB files that update the cluster in two stages. first.xml puts new and changed resources last in their
# group, because starting a resource restarts all later ones. next.xml then moves them to their final positions.
merge_plan_into_live_cib() {
  local kind text group address id node file
  local -A place=()
  collect_node_facts
  cibadmin --query >"$scratch/live.xml"
  # Give merge_plans the configuration that kp2pcm generated earlier, so that it applies only what has changed since.
  # The glob matches new.xml from the last completed run, and planned.xml from an interrupted run.
  merge_plans "$scratch"/{live,first,next,planned}.xml "$WORK_DIR"/[np]*.xml >"$scratch/merge-output"
  while read -r kind text; do
    case $kind in
      say) warn "$text" ;;
      had) earlier_plan=$text ;;   # The path of the CIB file with the configuration from before this update.
      release) taken_over=$text ;; # The resources that Pacemaker must forget without stopping them.
      units) left_units=$text ;;   # The systemd units that Pacemaker no longer manages after this update.
      group)
        read -r group address <<<"$text"
        id=${plan["resource $address $this_node"]:-none}
        node=${holders[$id]:-}
        # If an interrupted run has left the VIP on two nodes, treat the node that Pacemaker reports as the active node.
        if [[ $node == *' '* ]]; then node=${pacemaker["runs ${id%%/*}"]:-${node%% *}}; fi
        if [[ -z $node || ${place[$group]:-} == "$node" ]]; then continue; fi
        # If a newly merged resource group has VIPs on several nodes, favour the group's preferred node as active node.
        if [[ -z ${place[$group]:-} || -z ${plan["stays $group"]:-} && $node == "$(find_preferred_node "$group")" ]]; then
          place[$group]=$node
          set_active_node "$group" "$node"
        fi
        ;;
    esac
  done <"$scratch/merge-output"
  for file in "$scratch"/{first,next}.xml; do
    run_hook add_secrets "$file" "$file"
    die_unless_cib_is_valid "$file" "Pacemaker refuses the changed configuration. The cluster has not been changed."
  done
  # Pin each resource group to its current node. Otherwise the first node to pass a newly added health check would
  # briefly have the highest score, and the group would move there.
  dry_run=no CIB_file=$scratch/first.xml pin_resource_groups_to_active_node "${moving_groups[@]}" >/dev/null
}

# Prints how the update will affect each VIP, according to crm_simulate. Reports a problem if a VIP would go down.
report_vip_changes() {
  local resource id now later why cost stay='' actions node value group joining=()
  for node in ${cluster[missing]}; do joining+=(--node-up "$node"); done
  run_hook before_update_simulation
  actions=$(crm_simulate --simulate --xml-file "$scratch/first.xml" "${joining[@]}" --save-output "$scratch/after.xml")
  # Make crm_simulate assume that all health checks pass on joining nodes, which have not reported any results yet.
  for node in ${cluster[missing]}; do
    for id in ${plan[watched]}; do
      case $id in kp_*) value=0 ;; ethmonitor_*) value=1 ;; *) continue ;; esac
      CIB_file=$scratch/after.xml crm_attribute --node "$node" --name "$id" --update "$value" --lifetime reboot || true
    done
  done
  CIB_file=$scratch/after.xml cibadmin --delete-all --force --xpath '//rsc_location[starts-with(@id,"kp-cutover-")]'
  actions+=$(crm_simulate --simulate --xml-file "$scratch/after.xml" --save-output "$scratch/after.xml")
  CIB_file=$scratch/after.xml try_read_cluster_status "$this_node"
  read_drop_rules
  run_hook after_update_simulation "$actions"
  say "Effect on the VIPs:"
  for resource in "${resources[@]}" "${former_vips[@]}"; do
    id=${resource%%/*} group=${plan["group $resource"]:-}
    now=${holders[$resource]:-}
    later=${pacemaker["runs $id"]:-}
    why=$(sed -nE "s/^ *\* [A-Z][a-z]+ +$id .*( due to .*)/\1/p" <<<"$actions")
    if [[ -z $now$later ]]; then
      if [[ -n ${plan["place $resource $this_node"]:-} ]]; then say "  ${plan["address $resource"]} stays down"; fi
    elif [[ -z ${plan["place $resource $this_node"]:-} ]]; then
      say "  ${plan["address $resource"]} is removed from $now"
    elif [[ -z $later ]]; then
      problem "${plan["address $resource"]} is on $now, and would be down after the change$why."
    elif [[ -z $now ]]; then
      say "  ${plan["address $resource"]} is added on $later"
    elif would_plan_cut_off_vip "$resource"; then
      say "  ${plan["address $resource"]} stops answering, because the plan drops all packets to it"
    elif [[ $now != "$later" ]]; then
      cost=', with a short downtime'
      if grep -qE "action: +$id +migrate_from on $later\$" <<<"$actions"; then cost=', without downtime'; fi
      say "  ${plan["address $resource"]} moves from $now to $later$cost$why"
    elif run_hook_or_default interrupts_primary false "${plan["follows $group"]:-}" "$actions"; then
      say "  ${plan["address $resource"]} takes no writes while the primary restarts"
    elif [[ -n $(list_vip_interface_mismatches "$resource" "$now") ]]; then
      say "  ${plan["address $resource"]} on $now becomes ${plan["place $resource $now"]}, with a short downtime"
    elif [[ -z $taken_over ]] && grep -qE "action: +$id +stop on $now\$" <<<"$actions"; then
      say "  ${plan["address $resource"]} restarts on $now, with a short downtime$why"
    else
      stay+=" ${plan["address $resource"]}"
    fi
  done
  if [[ -n $stay ]]; then say "  stay where they are, without downtime:$stay"; fi
}

update_cluster_to_new_plan() {
  local node remembered
  if [[ $dry_run == yes ]]; then say "+ apply these changes to the cluster" && return 0; fi
  read_cluster_status "$this_node"
  # Find deleted resources that are still in Pacemaker's history after an interrupted run. They are cleaned up below.
  remembered=${pacemaker[remembered]:-}
  if [[ $earlier_plan == */planned.xml ]]; then mv "$earlier_plan" "$WORK_DIR/new.xml"; fi
  remove_states_of_new_resources
  copy_plan_scripts_to_nodes
  cp "$scratch/planned.xml" "$WORK_DIR/planned.new"
  node_rename_durably "$WORK_DIR/planned.new" "$WORK_DIR/planned.xml"
  copy_state_files_to_nodes
  run_hook update_recorded
  if [[ -n $taken_over ]] || is_in_maintenance_mode; then start_maintenance_mode; fi
  run_hook before_update
  apply_cib_patch first
  if is_in_maintenance_mode; then
    # shellcheck disable=SC2086 # one word for each ID
    run on_nodes "${nodes[*]}" node_remove_agent_state_files $taken_over $remembered
    # shellcheck disable=SC2086 # one word for each ID
    run node_clear_resource_history $taken_over $remembered "${moving_groups[@]}"
    remove_vips_from_wrong_nodes_or_nics in-place
    for node in "${nodes[@]}"; do # A rollback that has stopped halfway may have enabled Keepalived.
      if [[ ${facts["$node UnitFileState"]:-} == enabled ]]; then run on_node "$node" systemctl disable "$KEEPALIVED_UNIT"; fi
    done
    end_maintenance_mode
    reenable_units_removed_from_plan
  fi
  remove_vips_from_wrong_nodes_or_nics
  apply_cib_patch next
  run_hook after_update
  run cibadmin --delete-all --force --xpath '//rsc_location[starts-with(@id,"kp-cutover-")]'
  wait_until_idle
  for node in $leaving_nodes; do
    run pcs cluster node remove "$node"
    sed -i "/^$node\$/d" "$WORK_DIR/added-nodes" 2>/dev/null || true
  done
  mv "$WORK_DIR/planned.xml" "$WORK_DIR/new.xml"
  write_state_file pushed "$(compute_plan_checksum)"
  copy_state_files_to_nodes
}

# An archived rollback.sh may have left the state of a resource that only this update brings back.
remove_states_of_new_resources() {
  local id new_ids=()
  for id in "${planned_ids[@]}"; do
    if [[ " $earlier_ids " != *" $id "* ]] && ! grep -qF " id=\"$id\"" "$scratch/live.xml"; then new_ids+=("$id"); fi
  done
  remove_agent_states "${new_ids[@]}"
}

# Patches the live CIB so that it matches the given CIB file, first.xml or next.xml. Tries up to five times.
apply_cib_patch() { # TARGET-CIB-FILE-WITHOUT-EXTENSION
  local updates
  for _ in {1..5}; do
    merge_plan_into_live_cib
    # Put the CIB's latest version number (num_updates) into the patch, because Pacemaker 3.0.2 rejects an older one.
    updates=$(cibadmin --query | node_read_xml '/<cib / { print value("num_updates") }')
    crm_diff --original "$scratch/live.xml" --new "$scratch/$1.xml" |
      sed -E "/<source /s/ num_updates=\"[^\"]*/ num_updates=\"$updates/
        /<target /s/ num_updates=\"[^\"]*/ num_updates=\"$((updates + 1))/" >"$scratch/patch.xml" || true
    if [[ ! -s $scratch/patch.xml ]]; then return 0; fi
    if log_description_and_run "apply these changes to the cluster" cibadmin --patch --xml-file "$scratch/patch.xml"; then
      wait_until_idle
      return 0
    fi
  done
  die "Pacemaker has refused the change. See above."
}

reenable_units_removed_from_plan() {
  local unit node
  for unit in $left_units; do
    for node in "${nodes[@]}"; do
      remove_drop_ins_of_units "$node" "$unit"
      if was_unit_enabled "$node" "$unit"; then
        run on_node "$node" systemctl enable "$unit"
      else
        warn "The cluster no longer runs $unit on $node, and systemd does not start it at boot. If systemd did so" \
          "before the migration, run: systemctl enable $unit"
      fi
    done
  done
}
