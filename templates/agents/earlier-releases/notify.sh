# The notify agent of earlier kp2pcm releases did not write the file `announced`, which holds the VRRP state whose
# notify scripts ran last. If that file is missing, the node's current state is written to it.

record_announced_state_if_missing() { # STATE
  if [ ! -f "$shared_folder/announced" ]; then printf '%s\n' "$1" >"$shared_folder/announced"; fi
}
