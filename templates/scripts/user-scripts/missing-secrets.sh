# Without its stored secret, the cluster ignores a check and skips a notify script.
add_hook cause_checks report_missing_secret_files

SECRETS_DIR=/var/lib/kp2pcm/secrets

report_missing_secret_files() {
  local node file
  query_nodes "${reachable_nodes[*]}" node_list_missing_secret_files "$SECRETS_DIR" "${commands_with_secrets[@]}"
  while read -r node file && [[ -n $file ]]; do
    report_failed_check "$file on $node is missing, so a command lacks its password. Run migrate.sh again to restore it"
  done <<<"$node_output"
}

node_list_missing_secret_files() { # DIRECTORY COMMAND-OF-THE-PLAN...
  local name
  for name in $(node_list_secret_files "$this_node" "${@:2}"); do
    if [[ ! -s $1/$name ]]; then echo "$1/$name"; fi
  done
}

# Each placeholder has a file. For Keepalived's health checker, a second one has the whole command.
node_list_secret_files() { # NODE COMMAND-OF-THE-PLAN...
  local entry name
  for entry in "${@:2}"; do
    if [[ $entry != "$1 "* ]]; then continue; fi
    while [[ $entry =~ (.*)(KP2PCM_SECRET_[0-9a-f]{8}) ]]; do
      entry=${BASH_REMATCH[1]} name=${BASH_REMATCH[2]}
      echo "$name"
      if [[ $entry == *" 'virtual_server "* || $entry == *_fifo_script* ]]; then echo "$name.line"; fi
    done
  done | sort -u
}
