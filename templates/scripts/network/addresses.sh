print_planned_vips() {
  local resource node
  for resource in "${resources[@]}"; do
    for node in "${nodes[@]}"; do echo "$node ${parameter_of["$resource ip"]} ${plan["place $resource $node"]}"; done
  done
}

# Prints INTERFACE/PREFIX for each copy of the VIP on NODE that has the wrong interface or prefix length.
list_vip_interface_mismatches() { # RESOURCE NODE
  local place
  for place in ${facts["$2 has $1"]:-}; do
    if [[ $place != "${plan["place $1 $2"]:-}" ]]; then printf '%s ' "$place"; fi
  done
}

describe_vip_problem() { # RESOURCE "NODE-THAT-HAS-IT..."
  local places address=${plan["address $1"]}
  case $2 in
    '') echo "$address is down" ;;
    *' '*) echo "$address is on more than one node: $2" ;;
    *)
      places=$(list_vip_interface_mismatches "$1" "$2")
      if [[ -n $places ]]; then echo "$address is ${places% } on $2, the plan says ${plan["place $1 $2"]}"; fi
      ;;
  esac
}
