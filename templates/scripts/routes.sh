# Hands a route of ocf:heartbeat:Route over to Keepalived, or to the agent ip-route, which adds routes as Keepalived does.

mark_route() { # RESOURCE
  local pair words=(-4 "${parameter_of["$1 destination"]}")
  if [[ ${parameter_of["$1 family"]:-} == ip6 ]]; then words[0]=-6; fi
  for pair in 'dev device' 'via gateway' 'src source' 'table table'; do
    if [[ -n ${parameter_of["$1 ${pair#* }"]:-} ]]; then words+=("${pair% *}" "${parameter_of["$1 ${pair#* }"]}"); fi
  done
  run on_each "${reachable_nodes[*]}" node_mark_route "${words[@]}"
}

# A route of ocf:heartbeat:Route gets Keepalived's protocol, 18, if it is there. Keepalived continues with what looks
# like its own, and removes it one day. Next to another's it adds an IPv4 route of its own and leaves that one behind;
# to IPv6 it adds none, and leaves it too (measured with 2.2.7).
node_mark_route() { # FAMILY DESTINATION WORD...
  if [[ -n $(ip "$1" route show to exact "${@:2}" proto boot 2>/dev/null) ]]; then
    ip "$1" route change "${@:2}" proto 18
  fi
}

# Before a change in which ip-route takes a route over. Without the mark the old route would stay behind at the next move.
adopt_routes() {
  local id name value
  for id in "${planned_ids[@]}"; do
    if [[ ${plan["agent $id"]:-} != ocf:kp2pcm:ip-route ]]; then continue; fi
    if ! cibadmin --query --xpath "//primitive[@id='$id'][@type='Route']" 2>/dev/null | grep -q primitive; then continue; fi
    for name in destination family device gateway source table; do
      value=$(crm_resource --resource "$id" --get-parameter "$name" 2>/dev/null) || value=
      note_parameter "earlier-$id" "$name" "$value"
    done
    mark_route "earlier-$id"
  done
}
