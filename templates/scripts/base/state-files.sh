# The scripts record the progress of a migration in these state files. Every node has a copy in WORK_DIR.
state_files=(serial plan scripts scripts-before backup places left-out added-nodes made-cluster making-cluster pushed
  before.xml new.xml planned.xml cutover-begun holding-still removing-plan undo-untold node-names all-places
  quorum-device rollback-begun risks)

# Renames a file or a directory. Without sync, a power loss within the next 30 s could leave empty files.
node_rename_durably() { # FROM TO
  if [[ -d $1 ]]; then node_sync_trees "$1"; else sync -- "$1"; fi && mv -fT -- "$1" "$2" && sync -- "${2%/*}/"
}

# Syncs single files, because a sync of the whole file system can take minutes on a busy server.
node_sync_trees() { find "$@" -ignore_readdir_race \( -type f -o -type d \) -exec sync {} +; } # PATH...

write_state_file() { # NAME [TEXT]
  if [[ $dry_run == yes ]]; then return 0; fi
  { printf '%s\n' "${2:-}" >"$WORK_DIR/new" && node_rename_durably "$WORK_DIR/new" "$WORK_DIR/$1"; } 2>/dev/null ||
    warn "$WORK_DIR/$1 cannot be written. Is the disk full?"
}

remove_state_files() { # NAME...
  local name
  if [[ $dry_run == yes ]]; then return 0; fi
  for name in "$@"; do rm -rf "${WORK_DIR:?}/$name" || warn "$WORK_DIR/$name cannot be removed."; done
  sync "$WORK_DIR" 2>/dev/null || true
}

# Copies the state files to all nodes, so that the next script can run on any node. A counter marks the newest version.
copy_state_files_to_nodes() {
  local node
  if [[ $dry_run == yes ]]; then return 0; fi
  node_sync_trees "$WORK_DIR" || warn "$WORK_DIR cannot be written to the disk."
  write_state_file serial "$(($(cat "$WORK_DIR/serial" 2>/dev/null || echo 0) + 1))"
  for node in "${reachable_nodes[@]}"; do
    if [[ $node == "$this_node" ]]; then continue; fi
    node_archive_state_files "$WORK_DIR" "${state_files[@]}" |
      exec_on_node_with_stdin /dev/stdin "$node" node_extract_state_files "$WORK_DIR" "${state_files[@]}" ||
      warn "$WORK_DIR could not be copied to $node."
  done
}

node_archive_state_files() { # DIRECTORY NAME...
  tar -C "$1" -cf - -T <(cd "$1" && ls -d "${@:2}" 2>/dev/null)
}

# Replaces the state files with the tar archive on standard input. If the archive is incomplete, the old files stay.
node_extract_state_files() { # DIRECTORY NAME...
  umask 077
  rm -rf "$1/coming"
  mkdir -p "$1/coming"
  tar -C "$1/coming" --warning=no-timestamp -xf -
  node_sync_trees "$1/coming"
  (cd "$1" && rm -rf "${@:2}")
  find "$1/coming" -mindepth 1 -maxdepth 1 -exec mv -t "$1" {} +
  rmdir "$1/coming"
  sync "$1"
}

# This array locates the newest copy of the migration's state files. It holds the node, the directory and the plan ID.
declare -A newest=([node]='' [directory]='' [plan]='' [plain]=no)

find_newest_state_files() {
  query_nodes "${reachable_nodes[*]}" node_list_state_directories "$WORK_DIR"
  read -r 'newest[node]' _ 'newest[directory]' 'newest[plan]' < <(awk -v here="$this_node" '
    $2 != "plain" && ($2 > newest || $2 == newest && $1 == here) { newest = $2; found = $0 }
    END { print found }' <<<"$node_output")
  if grep -qx '[^ ]* plain' <<<"$node_output"; then newest[plain]=yes; fi
}

# Prints an error if this script and the cluster have different plan IDs. Call find_newest_state_files first.
describe_plan_mismatch() { # SCRIPT
  local place=${KP_RUN_ON_NODE:+your workstation}
  local command="KP_WORK_DIR=${newest[directory]} ${KP_RUN_ON_NODE:-bash} ${newest[directory]}/scripts/$1"
  if [[ -z ${newest[plan]} || ${newest[plan]} == "$PLAN_ID" ]]; then return 0; fi
  if ! on_node "${newest[node]}" test -e "${command##* }"; then command="the $1 of that plan"; fi
  echo "The cluster runs the plan ${newest[plan]}, but this script belongs to the plan $PLAN_ID. Nothing has been" \
    "changed. Run on ${place:-${newest[node]}}: $command"
}

fetch_newest_state_files() {
  if [[ -z ${newest[directory]} || "${newest[node]} ${newest[directory]}" == "$this_node $WORK_DIR" ]]; then return 0; fi
  on_node "${newest[node]}" node_archive_state_files "${newest[directory]}" "${state_files[@]}" |
    node_extract_state_files "$WORK_DIR" "${state_files[@]}"
}

# Prints `VERSION DIRECTORY PLAN-ID` for each directory of kp2pcm state files on this node. Higher versions are newer.
node_list_state_directories() { # DIRECTORY
  local directory
  if [[ -e $1/serial ]]; then echo "$(grep . "$1/serial" || echo 0) $1 $(cat "$1/plan" 2>/dev/null)"; fi
  for directory in $(node_list_plan_directories "$1"); do node_describe_plain_state "$directory"; done
}

node_list_plan_directories() { # WORK-DIRECTORY
  find "${1%/*}" -mindepth 1 -maxdepth 1 -regextype egrep -regex '.*/[0-9a-f]{12}' 2>/dev/null || true
}
