#!/usr/bin/env bash
# Usage: image.sh FOLDER SUITE
# Builds the root file system that the nodes share, with debootstrap. That needs root, and takes a few minutes and 800 MB.
# The image is complete when FOLDER exists. None of its services is started on the host.
set -euo pipefail
umask 022

folder=$1 suite=$2
packages=(
  # what a user of the migration has
  keepalived pacemaker pacemaker-cli-utils corosync pcs resource-agents openssh-server
  iproute2 iputils-arping bc cron kmod
  # a third vote, and fencing by watchdog
  corosync-qdevice corosync-qnetd sbd
  # what the agent ocf:kp2pcm:nginx runs
  nginx wget
  # what the agents, the stand-ins and the rehearsal use inside the nodes
  python3 nftables psmisc procps iputils-ping
)

root=$folder.new

# Run the build in its own namespaces, so that no mount or process outlives it. Remove an unfinished image.
if [[ ${KP2PCM_IMAGE_INSIDE:-} != yes ]]; then
  trap 'rm -rf --one-file-system "$root"' EXIT
  KP2PCM_IMAGE_INSIDE=yes unshare --mount --pid --fork --kill-child --mount-proc "$0" "$folder" "$suite" &
  trap 'kill -KILL $!; wait; exit 1' HUP INT TERM
  wait $!
  exit
fi

# Use the host's mirror if it has the suite. Otherwise debootstrap uses its default, unless KP2PCM_MIRROR names another.
read -r mirror components <<<"$("$(dirname "$0")/host-mirror.sh" "$suite")"
mirror=${KP2PCM_MIRROR:-$mirror}

rm -rf --one-file-system "$root"
mkdir -p "$root"
# Without --force-check-gpg, debootstrap would install unverified packages if the host lacks the keyring of the suite.
debootstrap --force-check-gpg --variant=minbase --components="${components:-main}" \
  --include=systemd,systemd-sysv,dbus,libpam-systemd,passwd "$suite" "$root" ${mirror:+"$mirror"} || {
  echo 'debootstrap has failed. It needs a mirror, which KP2PCM_MIRROR selects, and the keyring of Debian.' >&2
  echo 'The keyring is in the package debian-archive-keyring (Debian, Ubuntu) or debian-keyring (Fedora, RHEL).' >&2
  exit 1
}

mount -t proc proc "$root/proc"
"$(dirname "$0")/install-packages.sh" "$root" "${packages[@]}"

# What has nothing to do in a node without disks, consoles and seats.
chroot "$root" systemctl mask getty.target console-getty.service systemd-udevd.service systemd-logind.service \
  apt-daily.timer apt-daily-upgrade.timer dpkg-db-backup.timer e2scrub_all.timer fstrim.timer >/dev/null
chroot "$root" systemctl disable keepalived.service nginx.service \
  corosync-qdevice.service corosync-qnetd.service sbd.service >/dev/null 2>&1
: >"$root/etc/machine-id"

# root reaches every node from every node without a question. The keys are of this image and serve nothing else.
mkdir -p "$root/root/.ssh"
ssh_keys=("$root"/etc/ssh/ssh_host_*_key.pub)
if [[ ! -e ${ssh_keys[0]} ]]; then chroot "$root" ssh-keygen -A; fi
chroot "$root" ssh-keygen -q -t ed25519 -N '' -f /root/.ssh/id_ed25519
cp "$root/root/.ssh/id_ed25519.pub" "$root/root/.ssh/authorized_keys"
chmod -R go= "$root/root/.ssh"
awk '{ print "*", $1, $2 }' "$root"/etc/ssh/ssh_host_*_key.pub >"$root/etc/ssh/ssh_known_hosts"
chroot "$root" systemctl enable ssh.service >/dev/null 2>&1

# All nodes share the processors of one host, so spare them two costs that show nothing about a migration. The default
# key exchange of SSH takes longer than most commands of the scripts. And for a unit that also has an init script, each
# `systemctl enable` or `disable` reloads systemd three times.
echo 'KexAlgorithms curve25519-sha256' >"$root/etc/ssh/ssh_config.d/kp2pcm.conf"
rm -f "$root"/etc/{init.d/,rc?.d/[SK]??}{corosync*,pacemaker,pcsd*,sbd}

umount "$root/proc"
mv "$root" "$folder"
