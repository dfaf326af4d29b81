# The notify agent of earlier kp2pcm releases did not write the file `announced`, which holds the VRRP state whose
# notify scripts ran last. If that file is missing, the node's current state is written to it.

initialize_last_notified_state() { # STATE
  if [ ! -f "$shared_folder/announced" ]; then printf '%s\n' "$1" >"$shared_folder/announced"; fi
}
