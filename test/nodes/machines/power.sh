#!/usr/bin/env bash
# Usage: power.sh on|off|status NUMBER
# Switches the virtual machine nodeNUMBER, whose files are in the working directory. `off` is a power loss, in which
# the machine loses all that it has not written to a disk.
set -euo pipefail
node=node$2

is_on() { [[ -s $node.pid && -e /proc/$(<"$node.pid")/cwd ]]; }

case $1 in
  status) is_on ;;
  off) while is_on; do kill -KILL "$(<"$node.pid")" && sleep 0.1; done ;;
  on)
    # Without address randomisation, the emulator can reuse its translation of a program.
    is_on || qemu-system-x86_64 -accel tcg -m 1536 -nodefaults -display none -daemonize -pidfile "$node.pid" \
      -kernel image/vmlinuz -initrd image/initrd.img -serial "file:$node.console" -device virtio-rng-pci \
      -append "root=/dev/vda ro console=ttyS0 quiet net.ifnames=0 mitigations=off norandmaps init_on_alloc=0 systemd.hostname=$node $(<clock)" \
      -drive "file=$node.raw,format=raw,if=virtio,cache=unsafe" \
      -drive file=shared.raw,format=raw,if=virtio,cache=unsafe,file.locking=off \
      -netdev "tap,id=lan,ifname=$node,script=no,downscript=no" \
      -device "virtio-net-pci,netdev=lan,romfile=,mac=52:54:00:00:00:0$2" 2>>qemu.log
    ;;
esac
