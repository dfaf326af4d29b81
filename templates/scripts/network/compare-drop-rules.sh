# This part compares the plan with the firewall rules that are loaded now. With no_accept or strict mode, Keepalived
# drops all packets to a VIP. But a reload of the firewall removes Keepalived's rules, and the VIP then answers. The
# resource no-accept would cut such a VIP off.
add_hook before_stop compare_drop_rules_with_plan
add_hook preflight compare_drop_rules_before_update

# Has the key "NODE ADDRESS" if the node's firewall drops all packets to that address now.
declare -A dropped_now=()

read_drop_rules() {
  local node address
  dropped_now=()
  query_nodes "${reachable_nodes[*]}" node_list_dropped_vips "${vip_keys[@]%%\%*}"
  while read -r node address; do dropped_now["$node $address"]=yes; done <<<"$node_output"
}

node_list_dropped_vips() { # VIP...
  # Keepalived does not need the program nft, but its rules cannot be read without that program.
  if ! command -v nft >/dev/null; then echo unknown; fi
  node_list_dropped_addresses | { grep -xFf <(printf '%s\n' "$@") || true; }
}

# True if the VIP answers on the node that holds it, and the plan drops its packets. Call read_drop_rules first.
would_plan_cut_off_vip() { # VIP
  local node=${holders[$1]:-}
  [[ $node == +([! ]) && -z ${dropped_now["$node ${parameter_of["$1 ip"]}"]:-}${dropped_now["$node unknown"]:-} ]] &&
    does_plan_drop_vip "$1" "$node"
}

compare_drop_rules_with_plan() {
  local resource node text cut_off=''
  read_drop_rules
  for resource in "${resources[@]}"; do
    node=${holders[$resource]:-}
    if [[ $node != +([! ]) ]]; then continue; fi
    if would_plan_cut_off_vip "$resource"; then
      cut_off+=", ${plan["address $resource"]} on $node"
    elif does_plan_drop_vip "$resource" "$node"; then
      if [[ -z ${dropped_now["$node unknown"]:-} ]]; then continue; fi
      say "$node lacks nft, so its firewall rules for ${plan["address $resource"]} are checked only at the cutover."
    elif [[ $changing == no && -n ${dropped_now["$node ${parameter_of["$resource ip"]}"]:-} ]]; then
      warn "$node drops all packets to ${plan["address $resource"]} now, but the plan does not. If these are" \
        "Keepalived's rules, the cutover removes them, and the VIP begins to answer."
    fi
  done
  if [[ -z $cut_off ]]; then return 0; fi
  text="The plan drops all packets to these VIPs, but no firewall rule does so now: ${cut_off#, }."
  if [[ ${option["accept-drops"]:-} == yes ]]; then
    say "$text They will stop answering (--accept-drops)."
  else
    problem "$text Their clients would be cut off. To keep the VIPs answering, remove vrrp_strict, strict_mode and" \
      "no_accept from keepalived.conf on all nodes, and translate again. If they must not answer, add --accept-drops."
  fi
}

compare_drop_rules_before_update() {
  if [[ $changing == yes ]]; then compare_drop_rules_with_plan; fi
}

# A killed Keepalived leaves its rules behind. They would silence a VIP on one node, although the plan lets it answer.
remove_unplanned_drop_rules() {
  local resource node address
  if [[ $dry_run == yes ]]; then return 0; fi
  read_drop_rules
  for resource in "${resources[@]}"; do
    address=${parameter_of["$resource ip"]}
    for node in "${nodes[@]}"; do
      if [[ -z ${dropped_now["$node $address"]:-} ]] || does_plan_drop_vip "$resource" "$node"; then continue; fi
      run on_node "$node" node_remove_keepalived_drop_rule "$address" "${plan["place $resource $node"]%/*}" ||
        warn "$node still drops all packets to $address. See nft list ruleset and iptables-save on that node."
    done
  done
}

# Removes a VIP from the sets that Keepalived has created under their default names. Fails if it is still dropped.
node_remove_keepalived_drop_rule() { # VIP INTERFACE
  {
    case $1 in
      fe[89ab]?:*)
        nft delete element ip6 keepalived vips_link_local "{ $1 . \"$2\" }" || ipset del keepalived_if6 "$1,$2"
        ;;
      *:*) nft delete element ip6 keepalived vips "{ $1 }" || ipset del keepalived6 "$1" ;;
      *) nft delete element ip keepalived vips "{ $1 }" || ipset del keepalived "$1" ;;
    esac
  } 2>/dev/null || true
  ! node_list_dropped_addresses | grep -xF "$1" >/dev/null
}
