# The group can leave a node before ethmonitor has polled its link: IPaddr2 fails on a deleted interface, and a lost
# quorum stops all resources. The node would then be BACKUP, where Keepalived enters FAULT. So this function asks the
# kernel, and sets the attribute as the next poll would. It fails if the node has all the links that its group needs.
report_lost_link() { # ATTRIBUTE OPERATION VALUE SCORE ...
  while [ $# -ge 4 ]; do
    if [ "${1%%_*} $2 $3 $4" = 'ethmonitor eq 0 -INFINITY' ] && is_link_lost "$1"; then
      attrd_updater -n "$1" -U 0 >/dev/null
      return 0
    fi
    shift 4
  done
  return 1
}

has_lost_link() { call_with_arguments_for_this_node report_lost_link "$(read_notify_setting_from_file rules)"; }

# The attribute has the name of its interface, unless that name has special characters. Its monitor has the real name.
is_link_lost() { # ATTRIBUTE
  link=${1#ethmonitor_}
  [ -e "/sys/class/net/$link" ] ||
    link=$(timeout 5 cibadmin --query --xpath "//primitive[@type='ethmonitor']/*[*/@value='$1']/*[@name='interface']" 2>/dev/null |
      sed -n 's/.* value="\([^"]*\)".*/\1/p' | head -n 1)
  [ -n "$link" ] && ! ip -o link show up dev "$link" 2>/dev/null | grep -qv NO-CARRIER
}
