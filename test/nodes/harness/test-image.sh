#!/usr/bin/env bash
# Usage: test-image.sh FOLDER BASE
# Copies the node image BASE, and adds the programs that only tests need. The image is complete when FOLDER exists.
set -euo pipefail
umask 022

folder=$1 root=$1.new
packages=(
  # services that move with the VIPs, or run on every node
  nfs-ganesha nfs-ganesha-vfs haproxy apache2 ldirectord squid
  # replicated data
  redis-server postgresql resource-agents-paf drbd-utils e2fsprogs
  # network managers besides systemd-networkd, and a server for DHCP and DNS
  network-manager ifupdown isc-dhcp-client dnsmasq-base
)
# One image serves all tests, so each test enables what its machines would have installed.
disabled_units=(
  nfs-ganesha.service haproxy.service apache2.service ldirectord.service rpcbind.service rpcbind.socket
  redis-server.service postgresql.service drbd.service squid.service
  NetworkManager.service NetworkManager-wait-online.service networking.service
)

# Run the build in its own namespaces, so that no mount or process outlives it. Remove an unfinished image.
if [[ ${KP2PCM_IMAGE_INSIDE:-} != yes ]]; then
  trap 'rm -rf --one-file-system "$root"' EXIT
  KP2PCM_IMAGE_INSIDE=yes unshare --mount --pid --fork --kill-child --mount-proc "$0" "$@" &
  trap 'kill -KILL $!; wait; exit 1' HUP INT TERM
  wait $!
  exit
fi

rm -rf --one-file-system "$root"
cp -a --reflink=auto "$2" "$root"
mount -t proc proc "$root/proc"
"${0%/*}/../../../src/cli/nodes/programs/install-packages.sh" "$root" "${packages[@]}"
chroot "$root" systemctl disable "${disabled_units[@]}"
# logind ends sessions, and then removes the shared memory of their users.
chroot "$root" systemctl unmask systemd-logind.service
# These differences from an ordinary machine remain:
# - udev and the gettys are masked, because the devices belong to the host, and a node has no terminal.
# - The timers of apt, dpkg, e2scrub and fstrim are masked. A node has no mirror and no block device, and they would
#   start at random times during a measurement.
# - A node has its address before it boots, unless the test selects a network manager (boot-network.ts).
# - root can log in on all nodes, and the cluster packages are installed. company-nodes.ts undoes both.
# - The key exchange of SSH is cheaper, and the cluster's init scripts are missing. image.sh gives the reason.
# - The machine ID is empty, so that each node can get its own.
: >"$root/etc/machine-id"
umount "$root/proc"
mv "$root" "$folder"
