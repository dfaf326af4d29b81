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
mount -t proc proc "$root/proc"
"${0%/*}/../../../src/cli/nodes/programs/install-packages.sh" "$root" "${packages[@]}"
chroot "$root" systemctl disable "${disabled_units[@]}"
: >"$root/etc/machine-id"
umount "$root/proc"
mv "$root" "$folder"
