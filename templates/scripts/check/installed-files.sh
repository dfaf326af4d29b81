# A missing agent can take a VIP down, so this check is among the causes.
add_hook cause_checks check_installed_files

check_installed_files() {
  local node path
  query_nodes "${reachable_nodes[*]}" node_list_damaged_files "$WORK_DIR/installed-files"
  while read -r node path; do
    if [[ -z $path ]]; then continue; fi
    report_failed_check "$path on $node is missing, damaged or edited. Run migrate.sh again to restore it"
  done <<<"$node_output"
}

node_list_damaged_files() { # LIST-OF-CHECKSUMS
  if [[ ! -s $1 ]]; then return 0; fi
  { LC_ALL=C sha256sum --check "$1" 2>/dev/null || true; } | sed -n 's/: FAILED.*//p'
}
