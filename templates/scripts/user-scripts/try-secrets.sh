# This part gives the trials of checks their secrets, without storing them.
add_hook preflight try_checks_with_secrets_of_update
add_hook try_check run_trial_with_secrets

run_trial_with_secrets() { query_nodes "$1" "${with_secrets[@]}" node_run_check_script_with_secrets "${@:2}"; } # NODE ARGUMENT...

# Prints nothing if a secret is unknown, which check_secrets_of_commands has reported.
node_run_check_script_with_secrets() { # COMMAND ARGUMENT-OF-node_run_check_script...
  # shellcheck disable=SC2034 # the command may use NEWLINE
  local words word filled name command='' NEWLINE=$'\n'
  eval "words=($1)"
  for word in "${words[@]}"; do
    filled=
    while [[ $word =~ KP2PCM_SECRET_[0-9a-f]{8} ]]; do
      name=${BASH_REMATCH[0]}
      if [[ -z ${secret_of[$name]+known} ]]; then return 0; fi
      filled+=${word%%"$name"*}${secret_of[$name]} word=${word#*"$name"}
    done
    filled+=$word command+=" ${filled@Q}"
  done
  node_run_check_script "$command" "${@:2}"
}

# An update takes over the passwords that the files have now. With a wrong one, a check would move or stop VIPs.
try_checks_with_secrets_of_update() {
  local item id node report=problem
  if [[ $changing == no ]]; then return 0; fi
  if [[ ${option["accept-differences"]:-} == yes ]]; then report=warn; fi
  read_cluster_status "$this_node"
  for item in $(list_attributes_set_by_track_scripts); do
    for node in "${reachable_nodes[@]}"; do
      id=$(find_check_resource "$item" "$node")
      if [[ ${parameter_of["$id command"]:-} != *KP2PCM_SECRET_* || ${pacemaker["attribute $node $item"]:-} != 0 ]]; then continue; fi
      if ! try_check_script "$id" "$node" || [[ $node_output != "$node status "[1-9]* ]]; then continue; fi
      "$report" "$node: $id succeeds in the cluster, but fails with the password in keepalived.conf. The update could" \
        "move or stop VIPs. Correct the password in the file on that node, or add --accept-differences."
    done
  done
}
