# This part has the parameters of a track script, runs the script, and counts its results.

command=${OCF_RESKEY_command:-}

print_metadata_for_track_script() { # required|'' (for the parameter command)
  print_parameter name string required 'Attribute' \
    'Name of the node attribute.'
  print_parameter command string "$1" 'Track script' \
    'A command and its arguments, each shell-quoted. The text is split into words once and run without a shell.'
  print_parameter timeout string 10 'Timeout of the script in seconds' \
    'How many seconds one run may take; decimals are allowed. A script that takes longer gets SIGTERM, and SIGKILL two seconds
later. The run counts as a failure.'
  print_parameter rise integer 1 'Successes until healthy' \
    'How many successful runs in a row make a failed check healthy again.'
  print_parameter fall integer 1 'Failures until failed' \
    'How many failed runs in a row make a healthy check fail.'
  print_parameter user string '' 'User' \
    'The user that runs the command. If empty, it is keepalived_script if that account exists and otherwise root, as in
Keepalived.'
  print_parameter group string '' 'Group' \
    "The only group that the command runs with. If empty, it is the user's primary group."
  print_metadata_for_umask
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

validate_integer_parameter() { # PARAMETER MINIMUM
  value=
  eval "value=\${OCF_RESKEY_$1:-$2}"
  if ! is_whole_number "$value" || [ "$value" -lt "$2" ]; then
    reject_configuration "$1 must be a whole number of at least $2: $value"
  fi
}

validate_duration_parameter() { # PARAMETER
  value=
  eval "value=\${OCF_RESKEY_$1:-0}"
  is_number_of_seconds "$value" || reject_configuration "$1 must be a number of seconds: $value"
}

is_number_of_seconds() {
  case $1 in '' | *[!0-9.]* | *.*.* | .) return 1 ;; esac
}

# Runs a track script once, and sets the check's result according to Keepalived's rise and fall counts.
run_track_command_check() {
  run_file=$state_file.run output_file=$state_file.output
  status=137 problem=
  if ! is_previous_script_run_stuck; then call_with_split_arguments run_command "$command"; fi
  case $problem in
    missing)
      streak=0
      set_check_result absent "the script is missing or not executable: $command"
      ;;
    unrunnable)
      if [ "$value" != 0 ]; then
        log_to_syslog "the script has no valid #! line and counts as a success, as in Keepalived: $command"
      fi
      apply_rise_and_fall 0 'the script cannot be run'
      ;;
    *)
      if [ "$status" != 0 ] && [ "$value" != 1 ]; then message=$(print_last_output); else message=; fi
      apply_rise_and_fall "$((status != 0))" "${problem:-the script exited with status $status}$message"
      ;;
  esac
}

print_last_output() {
  tail -c 1000 "$output_file" | tr -cd '[:print:]\n' | awk 'NF { last = $0 } END { if (last != "") print ": " substr(last, 1, 200) }'
}

# Runs a track script once. Sets `status` to its exit status, and `problem` to the reason if it could not run or timed
# out. A script that times out gets SIGTERM, and SIGKILL two seconds later.
run_command() { # COMMAND ARGUMENT ...
  read_uptime_in_hundredths
  started_at=$now
  # The script's user must own the file, or could not open /dev/stderr. Each run empties it.
  if [ ! -e "$output_file" ]; then install -m 600 -o "$run_uid" /dev/null "$output_file"; fi
  true >"$output_file"
  (exec_script check "timeout -k 2 ${OCF_RESKEY_timeout:-10}" "$@") 3>"$run_file" >>"$output_file" 2>&1 9>&-
  status=$?
  read -r process_group problem <"$run_file"
  case $status in 124 | 137) ;; *) return ;; esac
  read_uptime_in_hundredths
  if [ "$((now - started_at + 1))" -lt "$(seconds_to_hundredths "${OCF_RESKEY_timeout:-10}")" ]; then return; fi
  # Kill the script's whole process group, because a child process may have ignored SIGTERM.
  kill -s KILL -- "-$process_group"
  problem='the script timed out'
  echo "$process_group killed" >"$run_file"
}

# True if the previous run of the track script has survived SIGKILL, for example because it waits for a frozen file
# system. The script is then not started again, because more stuck processes would pile up.
is_previous_script_run_stuck() {
  read -r process_group last_run <"$run_file" && [ "$last_run" = killed ] &&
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
