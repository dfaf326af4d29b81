# Up to kp2pcm 0.5.0, the agent `track` ran the track scripts. Pacemaker restarts a check that gets the agent
# `track-script`, and the first run after a start counts at once. One failed run, or one successful run of a failing
# check, could then move the VIPs. So this part lets the new agent continue from the result of the old one.
add_hook before_update hand_check_results_to_new_agent keep_results_of_restarted_checks
add_hook preflight try_checks_that_could_not_fail

# Up to 0.8.0, a check with `pgrep -f` found a process of its agent and always succeeded. If what it looks for is gone by
# now, the new agent would move or stop the VIPs.
try_checks_that_could_not_fail() {
  local item id node report=problem
  if [[ $changing == no ]] || grep -qs print_launcher /usr/lib/ocf/resource.d/kp2pcm/track-script; then return 0; fi
  if [[ ${option["accept-differences"]:-} == yes ]]; then report=warn; fi
  read_cluster_status "$this_node"
  for item in $(list_attributes_set_by_track_scripts); do
    for node in "${reachable_nodes[@]}"; do
      id=$(find_check_resource "$item" "$node")
      if [[ -z $id || $(get_check_value "$item" "$node") != 0 ]] || ! try_check_script "$id" "$node"; then continue; fi
      if [[ $node_output != "$node status "[1-9]* ]]; then continue; fi
      "$report" "$node: $id succeeds in the cluster, but fails in a trial. The installed agent hides the failures of" \
        "checks with pgrep -f, so the update could move or stop VIPs. Repair what it checks, or add --accept-differences."
    done
  done
}

# Up to 0.8.0, a check lacked the parameter script_security. Up to 1.0.0, its command had a password in place of the
# placeholder. Pacemaker restarts the check for either change.
keep_results_of_restarted_checks() {
  local id change
  for id in "${planned_ids[@]}"; do
    change=${parameter_of["$id script_security"]:+" or not(.//@name='script_security')"}
    if [[ ${parameter_of["$id command"]:-} == *KP2PCM_SECRET_* ]]; then change+=" or not(.//@value[contains(.,'KP2PCM_SECRET_')])"; fi
    if [[ -z $change ]] ||
      ! cibadmin --query --xpath "//primitive[@id='$id'][@type='track-script'][${change# or }]" &>/dev/null; then continue; fi
    log_description_and_run "keep the result of $id during its restart" on_nodes "${nodes[*]}" \
      node_keep_check_result /run/resource-agents "$id"
  done
}

node_keep_check_result() { # STATE-DIRECTORY RESOURCE
  HA_RSCTMP=$1 node_name_agent_states track-script "$2"
  if [[ -e $state_file.result ]]; then ln -f "$state_file.result" "$kept_file"; fi
}

hand_check_results_to_new_agent() {
  local id
  for id in "${planned_ids[@]}"; do
    if [[ ${plan["agent $id"]:-} != ocf:kp2pcm:track-script ]]; then continue; fi
    if ! cibadmin --query --xpath "//primitive[@id='$id'][@type='track']" &>/dev/null; then continue; fi
    log_description_and_run "hand the result of $id to its new agent" on_nodes "${nodes[*]}" \
      node_hand_check_result_to_new_agent /run/resource-agents "$id" "${parameter_of["$id name"]}" \
      /usr/lib/ocf/resource.d/kp2pcm/track
  done
}

node_hand_check_result_to_new_agent() { # STATE-DIRECTORY RESOURCE ATTRIBUTE OLD-AGENT
  HA_RSCTMP=$1 node_name_agent_states track-script "$2"
  local old=$earlier_check_file adopted=$adopted_file
  rm -f "$adopted" "$state_file"* # An undo to a release before 0.3.0 can leave the state of the new agent behind.
  if [[ -e $old.result ]]; then
    # A hard link follows every further run of the old agent, and outlasts its stop.
    if grep -qs "^$3 " "$old"; then ln "$old.result" "$adopted"; fi
  elif [[ -e $old || -e $1/kp2pcm/track/$2 ]]; then
    # Before 0.3.0, the agent had no such file, so the result comes from the attribute.
    attrd_updater --query --name "$3" --node "$(crm_node --name)" 2>/dev/null |
      sed -n 's/.* value="\([01]\)".*/\1 \1 0 - - - 0/p' >"$adopted" || true
    node_keep_old_agent_from_deleting_attribute "$1" "$2" "$4"
  fi
}

# Before 0.3.0, a stop deleted the attribute at once or ten seconds later, even if another agent had set it by then.
node_keep_old_agent_from_deleting_attribute() { # STATE-DIRECTORY RESOURCE OLD-AGENT
  local pid short_stop="case \$1:\${OCF_RESOURCE_INSTANCE%%:*} in stop:$2) exec rm -f $earlier_check_file ;; esac"
  if grep -q kp2pcm-expires "$3"; then return 0; fi
  # The update removes this agent afterwards, and an undo installs it anew.
  grep -qxF "$short_stop" "$3" || sed -i "1a $short_stop" "$3"
  # Some builds ran the checks in the daemon watch.py. An empty file tells it to drop a check and to keep the attribute.
  if [[ ! -s $1/kp2pcm/track/$2 ]]; then return 0; fi
  : >"$1/kp2pcm/track/$2"
  if read -r pid _ <"$1/kp2pcm/alive" && grep -qsF "$1/kp2pcm/watch.py" "/proc/$pid/cmdline"; then kill -s HUP "$pid"; fi
}
