#!/bin/sh
# Usage: stage.sh ROOT KEEPALIVED-ARGUMENTS…
# Sets up a test sandbox and runs Keepalived in it as process 1. The caller must create new namespaces first.
# ROOT is the chroot directory. It contains Keepalived, the files that it needs, and a list of interfaces to create.
# The interfaces and mounts disappear with the namespaces when Keepalived exits.
stage=$1
shift
ip link set lo up
ip -force -batch "$stage/interfaces" >/dev/null 2>&1
mount -t tmpfs none "$stage/run" || exit 99
mount -t proc none "$stage/proc" || exit 99
mkdir -p "$stage/run/netns" && : >"$stage/run/netns/own"
mount --bind /proc/self/ns/net "$stage/run/netns/own" || exit 99
chroot=$(command -v chroot)
exec env -i PATH=/usr/bin "$chroot" "$stage" /usr/sbin/keepalived "$@"
