# corosync.conf has the name of the quorum device, because pcs logs in by that name. A node that boots alone must get
# the vote without DNS, which may itself depend on a VIP. Each run asks DNS again.

pin_quorum_device() { has_device_of_administrator || run on_nodes "${nodes[*]}" node_pin_quorum_device "$device_host"; }

# Writes the addresses that DNS has for the device into /etc/hosts, unless the administrator has put the name there.
node_pin_quorum_device() { # HOST
  local lines pinned
  if [[ $1 == *:* || $1 != *[!0-9.]* ]]; then return 0; fi
  # systemd-resolved answers from /etc/hosts too, and looks for changes of that file every 2 s.
  if pinned=$(grep -s ' # kp2pcm$' /etc/hosts); then node_unpin_quorum_device && sleep 2.1; fi
  if getent -s files ahosts "$1" >/dev/null; then return 0; fi
  lines=$(getent -s dns ahosts "$1" | awk -v name="$1" '!seen[$1]++ { print $1, name, "# kp2pcm" }') || lines=$pinned
  if [[ -z $lines ]]; then return 0; fi
  if [[ -n $(tail -c 1 /etc/hosts) ]]; then echo >>/etc/hosts; fi
  echo "$lines" >>/etc/hosts && sync /etc/hosts
}
