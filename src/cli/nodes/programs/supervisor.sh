#!/usr/bin/env bash
# Usage: supervisor.sh STATE-FILE IMAGE NAME NODE...
# Runs keeper.sh in new namespaces, and ties the cluster to the process that started this script. That process holds
# the standard input open. However it ends, even by SIGKILL, the input ends too, and the cluster is removed. If the
# process writes a line first, the cluster keeps running without it.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
cd /

unshare --mount --net --pid --fork --kill-child --mount-proc "$here/keeper.sh" "${@:2}" </dev/null &
keeper=$!
# Close the outputs, so that the starting process notices if keeper.sh exits early.
exec >/dev/null 2>&1
if read -r _; then exit 0; fi
# With --kill-child, this also kills keeper.sh, and with it all nodes.
kill -KILL "$keeper" || true
exec "$here/remove-cluster.sh" "$1" "${@:3}"
