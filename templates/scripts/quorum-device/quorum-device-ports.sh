# This part adds the quorum device to the probe of the ports. That needs a login there, but neither pcsd nor qnetd.
add_hook more_ports list_ports_of_quorum_device

list_ports_of_quorum_device() {
  local address=$device_host
  if has_device_of_administrator || is_registered_with_device || ! on_node "$device_host" true 2>/dev/null; then return 0; fi
  if [[ $address != *:* && $address == *[!0-9.]* ]]; then address=$(look_up_node_ip_address "$address"); fi
  if [[ -n $address ]]; then printf '%s\n' "$device_host tcp $address "{2224,5403}; fi
}
