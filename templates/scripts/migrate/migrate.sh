advice='Nothing has been changed.'
scratch= # This temporary directory is removed at exit.
# The rollback command shown in messages. KP_WORK_DIR tells rollback.sh where the state files and backups are.
rollback_command="KP_WORK_DIR=$WORK_DIR bash $WORK_DIR/scripts/rollback.sh"

usage() {
  cat <<'END'
usage: bash migrate.sh [OPTION]...

  --step NAME[,NAME...]   run only these steps: preflight, backup, prepare, cluster, configure, cutover, check
  --dry-run               print the commands without running them; the state of reachable nodes is still read
  --yes                   do not ask for confirmation; this accepts no risk, and does not give the password
  --install               install the cluster packages in the prepare step
  --password-file FILE    read the password of the user hacluster from FILE instead of asking for it
  --accept-risk CODE      continue despite the risk with this code, such as KP636; repeat it for each risk
  --accept-moves          continue even if Pacemaker will move VIPs to nodes with higher scores after the cutover
  --accept-new-mac        continue even if VIPs leave the interface that Keepalived created (use_vmac, use_ipvlan)
  --accept-drops          continue even if VIPs that answer now will stop answering (no_accept, vrrp_strict)
  --accept-differences    continue even if keepalived.conf or a script on a node differs from what the plan assumes
  --rollback FILE         copy FILE to the nodes as their rollback.sh; it must belong to the same plan
  --no-rollback           do not write rollback.sh beside this script, and allow the cutover without one
  --help                  show this help
END
}

is_step_selected() { # STEP
  [[ ,${option[step]:-$1}, == *",$1,"* ]]
}

