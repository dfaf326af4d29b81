# shellcheck shell=bash
# These functions run three virtual machines from the working directory. The caller has its own network and mount
# namespaces, and is their workstation. There is no route to the outside.

machines=$(dirname "${BASH_SOURCE[0]}")

on() { ssh "root@node$1" "set -e; $2"; } # NUMBER COMMANDS

wait_until() { # SECONDS COMMAND...
  local deadline=$((SECONDS + $1 * slowdown))
  until "${@:2}" &>/dev/null; do
    if ((SECONDS > deadline)); then echo "Still false after $1 s of the machines: ${*:2}" && return 1; fi
    sleep 5
  done
}

# The emulator runs a resource agent far slower than the host does. So the clocks of the machines run this many
# times slower, which leaves the agents more processor time within their timeouts. 1 is real time.
slowdown=${KP2PCM_SLOWDOWN:-3}

start_machines() { # IMAGE
  local number
  ln -s "$1" image
  awk -v factor="$slowdown" '/^cpu MHz/ { printf "tsc=reliable tsc_early_khz=%d", $4 * 1000 * factor; exit }' /proc/cpuinfo >clock
  mount --bind image/hosts /etc/hosts
  printf '%s\n' "IdentityFile $1/id_ed25519" "GlobalKnownHostsFile $1/ssh_known_hosts" 'UserKnownHostsFile /dev/null' \
    'KexAlgorithms curve25519-sha256' 'ControlMaster auto' "ControlPath $PWD/%h.ssh" 'ControlPersist yes' >ssh_config
  mount --bind ssh_config /etc/ssh/ssh_config
  ip link set lo up
  ip link add lan address 52:54:00:00:00:64 up type bridge
  for number in 100 101 102; do ip address add "192.0.2.$number/24" dev lan; done
  mkdir -p content/share
  mkfs.ext4 -q -E lazy_itable_init=0 -d content shared.raw 1G
  for number in 1 2 3; do
    ip tuntap add "node$number" mode tap
    ip link set "node$number" master lan up
    cp --sparse=always image/disk.raw "node$number.raw"
    "$machines/power.sh" on "$number"
  done
  for number in 1 2; do setsid -f /usr/bin/python3 "$machines/ipmi.py" "$number" &>>ipmi.log; done
  for number in 1 2 3; do wait_until 600 on "$number" true; done
}

cut_power() { # NUMBER
  ssh -q -O exit "root@node$1" || true
  "$machines/power.sh" off "$1"
}
