# Asks the distribution's agents whether they can run the plan, because vendors backport both defects and fixes.
# A first migration asks again just before the cutover, because --install may have installed the agents since preflight.
add_hook preflight check_agents_of_running_cluster
add_hook before_stop check_installed_agents

check_installed_agents() { run_hook agent_checks; }

check_agents_of_running_cluster() { if [[ $changing == yes ]]; then check_installed_agents; fi; }

# Runs a function on the nodes that may run a resource, and prints its messages. The function gets OCF_ROOT before the
# other arguments. A problem is only a warning if the cluster already has the resource, because the update adds no risk.
check_resource_on_nodes() { # RESOURCE NODE-FUNCTION ARGUMENT...
  local node node_output allowed='' xpath="//primitive[@id='$1'][@provider='heartbeat' or starts-with(@type,'retry-')]"
  for node in "${reachable_nodes[@]}"; do
    if [[ -z ${plan["avoids ${plan["group $1"]:-$1-clone} $node"]:-} ]]; then allowed+="$node "; fi
  done
  query_nodes "$allowed" "$2" "${OCF_ROOT:-/usr/lib/ocf}" "${@:3}"
  if [[ $changing == yes && $node_output == *' problem '* ]] && cibadmin --query --xpath "$xpath" &>/dev/null; then
    node_output=$(sed -E 's/^([^ ]+) problem /\1 warn /' <<<"$node_output")
  fi
  print_messages_from_nodes
}

# Runs the monitor of an agent, which changes nothing. Fails and prints the reason unless the agent answers "running" or
# "not running". Succeeds if the agent is not installed, because another check reports that.
node_call_agent_monitor() { # OCF-ROOT AGENT NAME=VALUE...
  local agent=$1/resource.d/heartbeat/$2 parameters=("${@:3}") output status=0
  if [[ ! -x $agent ]]; then return 0; fi
  output=$(env "OCF_ROOT=$1" "${parameters[@]/#/OCF_RESKEY_}" "$agent" monitor 2>&1 </dev/null) || status=$?
  if ((status == 0 || status == 7)); then return 0; fi
  sed -n 's/^ocf-exit-reason://p' <<<"$output" | grep -m 1 . || echo "exit code $status"
  return 1
}
