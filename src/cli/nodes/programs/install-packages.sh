#!/usr/bin/env bash
# Usage: install-packages.sh ROOT PACKAGE...
# Installs Debian packages in a root file system that has /proc mounted. None of their services is started.
set -euo pipefail
root=${1:?}

printf '#!/bin/sh\nexit 101\n' >"$root/usr/sbin/policy-rc.d"
chmod +x "$root/usr/sbin/policy-rc.d"
# How this machine reaches the mirror, and whom it trusts.
cp -L /etc/resolv.conf "$root/etc/resolv.conf" || true
grep -rhi proxy /etc/apt/apt.conf /etc/apt/apt.conf.d >"$root/etc/apt/apt.conf.d/99proxy" 2>/dev/null || true
chroot "$root" apt-get update -q
DEBIAN_FRONTEND=noninteractive chroot "$root" \
  apt-get install -q -y --no-install-recommends -o Dpkg::Options::=--force-unsafe-io "${@:2}"
chroot "$root" apt-get clean
rm -f "$root/usr/sbin/policy-rc.d" "$root/etc/resolv.conf" "$root/etc/apt/apt.conf.d/99proxy"
