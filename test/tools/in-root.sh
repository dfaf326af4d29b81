#!/usr/bin/env bash
# Usage: npm run tool -- in-root ROOT [SCRIPT ARGUMENT…]
# Runs a tool or the tests in the chroot ROOT, to test with the pcs, Pacemaker and Keepalived installed there. It needs root.
# Without SCRIPT, it runs the tests that depend most on these programs. The comparison with Keepalived needs gcc in
# ROOT.
# Node and npm come from the host. Changes to ROOT are discarded, and the only network is a private loopback interface.
set -euo pipefail
if [[ ${KP2PCM_IN_ROOT:-} != yes ]]; then
  KP2PCM_IN_ROOT=yes exec unshare --mount --net "$0" "$@"
fi
system=$(realpath "${1:?npm run tool -- in-root ROOT [SCRIPT ARGUMENT…]}") node=$(realpath "$(command -v node)") npm=${npm_execpath:?npm runs this}
shift
ip link set lo up

mount -t tmpfs tmpfs /mnt
mkdir /mnt/{upper,work,root}
mount -t overlay overlay -o "lowerdir=$system,upperdir=/mnt/upper,workdir=/mnt/work" /mnt/root
mount -t proc proc /mnt/root/proc
mount --rbind /dev /mnt/root/dev
for path in "$PWD" "${npm%/bin/*}" "$node"; do
  if [[ -d $path ]]; then mkdir -p "/mnt/root$path"; else install -D /dev/null "/mnt/root$path"; fi
  mount --bind "$path" "/mnt/root$path"
done

run() { # SCRIPT ARGUMENT…
  env -u TMPDIR PATH="${node%/*}:/usr/sbin:/usr/bin:/sbin:/bin" LC_ALL=C.UTF-8 \
    chroot /mnt/root node "$npm" --prefix "$PWD" run tool -- "$@"
}
if (($# > 0)); then
  run "$@"
  exit
fi
status=0
run verify:fixtures start/haproxy-pair nodes/three-in-a-row pairs/notify-service || status=1
run test:real test/emit/plan-chains test/emit/commands/cluster-setup || status=1
run compare:daemon fixtures test/daemon/configurations || status=1
exit "$status"
