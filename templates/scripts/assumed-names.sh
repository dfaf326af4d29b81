# Replaces the node names that kp2pcm had to assume with the real ones, so that nobody has to edit a script.
# Each entry of ASSUMED is a variable of the first page, and perhaps `address ADDRESS` or `priority INSTANCE NUMBER`.
hooks[more_usage]+=' describe_peer_option'
hooks[after_options]+=' name_assumed_nodes'

# The names and clues as the first page has them. Recorded names belong to the same variables only while it is the same.
names_as_written="${nodes[*]} ${ASSUMED[*]}"

describe_peer_option() {
  printf '\n%s\n' '  --peer NAME   name of another node (uname -n); can be repeated. Without it, the script asks once.'
}

name_assumed_nodes() {
  local recorded=() recorded_for='' given=("${nodes[@]}") names=() peers=${option[peer]:-} entry
  if ((${#ASSUMED[@]} == 0)); then check_words peer "${nodes[*]}" && return 0; fi
  { read -ra recorded && read -r recorded_for; } 2>/dev/null <"$WORK_DIR/node-names" || true
  find_this_node
  # Nodes that were named on the command line of kp2pcm keep their names. The others leave a gap in this list.
  for entry in "${ASSUMED[@]%% *}"; do given[${entry#NODE} - 1]=; done
  read -ra names <<<"$(list_once "${this_node:-$(uname -n)} ${peers//,/ } ${given[*]}")"
  if ((${#recorded[@]} == ${#nodes[@]})) && [[ $(list_once "${recorded[*]} ${peers//,/ }") == "${recorded[*]}" ]]; then
    if [[ $recorded_for == "$names_as_written" ]]; then set_node_names "${recorded[@]}" && return 0; fi
    names=("${recorded[@]}")
  fi
  # Names from the file names, or from an edit, stay. The made-up names node1, node2 and so on stay only if they resolve.
  if [[ -z $peers && -n $this_node ]] &&
    { [[ " ${nodes[*]/#"$this_node"/}" != *' node'[0-9]* ]] || getent hosts "${nodes[@]}" >/dev/null; }; then return 0; fi
  if ((${#names[@]} < ${#nodes[@]})) && [[ -z $peers && -t 0 ]]; then
    read -r -p "The plan has ${#nodes[@]} nodes. Known: ${names[*]}. Names of the others (uname -n): " peers || true
    read -ra names <<<"$(list_once "${names[*]} ${peers//,/ }")"
  fi
  if ((${#names[@]} == ${#nodes[@]})); then
    match_node_names "${names[*]}" "${given[@]}"
  elif [[ $dry_run == no || -n $peers ]]; then
    die "The plan has ${#nodes[@]} nodes, but only these names are known: ${names[*]}. Name each other node with" \
      "--peer NAME. Nothing has been changed."
  fi
}

list_once() { # "WORD..."
  awk '{ for (at = 1; at <= NF; at++) if (!seen[$at]++) printf "%s%s", (at > 1 ? " " : ""), $at }' <<<"$1"
}

# A name goes to the variable whose clue fits that node alone. The other variables get the remaining names in their
# order, so without a clue the translated file is taken for that of this machine.
match_node_names() { # "NAME..." GIVEN-NAME-OR-GAP...
  local entry variable clue found index free=" $1 " names=("${@:2}")
  # shellcheck disable=SC2086 # names
  set_node_names $1
  find_this_node
  for found in "${names[@]}"; do free=${free/ $found / }; done
  for entry in "${ASSUMED[@]}"; do
    read -r variable clue <<<"$entry"
    found=$(on_each "${clue:+$free}" node_fits_clue "$clue" 2>/dev/null | xargs || true)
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

# Prints an empty line if the clue fits this node.
node_fits_clue() { # "address ADDRESS" or "priority INSTANCE NUMBER"
  if [[ $1 == address* ]]; then
    if [[ -n $(ip -o addr show to "${1#* }") ]]; then echo; fi
  else
    awk -v clue="$1" '$1 == "vrrp_instance" { name = $2 } $1 " " name " " $2 == clue { print ""; exit }' \
      /etc/keepalived/keepalived.conf
  fi
}

# A cluster that is named after the assumed nodes is named after the real ones.
set_node_names() { # NAME...
  local name entry number
  for name in "$@"; do
    if [[ ! $name =~ ^[A-Za-z0-9][A-Za-z0-9._-]*$ || $name != *[!0-9.]* ]]; then
      die "$(quoted "$name") is not a host name. Use the output of uname -n on that node. Nothing has been changed."
    fi
  done
  if [[ ${CLUSTER_NAME:-} == "$(name_after_nodes "${nodes[@]}")" ]]; then CLUSTER_NAME=$(name_after_nodes "$@"); fi
  nodes=("$@")
  for entry in "${ASSUMED[@]%% *}"; do
    number=${entry#NODE}
    printf -v "$entry" %s "${nodes[number - 1]}"
  done
}

# The same rule as kp2pcm's: the sorted host names, or the first of them if pcs would refuse so long a name.
name_after_nodes() { # NAME...
  local hosts
  hosts=$(printf '%s\n' "${@%%.*}" | sort -u)
  if ((${#hosts} <= 32)); then echo "${hosts//$'\n'/-}"; else printf '%.24s-cluster\n' "${hosts%%$'\n'*}"; fi
}

# Copies a script with the real names in it. In a state file they serve the scripts that have none.
fill_in_names() {
  local variable edits=(-e '0,/^ASSUMED=.*/s//ASSUMED=()/')
  for variable in "${ASSUMED[@]%% *}" ${ASSUMED[0]:+CLUSTER_NAME}; do
    edits+=(-e "0,/^$variable=.*/s//$variable=${!variable}/")
  done
  sed "${edits[@]}"
}

record_node_names() {
  if ((${#ASSUMED[@]} > 0)); then note node-names "${nodes[*]}"$'\n'"$names_as_written"; fi
}
