#!/usr/bin/env bash
# Usage: mount-cgroups.sh DIRECTORY
# Mounts the cgroup v2 hierarchy, and keeps its options. Run it in a private mount namespace.
# Options such as nsdelegate apply to the whole machine, and each mount from the initial cgroup namespace replaces them.
# A mount from a new cgroup namespace changes nothing, but shows only the cgroups below the caller's own. So that mount
# is used only to read the options, and the real mount repeats them.
set -euo pipefail

# shellcheck disable=SC2016 # the inner shell expands $0
options=$(unshare --mount --cgroup bash -ec 'mount -t cgroup2 cgroup2 "$0"; findmnt -n -o FS-OPTIONS -M "$0"' "$1" | tail -n 1)
# SELinux adds seclabel to the list, but it is not an option of the file system.
mount -t cgroup2 -o "${options/,seclabel/}" cgroup2 "$1"
