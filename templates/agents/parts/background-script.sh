# This part runs notify scripts and FIFO readers, which continue in the background.

# Replaces this process with a notify script or a FIFO reader script, whose exit status is ignored.
exec_background_script() { # COMMAND ARGUMENT ...
  signal_option=$(print_option_to_reset_signals)
  exec_script background setsid "$@" 3>/dev/null
}

# Waits until the command fails. The command is run at most `tries` times, every `pause_s` seconds (default 0.1).
wait_while_command_succeeds() { # COMMAND ARGUMENT ...
  while [ "$tries" -gt 0 ] && "$@"; do
    sleep "${pause_s:-0.1}"
    tries=$((tries - 1))
  done
}
