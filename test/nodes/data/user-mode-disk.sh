#!/usr/bin/env bash
# Usage: user-mode-disk.sh DISK IMAGE
# Writes the root disk that the user-mode kernels db1 and db2 share. It has the test image, the modules of the kernel, the
# kernel's NFS server, a fixed address, and a fence agent that asks user-mode-power.sh to kill a kernel.
set -euo pipefail
umask 022
disk=$1 image=$2
if [[ ${KP2PCM_IMAGE_INSIDE:-} != yes ]]; then
  KP2PCM_IMAGE_INSIDE=yes unshare --mount --pid --fork --kill-child --mount-proc "$0" "$@"
  exit
fi

programs=$(realpath "${0%/*}/../../../src/cli/nodes/programs")
fence_agent=$(<"$programs/fence_switch")
work=$(mktemp -d)
trap 'cd /; umount -R "$work"; rmdir "$work"' EXIT
mount -t tmpfs tmpfs "$work"
mkdir "$work"/{upper,work,root}
mount -t overlay overlay -o "lowerdir=$image,upperdir=$work/upper,workdir=$work/work" "$work/root"
cd "$work/root"

mount -t proc proc proc
"$programs/install-packages.sh" "$work/root" nfs-kernel-server
umount proc
rm -f etc/{hostname,corosync/corosync.conf}

mkdir -p usr/lib/modules data power
cp -a /usr/lib/uml/modules/. usr/lib/modules
depmod -b . "$(ls /usr/lib/uml/modules)"
printf '%s\n' '127.0.0.1 localhost' '192.0.2.1 db1' '192.0.2.2 db2' >etc/hosts
chroot . usermod --password "$(openssl passwd -6 password)" hacluster
# PAM would start a session of systemd for each command, which takes seconds in these kernels.
sed -i 's/^UsePAM yes/UsePAM no/' etc/ssh/sshd_config
# A FIFO of the host does not work through hostfs, so the requests are appended to a file.
sed 's#\[\[ -p /power/request#[[ -e /power/request#; s# >/power/request# >>/power/request#' <<<"$fence_agent" |
  install -m 755 /dev/stdin usr/sbin/fence_xvm
cat >etc/systemd/system/test-network.service <<'END'
[Unit]
Before=network.target network-online.target
Wants=network.target
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/sh -c 'ip addr add 192.0.2.$$(uname -n | tail -c 2)/24 brd + dev eth0 && ip link set eth0 up'
ExecStart=/bin/mount -t hostfs none /power
[Install]
WantedBy=multi-user.target
END
systemctl --quiet --root . enable test-network.service rpcbind.socket
systemctl --quiet --root . disable corosync.service pacemaker.service nfs-server.service cron.service
systemctl --quiet --root . mask systemd-udev-trigger.service systemd-udevd-{control,kernel}.socket e2scrub_reap.service \
  nfs-blkmap.service
mkfs.ext4 -q -d . "$disk.new" 3G
mv "$disk.new" "$disk"
