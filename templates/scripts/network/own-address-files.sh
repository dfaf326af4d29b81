# This part prints the files that let the cluster survive a late or lost address, and a crash or hang of its daemons.

print_sysctl_file() {
  printf '%s\n' '# Without this, stopping a VIP also removes the addresses that were added to its network after it.' \
    'net.ipv4.conf.all.promote_secondaries = 1'
}

# If Corosync crashes in a cluster without fencing, that node keeps its VIPs and another node starts them too. Debian
# does not restart Corosync by default. A fenced node that boots within 2.2 tokens hears of its own fencing, and stops.
print_corosync_drop_in() { # fenced|unfenced [TOKEN-IN-MS, with fencing devices]
  local wait=$((${2:-0} * 22 / 10000 + 3))
  printf '%s\n' '[Unit]' Wants=kp2pcm-own-address.service
  if [[ $1 == unfenced ]]; then printf '%s\n' '[Service]' Restart=on-failure RestartSec=1s; fi
  if [[ -z ${2:-} ]]; then return 0; fi
  printf '%s\n' '[Service]' "TimeoutStartSec=$((wait + 90))" \
    "ExecStartPre=/bin/sh -c 'while [ \$\$(ps -o etimes= -p 1) -lt $wait ]; do sleep 1; done'"
}

# pcsd can hang when it is stopped, and would then hold up a reboot for 90 s.
print_pcsd_drop_in() { printf '%s\n' '[Service]' TimeoutStopSec=3s; }

print_own_address_unit() {
  printf '%s\n' '[Unit]' 'Description=kp2pcm: keeps the VIPs off this node while it lacks its own address' \
    After=network-online.target 'Before=corosync.service sbd.service' '[Service]' \
    'ExecStartPre=/usr/local/sbin/kp2pcm-own-address defer' 'ExecStart=/usr/local/sbin/kp2pcm-own-address watch' \
    RuntimeDirectory=kp2pcm-own-address RuntimeDirectoryPreserve=restart Restart=always RestartSec=5s
}

# An interface that has no IPv4 address of its own now is unnumbered by design.
node_print_own_address_settings() { # VIP...
  local vips numbered cib=/var/lib/pacemaker/cib/cib.xml
  # The CIB also has the VIPs that an administrator has added.
  vips=$(printf '%s\n' "$@" && grep -soP ' name="ip" value="\K[0-9.]+(?=["/])' "$cib") || true
  numbered=$(ip -o -4 addr show scope global | awk '{ print $2, $4 }' | grep -vwF "$vips" | cut -d ' ' -f 1) || true
  ip -o link show | awk -F ': |@' '{ print $2 }' | grep -vxF "$numbered" | sed 's/^/unnumbered /' || true
  awk 'NF && !seen[$0]++ { print "numbered", $0 }' <<<"$numbered"
  { grep -s ' # kp2pcm$' /etc/hosts || true; } | sed 's/^/hosts /'
}
