all_steps='preflight backup prepare cluster configure cutover check'
advice='Nothing has been changed.'
scratch= # a directory for what is only compared
# A change installs its agents before it asks, because pcs reads their metadata.
has_unconfirmed_agents=no
# Undoes what the cluster has at any moment. Scripts of earlier releases look elsewhere if they are not told.
way_back="KP_WORK_DIR=$WORK_DIR bash $WORK_DIR/scripts/rollback.sh"

usage() {
  cat <<'END'
usage: bash migrate.sh [OPTION]...

  --step NAME[,NAME...]   run only these steps: preflight, backup, prepare, cluster, configure, cutover, check
  --dry-run               print the commands without running them; the state of reachable nodes is still read
  --yes                   do not ask for confirmation (the script may still ask for the password)
  --install               install the cluster packages in the prepare step
  --password-file FILE    read the password of the user hacluster from FILE instead of asking for it
  --cutover METHOD        ignored; accepted for compatibility with earlier releases
  --accept-moves          continue even if Pacemaker will move VIPs to nodes with higher scores after the cutover
  --accept-new-mac        continue even if VIPs leave the interface that Keepalived created (use_vmac, use_ipvlan)
  --rollback FILE         use this rollback script of the same plan instead of writing rollback.sh
  --no-rollback           do not write rollback.sh beside this script, and allow the cutover without one
  --help                  show this help
END
}

wanted() { # STEP
  [[ ,${option[step]:-$1}, == *",$1,"* ]]
}

