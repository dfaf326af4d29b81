#!/usr/bin/env bash
# Usage: make-root.sh RELEASE FOLDER
# Creates a chroot of a Debian release in FOLDER, with pcs, crmsh and Pacemaker installed. Continues an interrupted
# installation if there is one. Run it as root. Set MIRROR to use a different Debian mirror.
set -euo pipefail

release=$1 root=$2
mirror=${MIRROR:-http://deb.debian.org/debian}
packages=(pcs crmsh pacemaker-cli-utils resource-agents fence-agents fence-virt ldirectord iproute2 iputils-arping bc)

made=$root/.kp2pcm-release
if [[ -e $made ]]; then exit 0; fi

if [[ ! -x $root/usr/bin/apt-get ]]; then
  debootstrap --variant=minbase "$release" "$root" "$mirror"
fi

# Prevent the packages from starting their daemons, because the chroot shares the network of the host.
printf '#!/bin/sh\nexit 101\n' >"$root/usr/sbin/policy-rc.d"
chmod +x "$root/usr/sbin/policy-rc.d"
if [[ ! -e $root/proc/self ]]; then mount -t proc proc "$root/proc"; fi
trap 'umount "$root/proc"' EXIT
chroot "$root" apt-get update -q
DEBIAN_FRONTEND=noninteractive chroot "$root" \
  apt-get install -q -y --no-install-recommends "${packages[@]}"
printf '%s\n' "$release" >"$made"
