# Checks that ocf:heartbeat:Route can add the virtual routes. These checks are read-only.
add_hook agent_checks check_route_agent

check_route_agent() {
  local id name values own='18|keepalived'
  # A route that the agent has added has the protocol `boot`.
  if [[ $changing == yes || -e $WORK_DIR/cutover-begun ]]; then own+='|3|boot'; fi
  for id in "${planned_ids[@]}"; do
    if [[ ${plan["agent $id"]:-} != ocf:heartbeat:Route || -z ${parameter_of["$id family"]:-} ]]; then continue; fi
    values=()
    for name in family destination table; do values+=("${parameter_of["$id $name"]:-}"); done
    check_resource_on_nodes "$id" node_check_route_agent "$own" "${values[@]}"
  done
}

node_check_route_agent() { # OCF-ROOT PATTERN-OF-OWN-PROTOCOLS ip4|ip6 DESTINATION TABLE
  local route metric=0
  if [[ $3 == ip6 ]]; then metric=1024; fi
  # Keepalived puts its route in front of another one with the same destination and metric. Route fails instead.
  if route=$(ip "-${3#ip}" -d -o route show exact "$4" table "${5:-main}" metric "$metric" 2>/dev/null | grep -vwE "proto ($2)"); then
    echo "problem this node has its own route to $4 ($(head -n 1 <<<"$route" | xargs)), so the agent Route cannot add" \
      "the virtual route. Give the node's route a higher metric, or translate again with --agents fast."
  fi
  # A routing table exists only after its first route. So probe a table that no node has, as after a boot.
  if [[ -n $5 ]] && ! node_call_agent_monitor "$1" Route "family=$3" "destination=$4" table=2147483646 CRM_meta_interval=0 >/dev/null; then
    echo "problem the installed agent Route fails on a node that does not have the routing table $5 yet, so each boot" \
      "would restart the route to $4. Upgrade resource-agents, or translate again with --agents fast."
  fi
}