# Everything is asked before anything is changed; after that the script can be left alone.
ask_first() {
  local question='Nothing has been changed yet.'
  if [[ $dry_run == no && ${#reachable_nodes[@]} != "${#nodes[@]}" ]]; then
    die "The migration needs all nodes, and those named above cannot be reached."
  fi
  if [[ -z ${cluster[state]} ]]; then find_cluster; fi
  if [[ $changing == yes ]] && { wanted cluster || wanted configure; }; then
    if wanted prepare; then has_unconfirmed_agents=yes; fi
    show_change
    question+=" The cluster will keep running during the change."
  elif wanted cutover; then
    question+=" Keepalived will be stopped on all nodes, and Pacemaker will take over the VIPs."
    question+=" This takes about $((20 + ${#resources[@]} / 5)) seconds. There are no further questions."
  fi
  if wanted cluster; then
    tell_name_and_token
    read_password
    if [[ ${cluster[state]} == partial ]]; then question+=" ${cluster[text]}"; fi
  fi
  if [[ $question != *yet. ]]; then confirm "$question"; fi
  has_unconfirmed_agents=no
}

# Says how an existing cluster differs from the one that the plan would create.
tell_name_and_token() {
  local name token
  if [[ ${cluster[state]} != @(there|partial) ]]; then return 0; fi
  read -r name token _ <<<"${says["${cluster[inside]%% *} marks"]}"
  if [[ $name != "$CLUSTER_NAME" ]]; then say "The cluster keeps its name, $name, instead of $CLUSTER_NAME."; fi
  if [[ $token != "$TOKEN" && $token != - ]] && made_here; then
    warn "Corosync's token changes from $token ms to $TOKEN ms, which changes the failover time. To keep the token," \
      "stop here and translate again with this in kp2pcm.yaml: cluster: { token: ${token}ms }"
  fi
}

# Puts the scripts of this plan on every node. From here on its rollback.sh is the right one.
note_plan() {
  local coming=$WORK_DIR/scripts.new
  # This script may lie in one of the directories that go, so that comes first.
  write_rollback_script
  rm -rf "$coming"
  mkdir "$coming"
  find "$scratch/scripts" -type f -exec install -t "$coming" {} +
  # A plan that the cluster never had in whole, since its run was interrupted, is nothing to go back to.
  if [[ $changing == yes && -e $WORK_DIR/scripts && ! -e $WORK_DIR/planned.xml ]] &&
    ! cmp -s "$coming/migrate.sh" "$WORK_DIR/scripts/migrate.sh"; then
    rm -rf "$WORK_DIR/scripts-before"
    note undo-untold
    mv "$WORK_DIR/scripts" "$WORK_DIR/scripts-before"
  fi
  rm -rf "$WORK_DIR/scripts"
  mv "$coming" "$WORK_DIR/scripts"
  note plan "$PLAN_ID"
  if declare -F record_node_names >/dev/null; then record_node_names; fi
  sort -u <(planned_places) <(print_recorded_places) >"$WORK_DIR/places.new"
  mv "$WORK_DIR/places.new" "$WORK_DIR/all-places"
  : >"$WORK_DIR/places"
  share_notes
  check_rollback_on_nodes
}

assume_state() {
  local group
  find_reachable_nodes 2>/dev/null
  if [[ -n $this_node ]]; then
    # A cluster that runs can be compared without the others.
    if ((${#reachable_nodes[@]} == ${#nodes[@]})) || ask_cluster "$this_node" 2>/dev/null; then return 0; fi
  fi
  say "Not every node can be reached from here. This dry run assumes that there is no cluster yet, that Keepalived" \
    "runs on all nodes, and that each group is on its preferred node."
  assume_reachable
  assume_no_cluster
  for group in "${moving_groups[@]}"; do set_owner "$group" "$(best_of "$group")"; done
}

clean_up() {
  local status=$?
  if [[ $has_unconfirmed_agents == yes ]]; then remove_unused_agents "$(find_earlier_profile)"; fi
  if ((status != 0)); then warn "$advice"; fi
  rm -rf "$scratch"
}

main() {
  local step asked=no
  parse_options "$@"
  check_words step "$all_steps"
  read_plan
  for_each_command cluster note_cluster_command
  open_work_directory migrate
  scratch=$(mktemp -d)
  trap clean_up EXIT
  trap 'exit 129' HUP
  trap 'exit 130' INT
  trap 'exit 143' TERM
  gather_scripts
  find_this_node
  if [[ $dry_run == yes ]]; then
    assume_state
  else
    find_reachable_nodes
    check_no_other_run
  fi
  if ((${#reachable_nodes[@]} > 0)); then find_earlier_plan; fi
  read_places
  for step in $all_steps; do
    if ! wanted "$step"; then continue; fi
    advice="Stopped in the $step step. Nothing has been changed."
    if [[ $step != @(preflight|backup) ]]; then
      advice="Stopped in the $step step. Fix the cause and run the script again. It continues from here."
      advice+=" Or roll back: $way_back"
    fi
    if [[ "$changing $step" == 'no cutover' ]]; then
      advice+=" If Keepalived was stopped above, failover is not possible until then."
    fi
    # The agents of the plan, which its configuration needs, change nothing by themselves.
    if [[ $step != preflight && $asked == no && "$changing $step" != yes\ @(backup|prepare) ]]; then
      ask_first
      asked=yes
      if [[ $dry_run == no ]]; then
        # The loss of the terminal, or of who reads what it says, must not stop it half way.
        trap '' HUP PIPE
        # An interrupted run has to find the notes here, and scripts, which 0.1.0 has not left.
        if [[ $changing == yes && -e $WORK_DIR/scripts ]]; then share_notes; else note_plan; fi
        on_each "${nodes[*]}" node_end_earlier_notes "$WORK_DIR" \
          "Do not move this backup. The cluster has another plan. Run $way_back"
      else
        say "+ write rollback.sh and check.sh to $WORK_DIR/scripts on every node"
      fi
    fi
    say "== $step"
    "step_$step"
    if [[ $step == cutover ]]; then remove_unused_agents "$AGENTS"; fi
  done
  if [[ $dry_run == yes ]]; then say "This was a dry run: nothing has been changed."; else say "Done."; fi
}

step_prepare() {
  local node lacks
  if [[ ${option[install]:-} == yes ]]; then
    run on_each "${nodes[*]}" node_install_packages "${plan[debian]# }" "${plan[fedora]# }"
    lacks=$(on_each "${reachable_nodes[*]}" node_lacks "${requirements[@]}" | sed 's/ / still lacks /')
    if [[ -n $lacks && $dry_run == no ]]; then
      die "The packages are installed, but ${lacks//$'\n'/, }. Install that manually, and run the script again."
    fi
    for node in ${password:+"${nodes[@]}"}; do
      printf 'hacluster:%s\n' "$password" | on_with_input /dev/stdin "$node" node_set_password
    done
  fi
  run on_each "${nodes[*]}" systemctl enable --now pcsd.service
  if declare -F install_agents >/dev/null; then install_agents; fi
  if declare -F install_plan_files >/dev/null; then install_plan_files; fi
}

# The packages have made the account, without a password.
node_set_password() {
  local line
  # Not a part of it, if the connection breaks.
  IFS= read -r line
  if [[ $(getent shadow hacluster | cut -d: -f2) == [*!]* ]]; then chpasswd <<<"$line"; fi
}

# Puts a file in its place, complete or not at all. From install it has the context that SELinux wants there.
node_install_file() { # PATH MODE CONTENT
  install -D -m "$2" <(printf '%s' "$3") "$1.kp2pcm-new"
  mv -f "$1.kp2pcm-new" "$1"
  case $1 in /etc/systemd/*) systemctl daemon-reload ;; esac
}

# On the node named, or on every node; the content is on standard input.
install_file() { # PATH MODE [NODE]
  local node content
  # The full stop keeps the command substitution from dropping empty lines at the end.
  content=$(cat && echo .)
  for node in ${3:-"${nodes[@]}"}; do
    doing "install $1 on $node" on "$node" node_install_file "$1" "$2" "${content%.}"
  done
}

step_check() {
  if [[ $dry_run == yes ]]; then
    say "+ check the VIPs and the cluster"
  elif [[ $changing == no ]]; then
    run_all "${hooks[place_checks]} check_watched ${hooks[more_checks]}"
    stop_at_problems "Pacemaker holds the VIPs."
    if [[ -e $WORK_DIR/scripts/check.sh ]]; then say "To check again, on any node: bash $WORK_DIR/scripts/check.sh"; fi
  else
    run_all "${hooks[place_checks]}"
    stop_at_problems "The cluster has the new plan, but not all of it is running."
    run_all "check_watched ${hooks[more_checks]}"
    if ((problems > 0)); then warn "The change is in place. The failed checks above are not part of it."; fi
    # They are the same where an interrupted change has been undone.
    if [[ -e $WORK_DIR/undo-untold && -e $WORK_DIR/scripts-before/migrate.sh ]] &&
      ! cmp -s "$WORK_DIR"/scripts{,-before}/migrate.sh; then
      say "To undo the change: KP_WORK_DIR=$WORK_DIR bash $WORK_DIR/scripts-before/migrate.sh"
    fi
  fi
  # After a later run, which changes nothing, that script would undo an earlier change.
  if [[ -e $WORK_DIR/undo-untold ]]; then forget undo-untold && share_notes; fi
}
