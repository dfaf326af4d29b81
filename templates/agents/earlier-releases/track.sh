# This code keeps the agent `track` compatible with clusters that an earlier kp2pcm release has configured. Those
# clusters call the agent only every 30 seconds, so a background loop must run the health check more often.

# The seconds between two health checks in the background loop. Empty if the cluster needs no such loop.
repeat_interval=
if [ "$kind" = command ]; then
  repeat_interval=${OCF_RESKEY_interval:-}
elif [ "$monitor_ms" -eq 30000 ] && { [ "$kind" != interface ] || [ ! -f "$watcher_program" ]; }; then
  repeat_interval=0.5
fi

print_metadata_for_interval() {
  print_parameter interval string '' 'Interval of the script in seconds' \
    'Leave this empty, so that each monitor operation runs the command. Clusters made by earlier releases of kp2pcm have a slow
monitor and set the seconds between two runs here. A background process then repeats the check.'
}

# Starts the background process that repeats the check, unless that process is already running or is not needed.
start_check_loop_in_background() {
  if [ -z "$repeat_interval" ]; then return 0; fi
  { ! flock -n 8 || setsid -f /bin/sh "$0" repeat; } 8>>"$state_file.repeat" </dev/null >/dev/null 2>&1
}

# Repeats the check in a loop. The loop ends when the resource's stop or start action deletes the loop's lock file.
run_check_in_loop() {
  exec 7<"$state_file.repeat"
  while sleep "$repeat_interval" && is_descriptor_of_file 7 "$state_file.repeat" && load_track_state_file; do run_check 0; done
}

# If ACTION is `repeat` or `watch`, runs it and exits. For any other action, returns without doing anything.
# `repeat` runs the health check in a loop. `watch` starts kp2pcm's watcher daemon, for older VIP agents that call it.
run_non_ocf_action_if_requested() { # ACTION (only `repeat` and `watch` are handled here)
  case $1 in
    repeat) run_check_in_loop ;;
    watch) ensure_watcher_is_running ;;
    *) return 0 ;;
  esac
  exit
}
