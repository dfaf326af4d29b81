#!/usr/bin/env bash
# Usage: sbd-guard.sh PROC-DIRECTORY COMMAND...
# Runs the command only if it cannot reboot the host. sbd resets a machine by writing to /proc/sysrq-trigger and then
# calling reboot(2), and a test node shares the kernel of the host. This script only reads its own capabilities and
# mounts, which the command inherits. It never tries either way.
set -euo pipefail
proc=$1
sys_boot_bit=22 # CAP_SYS_BOOT in linux/capability.h

refuse() {
  echo "sbd is not started, because it could reboot the host: $1" >&2
  exit 1
}

# A program that root executes gets all capabilities of the bounding and inheritable sets, so check every set.
for set in CapInh CapPrm CapEff CapBnd CapAmb; do
  mask=$(sed -n "s/^$set:[[:space:]]*//p" "$proc/self/status" 2>/dev/null || true)
  if [[ ! $mask =~ ^[0-9a-f]{16}$ ]]; then refuse "$set cannot be read from $proc/self/status."; fi
  if (((16#$mask >> sys_boot_bit) & 1)); then refuse "$set contains CAP_SYS_BOOT."; fi
done

# A kernel without CONFIG_MAGIC_SYSRQ has no such file. Otherwise the null device, 1:3, must be mounted over it.
trigger=$proc/sysrq-trigger
if [[ -e $trigger ]]; then
  if ! awk -v path="$trigger" '$5 == path { found = 1 } END { exit !found }' "$proc/self/mountinfo" ||
    [[ ! -c $trigger || $(stat --dereference --format=%t:%T "$trigger") != 1:3 ]]; then
    refuse "/dev/null is not mounted over $trigger."
  fi
fi

exec "${@:2}"
