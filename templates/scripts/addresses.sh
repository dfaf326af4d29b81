# Where the addresses are, compared with where the plan has them.

planned_places() {
  local resource node
  for resource in "${resources[@]}"; do
    for node in "${nodes[@]}"; do echo "$node ${parameter_of["$resource ip"]} ${plan["place $resource $node"]}"; done
  done
}

# Its places on a node that are not the plan's.
misplaced() { # RESOURCE NODE
  local place
  for place in ${says["$2 has $1"]:-}; do
    if [[ $place != "${plan["place $1 $2"]:-}" ]]; then printf '%s ' "$place"; fi
  done
}

fault_of() { # RESOURCE "NODE-THAT-HAS-IT..."
  local places address=${plan["address $1"]}
  case $2 in
    '') echo "$address is down" ;;
    *' '*) echo "$address is on more than one node: $2" ;;
    *)
      places=$(misplaced "$1" "$2")
      if [[ -n $places ]]; then echo "$address is ${places% } on $2, the plan says ${plan["place $1 $2"]}"; fi
      ;;
  esac
}
