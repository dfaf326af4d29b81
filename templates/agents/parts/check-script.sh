# This part has the parameters of a track script, runs the script, and counts its results.

command=${OCF_RESKEY_command:-}

print_metadata_for_track_script() {
  print_parameter name string required 'Attribute' \
    'Name of the node attribute.'
  print_parameter command string required 'Track script' \
    'A command and its arguments, each shell-quoted. The text is split into words once and run without a shell.'
  print_parameter timeout string 10 'Timeout of the script in seconds' \
    'How many seconds one run may take; decimals are allowed. A script that takes longer gets SIGTERM, and SIGKILL two seconds
later. The run counts as a failure, unless the script handles SIGTERM and exits with 0.'
  print_parameter rise integer 1 'Successes until healthy' \
    'How many successful runs in a row make a failed check healthy again.'
  print_parameter fall integer 1 'Failures until failed' \
    'How many failed runs in a row make a healthy check fail.'
  print_parameter user string '' 'User' \
    'The user that runs the command. If empty, it is keepalived_script if that account exists and otherwise root, as in
Keepalived.'
  print_parameter group string '' 'Group' \
    "The only group that the command runs with. If empty, it is the user's primary group."
  print_metadata_for_script_settings
}

validate_track_script() {
  validate_shell_quoting command is_first_argument_nonempty
  validate_integer_parameter rise 1
  validate_integer_parameter fall 1
  validate_duration_parameter timeout
  require_valid_umask
  look_up_user_and_group_ids "${OCF_RESKEY_user:-}" "${OCF_RESKEY_group:-}" ||
    exit_with_validation_error "$OCF_ERR_INSTALLED" "this node has no such user or group: ${OCF_RESKEY_user:-} ${OCF_RESKEY_group:-}"
}

# Runs a track script once, and sets the check's result according to Keepalived's rise and fall counts.
run_track_command_check() {
  for _ in 1 2 3 4 5; do
    status=137 problem=
    if ! is_previous_script_run_stuck; then call_with_split_arguments run_command "$command"; fi
    # While systemd re-executes itself, `systemctl is-active` exits with 1 or times out. An inactive unit gives 3 or 4.
    case "$status ${command%% *}:$command" in '1 '*systemctl:*is-active* | '143 '*systemctl:*is-active*) sleep 1 ;; *) break ;; esac
  done
  case $problem in
    missing | refused)
      streak=0
      set_check_result absent "$refusal"
      ;;
    standby) withdraw_check_result ;;
    lost) log_to_syslog 'a run of the script has given no result' ;;
    unrunnable)
      if [ "$value" != 0 ]; then
        log_to_syslog "the script has no valid #! line and counts as a success, as in Keepalived: $command"
      fi
      apply_rise_and_fall 0 'the script cannot be run'
      ;;
    *)
      output_file=$state_folder/track-$id.state.failure
      if [ "$status" != 0 ]; then (umask 077 && print_last_output >"$output_file"); fi
      apply_rise_and_fall "$((status != 0))" \
        "${problem:-the script exited with status $status}; the output of its last failure is in $output_file"
      ;;
  esac
}

# A script that asks for a standby has found its service down, whatever its exit status and weight are. Without a result,
# the node ranks below all others. So no VIP returns to it after the standby, until the script has passed.
withdraw_check_result() {
  value=- memory=- streak=0 reported=-
  save_check_result
  rm -f "$value_file"
  delete_node_attribute
}

# The output may have a password, so it is not logged, and only root can read it. check.sh names the file.
# The output is saved when its last writer has ended. So there is none if the script has left a daemon behind.
print_last_output() {
  for _ in 1 2 3 4 5; do [ -s "$state_file.output" ] || sleep 0.02; done
  tr -cd '[:print:]\n' <"$state_file.output" | awk 'NF { last = $0 } END { if (last != "") print last }'
}

# Runs a track script once. Sets `status` to its exit status, and `problem` to the reason if it could not run or timed
# out. The run has its own session, because Pacemaker kills the process group of a monitor that it cancels.
run_command() { # PROGRAM
  restore_script_copies "$command"
  if is_script_refused "$state_file.trusted" "$1" || is_secret_missing "$*"; then problem=refused && return; fi
  refusal="the script is missing or not executable: $1"
  # kp2pcm-standby writes to this file. The cutover needs a result from the action `adopt` in any case.
  case ${action:-}:$command in adopt:*) rm -f "$state_file.callers" ;; *kp2pcm*) true >"$state_file.callers" ;; esac
  status=$(
    restore_signals_at_exec
    exec setsid /bin/sh "$0" run "$run_uid" "$run_gid" "$signal_option" 3>"$state_file.run" 7>&- 8>&- 9>&-
  )
  read -r problem _ <"$state_file.run"
  if [ "$problem" = killed ]; then problem='the script timed out'; fi
  is_whole_number "$status" || problem=lost
}

# This is the action `run`. It prints the exit status of the script, and writes any problem to file descriptor 3.
run_track_script_with_timeout() { # UID GID SIGNAL-OPTION
  run_uid=$1 run_gid=$2 signal_option=$3
  start_track_script | wait_for_track_script
}

# Prints the PID of the script, and later its exit status. A daemon that the script starts inherits the pipe for the
# output. tail then reads it for as long as the daemon lives, and keeps only the end.
start_track_script() {
  umask 077
  exec 4>&1 >"$state_file.output"
  {
    # The script's user must own the pipe, or could not open /dev/stderr.
    if [ "$run_uid" != 0 ]; then chown "$run_uid" /proc/self/fd/1; fi
    call_with_split_arguments start_script "check $command" 2>&1
    echo "$!" >&4
    wait "$!"
    echo "$?" >&4
    echo
  } | {
    trap '' HUP TERM
    exec tail -c 1000 3>&- 4>&-
  } &
}

# As in Keepalived, the process group of a slow script gets SIGTERM. SIGKILL follows if that has killed the script, or
# after two seconds. A script that handles SIGTERM decides its own result.
wait_for_track_script() {
  read -r process_group || return
  status=$(timeout "${OCF_RESKEY_timeout:-10}" cat)
  if [ -z "$status" ]; then
    kill -s TERM -- "-$process_group" || kill -s TERM "$process_group"
    status=$(timeout 2 cat)
    if [ "${status:=143}" = 143 ]; then kill -s KILL -- "-$process_group"; fi
    problem="killed $process_group"
  fi
  if [ -s "$state_file.callers" ] && grep -qx "$process_group" <"$state_file.callers"; then problem=standby; fi
  if [ -n "${problem:-}" ]; then echo "$problem" >&3; fi
  echo "$status"
}

# True if the previous run of the track script has survived SIGKILL, for example because it waits for a frozen file
# system. The script is then not started again, because more stuck processes would pile up.
is_previous_script_run_stuck() {
  read -r last_run process_group <"$state_file.run" && [ "$last_run" = killed ] &&
    grep -qs ") D [0-9]* $process_group " /proc/[0-9]*/stat
}

# The very first result counts at once, regardless of rise and fall, as in Keepalived. After a cutover, the adopted
# result is the first one.
apply_rise_and_fall() { # 0|1 REASON
  if [ "$1" = 0 ]; then needed=${OCF_RESKEY_rise:-1}; else needed=${OCF_RESKEY_fall:-1}; fi
  if [ "$1" = "$memory" ]; then streak=0; else streak=$((streak + 1)); fi
  if [ "$memory" = - ] || [ "$streak" -ge "$needed" ]; then memory=$1 streak=0; fi
  set_check_result "$memory" "$2"
}

. parts/spare-copies.sh
