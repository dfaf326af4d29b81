# This part announces VIPs with gratuitous ARP (IPv4) and unsolicited neighbour advertisements (IPv6).

arp_interval=${OCF_RESKEY_arp_interval:-200}
arp_count=${OCF_RESKEY_arp_count:-5}
arp_count_refresh=${OCF_RESKEY_arp_count_refresh:-0}

print_metadata_for_gratuitous_arp() {
  print_parameter arp_interval integer 200 'Interval between announcements' \
    'Milliseconds between two announcements (gratuitous ARP or unsolicited neighbour advertisements).'
  print_parameter arp_count integer 5 'Announcements at start' \
    'How many times each VIP is announced when the resource starts.'
  print_parameter arp_count_refresh integer 0 'Announcements at each monitor' \
    'How many times each VIP is announced again at each monitor operation.'
}

require_numeric_parameters() { # NUMBER...
  for number in "$@" "$arp_interval" "$arp_count" "$arp_count_refresh"; do
    if ! is_whole_number "$number" || [ "${#number}" -gt 9 ]; then reject_configuration "not a number: $number"; fi
  done
}

# One Python process announces all VIPs, because one process per VIP would take seconds for hundreds of VIPs. The
# process exits when the PID file no longer contains its PID. It sends both ARP requests and ARP replies, because some
# hosts accept only one of the two.
announcer=$(cat parts/announcement-frames.py)$(cat parts/announce.py)

# Announces each VIP COUNT times in the background, by gratuitous ARP or neighbour advertisement.
announce_addresses() { # COUNT ADDRESS/LENGTH%INTERFACE...
  # A background process sends the gratuitous ARP messages. Starting a new process cancels the messages that the
  # previous process has not sent yet. So do not start a process if there are no messages to send.
  if [ "$1" -eq 0 ] || [ "$#" -eq 1 ]; then return 0; fi
  mkdir -p "$state_folder"
  # Gratuitous ARP draws clients to this node, but replying to them may need a route that is added after the VIPs. So
  # the process that sends gratuitous ARP first waits for the route's resource, whose ID is in `$awaited` (optional).
  "$python" -IS -c "$announcer" "$announcer_pid_file" "${awaited:-}" "$arp_interval" "$@" </dev/null >/dev/null 2>&1 9>&- || :
}

# Stops the background process that sends gratuitous ARP, so that it does not attract clients after the VIPs have moved.
stop_announcements() {
  rm -f "$announcer_pid_file"
}
