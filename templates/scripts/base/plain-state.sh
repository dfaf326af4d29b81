# The `--plain` scripts of kp2pcm 1.0.0 keep their state files in a directory with the plan ID. This part takes them over.

# Prints the word `plain`, then lines of `MTIME DIRECTORY PLAN-ID`.
node_describe_plain_state() { # DIRECTORY-OF-A-PLAN
  echo plain
  # An update marks the directory as obsolete, with a line of zeros in its backup/SHA256SUMS.
  if grep -qs '^0\{64\} ' "$1/backup/SHA256SUMS"; then return 0; fi
  find "$1" -maxdepth 1 \( -name pushed -o -name made-cluster -o -name planned.xml \) -printf "%T@ $1 ${1##*/}\n"
}

# Makes each rollback.sh that uses such a directory fail and show MESSAGE. Without MESSAGE, it lets them run again.
node_disable_old_rollback_script() { # WORK-DIRECTORY [MESSAGE]
  local directory sums
  for directory in $(node_list_plan_directories "$1"); do
    sums=$directory/backup/SHA256SUMS
    mkdir -p "${sums%/*}"
    { grep -sv '^0\{64\} ' "$sums" || true; } >"$sums.new"
    if [[ -n ${2:-} ]]; then
      # The message is listed as a file that does not exist, because sha256sum prints that name when it fails.
      printf '%064d  %s\n' 0 "$2" >>"$sums.new"
    else
      # A rollback has just undone the migration.
      rm -f "$directory"/{pushed,made-cluster,making-cluster,planned.xml,cutover-begun,holding-still,removing-plan}
    fi
    mv "$sums.new" "$sums"
  done
}
