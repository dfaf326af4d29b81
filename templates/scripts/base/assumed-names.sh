# This part replaces placeholder node names, such as node2, with the real host names.
# ASSUMED lists the variables that hold a placeholder. An entry may also identify the node: `NODE2 address 192.0.2.2`.
add_hook more_usage print_help_for_peer_name_option
add_hook after_options replace_assumed_node_names
add_hook record_plan record_node_names
add_hook filter_script fill_in_real_node_names

# A copy of the node names, taken before placeholders such as node2 are replaced with real host names.
names_as_written="${nodes[*]} ${ASSUMED[*]}"

print_help_for_peer_name_option() {
  printf '\n%s\n' '  --peer NAME   name of another node (uname -n); can be repeated. Without it, the script asks once.'
}

replace_assumed_node_names() {
  local recorded=() recorded_for='' given=("${nodes[@]}") names=() peers=${option[peer]:-} entry
  if ((${#ASSUMED[@]} == 0)); then validate_option peer "${nodes[*]}" && return 0; fi
  { read -ra recorded && read -r recorded_for; } 2>/dev/null <"$WORK_DIR/node-names" || true
  find_this_node
  # Remove placeholders such as node2 from the array `given`, so that it keeps only the names that the user supplied.
  for entry in "${ASSUMED[@]%% *}"; do given[${entry#NODE} - 1]=; done
  # Put this machine first in the list of host names, because keepalived.conf probably came from this machine.
  read -ra names <<<"$(list_unique_words "${this_node:-$(uname -n)} ${peers//,/ } ${given[*]}")"
  if ((${#recorded[@]} == ${#nodes[@]})) &&
    [[ $(list_unique_words "${recorded[*]} ${peers//,/ }") == "${recorded[*]}" ]]; then
    # Reuse an earlier run's mapping of placeholders to host names, if that run had the same nodes and placeholders.
    if [[ $recorded_for == "$names_as_written" ]]; then set_node_names "${recorded[@]}" && return 0; fi
    names=("${recorded[@]}")
  fi
  # Keep the node names if they already look like real host names, because the user may have edited them by hand.
  # If all node names resolve, even a name such as node2 is accepted as a real host name.
  if [[ -z $peers && -n $this_node ]] &&
    { [[ " ${nodes[*]/#"$this_node"/}" != *' node'[0-9]* ]] || getent hosts "${nodes[@]}" >/dev/null; }; then return 0; fi
  if ((${#names[@]} < ${#nodes[@]})) && [[ -z $peers && -t 0 ]]; then
    read -r -p "The plan has ${#nodes[@]} nodes. Known: ${names[*]}. Names of the others (uname -n): " peers || true
    read -ra names <<<"$(list_unique_words "${names[*]} ${peers//,/ }")"
  fi
  if ((${#names[@]} == ${#nodes[@]})); then
    assign_real_names_to_plan_nodes "${names[*]}" "${given[@]}"
  elif [[ $dry_run == no || -n $peers ]]; then
    die "The plan has ${#nodes[@]} nodes, but only these names are known: ${names[*]}. Name each other node with" \
      "--peer NAME. Nothing has been changed."
  fi
}

list_unique_words() { # "WORD..."
  awk '{ for (at = 1; at <= NF; at++) if (!seen[$at]++) printf "%s%s", (at > 1 ? " " : ""), $at }' <<<"$1"
}

# Decides which real host name belongs in each of this script's node variables (NODE1, NODE2 and so on).
assign_real_names_to_plan_nodes() { # "ALL-HOST-NAMES" NAME-OF-NODE1 NAME-OF-NODE2... (empty if unknown)
  local entry variable clue found index free=" $1 " names=("${@:2}")
  # shellcheck disable=SC2086 # one word for each name
  set_node_names $1
  find_this_node
  for found in "${names[@]}"; do free=${free/ $found / }; done
  for entry in "${ASSUMED[@]}"; do
    # Identify a node by its IP address or VRRP priority. For example, NODE2 may be the host that has 192.0.2.2.
    read -r variable clue <<<"$entry"
    found=$(on_nodes "${clue:+$free}" node_report_if_it_has_ip_or_priority "$clue" 2>/dev/null | xargs || true)
    if [[ $found != +([! ]) ]]; then continue; fi
    say "$found is $variable of the plan, because it has the $clue."
    names[${variable#NODE} - 1]=$found
    free=${free/ $found / }
  done
  for index in "${!names[@]}"; do
    if [[ -n ${names[index]} ]]; then continue; fi
    read -r "names[index]" free <<<"$free"
    say "${names[index]} is NODE$((index + 1)) of the plan."
  done
  set_node_names "${names[@]}"
}

# Tests whether this node has the given IP address, or the given VRRP priority in keepalived.conf.
# It signals a match with an empty line, to which the caller adds the node's name.
node_report_if_it_has_ip_or_priority() { # "address ADDRESS" or "priority INSTANCE NUMBER"
  if [[ $1 == address* ]]; then
    if [[ -n $(ip -o addr show to "${1#* }") ]]; then echo; fi
  else
    awk -v clue="$1" '$1 == "vrrp_instance" { name = $2 } $1 " " name " " $2 == clue { print ""; exit }' \
      /etc/keepalived/keepalived.conf
  fi
}

# Validates and sets the node names. If the cluster's name was derived from the old node names, it is updated too.
set_node_names() { # NAME...
  local name entry number
  for name in "$@"; do
    if [[ ! $name =~ ^[A-Za-z0-9][A-Za-z0-9._-]*$ || $name != *[!0-9.]* ]]; then
      die "$(quote_words "$name") is not a host name. Use the output of uname -n on that node. Nothing has been changed."
    fi
  done
  if [[ ${CLUSTER_NAME:-} == "$(derive_cluster_name "${nodes[@]}")" ]]; then
    CLUSTER_NAME=$(derive_cluster_name "$@")
  fi
  nodes=("$@")
  for entry in "${ASSUMED[@]%% *}"; do
    number=${entry#NODE}
    printf -v "$entry" %s "${nodes[number - 1]}"
  done
}

# Prints a cluster name made of the sorted host names, such as lb1-lb2. If that is too long for pcs, prints lb1-cluster.
derive_cluster_name() { # NAME...
  local hosts
  hosts=$(printf '%s\n' "${@%%.*}" | sort -u)
  if ((${#hosts} <= 32)); then echo "${hosts//$'\n'/-}"; else printf '%.24s-cluster\n' "${hosts%%$'\n'*}"; fi
}

fill_in_real_node_names() {
  local variable edits=(-e '0,/^ASSUMED=.*/s//ASSUMED=()/')
  for variable in "${ASSUMED[@]%% *}" ${ASSUMED[0]:+CLUSTER_NAME}; do
    edits+=(-e "0,/^$variable=.*/s//$variable=${!variable}/")
  done
  sed "${edits[@]}"
}

record_node_names() {
  if ((${#ASSUMED[@]} > 0)); then write_state_file node-names "${nodes[*]}"$'\n'"$names_as_written"; fi
}
