#!/usr/bin/env bash
# Usage: newest-image.sh FOLDER SUITE
# Builds the node image for Debian's unstable suite, and adds the packages of uutils and sudo-rs.
set -euo pipefail

# image.sh calls this function in place of the program.
debootstrap() {
  command debootstrap "$@" || return
  # The index of this suite expires within a week. So apt treats its dates as it does on the host, whose mirror it uses.
  apt-config dump Acquire::Check-Valid-Until Acquire::Check-Date >"${root:?}/etc/apt/apt.conf.d/99dates"
  # openssh-server no longer depends on the client.
  packages+=(openssh-client rust-coreutils sudo-rs)
}
export -f debootstrap
exec "${0%/*}/../../../src/cli/nodes/programs/image.sh" "$@"
