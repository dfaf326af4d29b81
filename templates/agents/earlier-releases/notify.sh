# Creates the file `announced` if it is missing, as it is after an upgrade from an earlier kp2pcm release. That file
# tells the notify agent for which VRRP state it has last run the notify scripts.

initialize_last_notified_state() { # STATE
  if [ ! -f "$shared_folder/announced" ]; then printf '%s\n' "$1" >"$shared_folder/announced"; fi
}
