# Removes the unit for the static addresses, routes and rules, and leaves these entries in place. The script is deleted
# first, because the unit of 1.0.0 runs it at a stop to delete all entries.
node_remove_static_network_service() {
  local unit=kp2pcm-static-network.service
  if [[ ! -e /etc/systemd/system/$unit ]]; then return 0; fi
  rm -f /usr/local/sbin/kp2pcm-static-network{,.before}
  systemctl disable --now "$unit"
  rm -f "/etc/systemd/system/$unit"
  systemctl daemon-reload
}
