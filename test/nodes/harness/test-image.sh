#!/usr/bin/env bash
# Usage: test-image.sh FOLDER BASE
# Copies the node image BASE, and adds the programs that only tests need. The image is complete when FOLDER exists.
set -euo pipefail
umask 022

folder=$1 root=$1.new
packages=(
  # services that move with the VIPs, or run on every node
  nfs-ganesha nfs-ganesha-vfs haproxy apache2 ldirectord
  # replicated data
  redis-server postgresql resource-agents-paf drbd-utils e2fsprogs
)
disabled_units=(
  nfs-ganesha.service haproxy.service apache2.service ldirectord.service rpcbind.service rpcbind.socket
  redis-server.service postgresql.service drbd.service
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
printf '#!/bin/sh\nexit 101\n' >"$root/usr/sbin/policy-rc.d"
chmod +x "$root/usr/sbin/policy-rc.d"
cp -L /etc/resolv.conf "$root/etc/resolv.conf" || true
grep -rhi proxy /etc/apt/apt.conf /etc/apt/apt.conf.d >"$root/etc/apt/apt.conf.d/99proxy" 2>/dev/null || true
mount -t proc proc "$root/proc"
chroot "$root" apt-get update -q
DEBIAN_FRONTEND=noninteractive chroot "$root" \
  apt-get install -q -y --no-install-recommends -o Dpkg::Options::=--force-unsafe-io "${packages[@]}"
chroot "$root" apt-get clean
rm -f "$root/usr/sbin/policy-rc.d" "$root/etc/resolv.conf" "$root/etc/apt/apt.conf.d/99proxy"
chroot "$root" systemctl disable "${disabled_units[@]}"
: >"$root/etc/machine-id"
umount "$root/proc"
mv "$root" "$folder"
