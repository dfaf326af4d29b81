# Keepalived has the passwords of its commands in its own file, so the stored ones are no longer needed.
add_hook at_end remove_stored_secrets

remove_stored_secrets() {
  run on_nodes "${reachable_nodes[*]}" rm -rf /var/lib/kp2pcm/secrets || warn "/var/lib/kp2pcm/secrets is left on a node."
}
