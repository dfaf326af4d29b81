# Compatibility with earlier releases of kp2pcm: their agent did not write the file `announced`, which holds the state
# whose scripts ran last. In such a cluster, that is the current state of the node.

record_announced_state_if_missing() { # STATE
  if [ ! -f "$shared_folder/announced" ]; then printf '%s\n' "$1" >"$shared_folder/announced"; fi
}
