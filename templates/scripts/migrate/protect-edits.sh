# Earlier manuals have told owners to edit these files. So migrate.sh does not overwrite an edit without being told to.
add_hook preflight report_edited_files
add_hook prepare_checks stop_at_edited_files

report_edited_files() {
  local text
  text=$(
    # shellcheck disable=SC2317 # install_plan_files calls it
    install_file() { describe_edits "$@"; }
    install_plan_files
  )
  if [[ -z $text ]]; then return 0; fi
  if [[ ${option["accept-differences"]:-} == yes ]]; then
    say "$text"$'\n'"   The edits will be overwritten (--accept-differences)."
  else
    problem "$text"$'\n'"   Make your changes in keepalived.conf, and translate again. To overwrite the edits, add" \
      "--accept-differences."
  fi
}

stop_at_edited_files() {
  if is_step_selected preflight; then return 0; fi
  report_edited_files
  exit_if_problems_found "No file has been installed."
}

describe_edits() { # PATH MODE [NODE] (the new content comes from standard input)
  local node content difference
  if [[ $1 != */@(keepalived-checker.conf|kp2pcm-static-network) ]]; then return 0; fi
  content=$(cat)
  for node in ${3:-"${nodes[@]}"}; do
    if ! is_reachable "$node" || ! is_file_edited "$node" "$1"; then continue; fi
    difference=$(on_node "$node" node_print_edits "$1" "$content")
    if [[ -z $difference ]]; then continue; fi
    echo "$1 on $node has been edited. This script would remove the lines with -, and add those with +:"
    echo "$difference"
  done
}

# Commands, URLs and comments may have a password, so only their beginning leaves the node.
node_print_edits() { # PATH NEW-CONTENT
  { diff -U 1 "$1" <(node_fill_file "$1" <<<"$2" 2>/dev/null) || true; } |
    sed -E '1,2d; s/(\$\w+ *=|[#!]|\b(\w*password|\w*script|notify\w*|\w*path|quorum_up|quorum_down)\s).+/\1(hidden)/; s/^/     /'
}
