# How the scripts reach the nodes. Functions whose names begin with node_ run on a node; all others run here.

this_node='' reachable_nodes=() said=''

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
  said=$(on_each "${nodes[*]}" echo) || true
  for node in "${nodes[@]}"; do
    if [[ $'\n'$said == *$'\n'"$node "* ]]; then
      reachable_nodes+=("$node")
    else
      warn "$node cannot be reached with: $KP_SSH $node"
    fi
  done
}

# shellcheck disable=SC2120 # migrate.sh names none
assume_reachable() { reachable_nodes=("$@"); } # NODE...

is_reachable() { # NODE
  [[ " ${reachable_nodes[*]} " == *" $1 "* ]]
}

# Once, at the end of the script: for each command it would take longer than the command.
collect_node_functions() {
  local names
  mapfile -t names < <(compgen -A function node_)
  node_functions=$(declare -f "${names[@]}")
}

# By standard input, so that no login shell takes a value apart and nothing shows in a list of processes.
on() { # NODE COMMAND...
  on_with_input /dev/null "$@"
}

# What a .bashrc says on another node comes before the line `begin`.
on_with_input() { # FILE NODE COMMAND...
  if [[ $2 == "$this_node" ]]; then
    program_for_node '{' "$@" | bash --norc -s
  else
    { echo '((EUID == 0)) || exec sudo -n bash --norc -s' && program_for_node '{ echo; echo begin' "$@"; } |
      $KP_SSH "$2" bash --norc -s | sed -u '0,/^begin$/d'
  fi
}

# In braces, so that nothing runs if the connection breaks before all has arrived. bash reads a program from a pipe byte
# by byte, which takes longer than most commands: head reads it at once, and no more.
program_for_node() { # BEGIN FILE NODE COMMAND...
  local program
  # shellcheck disable=SC2016 # PATH is the node's
  printf -v program '%s\n' "$1" 'export LC_ALL=C PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin' 'umask 022' \
    'set -euo pipefail' "$node_functions" "this_node=$3" "$(quoted "${@:4}")" 'exit; }'
  # shellcheck disable=SC2016 # the node runs it
  printf 'eval "$(head -c %d)"\n%s' "${#program}" "$program"
  cat "$2"
}

# At once, with the node's name before each line that it says. False if it failed on one: of a pipeline in the
# background bash forgets that, and so it is in a shell of its own.
on_each() { # "NODE NODE..." COMMAND...
  local node pid status=0 pids=()
  for node in $1; do
    (on "$node" "${@:2}" | sed -u "s/^/$node /") &
    pids+=("$!")
  done
  for pid in "${pids[@]}"; do wait "$pid" || status=1; done
  return "$status"
}

# What they say, by node, in `said`.
ask_each() { # "NODE NODE..." COMMAND...
  if ! said=$(on_each "$@" | sort -sk 1,1); then die "Not all of these nodes answered: $1. See above."; fi
}

# Answers `NODE problem|warn|say TEXT`.
tell_answers() {
  local node kind text
  while read -r node kind text; do
    case $kind in problem | warn | say) "$kind" "$node: $text" ;; esac
  done <<<"$said"
}
