# In a cluster of kp2pcm 1, the CIB, the scripts and the log have the passwords of commands. An update removes them there.
add_hook preflight compare_secrets_with_earlier_plan
add_hook before_update keep_results_of_restarted_checks
add_hook after_update remove_secrets_of_earlier_plan

# The cluster may have got a newer password than keepalived.conf has. A notify script would then fail unnoticed.
compare_secrets_with_earlier_plan() {
  local node place report=problem
  if [[ $changing == no ]] || ! has_stored_script_of_version_1 scripts; then return 0; fi
  if [[ ${option["accept-differences"]:-} == yes ]]; then report=warn; fi
  query_nodes "${reachable_nodes[*]}" "${with_secrets[@]}" node_list_unknown_secrets "${newest[directory]}/scripts/migrate.sh"
  while read -r node place && [[ -n $place ]]; do
    "$report" "$node: keepalived.conf has a password for '$place' that the cluster does not use so far. Correct it in" \
      "the file on that node. If the cluster should use it from now on, add --accept-differences."
  done <<<"$node_output"
}

# Only letters and digits are compared, because the script has quoted the other characters.
node_list_unknown_secrets() { # SCRIPT
  local page place name pattern gap=$'[^\n]*'
  page=$(sed '/^# Below this line/q' "$1" 2>/dev/null) || return 0
  for place in "${!names_of[@]}"; do
    for name in ${names_of[$place]}; do
      if [[ $name == *.line || -z ${secret_of[$name]:-} ]]; then continue; fi
      pattern=${secret_of[$name]//[^A-Za-z0-9]/$gap}
      if [[ ! $page =~ $pattern ]]; then echo "$place" && break; fi
    done
  done
}

# Pacemaker restarts a check whose command gets a placeholder for its password. The first run after a start would count
# at once, and could move the VIPs.
keep_results_of_restarted_checks() {
  local id earlier="[@type='track-script'][not(.//@value[contains(.,'KP2PCM_SECRET_')])]"
  for id in "${planned_ids[@]}"; do
    if [[ ${parameter_of["$id command"]:-} != *KP2PCM_SECRET_* ]] ||
      ! cibadmin --query --xpath "//primitive[@id='$id']$earlier" &>/dev/null; then continue; fi
    log_description_and_run "keep the result of $id during its restart" on_nodes "${nodes[*]}" \
      node_keep_check_result /run/resource-agents "$id"
  done
}

node_keep_check_result() { # STATE-DIRECTORY RESOURCE
  HA_RSCTMP=$1 node_name_agent_states track-script "$2"
  if [[ -e $state_file.result ]]; then ln -f "$state_file.result" "$kept_file"; fi
}

remove_secrets_of_earlier_plan() {
  if ! has_stored_script_of_version_1 scripts-before; then return 0; fi
  run on_nodes "${nodes[*]}" node_hide_arguments_in_logs "$WORK_DIR"
  remove_state_files scripts-before undo-untold
  warn "The scripts of the earlier plan had passwords, so they are deleted, and this update cannot be undone with them." \
    "The passwords are still in your own copies of those scripts, in Pacemaker's logs, and in its archives in" \
    "/var/lib/pacemaker. So change the passwords, write them into keepalived.conf on each node, and run this script again."
}

node_hide_arguments_in_logs() { # DIRECTORY
  local file text
  for file in "$1"/*.log; do
    if [[ -f $file ]]; then text=$(node_hide_arguments_of_commands . <"$file") && printf '%s\n' "$text" >"$file"; fi
  done
}
