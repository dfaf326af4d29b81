# This part lets a running check change its agent from `track`, which ran it up to kp2pcm 0.5.0, and back in an undo.
# Pacemaker may then call the stop action of either agent, or of none. So each start cleans up after the other agent.

remove_state_of_earlier_agent() {
  rm -f "$earlier_check_file" "$earlier_check_file".*
}

# The hard link follows every run, and outlasts a stop.
share_result_with_earlier_agent() {
  touch "$state_file.result"
  ln -f "$state_file.result" "$result_for_undo"
}
