# IPaddr2 can fail on a deleted interface before ethmonitor has polled it. The node would then enter BACKUP first, where
# Keepalived enters FAULT. So this function sets the attribute as the next poll will.
report_deleted_links() { # ATTRIBUTE OPERATION VALUE SCORE ...
  while [ $# -ge 4 ]; do
    if [ "${1%%_*} $2 $3 $4" = 'ethmonitor eq 0 -INFINITY' ] && is_link_deleted "$1"; then
      attrd_updater -n "$1" -U 0 >/dev/null
      tries=10
      wait_while_command_succeeds is_link_reported_up "$1"
    fi
    shift 4
  done
}

is_link_reported_up() { [ "$(read_attribute "$1")" != 0 ]; } # ATTRIBUTE

# The attribute has the name of its interface, unless that name has special characters. Its monitor has the real name.
is_link_deleted() { # ATTRIBUTE
  if [ -e "/sys/class/net/${1#ethmonitor_}" ]; then return 1; fi
  link=$(timeout 5 cibadmin --query --xpath "//primitive[@type='ethmonitor']/*[*/@value='$1']/*[@name='interface']" 2>/dev/null |
    sed -n 's/.* value="\([^"]*\)".*/\1/p' | head -n 1)
  [ -n "$link" ] && ! ip link show dev "$link" >/dev/null 2>&1
}
