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
  # services that move with the addresses, or run on every node
  nfs-ganesha nfs-ganesha-vfs nginx haproxy apache2 redis-server wget ldirectord
  # what the tests ask inside the nodes
  python3 nftables psmisc procps iputils-ping
)

# shellcheck source=/dev/null
. /etc/os-release
VERSION_CODENAME=${VERSION_CODENAME:-}

# The first source of this release in deb822 or in one-line form: `MIRROR COMPONENTS`.
source_of_release() {
  local file
  for file in /etc/apt/sources.list.d/*.sources; do
    [[ -e $file ]] || continue
    awk -v suite="$VERSION_CODENAME" -v RS= '
      { uri = ""; found = 0; components = ""
        lines = split($0, line, "\n")
        for (i = 1; i <= lines; i++) {
          words = split(line[i], word, /[ \t]+/)
          if (word[1] == "URIs:") uri = word[2]
          for (j = 2; j <= words; j++) {
            if (word[1] == "Suites:" && word[j] == suite) found = 1
            if (word[1] == "Components:") components = components (j > 2 ? "," : "") word[j]
          }
        }
        if (found && uri != "") { print uri, components; exit } }' "$file"
  done
  cat /etc/apt/sources.list /etc/apt/sources.list.d/*.list 2>/dev/null | sed -E 's/\[[^]]*\] *//' |
    awk -v suite="$VERSION_CODENAME" '
      $1 == "deb" && $3 == suite {
        for (i = 4; i <= NF; i++) components = components (i > 4 ? "," : "") $i
        print $2, components; exit }'
}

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
mirror='' components=''
if [[ $ID == debian || $suite == "$VERSION_CODENAME" ]]; then
  read -r mirror components <<<"$(source_of_release | sed -n 1p)"
fi
# debootstrap cannot use sources such as mirror+file: and cdrom:.
if [[ $mirror != http://* && $mirror != https://* ]]; then mirror='' components=''; fi
mirror=${KP2PCM_MIRROR:-$mirror}

rm -rf --one-file-system "$root"
mkdir -p "$root"
debootstrap --variant=minbase --components="${components:-main}" \
  --include=systemd,systemd-sysv,dbus,libpam-systemd,passwd "$suite" "$root" ${mirror:+"$mirror"}

printf '#!/bin/sh\nexit 101\n' >"$root/usr/sbin/policy-rc.d"
chmod +x "$root/usr/sbin/policy-rc.d"
# How this machine reaches the mirror, and whom it trusts.
cp -L /etc/resolv.conf "$root/etc/resolv.conf" || true
grep -rhi proxy /etc/apt/apt.conf /etc/apt/apt.conf.d >"$root/etc/apt/apt.conf.d/99proxy" 2>/dev/null || true
mount -t proc proc "$root/proc"
chroot "$root" apt-get update -q
DEBIAN_FRONTEND=noninteractive chroot "$root" \
  apt-get install -q -y --no-install-recommends -o Dpkg::Options::=--force-unsafe-io "${packages[@]}"
chroot "$root" apt-get clean
rm -f "$root/usr/sbin/policy-rc.d" "$root/etc/resolv.conf" "$root/etc/apt/apt.conf.d/99proxy"

# What has nothing to do in a node without disks, consoles and seats.
chroot "$root" systemctl mask getty.target console-getty.service systemd-udevd.service systemd-logind.service \
  apt-daily.timer apt-daily-upgrade.timer dpkg-db-backup.timer e2scrub_all.timer fstrim.timer >/dev/null
chroot "$root" systemctl disable keepalived.service nfs-ganesha.service nginx.service haproxy.service apache2.service \
  redis-server.service ldirectord.service rpcbind.service rpcbind.socket \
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

umount "$root/proc"
mv "$root" "$folder"
