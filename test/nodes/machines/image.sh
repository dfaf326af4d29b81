#!/usr/bin/env bash
# Usage: image.sh FOLDER BASE
# Turns a copy of the node image BASE into the disk, kernel and initrd of a virtual machine. They are complete when
# FOLDER exists.
set -euo pipefail
umask 022
folder=$1 root=$1.new/root

# In its own namespaces, no mount or process outlives the build.
if (($$ != 1)); then exec unshare --mount --pid --fork --kill-child --mount-proc "$0" "$@"; fi

rm -rf --one-file-system "$folder.new"
mkdir -p "$folder.new"
cp -a --reflink=auto "$2" "$root"
mount -t proc proc "$root/proc"
chroot "$root" systemctl unmask systemd-udevd.service systemd-logind.service
echo '/dev/vda / ext4 errors=remount-ro 0 1' >"$root/etc/fstab"
# The machine needs only these drivers to find its root file system.
install -D -m 644 /dev/stdin "$root/etc/initramfs-tools/conf.d/qemu" <<<$'MODULES=list\nRESUME=none\nFSTYPE=ext4'
printf '%s\n' virtio_pci virtio_blk ext4 crc32c_generic >"$root/etc/initramfs-tools/modules"
"${0%/*}/../../../src/cli/nodes/programs/install-packages.sh" "$root" \
  linux-image-cloud-amd64 udev zstd e2fsprogs nfs-kernel-server fence-agents ipmitool

# The client uses this disk too, so each server enables its own services.
chroot "$root" systemctl disable nfs-server corosync pacemaker pcsd pcsd-ruby
chroot "$root" systemctl enable systemd-networkd
# The emulator needs 30 s to list all units, and pcs gives up after 25 s. So let pcs list only those that it looks for.
sed -i 's/"list-unit-files", "--full"/&, "corosync*", "pacemaker*", "sbd*", "pcsd*"/' \
  "$root/usr/lib/python3/dist-packages/pcs/common/services/drivers/systemd.py"
# `pcs cluster setup` waits 60 s for pcsd, and refuses the option --request-timeout that its error message advises.
echo 'default_request_timeout = 300' >>"$root/usr/lib/python3/dist-packages/pcs/settings.py"
# With its init script, each change of a unit reloads systemd three times, which takes the emulator a minute.
rm -f "$root"/etc/{init.d/,rc?.d/[SK]??}{corosync*,pacemaker,pcsd*,sbd,keepalived}
echo '127.0.0.1 localhost' >"$root/etc/hosts"
for number in 1 2 3; do
  echo "192.0.2.$number node$number" >>"$root/etc/hosts"
  printf '%s\n' '[Match]' Name=eth0 "Host=node$number" '[Network]' "Address=192.0.2.$number/24" \
    >"$root/etc/systemd/network/node$number.network"
done
rm -f "$root/etc/hostname" "$root/var/lib/dbus/machine-id"
umount "$root/proc"

cd "$folder.new"
cp root/boot/vmlinuz-* vmlinuz
cp root/boot/initrd.img-* initrd.img
cp -p root/etc/hosts root/root/.ssh/id_ed25519 root/etc/ssh/ssh_known_hosts .
mkfs.ext4 -q -E lazy_itable_init=0 -d root disk.raw 3G
rm -rf --one-file-system root
mv "$folder.new" "$folder"
