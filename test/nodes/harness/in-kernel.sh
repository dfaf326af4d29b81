#!/usr/bin/env bash
# Usage, as root: in-kernel.sh COMMAND...
# Runs a command in Debian's User-Mode Linux, a kernel that runs as an ordinary process. That kernel supports IPVS,
# VLANs, bonds, VRFs, ipvlan and netem. It uses the host's file system and has no connection to the host's network.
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
cc -shared -fPIC -O2 -o "$work/preload.so" "$here/slow-clock.c" "$here/register-size.c"
printf '#!/bin/sh\nexec /sbin/modprobe -d %s "$@"\n' "$work" >"$work/modprobe"
chmod +x "$work/modprobe"

# Choose one CPU for the User-Mode Linux kernel and its programs. They switch to each other all the time, which is twice
# as fast on a single CPU. The default is the last CPU. Set KP2PCM_PROCESSOR to give a second kernel another CPU.
processor=${KP2PCM_PROCESSOR:-$(awk -F '[-,\t]' '/^Cpus_allowed_list/ { print $NF }' /proc/self/status)}

run_in_kernel() { # SLOWER COMMANDS
  cat >"$work/init" <<END
#!/bin/bash
$(export -p)
export KP2PCM_KERNEL=user-mode MODPROBE_OPTIONS='-d $work'
mount -t proc proc /proc; mount -t sysfs sys /sys; mount -t tmpfs tmpfs /run
mount -t cgroup2 -o nsdelegate,memory_recursiveprot cgroup2 /sys/fs/cgroup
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
  # Start the kernel in a new session, because it kills its whole process group when it exits.
  setsid --wait taskset -c "$processor" env SLOWER="$1" LD_PRELOAD="$work/preload.so" \
    linux.uml mem=6G root=none rootfstype=hostfs rootflags=/ rw "init=$work/init" "uml_dir=$work" con=null con0=null,fd:1 \
    </dev/null >"$work/kernel" 2>&1 &
  wait "$!" || true
  if [[ ! -s $work/status ]]; then tail -n 60 "$work/kernel" >&2 && return 1; fi
  return "$(<"$work/status")"
}

# Choose the factor by which to slow down the clock of User-Mode Linux, unless KP2PCM_SLOWER sets it. Measure how much
# longer programs take to start there than on the host. Double the result, because the tests assume two CPUs. Use at
# least 20, because a busy host makes the measured factor too small.
slower=${KP2PCM_SLOWER:-}
if [[ -z $slower ]]; then
  # shellcheck disable=SC2016 # the shells that run this command expand its variables
  starts='began=${EPOCHREALTIME/./}; for _ in {1..50}; do /bin/true; done; echo $((${EPOCHREALTIME/./} - began))'
  run_in_kernel 1 "$starts"
  slower=$((2 * $(<"$work/said") / $(bash -c "$starts")))
  slower=$((slower < 20 ? 20 : slower))
fi
echo "In a user-mode kernel. While it works, its clock is $slower times slower."
: >"$work/said"
# Show the command's output with tail while the kernel runs. tail watches this dummy process: when the process is
# killed, tail prints the remaining output and exits.
sleep infinity &
shown_while=$!
tail -n +1 -f -s 0.1 --pid="$shown_while" "$work/said" &
status=0
run_in_kernel "$slower" "modprobe ipv6 && ip link set lo up && $(printf '%q ' "$@")" || status=$?
kill "$shown_while"
wait
exit "$status"
