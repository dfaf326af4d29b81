# This part adapts the VIPs of ocf:heartbeat:IPaddr2 to all releases of that agent.
add_hook agent_checks check_ipaddr2
add_hook edit_cib add_parameters_for_newer_ipaddr2 choose_arp_sender
add_hook after_update change_parameters_of_running_vips

# plan() gives every VIP these parameters, so that a later upgrade of resource-agents changes nothing. Older agents
# ignore them.
# - From 4.17 on, IPaddr2 would fail a VIP whose link is down. Only the link checks of the plan may move a VIP.
# - 4.16.0 fails if two routes cover a VIP. It considers only routes of the protocol `proto`, and 255 is unassigned.
parameters_for_newer_ipaddr2=(check_link_status proto)

list_parameters_for_newer_ipaddr2() { # RESOURCE
  local name
  for name in "${parameters_for_newer_ipaddr2[@]}"; do
    if [[ -n ${parameter_of["$1 $name"]:-} ]]; then echo "$name=${parameter_of["$1 $name"]}"; fi
  done
}

# Leaves those parameters out of the command, because pcs refuses a parameter that the installed agent does not declare.
# --force would also let pcs accept a VIP that another resource of the cluster already has.
queue_ipaddr2_creation() { # CIB-FILE PCS-ARGUMENT...
  local word words=()
  for word in "${@:2}"; do
    if [[ " ${parameters_for_newer_ipaddr2[*]} " == *" ${word%%=*} "* && $word == *=* && " ${resources[*]} " == *" $4 "* ]]; then continue; fi
    if [[ $word != nodad=true ]] || does_ipaddr2_have_nodad "$4"; then words+=("$word"); fi
  done
  queue_pcs_command "$1" "${words[@]}"
}

# Adds the parameters that queue_ipaddr2_creation has left out, by editing the CIB file.
add_parameters_for_newer_ipaddr2() { # CIB-FILE
  local id parameter pairs
  local -A ids_with=()
  for id in "${resources[@]}"; do
    if [[ ${plan["agent $id"]:-} != ocf:heartbeat:IPaddr2 ]]; then continue; fi
    pairs=
    for parameter in $(list_parameters_for_newer_ipaddr2 "$id"); do
      pairs+="<nvpair id=\"\\1-instance_attributes-${parameter%=*}\" name=\"${parameter%=*}\" value=\"${parameter#*=}\"\\/>"
    done
    if [[ -n $pairs ]]; then ids_with[$pairs]+="|${id//./\\.}"; fi
  done
  for pairs in "${!ids_with[@]}"; do
    edit_cib_file sed -i -E "s/<instance_attributes id=\"(${ids_with[$pairs]#|})-instance_attributes\">/&$pairs/" "$1"
  done
}

# The plan's arp_sender needs the arping of iputils. Without that parameter, IPaddr2 uses its own program.
choose_arp_sender() { # CIB-FILE
  local node ids
  if [[ ${parameter_of[*]} != *iputils_arping* ]]; then return 0; fi
  for node in "${reachable_nodes[@]}"; do
    on_node "$node" node_has_other_arping || continue
    say "The arping of $node is not that of iputils, so IPaddr2 will announce the VIPs with its own send_arp."
    ids=$(IFS='|' && printf '%s' "${resources[*]//./\\.}")
    edit_cib_file sed -i -E "s/<nvpair[^>]* id=\"($ids)-instance_attributes-arp_sender\"[^>]*>//" "$1"
    return 0
  done
}

check_ipaddr2() {
  local id node places parameters
  for id in "${resources[@]}"; do
    if [[ ${plan["agent $id"]:-} != ocf:heartbeat:IPaddr2 ]]; then continue; fi
    places=' '
    for node in "${nodes[@]}"; do places+="$node/${plan["place $id $node"]} "; done
    mapfile -t parameters < <(list_parameters_for_newer_ipaddr2 "$id")
    check_resource_on_nodes "$id" node_check_ipaddr2 "${parameter_of["$id ip"]}" "$places" "${parameters[@]}"
  done
}

# PLACE is INTERFACE/PREFIX-LENGTH, or a list such as " lb1/eth0/24 lb2/eth1/24 ".
node_check_ipaddr2() { # OCF-ROOT VIP PLACE NAME=VALUE...
  local reason interface length place=${3#*" ${this_node:-}/"}
  IFS=/ read -r interface length <<<"${place%% *}"
  # The interval makes this a recurring monitor. A probe would hide the error, and answer "not running".
  if ! reason=$(node_call_agent_monitor "$1" IPaddr2 "ip=$2" "nic=$interface" "cidr_netmask=$length" \
    CRM_meta_interval=10000 "${@:4}"); then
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
