#!/usr/bin/env bash
# Usage: network-manager.sh NetworkManager|networkd|ifupdown ADDRESS|dhcp
# Runs on a test node. From the next boot on, this manager sets up eth0, with its default settings.
set -euo pipefail
export SYSTEMCTL_SKIP_SYSV=1
address=${2#dhcp}

# With allow-hotplug, udev starts ifup@eth0.service, and nothing waits for it. A test node has no udev.
{ sed '/\.device/d; s/%I/eth0/g' /lib/systemd/system/ifup@.service && printf '[Install]\nWantedBy=multi-user.target\n'; } \
  >/etc/systemd/system/ifup-eth0.service
systemctl -q --no-reload disable NetworkManager{,-wait-online} systemd-networkd{,.socket,-wait-online} ifup-eth0
: >/etc/network/interfaces

case $1 in
  NetworkManager)
    method=${address:+manual}
    printf '%s\n' '[connection]' id=eth0 type=ethernet interface-name=eth0 '[ipv4]' "method=${method:-auto}" \
      ${address:+"address1=$address/24"} | install -m 600 /dev/stdin /etc/NetworkManager/system-connections/eth0.nmconnection
    systemctl -q --no-reload enable NetworkManager{,-wait-online}
    ;;
  networkd)
    method=${address:+Address=$address/24}
    printf '%s\n' '[Match]' Name=eth0 '[Network]' "${method:-DHCP=ipv4}" >/etc/systemd/network/eth0.network
    systemctl -q --no-reload enable systemd-networkd{,-wait-online}
    ;;
  ifupdown)
    method=${address:+static}
    printf '%s\n' 'allow-hotplug eth0' "iface eth0 inet ${method:-dhcp}" ${address:+"address $address/24"} >/etc/network/interfaces
    systemctl -q --no-reload enable ifup-eth0
    ;;
esac
