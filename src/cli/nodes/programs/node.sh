#!/usr/bin/env bash
# Usage: node.sh NAME IMAGE RUN
# Boots one node of a test cluster. The script runs as PID 1 in new mount, PID, UTS, IPC and cgroup namespaces. It
# mounts an overlay on the shared root image, adds file systems such as /proc and /dev, and then executes systemd.
set -euo pipefail

name=$1 image=$2 run=$3
here=$(cd "$(dirname "$0")" && pwd)
node=$run/nodes/$name
root=$node/root

mount --make-rprivate /
mount -t overlay overlay -o "lowerdir=$image,upperdir=$node/upper,workdir=$node/work" "$root"
chroot "$root" /bin/hostname "$name"

# Make the sysctls read-only, because they belong to the host. Only /proc/sys/net stays writable, because each node has
# its own network namespace.
mount -t proc -o nosuid,noexec,nodev proc "$root/proc"
mount --bind "$root/proc/sys" "$root/proc/sys"
mount --bind "$root/proc/sys/net" "$root/proc/sys/net"
mount -o remount,bind,ro "$root/proc/sys"
# sbd resets a machine through /proc/sysrq-trigger, which would reboot the host. Hide that file.
if [[ -e $root/proc/sysrq-trigger ]]; then mount --bind /dev/null "$root/proc/sysrq-trigger"; fi
mount -t sysfs -o nosuid,noexec,nodev,ro sysfs "$root/sys"
mount -t cgroup2 -o nosuid,noexec,nodev cgroup2 "$root/sys/fs/cgroup"

mount -t tmpfs -o mode=755,nosuid tmpfs "$root/dev"
while read -r device major minor; do
  mknod -m 666 "$root/dev/$device" c "$major" "$minor"
done <<'END'
null 1 3
zero 1 5
full 1 7
random 1 8
urandom 1 9
tty 5 0
END
# This is a null device, and never a watchdog of the host. sbd.sh replaces it with the simulated watchdog.
mknod -m 600 "$root/dev/watchdog" c 1 3
ln -s /proc/self/fd "$root/dev/fd"
for stream in 0:stdin 1:stdout 2:stderr; do ln -s "/proc/self/fd/${stream%:*}" "$root/dev/${stream#*:}"; done
mkdir "$root/dev/pts" "$root/dev/shm"
mount -t devpts -o newinstance,ptmxmode=0666,mode=620,gid=5 devpts "$root/dev/pts"
ln -s pts/ptmx "$root/dev/ptmx"
mount -t tmpfs -o mode=1777,nosuid,nodev tmpfs "$root/dev/shm"
mount -t tmpfs -o mode=755,nosuid,nodev tmpfs "$root/run"
mount -t tmpfs -o mode=1777,nosuid,nodev tmpfs "$root/tmp"
: >"$root/dev/console"
mount --bind "$node/console" "$root/dev/console"

# Mount two directories that all nodes share. The fence agent writes its power requests to /power, and tests exchange
# files through /exchange.
mkdir -p "$root/power" "$root/exchange"
mount --bind "$run/power" "$root/power"
mount --bind "$run/exchange" "$root/exchange"

# Put sbd.sh in the place of sbd. It starts the real program only if that cannot reboot the host.
if [[ -e $root/usr/sbin/sbd ]]; then
  mkdir -p "$root/run/harness/watchdog"
  cp "$root/usr/sbin/sbd" "$here"/{sbd,sbd-guard}.sh "$root/run/harness"
  mount --bind "$root/run/harness/sbd.sh" "$root/usr/sbin/sbd"
  mount --bind "$node/watchdog" "$root/run/harness/watchdog"
fi

mkdir -p "$root/.old"
cd "$root"
pivot_root . .old
# The node does not get CAP_SYS_BOOT, because sbd also calls reboot(2).
exec chroot . /bin/bash -c 'umount -l /.old && exec setpriv --bounding-set -sys_boot --inh-caps -sys_boot \
  env -i container=kp2pcm PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin /sbin/init' </dev/null >/dev/null 2>&1
