# This part adapts the VIPs of ocf:heartbeat:IPaddr2 to all releases of that agent.
hooks[agent_checks]+=' check_ipaddr2'

# Every VIP gets these parameters, so that a later upgrade of resource-agents changes nothing. Older agents ignore them.
# - From 4.17 on, IPaddr2 would fail a VIP whose link is down. Only the link checks of the plan may move a VIP.
# - 4.16.0 fails if two routes cover a VIP. It considers only routes of the protocol `proto`, and 255 is unassigned.
parameters_for_newer_ipaddr2=(check_link_status=false proto=255)

# Edits the CIB file directly, because pcs refuses a parameter that the installed agent does not declare.
add_parameters_for_newer_ipaddr2() { # CIB-FILE
  local ids parameter pairs='' begin='<instance_attributes '
  for parameter in "${parameters_for_newer_ipaddr2[@]}"; do
    pairs+="<nvpair id=\"\\1-instance_attributes-${parameter%=*}\" name=\"${parameter%=*}\" value=\"${parameter#*=}\"\\/>"
  done
  ids=$(IFS='|' && printf '%s' "${resources[*]%%/*}")
  edit_cib_file sed -i -E "/( provider=\"heartbeat\"| type=\"IPaddr2\"){2}/,/$begin/s/${begin}id=\"(${ids//./\\.})-.*\">/&$pairs/" "$1"
}

check_ipaddr2() {
  local id node places
  for id in "${resources[@]}"; do
    if [[ ${plan["agent $id"]:-} != ocf:heartbeat:IPaddr2 ]]; then continue; fi
    places=' '
    for node in "${nodes[@]}"; do places+="$node/${plan["place $id $node"]} "; done
    check_resource_on_nodes "$id" node_check_ipaddr2 "${parameter_of["$id ip"]}" "$places" "${parameters_for_newer_ipaddr2[@]}"
  done
}

node_check_ipaddr2() { # OCF-ROOT VIP " NODE/INTERFACE/PREFIX-LENGTH... " NAME=VALUE...
  local reason interface length place=${3#*" $this_node/"}
  IFS=/ read -r interface length <<<"${place%% *}"
  # The interval makes this a recurring monitor. A probe would hide the error, and answer "not running".
  if ! reason=$(node_call_agent_monitor "$1" IPaddr2 "ip=$2" "nic=$interface" "cidr_netmask=$length" CRM_meta_interval=10000 "${@:4}"); then
    echo "problem the installed IPaddr2 cannot monitor $2 ($reason), and its stop may leave the VIP up." \
      "Upgrade resource-agents, or translate again with --agents fast."
  fi
  # IPaddr2 never sets the Router flag in its neighbour advertisements. Keepalived sets it if the interface forwards.
  # A client drops a router that advertises itself without the flag (RFC 4861, 7.2.5).
  if [[ $2 != *:* ]] || ! grep -qsvx 0 "/proc/sys/net/ipv6/conf/$interface/forwarding"; then return 0; fi
  reason="$interface forwards IPv6, but IPaddr2 announces $2 as a host."
  if [[ $2 == fe[89ab]?:* ]]; then
    echo "problem $reason Clients would lose their default route at each move. Translate again with --agents fast."
  else
    echo "warn $reason If clients use this VIP as their gateway, translate again with --agents fast."
  fi
}

# Changes the parameters that merge_plans has held back, because they do not alter the address. Pacemaker would restart
# the VIP for them. Without a history it only starts the VIP, and the agent finds it already up. The groups are pinned.
change_parameters_of_running_vips() {
  local changes groups change id name value
  IFS=';' read -r changes groups <<<"$(sed -n 's/^later //p' "$scratch/merge-output")"
  if [[ $changes != *=* ]]; then return 0; fi
  start_maintenance_mode
  for change in $changes; do
    IFS='/=' read -r id name value <<<"$change"
    if [[ -n $value ]]; then
      run crm_resource --resource "$id" --set-parameter "$name" --parameter-value "$value"
    else
      run crm_resource --resource "$id" --delete-parameter "$name"
    fi
  done
  # shellcheck disable=SC2086 # one word for each ID
  run node_clear_resource_history $groups
  end_maintenance_mode
}
