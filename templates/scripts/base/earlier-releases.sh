# These functions support clusters that were migrated by kp2pcm before 0.3.0, or by the scripts of `--plain`. Such
# a cluster has a separate directory of state files for each plan.

# Lists the state files of an old kp2pcm release. Prints the word `legacy`, then lines of `MTIME DIRECTORY PLAN-ID`.
node_describe_legacy_state() { # STATE-DIRECTORY-OF-OLD-KP2PCM-RELEASE
  echo legacy
  # An old kp2pcm release may have left a directory of state files. When a newer migrate.sh updates the cluster, it
  # marks that directory as obsolete, with a line of zeros in its backup/SHA256SUMS. Ignore a directory with this mark.
  if grep -qs '^0\{64\} ' "$1/backup/SHA256SUMS"; then return 0; fi
  find "$1" -maxdepth 1 \( -name pushed -o -name made-cluster -o -name planned.xml \) -printf "%T@ $1 ${1##*/}\n"
}

# Makes the rollback.sh of an old kp2pcm release fail and show MESSAGE. Without MESSAGE, it lets that script run again.
node_disable_old_rollback_script() { # WORK-DIRECTORY [MESSAGE]
  local directory sums
  for directory in $(node_list_plan_directories "$1"); do
    sums=$directory/backup/SHA256SUMS
    mkdir -p "${sums%/*}"
    { grep -sv '^0\{64\} ' "$sums" || true; } >"$sums.new"
    if [[ -n ${2:-} ]]; then
      # Block the outdated rollback.sh of an old kp2pcm release by adding a nonexistent file to its checksum list. The
      # file name is a message for the user, because sha256sum prints that name when it fails.
      printf '%064d  %s\n' 0 "$2" >>"$sums.new"
    else
      # Delete the state files of the old kp2pcm release, because a rollback has just undone its migration.
      rm -f "$directory"/{pushed,made-cluster,making-cluster,planned.xml,cutover-begun,holding-still,removing-plan}
    fi
    mv "$sums.new" "$sums"
  done
}

# Recreates before.xml, the CIB from before the migration, if an old kp2pcm release did the migration. Release 0.2.0
# saved that CIB as base.xml. Release 0.1.0 did not save it, so an empty CIB is used if kp2pcm created the cluster.
recreate_pre_migration_cib_file() {
  if [[ -e $WORK_DIR/base.xml ]]; then
    mv "$WORK_DIR"/{base,before}.xml
  elif is_cluster_created_by_migration; then
    write_state_file before.xml '<configuration><crm_config/><nodes/><resources/><constraints/></configuration>'
  fi
}

# Prints the value of --agents (fast or standard) that an old migration probably used, judging by its CIB.
print_whether_agents_are_fast_or_standard() { # CIB-FILE
  if grep -qs 'provider="kp2pcm"' "$1" && ! grep -q '"ethmonitor_' "$1"; then echo fast; else echo standard; fi
}

is_script_too_old_to_unmask_keepalived() { ! grep -q node_unmask_keepalived "$1"; } # PATH-OF-MIGRATE.SH
