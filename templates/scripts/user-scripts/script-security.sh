# This part reports the scripts that the agents refuse because of enable_script_security. Keepalived and the agents test
# a script only when they start, so such a script may still be working today.
add_hook preflight stop_at_unsafe_scripts
add_hook preview stop_at_unsafe_scripts
add_hook drift_checks report_unsafe_scripts

has_tested_script_security=no

stop_at_unsafe_scripts() {
  local node text
  if [[ $has_tested_script_security == yes ]]; then return 0; fi
  has_tested_script_security=yes
  query_nodes "${reachable_nodes[*]}" node_check_security_of_scripts "${needed_files[@]}"
  while read -r node _ text && [[ -n $text ]]; do
    if [[ ${option["accept-differences"]:-} == yes ]]; then
      warn "$node: $text"
    else
      problem "$node: $text"$'\n'"   To continue without that script, add --accept-differences."
    fi
  done <<<"$node_output"
}

report_unsafe_scripts() {
  local node text
  query_nodes "${reachable_nodes[*]}" node_check_security_of_scripts "${needed_files[@]}"
  while read -r node _ text && [[ -n $text ]]; do report_failed_check "$node: $text"; done <<<"$node_output"
}

# The plan lists no scripts for a node whose keepalived.conf was not translated. That node runs those of the others.
node_check_security_of_scripts() { # NODE USER GROUP MODE FILE...
  local at own=
  for ((at = 1; at < $#; at += 5)); do if [[ ${!at} == "$this_node" ]]; then own=$this_node; fi; done
  while (($# > 0)); do
    if [[ "$1 $4" == "${own:-$1} run-if-safe" ]]; then node_check_script_security "$2" "$3" "$5"; fi
    shift 5
  done | sort -u
}

is_check_script_refused() { # NODE COMMAND USER GROUP
  [[ -n $(on_node "$1" eval "node_check_script_security $(quote_words "$3" "$4") $2") ]]
}

node_check_script_security() { # USER GROUP PROGRAM
  local uid gid paths user=${1:-$(id -un keepalived_script 2>/dev/null || echo root)}
  uid=$(id -u -- "$user" 2>/dev/null) && gid=$(id -g -- "$user") || return 0
  if [[ -n $2 ]]; then gid=$(getent group -- "$2" | cut -d : -f 3) || return 0; fi
  mapfile -t paths < <(node_list_unsafe_paths "$uid" "$gid" "$3" | sort -u)
  if ((${#paths[@]} == 0)); then return 0; fi
  echo "problem enable_script_security turns $3 off in the cluster, because other users than root can change it." \
    "Review the script. Then move it to a directory of root, or run: chown -h root ${paths[*]@Q} && chmod go-w ${paths[*]@Q}"
}
