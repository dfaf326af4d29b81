# By default, Keepalived and kp2pcm's ip-route resources mark routes with `proto 18`, and remove only those. Routes
# added by ocf:heartbeat:Route lack that mark. This file adds it before Keepalived or ip-route takes such a route over.
add_hook before_update hand_routes_to_ip_route_agent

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
node_set_route_protocol_to_keepalived() { # -4|-6 DESTINATION IP-ROUTE-ARGUMENT...
  if [[ -n $(ip "$1" route show to exact "${@:2}" proto boot 2>/dev/null) ]]; then
    ip "$1" route change "${@:2}" proto 18
  fi
}

# Tags existing routes with `proto 18` (Keepalived's number) when a new plan replaces the agent ocf:heartbeat:Route with
# kp2pcm's ip-route. Without that tag, ip-route would leave these routes behind at a failover.
hand_routes_to_ip_route_agent() {
  local id name value
  for id in "${planned_ids[@]}"; do
    if [[ ${plan["agent $id"]:-} != ocf:kp2pcm:ip-route ]]; then continue; fi
    if ! cibadmin --query --xpath "//primitive[@id='$id'][@type='Route' or @type='retry-Route']" 2>/dev/null | grep -q primitive; then continue; fi
    for name in destination family device gateway source table; do
      value=$(crm_resource --resource "$id" --get-parameter "$name" 2>/dev/null) || value=
      record_resource_parameter "earlier-$id" "$name" "$value"
    done
    set_keepalived_route_protocol "earlier-$id"
  done
}
