#!/usr/bin/env bash
# Usage: linux-client.sh ADDRESS:EXPORT
# Boots a user-mode Linux on the network of a test cluster, which mounts the export with NFS 4.2 and runs write_files.py
# on this script's standard input and output. It must run in the outer namespaces of that cluster.
set -euo pipefail
PATH=$PATH:/usr/sbin:/sbin
tests=$(realpath "${0%/*}/../..")
work=/run/cluster/linux-client

mkdir -p "$work/lib"
ln -s /usr/lib/uml/modules "$work/lib/modules"
cc -shared -fPIC -o "$work/preload.so" "$tests/harness/register-size.c"
ip tuntap add port-linux mode tap
ip link set port-linux master segment up

cat >"$work/init" <<END
#!/bin/bash -e
export PATH=/usr/sbin:/usr/bin:/sbin:/bin
trap 'echo o >/proc/sysrq-trigger; sleep 5' EXIT
mount -t proc proc /proc
mount -t devtmpfs dev /dev || true
modprobe -d $work nfsv4
ip address add 192.0.2.102/24 dev eth0
ip link set eth0 up
mount -i -t nfs4 -o vers=4.2,hard,addr=${1%:*},clientaddr=192.0.2.102 $1 /mnt
mkdir /mnt/linux
exec <>/dev/tty1 >&0
stty -echo -opost
python3 -B ${tests@Q}/nfs/write_files.py write /mnt/linux 1
END
chmod +x "$work/init"

# The kernel needs its own session, because it kills its whole process group when it exits.
setsid --wait env LD_PRELOAD="$work/preload.so" linux.uml mem=256M root=none rootfstype=hostfs rootflags=/ ro \
  "init=$work/init" "uml_dir=$work" eth0=tuntap,port-linux,02:00:00:00:00:66 con=null con0=null,fd:1 con1=fd:0,fd:3 \
  3>&1 &>"$work/console" || true
tail "$work/console" >&2
