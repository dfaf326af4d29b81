# This part lets migrate.sh write rollback.sh and check.sh. It builds them by copying sections of migrate.sh itself.

rollback_script= # This file is copied to every node.

# Prints the lines of the first page that rollback.sh and check.sh share. They only read plan(), and get no comments there.
print_shared_script_header() {
  sed -n '/^CLUSTER_NAME=/q; /^plan() {$/,/^}$/{/^  # \|^$/d}; /^# Written by kp2pcm /,$p' "$0"
}

# Prints those of the named parts that this script has. Each part begins with the heading `# === NAME ===`.
print_script_sections() { # NAME...
  awk -v headings=" $* " '/^# === / { inside = index(headings, " " $3 " ") } inside' <<<"$parts"
}

was_file_generated_for_this_migration() { [[ -f $1 ]] && grep -qsxF "PLAN_ID=$PLAN_ID" "$1"; } # FILE

filter_script() { run_hook_or_default filter_script cat; }

# Puts migrate.sh, check.sh and rollback.sh into $scratch/scripts, from where they are later copied to the nodes.
copy_scripts_to_temp_directory() {
  local here
  here=$(dirname -- "$0")
  mkdir "$scratch/scripts"
  rollback_script=${option[rollback]:-$here/rollback.sh}
  # The copy of migrate.sh has its parts, and so needs no library.
  printf '%s\n' "$(head -n "$page_length" -- "$0")" "$parts" | filter_script >"$scratch/scripts/migrate.sh"
  print_check_script | filter_script >"$scratch/scripts/check.sh"
  # Generate rollback.sh, unless kp2pcm already wrote one beside this script, which the user may have edited.
  if ! has_option rollback && ! { [[ -e $here/kp2pcm.sha256 ]] && was_file_generated_for_this_migration "$rollback_script"; }; then
    rollback_script=$scratch/rollback.sh
    print_rollback_script >"$rollback_script"
  fi
  if was_file_generated_for_this_migration "$rollback_script"; then filter_script <"$rollback_script" >"$scratch/scripts/rollback.sh"; fi
  if was_file_generated_for_this_migration "$here/backup.sh"; then filter_script <"$here/backup.sh" >"$scratch/scripts/backup.sh"; fi
}

check_rollback_script() {
  if [[ ${option["no-rollback"]:-} == yes || $changing == yes ]] || ! is_step_selected cutover; then return 0; fi
  if was_file_generated_for_this_migration "$rollback_script"; then
    bash -n "$rollback_script" || problem "The rollback script has a syntax error. See above."
  elif [[ ! -r $rollback_script ]]; then
    problem "$rollback_script does not exist. Without --rollback, this script writes its own rollback script."
  else
    problem "$rollback_script does not belong to the plan $PLAN_ID."
  fi
}

# Writes rollback.sh beside this script. A different file of that name is renamed to rollback.sh.1, .2 and so on.
write_rollback_script() {
  local target number=1 source=$scratch/scripts/rollback.sh
  target=$(dirname -- "$0")/rollback.sh
  if [[ $rollback_script != "$scratch"/* || -n ${option["no-rollback"]:-} ]] || cmp -s "$source" "$target"; then
    return 0
  fi
  while [[ -e $target.$number || -L $target.$number ]]; do number=$((number + 1)); done
  if [[ -e $target || -L $target ]] && mv -T -- "$target" "$target.$number"; then
    say "$target was a different file. It is kept as $target.$number."
  fi
  if [[ ! -e $target ]] && install -T -- "$source" "$target.kp2pcm-new" && node_rename_durably "$target.kp2pcm-new" "$target"; then
    say "Wrote $target. It gives the VIPs back to Keepalived from any step."
  else
    warn "$target cannot be written. To roll back, run on any node: bash $WORK_DIR/scripts/rollback.sh"
  fi
}

check_nodes_have_rollback_script() {
  if [[ ! -e $scratch/scripts/rollback.sh || -n ${option["no-rollback"]:-} ]]; then return 0; fi
  if ! on_nodes "${nodes[*]}" test -s "$WORK_DIR/scripts/rollback.sh"; then
    die "Not every node has $WORK_DIR/scripts/rollback.sh. Is a disk full? Keepalived has not been touched."
  fi
}
