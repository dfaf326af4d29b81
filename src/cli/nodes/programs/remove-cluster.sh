#!/usr/bin/env bash
# Usage: remove-cluster.sh STATE-FILE NAME NODE...
# Removes what remains on the host after keeper.sh has ended: the empty cgroups of the nodes, and the state file.
set -euo pipefail

# Mount the cgroups in a namespace of this script, because the host may have them anywhere or nowhere.
if [[ ${1:-} != --in-own-mounts ]]; then exec unshare --mount "$0" --in-own-mounts "$@"; fi
file=$2 name=$3
"$(dirname "$0")/mount-cgroups.sh" /mnt
for _ in {1..100}; do
  left=no
  for node in "${@:4}"; do
    if [[ ! -d /mnt/kp2pcm-$name-$node ]]; then continue; fi
    find "/mnt/kp2pcm-$name-$node" -depth -type d -exec rmdir {} + 2>/dev/null || left=yes
  done
  if [[ $left == no ]]; then exec rm -f "$file"; fi
  sleep 0.1
done
echo "The cgroups of the nodes of $name cannot be removed." >&2
exit 1
