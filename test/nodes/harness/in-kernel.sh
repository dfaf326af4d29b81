#!/usr/bin/env bash
# in-kernel.sh COMMAND...: runs a command in Debian's user-mode-linux, a kernel that is an ordinary
# program and has IPVS, VLANs, bonds, VRFs, ipvlan and netem. It works on this machine's files, and has no network. As root.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
PATH=$PATH:/usr/sbin:/sbin

if ! hash linux.uml modprobe cc; then
  echo 'This needs the packages user-mode-linux, kmod and gcc.' >&2
  exit 2
fi

work=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null || :; rm -rf "$work"' EXIT
mkdir "$work/lib"
ln -s /usr/lib/uml/modules "$work/lib/modules"
cc -shared -fPIC -O2 -o "$work/slow-clock.so" "$here/slow-clock.c"
printf '#!/bin/sh\nexec /sbin/modprobe -d %s "$@"\n' "$work" >"$work/modprobe"
chmod +x "$work/modprobe"

# The kernel and the program that it runs take turns all the time: on one processor that is twice as fast. The last one, or
# another if a second kernel is to run.
processor=${KP2PCM_PROCESSOR:-$(awk -F '[-,\t]' '/^Cpus_allowed_list/ { print $NF }' /proc/self/status)}

run_in_kernel() { # SLOWER COMMANDS
  cat >"$work/init" <<END
#!/bin/bash
$(export -p)
export KP2PCM_KERNEL=user-mode MODPROBE_OPTIONS='-d $work'
mount -t proc proc /proc; mount -t sysfs sys /sys; mount -t cgroup2 cgroup2 /sys/fs/cgroup; mount -t tmpfs tmpfs /run
mount -t devtmpfs dev /dev; mkdir /dev/{pts,shm}; mount -t devpts devpts /dev/pts; ln -s /proc/self/fd /dev/fd
echo '$work/modprobe' >/proc/sys/kernel/modprobe
# The kernel handles packets first: behind other programs on the one processor they would wait, and then be lost.
chrt --fifo --pid 99 "\$(pgrep ksoftirqd)"
cd ${PWD@Q}
{ $2; } </dev/null 2>&1 | cat >>'$work/said'
echo "\${PIPESTATUS[0]}" >'$work/status'
sync; echo o >/proc/sysrq-trigger; sleep 5
END
  chmod +x "$work/init"
  rm -f "$work/status"
  # In a session of its own: at its end it kills its process group.
  setsid --wait taskset -c "$processor" env SLOWER="$1" LD_PRELOAD="$work/slow-clock.so" \
    linux.uml mem=6G root=none rootfstype=hostfs rootflags=/ rw "init=$work/init" "uml_dir=$work" con=null con0=null,fd:1 \
    </dev/null >"$work/kernel" 2>&1 &
  wait "$!" || true
  if [[ ! -s $work/status ]]; then tail -n 20 "$work/kernel" >&2 && return 1; fi
  return "$(<"$work/status")"
}

# How much longer it takes to start programs; twice that, since the tests are made for two processors. A busy machine can
# make it seem less than it is.
slower=${KP2PCM_SLOWER:-}
if [[ -z $slower ]]; then
  # shellcheck disable=SC2016 # for both sides
  starts='began=${EPOCHREALTIME/./}; for _ in {1..50}; do /bin/true; done; echo $((${EPOCHREALTIME/./} - began))'
  run_in_kernel 1 "$starts"
  slower=$((2 * $(<"$work/said") / $(bash -c "$starts")))
  slower=$((slower < 20 ? 20 : slower))
fi
echo "In a user-mode kernel. While it works, its clock is $slower times slower."
: >"$work/said"
# When this process has ended, tail shows the rest and ends too.
sleep infinity &
shown_while=$!
tail -n +1 -f -s 0.1 --pid="$shown_while" "$work/said" &
status=0
run_in_kernel "$slower" "modprobe ipv6 && ip link set lo up && $(printf '%q ' "$@")" || status=$?
kill "$shown_while"
wait
exit "$status"
