# This part gives Pacemaker the current result of each check and link monitor, while Keepalived still runs. In
# maintenance mode, Pacemaker runs no checks itself. The results are needed in three places:
# 1. The simulation of the cutover applies the weights.
# 2. The notify agent learns which nodes are in FAULT.
# 3. `rise` and `fall` apply from the first run after the cutover, so that one failed run takes no VIP down.
add_hook current_checks list_adopted_checks

adopted_checks=() # The node attributes that have a current value on every node that runs their check.
list_adopted_checks() { echo "${adopted_checks[*]}"; }

adopt_check_results() {
  local item node
  local -A results=()
  say "+ give Pacemaker the current result of each check"
  if [[ $dry_run == yes ]]; then return 0; fi
  for item in ${plan[watched]}; do
    if [[ ${plan["agent ${plan["tracker $item"]}"]:-} != @(ocf:kp2pcm:track*|ocf:heartbeat:ethmonitor) ]]; then continue; fi
    for node in "${nodes[@]}"; do
      if [[ -z $(find_check_resource "$item" "$node") ]]; then continue; fi
      if ! results["$node $item"]=$(adopt_check_result_on_node "$item" "$node"); then
        unset 'results[$node $item]'
        say "$node: $(find_check_resource "$item" "$node") has no result yet. Its first result will count at once."
        continue 2
      fi
      if [[ ${results["$node $item"]} == "${plan["bad $item"]}" ]]; then report_failure_before_cutover "$item" "$node"; fi
    done
    adopted_checks+=("$item")
  done
  # Pacemaker writes node attributes to the CIB with a short delay, and the simulation reads the CIB.
  for _ in {1..50}; do
    read_cluster_status "$this_node"
    for item in "${!results[@]}"; do
      if [[ ${pacemaker["attribute $item"]:-} != "${results[$item]}" ]]; then sleep 0.2 && continue 2; fi
    done
    return 0
  done
}

# Runs a check on a node, sets its node attribute, and prints the value.
adopt_check_result_on_node() { # CHECK NODE
  local id key name variables=()
  id=$(find_check_resource "$1" "$2")
  if [[ ${plan["agent $id"]} == *:ethmonitor ]]; then
    on_node "$2" node_adopt_link_state "$1" "${parameter_of["$id interface@$2"]:-${parameter_of["$id interface"]}}"
    return
  fi
  for key in "${!parameter_of[@]}"; do
    if [[ $key != "$id "+([a-z_]) ]]; then continue; fi
    name=${key#* }
    variables+=("OCF_RESKEY_$name=${parameter_of["$key@$2"]:-${parameter_of[$key]}}")
  done
  on_node "$2" node_adopt_check_result "${plan["agent $id"]##*:}" "OCF_RESOURCE_INSTANCE=$id" "${variables[@]}"
}

# The parameters are exported, so that they appear in no command line.
node_adopt_check_result() { # AGENT NAME=VALUE...
  cd /usr/lib/ocf/resource.d/kp2pcm || return
  # shellcheck disable=SC2163 # each argument is NAME=VALUE
  export "${@:2}"
  "./$1" adopt
}

# Sets the attribute as ocf:heartbeat:ethmonitor does: to 1 if the interface is up and has a link, and otherwise to 0.
node_adopt_link_state() { # ATTRIBUTE INTERFACE
  local link value=0
  if link=$(ip -o link show dev "$2" 2>/dev/null) && [[ $link == *[\<,]UP[,\>]* && $link != *NO-CARRIER* ]]; then value=1; fi
  attrd_updater -n "$1" -U "$value" -d 0 >/dev/null
  echo "$value"
}
