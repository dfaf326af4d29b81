# This part runs commands on the nodes. Functions named node_* run on a node. All others run where the script started.

this_node='' reachable_nodes=() node_output=''

find_this_node() {
  local node address
  for node in "${nodes[@]}"; do
    read -r address _ <<<"$(getent ahosts "$node")"
    if [[ $node == "$(uname -n)" || $(ip -o route get "${address:-none}" 2>/dev/null) == local* ]]; then
      this_node=$node
      return 0
    fi
  done
}

find_reachable_nodes() {
  local node
  reachable_nodes=()
  node_output=$(on_nodes "${nodes[*]}" echo) || true
  for node in "${nodes[@]}"; do
    if [[ $'\n'$node_output == *$'\n'"$node "* ]]; then
      reachable_nodes+=("$node")
    elif [[ -n ${KP_RUN:-} ]]; then
      warn "$node cannot be reached from the workstation."
    else
      warn "$node cannot be reached. Use kp2pcm run on your workstation, or make this command work: $KP_SSH $node"
    fi
  done
}

# shellcheck disable=SC2120 # migrate.sh passes no arguments
set_reachable_nodes() { reachable_nodes=("$@"); } # NEW-LIST-OF-NODES...

is_reachable() { # NODE
  [[ " ${reachable_nodes[*]} " == *" $1 "* ]]
}

# Saves the source of the node_* functions once, because collecting it for each command would be slow.
cache_shell_functions_for_nodes() {
  local names
  mapfile -t names < <(compgen -A function node_)
  node_functions=$(declare -f "${names[@]}" && print_hooks_for_nodes)
}

# Runs a command on a node. The command is sent on standard input, which avoids login shell quoting and hides it in ps.
on_node() { # NODE COMMAND...
  exec_on_node_with_stdin /dev/null "$@"
}

# The marker line `begin` separates the command's output from anything that the remote .bashrc prints.
exec_on_node_with_stdin() { # INPUT-FILE NODE COMMAND...
  if [[ $2 == "$this_node" ]]; then
    print_bash_script_to_run_on_node '{' "$@" | bash --norc -s
  else
    { echo '((EUID == 0)) || exec sudo -n bash --norc -s' && print_bash_script_to_run_on_node '{ echo; echo begin' "$@"; } |
      start_shell_on_node "$2" | sed -u '0,/^begin$/d'
  fi
}

# With LogLevel=ERROR, ssh reports why it cannot log in, but not that an open connection has timed out.
start_shell_on_node() { # NODE
  local status=0 no_proxy=$original_no_proxy
  $KP_SSH "$1" bash --norc -s || status=$?
  if [[ $status == 255 && $KP_SSH == *LogLevel=ERROR* ]]; then echo "The ssh connection to $1 has failed." >&2; fi
  return "$status"
}

# Prints the bash program to pipe to a node. It is wrapped in braces, so that nothing runs if it arrives incomplete.
# Its first line loads the rest in one go with `head -c`, because bash itself reads a pipe slowly, byte by byte.
print_bash_script_to_run_on_node() { # FIRST-LINE INPUT-FILE NODE COMMAND...
  local program
  # shellcheck disable=SC2016 # the node expands PATH
  printf -v program '%s\n' "$1" 'export LC_ALL=C PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin' 'umask 022' \
    'set -euo pipefail' "$node_functions" node_bypass_proxy "this_node=$3" "$(quote_words "${@:4}")" 'exit; }'
  # shellcheck disable=SC2016 # the node expands this command
  printf 'eval "$(head -c %d)"\n%s' "${#program}" "$program"
  cat "$2"
}

# Runs a command on several nodes in parallel, and prefixes each output line with the node name. Fails if any node does.
on_nodes() { # "NODE NODE..." COMMAND...
  local node pid status=0 pids=()
  for node in $1; do
    # `wait` does not reliably report the failure of a pipeline in the background. So wrap the pipeline in a subshell.
    (on_node "$node" "${@:2}" | sed -u "s/^/$node /") &
    pids+=("$!")
  done
  for pid in "${pids[@]}"; do wait "$pid" || status=1; done
  return "$status"
}

# Runs a command on several nodes, and stores the output in node_output, sorted by node.
query_nodes() { # "NODE NODE..." COMMAND...
  if ! node_output=$(on_nodes "$@" | sort -sk 1,1); then die "Not all of these nodes answered: $1. See above."; fi
}

filter_node_output() { node_output=$("$@" <<<"$node_output"); } # COMMAND...

# Prints the lines of node_output that have the form `NODE problem|warn|say TEXT`.
print_messages_from_nodes() {
  local node kind text
  while read -r node kind text; do
    case $kind in problem | warn | say) "$kind" "$node: $text" ;; esac
  done <<<"$node_output"
}
