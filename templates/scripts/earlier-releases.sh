# This part serves only clusters that were migrated by releases before 0.3.0, or by plain scripts. They have one state
# directory for each plan. A first migration calls none of these functions.

# Prints the modification time in place of a serial number, so that the directory counts as the newest unless retired.
node_describe_legacy_state() { # DIRECTORY
  echo legacy
  if grep -qs '^0\{64\} ' "$1/backup/SHA256SUMS"; then return 0; fi
  find "$1" -maxdepth 1 \( -name pushed -o -name made-cluster -o -name planned.xml \) -printf "%T@ $1 ${1##*/}\n"
}

# Makes an old rollback.sh refuse to run: its check of the backup finds a missing file whose name is the message.
# Without a message, the state files are removed and only the backup stays.
node_retire_legacy_state() { # WORK-DIRECTORY [MESSAGE]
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

# Restores before.xml, the CIB without the plan. 0.2.0 called it base.xml. 0.1.0 overwrote it and left `pushed` empty,
# but a cluster that it created had no other configuration.
convert_legacy_state() {
  if [[ -e $WORK_DIR/base.xml ]]; then
    mv "$WORK_DIR"/{base,before}.xml
  elif is_our_cluster; then
    write_state_file before.xml '<configuration><crm_config/><nodes/><resources/><constraints/></configuration>'
  fi
}

# The scripts of those releases name no profile. A cluster with kp2pcm's agents and no ethmonitor has the fast profile.
guess_legacy_profile() { # CIB-FILE
  if grep -qs 'provider="kp2pcm"' "$1" && ! grep -q '"ethmonitor_' "$1"; then echo fast; else echo standard; fi
}

legacy_script_refuses_masked_unit() { ! grep -q node_unmask_keepalived "$1"; } # SCRIPT
