# This part lets a running check change its agent from `track`, which ran it up to kp2pcm 0.5.0, and back in an undo.
# Pacemaker may then call the stop action of either agent, or of none. So each start cleans up after the other agent.

# With this name, a start of `track` deletes the file, and its stop still sees that the attribute is in use.
state_file=$state_folder/track-$id.state.script.state

remove_state_of_earlier_agent() {
  rm -f "$state_folder/track-$id.state" "$state_folder/track-$id.state".*
}

# The hard link follows every run, and outlasts a stop.
share_result_with_earlier_agent() {
  touch "$state_file.result"
  ln -f "$state_file.result" "$result_for_undo"
}
