# This part makes the copies of the scripts that stop Keepalived. The text of a script never leaves its node.
add_hook preflight check_scripts_can_be_copied

check_scripts_can_be_copied() { for_each_script_copy check_script_can_be_copied; }

check_script_can_be_copied() { # NODE FILE [LINE OLD NEW]...
  local line text="$1: $2 lacks the command that the plan replaces, so its copy may not take the node out."
  if ! is_reachable "$1"; then return 0; fi
  for line in $(on_node "$1" node_list_stops_left_in_copy "${@:2}"); do
    warn "$1: line $line of $2 still stops Keepalived in the copy. If that line can run, collect and translate again."
  done
  if on_node "$1" node_can_copy_script "${@:2}"; then return 0; fi
  if [[ ${option["accept-differences"]:-} == yes ]]; then
    say "$text The script continues (--accept-differences)."
  else
    problem "$text Run kp2pcm collect, and translate again. To continue anyway, add --accept-differences."
  fi
}

node_list_stops_left_in_copy() { # FILE [LINE OLD NEW]...
  node_find_keepalived_in_scripts <(node_print_script_copy "$@") | sed -n 's~^stops /dev/fd/.*:~~p'
}

node_can_copy_script() { node_print_script_copy "$@" >/dev/null; } # FILE [LINE OLD NEW]...

install_script_copies() {
  for_each_script_copy install_script_copy
  remove_state_files stay-out # An interrupted rollback leaves this file.
}

install_script_copy() { # NODE FILE [LINE OLD NEW]...
  log_description_and_run "install $2.kp2pcm on $1" on_node "$1" node_install_script_copy "${@:2}"
}

# The copy has the directory, owner and mode of the original, so that the same accounts can read, run and change it.
node_install_script_copy() { # FILE [LINE OLD NEW]...
  local copy
  if [[ ! -f $1 ]]; then return 0; fi
  copy=$(readlink -f -- "$1").kp2pcm
  node_install_file "$copy" "$(stat -L -c %a "$1")" "$(node_print_script_copy "$@" || true)"$'\n'
  chown --no-dereference --reference="$1" "$copy"
  node_keep_spare_copy "$copy"
  if [[ -L $1 ]]; then ln -sfT "$copy" "$1.kp2pcm" && node_keep_spare_copy "$1.kp2pcm"; fi
}

# The agents restore a deleted copy from this spare. install-files.sh runs this function with sh.
node_keep_spare_copy() { # COPY [ROOT]
  set -- "${2:-}$1" "${2:-}/var/lib/kp2pcm/spare-copies$1"
  (umask 077 && mkdir -p "${2%/*}")
  cp -pPT --remove-destination "$1" "$2"
  sync "$2" "${2%/*}"
}
