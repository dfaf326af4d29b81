# Gratuitous ARP and unsolicited neighbour advertisements.

arp_interval=${OCF_RESKEY_arp_interval:-200}
arp_count=${OCF_RESKEY_arp_count:-5}
arp_count_refresh=${OCF_RESKEY_arp_count_refresh:-0}
# The number of the process that announces.
pid_file=$state_folder/$agent-$id.pid

announcement_parameters() {
  parameter arp_interval integer 200 'Interval between announcements' \
    'Milliseconds between two announcements (gratuitous ARP or unsolicited neighbour advertisements).'
  parameter arp_count integer 5 'Announcements at start' \
    'How many times each VIP is announced when the resource starts.'
  parameter arp_count_refresh integer 0 'Announcements at each monitor' \
    'How many times each VIP is announced again at each monitor operation.'
}

need_numbers() { # NUMBER...
  for number in "$@" "$arp_interval" "$arp_count" "$arp_count_refresh"; do
    if ! is_whole "$number" || [ "${#number}" -gt 9 ]; then invalid "not a number: $number"; fi
  done
}

# One process for all addresses: a process for each would take seconds with hundreds of them. It ends when the file does not have
# its number any more. Hosts listen to a request or to an answer, so that both are sent.
announcer=$(cat parts/announce.py)

# The first time at once, or with `awaited` when that route or rule is there; then in the background.
announce() { # COUNT ADDRESS/LENGTH%INTERFACE...
  # A monitor that announces nothing must not end what the start has begun.
  if [ "$1" -eq 0 ] || [ "$#" -eq 1 ]; then return 0; fi
  mkdir -p "$state_folder"
  "$python" -IS -c "$announcer" "$pid_file" "${awaited:-}" "$arp_interval" "$@" </dev/null >/dev/null 2>&1 9>&- || :
}

# A late announcement would take clients back from the next holder.
end_announcement() {
  rm -f "$pid_file"
}
