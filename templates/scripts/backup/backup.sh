usage() {
  cat <<'END'
usage: bash backup.sh [--dry-run]

  --dry-run   print what would be saved, and change nothing
  --help      show this help
END
}

main() {
  parse_options "$@"
  take_lock_and_open_log backup
  find_this_node
  set_reachable_nodes "${nodes[@]}"
  if [[ $dry_run == no ]]; then find_newest_state_files && fetch_newest_state_files; fi
  back_up_nodes
  if [[ $dry_run == no ]]; then finish "Done."; fi
}
