# This part runs notify scripts and FIFO readers, which continue in the background.

# Starts a notify script or a FIFO reader script, whose exit status is ignored. Fails if the script is refused.
start_background_script() { # FILE-THAT-MARKS-TRUST COMMAND ARGUMENT ...
  restore_script_copies "$*"
  if is_script_refused "$1" "$2" || is_secret_missing "$*"; then
    log_to_syslog "$refusal"
    return 1
  fi
  shift
  signal_option=$(print_option_to_reset_signals)
  start_script background "$@"
}

# Waits until the command fails. The command is run at most `tries` times, every `pause_s` seconds (default 0.1).
wait_while_command_succeeds() { # COMMAND ARGUMENT ...
  while [ "$tries" -gt 0 ] && "$@"; do
    sleep "${pause_s:-0.1}"
    tries=$((tries - 1))
  done
}

. parts/spare-copies.sh
