# This part serves only clusters that were migrated by releases before 0.3.0, or by plain scripts. They have one state
# directory for each plan. A first migration calls none of these functions.

# Prints `legacy`, then `MTIME DIRECTORY PLAN` for an old release's state files, unless their rollback.sh is disabled.
node_describe_legacy_state() { # DIRECTORY
  echo legacy
  if grep -qs '^0\{64\} ' "$1/backup/SHA256SUMS"; then return 0; fi
  find "$1" -maxdepth 1 \( -name pushed -o -name made-cluster -o -name planned.xml \) -printf "%T@ $1 ${1##*/}\n"
}

# Disables the rollback.sh of an earlier release: MESSAGE is listed as a file in the backup's checksums, so that the old
# script fails its verification and prints MESSAGE. Without MESSAGE, deletes the old state files but not the backup.
node_disable_old_rollback_script() { # WORK-DIRECTORY [MESSAGE]
  local directory sums
  for directory in $(node_list_plan_directories "$1"); do
    sums=$directory/backup/SHA256SUMS
    mkdir -p "${sums%/*}"
    { grep -sv '^0\{64\} ' "$sums" || true; } >"$sums.new"
    if [[ -n ${2:-} ]]; then
      printf '%064d  %s\n' 0 "$2" >>"$sums.new"
    else
      rm -f "$directory"/{pushed,made-cluster,making-cluster,planned.xml,cutover-begun,holding-still,removing-plan}
    fi
    mv "$sums.new" "$sums"
  done
}

# Recreates before.xml, the CIB from before the migration. kp2pcm 0.2.0 called that file base.xml. kp2pcm 0.1.0 did not
# keep it (its state file `pushed` is empty), but a cluster that 0.1.0 created began with an empty CIB.
recreate_pre_migration_cib_file() {
  if [[ -e $WORK_DIR/base.xml ]]; then
    mv "$WORK_DIR"/{base,before}.xml
  elif is_cluster_created_by_migration; then
    write_state_file before.xml '<configuration><crm_config/><nodes/><resources/><constraints/></configuration>'
  fi
}

# Guesses the --agents value of an old migration: `fast` if the CIB has kp2pcm's agents and no ethmonitor resource.
guess_agents_option_of_old_release() { # CIB-FILE
  if grep -qs 'provider="kp2pcm"' "$1" && ! grep -q '"ethmonitor_' "$1"; then echo fast; else echo standard; fi
}

is_script_unable_to_unmask_keepalived() { ! grep -q node_unmask_keepalived "$1"; } # SCRIPT
