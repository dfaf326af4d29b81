# Removes the address of the quorum device that migrate.sh has written into /etc/hosts.
node_unpin_quorum_device() {
  if grep -qs ' # kp2pcm$' /etc/hosts; then sed -i --follow-symlinks '/ # kp2pcm$/d' /etc/hosts && sync /etc/hosts; fi
}
