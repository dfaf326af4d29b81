usage() {
  cat <<'END'
usage: bash backup.sh [--dry-run]

  --dry-run   print what would be saved, and change nothing
  --help      show this help
END
}

main() {
  parse_options "$@"
  open_work_directory backup
  find_this_node
  assume_reachable "${nodes[@]}"
  if [[ $dry_run == no ]]; then find_notes && take_notes; fi
  step_backup
}
