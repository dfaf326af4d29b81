# This part installs files on the nodes. Each node lists their checksums in $WORK_DIR/installed-files, for check.sh.

install_file() { # PATH MODE [NODE, by default every node] (the content comes from standard input)
  local node content
  # The added full stop keeps the command substitution from dropping trailing newlines.
  content=$(cat && echo .)
  for node in ${3:-"${nodes[@]}"}; do
    log_description_and_run "install $1 on $node" on_node "$node" node_install_filled_file "$1" "$2" "${content%.}" "$WORK_DIR"
  done
}

node_install_filled_file() { # PATH MODE CONTENT DIRECTORY-OF-THE-LIST
  local content
  content=$(printf %s "$3" | node_fill_file "$1" && echo .) && node_install_file "$1" "$2" "${content%.}" "$4"
}

node_fill_file() { run_hook_or_default fill_file node_leave_file_unchanged "$1"; } # PATH
node_leave_file_unchanged() { cat; }

# Writes a file atomically, and so that it survives a power loss. It uses `install`, which gives the file the SELinux
# context of its directory.
node_install_file() { # PATH MODE CONTENT [DIRECTORY-OF-THE-LIST]
  # The install of uutils cannot replace a file with the content of a pipe.
  rm -f "$1.kp2pcm-new"
  install -D -m "$2" <(printf '%s' "$3") "$1.kp2pcm-new" || return
  node_rename_durably "$1.kp2pcm-new" "$1" || return
  case $1 in /etc/systemd/*) systemctl daemon-reload ;; esac
  if [[ -d ${4:-} ]]; then node_record_installed_file "$1" "$4/installed-files"; fi
}

node_record_installed_file() { # PATH LIST
  { awk -v path="$1" 'substr($0, 67) != path' "$2" 2>/dev/null || true; } >"$2.new"
  sha256sum "$1" >>"$2.new" && node_rename_durably "$2.new" "$2"
}

# A whole run installs all files of its plan again, which also repairs them. Single steps install only some.
begin_installation() {
  keep_earlier_static_script
  if [[ $dry_run == no && -z ${option[step]:-} ]]; then on_nodes "${nodes[*]}" rm -f "$WORK_DIR/installed-files"; fi
}
