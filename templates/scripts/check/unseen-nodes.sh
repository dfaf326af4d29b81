# This part lets the checks work without ssh between the nodes. Pacemaker then speaks for a node that ssh does not reach.
# Nothing is called down unless a node or Pacemaker has seen that.

# Prints the nodes about which neither ssh nor Pacemaker can tell anything.
list_unseen_nodes() {
  local node
  for node in "${nodes[@]}"; do is_reachable "$node" || is_online "$node" || echo "$node"; done | xargs
}

add_vips_of_unreachable_nodes() {
  local resource node
  try_read_cluster_status "$this_node" 2>/dev/null || return 0
  for resource in "${resources[@]}"; do
    for node in ${pacemaker["runs ${resource%%/*}"]:-}; do
      if is_reachable "$node" || ! is_online "$node"; then continue; fi
      # Pacemaker also lists a VIP that has failed, that it does not monitor, or whose agent is still trying to add it.
      if [[ " ${pacemaker[failed]:-} ${pacemaker[unmanaged]:-} " == *" ${resource%%/*} "* ]] || is_node_marked "$node"; then
        does_vip_answer "$resource" || continue
      fi
      record_vip_location "$resource" "$node"
    done
  done
}

# True if another machine answers for the VIP. ARP and neighbour discovery pass a firewall that drops pings.
does_vip_answer() { # RESOURCE
  local address=${parameter_of["$1 ip"]} interface=${plan["place $1 $this_node"]:-}
  [[ $(arping -D -c 1 -w 1 -I "${interface%/*}" "$address" 2>&1) == *'reply from'* ]] ||
    ping -c 1 -W 1 "${plan["key $1 $this_node"]:-$address}" &>/dev/null ||
    # The ping has made the kernel verify the entry, so an outdated one is gone at the next run.
    [[ $address == *:* && $(ip neighbour show "$address") == *lladdr*@(REACHABLE|DELAY|PROBE)* ]]
}

# Describes a VIP that no node was found to hold. Prints nothing if it answers from a node that is out of sight.
describe_missing_vip() { # RESOURCE
  local place address=${plan["address $1"]}
  try_read_cluster_status "$this_node" 2>/dev/null || true
  place=${pacemaker["runs ${1%%/*}"]:-}
  if [[ -n $(list_unseen_nodes) ]]; then
    does_vip_answer "$1" || echo "$address is on no node that answers$(print_what_keeps_vip_off_nodes "$1")"
  elif [[ -n $place ]] && ! is_reachable "${place%% *}"; then
    echo "$address does not answer, although Pacemaker lists it on $place"
  # In maintenance mode, as in a cutover, Pacemaker may not know the VIPs of a node that ssh does not reach.
  elif [[ ${reachable_nodes[*]} == "${nodes[*]}" ]] || ! is_in_maintenance_mode || ! does_vip_answer "$1"; then
    echo "$address is down$(print_what_keeps_vip_off_nodes "$1")"
  fi
}

# Names the failing checks if no node is left for the VIP. `pcs status` does not show them.
print_what_keeps_vip_off_nodes() { # RESOURCE
  local node item cause causes='' has_failing_check=no group=${plan["group $1"]}
  if print_why_vip_is_down "$1" | grep .; then return 0; fi
  for node in "${nodes[@]}"; do
    if [[ -n ${plan["avoids $group $node"]:-} ]]; then continue; fi
    case ${pacemaker["node $node"]:-offline} in
      offline) cause=" and $node is offline" ;;
      standby) cause=" and $node is on standby" ;;
      *) cause= ;;
    esac
    for item in ${plan[watched]}; do
      if [[ -n $cause || ${plan["needed $item"]} != *" $group "* ]]; then continue; fi
      if [[ $(get_health_check_result_on_node "$item" "$node") == failing ]]; then
        cause=" and $(find_check_resource "$item" "$node") fails on $node" has_failing_check=yes
      fi
    done
    if [[ -z $cause ]]; then return 0; fi
    causes+=$cause
  done
  if [[ $has_failing_check == yes ]]; then echo ", because${causes# and}"; fi
}