# Asks all questions at once, so that the rest of the run needs no input.
confirm_before_changes() {
  local question='Nothing has been changed yet.'
  if [[ $dry_run == no && ${#reachable_nodes[@]} != "${#nodes[@]}" ]]; then
    die "The migration needs all nodes, and those named above cannot be reached. $(print_advice_on_ssh migrate.sh)"
  fi
  if [[ -e $WORK_DIR/rollback-begun ]] || is_cutover_half_done; then
    say "An earlier run was interrupted in the cutover or the rollback. This run continues the migration from there."
    question='This run has changed nothing yet.'
  fi
  if [[ -z ${cluster[state]} ]]; then detect_existing_cluster; fi
  if ! is_step_selected preflight; then
    run_hook risks
    exit_if_problems_found "Nothing has been changed."
  fi
  run_hook more_questions
  if [[ $changing == yes ]] && { is_step_selected cluster || is_step_selected configure; }; then
    preview_plan_update
    question+=" The cluster will keep running during the change."
  elif is_step_selected cutover; then
    question+=" Keepalived will be stopped on all nodes, and Pacemaker will take over the VIPs."
    question+=" This takes about a minute, or longer with many VIPs. There are no further questions."
  fi
  if is_step_selected cluster; then
    report_cluster_name_and_token_changes
    read_password
    if [[ ${cluster[state]} == partial ]]; then question+=" ${cluster[text]}"; fi
  fi
  # Without a terminal, --step counts as the confirmation of steps that leave the VIPs alone.
  if [[ $question == *yet. && -t 0 && ${option[step]} =~ prepare|cluster|configure ]]; then
    question+=" These steps will run: ${option[step]}."
  fi
  if [[ $changing == no && -n ${VERDICT_AGAINST:-} ]]; then say "Verdict: $VERDICT_AGAINST The report of kp2pcm has the reasons."; fi
  if [[ $question != *yet. ]]; then confirm "$question"; fi
}

report_cluster_name_and_token_changes() {
  local name token
  if [[ ${cluster[state]} != @(there|partial) ]]; then return 0; fi
  read -r name token _ <<<"${facts["${cluster[inside]%% *} marks"]}"
  if [[ $name != "$CLUSTER_NAME" ]]; then say "The cluster keeps its name, $name, instead of $CLUSTER_NAME."; fi
  if [[ $token != "$TOKEN" && $token != - ]] && is_cluster_created_by_migration; then
    warn "Corosync's token changes from $token ms to $TOKEN ms, which changes the failover time. To keep the token," \
      "stop here and translate again with this in kp2pcm.yaml: cluster: { token: ${token}ms }"
  fi
}

# Copies the scripts of this plan to every node. From then on, the cluster is rolled back with this plan's rollback.sh.
copy_plan_scripts_to_nodes() {
  local coming=$WORK_DIR/scripts.new
  # Write rollback.sh first. The code below may fill this script's directory with the scripts of another plan, and
  # writing later would overwrite that plan's rollback.sh.
  write_rollback_script
  rm -rf "$coming"
  mkdir "$coming"
  find "$scratch/scripts" -type f -exec install -t "$coming" {} +
  node_sync_trees "$coming" # If this fails, the stored rollback.sh is still in its place.
  # Keep the scripts of the last completed migration in the directory `scripts-before`, to allow undoing this update.
  if [[ $changing == yes && -e $WORK_DIR/scripts && ! -e $WORK_DIR/planned.xml ]] &&
    ! cmp -s "$coming/migrate.sh" "$WORK_DIR/scripts/migrate.sh"; then
    rm -rf "$WORK_DIR/scripts-before"
    write_state_file undo-untold
    mv "$WORK_DIR/scripts" "$WORK_DIR/scripts-before"
  fi
  rm -rf "$WORK_DIR/scripts"
  node_rename_durably "$coming" "$WORK_DIR/scripts"
  write_state_file plan "$PLAN_ID"
  remove_state_files rollback-begun
  run_hook record_plan
  sort -u <(print_planned_vips) <(print_vips_of_earlier_plans) >"$WORK_DIR/places.new"
  node_rename_durably "$WORK_DIR/places.new" "$WORK_DIR/all-places"
  # An archived check.sh may read this file, and would advise deleting each VIP in it that its own plan lacks.
  : >"$WORK_DIR/places"
  copy_state_files_to_nodes
  check_nodes_have_rollback_script
}

prepare_dry_run() {
  local group
  find_reachable_nodes 2>/dev/null
  if [[ -n $this_node ]]; then
    # A dry run can compare the plan with a running cluster even if the other nodes are unreachable.
    if ((${#reachable_nodes[@]} == ${#nodes[@]})) || try_read_cluster_status "$this_node" 2>/dev/null; then return 0; fi
  fi
  say "Not every node can be reached from here. This dry run assumes that there is no cluster yet, that Keepalived" \
    "runs on all nodes, and that each group is on its preferred node."
  set_reachable_nodes
  record_that_no_cluster_exists
  for group in "${moving_groups[@]}"; do set_active_node "$group" "$(find_preferred_node "$group")"; done
}

clean_up() {
  local status=$?
  if ((status != 0)); then close_boot_gap_after_failure && alert "$advice"; fi
  rm -rf "$scratch"
}

print_advice_after_failed_step() { # STEP
  printf 'Stopped in the %s step. ' "$1"
  if [[ $1 == @(preflight|backup) ]]; then echo 'Nothing has been changed.' && return 0; fi
  printf '%s' "Fix the cause and run the script again. It continues from here." \
    " Or roll back: ${KP_RUN:-${rollback_command%rollback.sh}}rollback.sh"
  if [[ "$changing $1" == 'no cutover' ]]; then echo " If Keepalived was stopped above, failover is not possible until then."; fi
}

# Copies the state files and scripts to every node, so that any node can roll back if this run is interrupted.
distribute_rollback_script() {
  if [[ $dry_run == yes ]]; then say "+ write rollback.sh and check.sh to $WORK_DIR/scripts on every node" && return 0; fi
  if [[ $changing == yes && -e $WORK_DIR/scripts ]]; then copy_state_files_to_nodes; else copy_plan_scripts_to_nodes; fi
  if [[ ${newest[plain]} == yes ]]; then
    on_nodes "${nodes[*]}" node_disable_old_rollback_script "$WORK_DIR" \
      "Do not move this backup. The cluster has another plan. Run $rollback_command"
  fi
}

on_all() { run on_nodes "${nodes[*]}" "$@"; } # COMMAND...

# The first page defines a function for each step, and gives their order.
run_steps() { # "STEP..." OPTION...
  local step asked=no
  parse_options "${@:2}"
  validate_option step "$1"
  read_plan
  for_each_pcs_or_cibadmin_command cluster parse_cluster_setup_command
  take_lock_and_open_log migrate
  scratch=$(mktemp -d)
  trap clean_up EXIT
  trap 'exit 129' HUP
  trap 'exit 130' INT
  trap 'exit 143' TERM
  copy_scripts_to_temp_directory
  find_this_node
  if [[ $dry_run == yes ]]; then
    prepare_dry_run
  else
    find_reachable_nodes
    check_no_concurrent_kp2pcm_script
  fi
  if ((${#reachable_nodes[@]} > 0)); then enter_update_mode_if_already_migrated; fi
  read_vips_of_all_plans
  for step in $1; do
    if ! is_step_selected "$step"; then continue; fi
    if [[ $step != preflight && $asked == no ]]; then
      advice='Nothing has been changed.'
      confirm_before_changes
      asked=yes
      # A closed terminal or pipe must not stop the migration halfway.
      if [[ $dry_run == no ]]; then trap '' HUP PIPE; fi
      distribute_rollback_script
    fi
    advice=$(print_advice_after_failed_step "$step")
    say "== $step"
    case $step in prepare | cluster | configure | cutover) run_hook "${step}_checks" ;; esac
    "run_${step}_step"
  done
  if [[ $dry_run == yes ]]; then finish_dry_run; else finish "Done."; fi
}

check_result() {
  local quiet=yes
  if [[ $dry_run == yes ]]; then
    say "+ check the VIPs and the cluster"
  elif [[ $changing == no ]]; then
    check_placement
    check_health
    exit_if_problems_found "Pacemaker holds the VIPs."
    say "Pacemaker holds the VIPs on $(printf '%s\n' "${holders[@]}" | sort -u | xargs), and all checks have passed."
    if [[ -e $WORK_DIR/scripts/check.sh ]]; then say "To test the failover: ${KP_RUN:-bash $WORK_DIR/scripts/}check.sh --drill"; fi
  else
    check_placement # This works even with a node on standby.
    exit_if_problems_found "The cluster has the new plan, but not all of it is running."
    check_health
    advice="The change is in place. Fix what the lines with NOT OK report, and run: ${KP_RUN:-bash $WORK_DIR/scripts/}check.sh"
    # Tell the user that running the previous migrate.sh undoes this update, unless the two scripts are identical.
    if [[ -e $WORK_DIR/undo-untold && -e $WORK_DIR/scripts-before/migrate.sh ]] &&
      ! cmp -s "$WORK_DIR"/scripts{,-before}/migrate.sh; then
      say "If you have changed keepalived.conf, change it on the nodes too, because a rollback uses their files."
      say "To undo the change: KP_WORK_DIR=$WORK_DIR ${KP_RUN_ON_NODE:-bash} $WORK_DIR/scripts-before/migrate.sh"
    fi
  fi
  if [[ -e $WORK_DIR/undo-untold ]]; then remove_state_files undo-untold && copy_state_files_to_nodes; fi
}
