# This part prints the files that let the cluster survive a late or lost address, and a crash of Corosync.

print_sysctl_file() {
  printf '%s\n' '# Without this, stopping a VIP also removes the addresses that were added to its network after it.' \
    'net.ipv4.conf.all.promote_secondaries = 1'
}

# If Corosync crashes in a cluster without fencing, that node keeps its VIPs and another node starts them too. Debian
# does not restart Corosync by default.
print_corosync_drop_in() { # fenced|unfenced
  printf '%s\n' '[Unit]' Wants=kp2pcm-own-address.service
  if [[ $1 == unfenced ]]; then printf '%s\n' '[Service]' Restart=on-failure RestartSec=1s; fi
}

print_own_address_unit() {
  printf '%s\n' '[Unit]' 'Description=kp2pcm: keeps the VIPs off this node while it lacks its own address' \
    After=network-online.target 'Before=corosync.service sbd.service' '[Service]' \
    'ExecStartPre=/usr/local/sbin/kp2pcm-own-address defer' 'ExecStart=/usr/local/sbin/kp2pcm-own-address watch' \
    Restart=always RestartSec=5s
}

# Lists only the interfaces that have an IPv4 address of their own now. The others have none by design.
node_print_own_address_settings() { # "INTERFACE..." VIP...
  local interface interfaces=() vips cib=/var/lib/pacemaker/cib/cib.xml
  # For IPv6 VIPs, Keepalived needs only the link-local address, which comes with the link.
  if [[ ${*:2} == *.* ]]; then read -ra interfaces <<<"$1"; fi
  # The CIB also has the VIPs that an administrator has added.
  vips=$(printf '%s\n' "${@:2}" && grep -soP ' name="ip" value="\K[0-9.]+(?=["/])' "$cib") || true
  for interface in "${interfaces[@]}"; do
    if ip -o -4 addr show dev "$interface" scope global | awk '{ print $4 }' | grep -vwF "$vips" >/dev/null; then
      echo "interface $interface"
    fi 2>/dev/null
  done
  printf 'vip %s\n' "${@:2}"
  { grep -s ' # kp2pcm$' /etc/hosts || true; } | sed 's/^/hosts /'
}
