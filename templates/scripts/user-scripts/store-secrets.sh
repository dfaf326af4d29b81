# This part stores the secrets of commands on each node, where the agents read them. Secrets that the plan no longer
# needs stay until the rollback, so that an update can be undone.
add_hook fill_file node_put_commands_into_checker_file
add_hook configure_checks stop_without_stored_secrets

store_secrets_of_commands() {
  log_description_and_run "copy the passwords of commands from keepalived.conf to $SECRETS_DIR on each node" \
    on_nodes "${nodes[*]}" "${with_secrets[@]}" node_store_secrets "${commands_with_secrets[@]}"
}

node_store_secrets() { # COMMAND-OF-THE-PLAN...
  local name
  if ((${#places_not_found[@]} > 0)); then node_report_secrets_not_found && return 1; fi
  install -d -m 700 "$secrets_directory"
  for name in $(node_list_secret_files "$this_node" "$@"); do
    node_install_file "$secrets_directory/$name" 600 "${secret_of[$name]}"$'\n'
  done
}

# The checker gets each command as this node's keepalived.conf spells it, so its quotes and escapes stay the same.
node_put_commands_into_checker_file() { # PATH
  local line command pattern='^( *[a-z_]+ )"[^"]*(KP2PCM_SECRET_[0-9a-f]{8})[^"]*"(.*)'
  if [[ $1 != */keepalived-checker.conf ]]; then cat && return; fi
  while IFS= read -r line; do
    if [[ $line =~ $pattern ]]; then
      command=$(cat "/var/lib/kp2pcm/secrets/${BASH_REMATCH[2]}.line") || return 1
      line=${BASH_REMATCH[1]}$command${BASH_REMATCH[3]}
    fi
    printf '%s\n' "$line"
  done
}

stop_without_stored_secrets() {
  if [[ $dry_run == yes ]]; then return 0; fi
  query_nodes "${nodes[*]}" node_list_missing_secret_files "$SECRETS_DIR" "${commands_with_secrets[@]}"
  if [[ -n $node_output ]]; then die "The nodes lack the passwords of commands. Run the prepare step first."; fi
}
