#!/usr/bin/env bash
# Takes the place of /usr/sbin/sbd on a test node (see node.sh), so that every start of sbd passes sbd-guard.sh.
# It also connects sbd to the node's simulated watchdog (watchdog.py).
set -euo pipefail
harness=/run/harness

if [[ ${1:-} != --in-own-mounts ]]; then exec unshare --mount --propagation private "$0" --in-own-mounts "$@"; fi
shift
# Pacemaker finds sbd only under its usual path. These mounts are visible only to sbd.
mount --bind "$harness/sbd" /usr/sbin/sbd
mount --bind "$harness/watchdog/fifo" /dev/watchdog
# A FIFO has no ioctl that sets the timeout. So a file passes the timeout on, and -T keeps sbd from trying the ioctl.
if [[ ${*: -1} == watch ]]; then echo "${SBD_WATCHDOG_TIMEOUT:-5}" >"$harness/watchdog/timeout"; fi
exec "$harness/sbd-guard.sh" /proc /usr/sbin/sbd -T "$@"
