# This part lets Keepalived (in a rollback) or the ip-route agent (in an update) adopt routes added by the Route agent.

set_keepalived_route_protocol() { # RESOURCE
  local pair words=(-4 "${parameter_of["$1 destination"]}")
  if [[ ${parameter_of["$1 family"]:-} == ip6 ]]; then words[0]=-6; fi
  for pair in 'dev device' 'via gateway' 'src source' 'table table'; do
    if [[ -n ${parameter_of["$1 ${pair#* }"]:-} ]]; then words+=("${pair% *}" "${parameter_of["$1 ${pair#* }"]}"); fi
  done
  run on_nodes "${reachable_nodes[*]}" node_set_route_protocol_to_keepalived "${words[@]}"
}

# Gives an existing route Keepalived's protocol number, 18, so that Keepalived adopts it and removes it at a failover.
# Keepalived 2.2.7 would leave a route of any other protocol behind.
node_set_route_protocol_to_keepalived() { # FAMILY DESTINATION WORD...
  if [[ -n $(ip "$1" route show to exact "${@:2}" proto boot 2>/dev/null) ]]; then
    ip "$1" route change "${@:2}" proto 18
  fi
}

# Sets Keepalived's route protocol, 18, on routes whose resource changes from the agent Route to ip-route. Otherwise
# ip-route would leave them behind when the VIPs move.
hand_routes_to_ip_route_agent() {
  local id name value
  for id in "${planned_ids[@]}"; do
    if [[ ${plan["agent $id"]:-} != ocf:kp2pcm:ip-route ]]; then continue; fi
    if ! cibadmin --query --xpath "//primitive[@id='$id'][@type='Route']" 2>/dev/null | grep -q primitive; then continue; fi
    for name in destination family device gateway source table; do
      value=$(crm_resource --resource "$id" --get-parameter "$name" 2>/dev/null) || value=
      record_resource_parameter "earlier-$id" "$name" "$value"
    done
    set_keepalived_route_protocol "earlier-$id"
  done
}
