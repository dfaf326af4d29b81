#!/usr/bin/env bash
# Usage: inside.sh ACTION ...
# Controls the machines of a test cluster. It must run inside the cluster's namespaces (see keeper.sh).
#   attach NAME             Creates the network namespace of a machine and connects it to the bridge.
#   boot NODE               Powers a node on, unless it is already running.
#   install NODE IMAGE      Switches a powered-off node to another image. Changed files on its disk are kept.
#   renew NODE              Erases the disk of a powered-off node, to simulate a replacement machine.
#   power-off NODE          Simulates a power cut: takes the links down, then kills all processes of the node.
#   freeze NODE             Suspends all processes of the node, as if its kernel hung. Its addresses stay up.
#   cable NODE up|down      Connects or disconnects the node's network cable.
#   enter NODE COMMAND...   Runs a command on a node. Other machines, such as client, use the host's programs.
set -euo pipefail
umask 022
here=$(cd "$(dirname "$0")" && pwd)
run=/run/cluster

# Prints the host number N of a machine. It is the last part of 192.0.2.N, 2001:db8:77::N and the MAC address.
number_of() {
  case $1 in
    client) echo 100 ;;
    monitor) echo 101 ;;
    *) grep -nxF -- "$1" "$run/names" | cut -d: -f1 ;;
  esac
}

attach() { # NAME
  local number
  number=$(number_of "$1")
  if ip netns list | grep -qE "^$1( |\$)"; then ip netns del "$1"; fi
  ip link del "port-$1" 2>/dev/null || true
  ip netns add "$1"
  ip link add "port-$1" type veth peer name eth0 netns "$1"
  ip -n "$1" link set eth0 address "$(printf '02:00:00:00:00:%02x' "$number")"
  ip -n "$1" link set lo up
  ip -n "$1" addr add "192.0.2.$number/24" brd + dev eth0
  ip -n "$1" addr add "2001:db8:77::$number/64" dev eth0 nodad
  # Give the client an address in a second subnet, in which the nodes have no fixed address.
  if [[ $1 == client ]]; then ip -n "$1" addr add "198.51.100.$number/24" brd + dev eth0; fi
  ip -n "$1" link set eth0 up
  echo 1 >"/proc/sys/net/ipv6/conf/port-$1/disable_ipv6"
  ip link set "port-$1" master segment up
  # A rehearsal replaces these interfaces and addresses with its own.
  if [[ -e $run/wiring/$1 ]]; then bash -e "$run/wiring/$1"; fi
}

pid_of() { # NODE
  local pid
  pid=$(cat "$run/nodes/$1/pid" 2>/dev/null || true)
  if [[ -n $pid && -e /proc/$pid ]]; then echo "$pid"; fi
}

image_of() { # NODE
  cat "$run/nodes/$1/image" 2>/dev/null || cat "$run/image"
}

install_system() { # NODE IMAGE
  local folder=$run/nodes/$1 former kind name id
  former=$(image_of "$1")
  prepare_disk "$1"
  # Change the ownership of the node's files, because hacluster and haclient may have other IDs in the new image.
  for kind in passwd:hacluster:uid group:haclient:gid; do
    IFS=: read -r kind name id <<<"$kind"
    read -r from to < <(awk -F: -v name="$name" '$1 == name { printf "%s ", $3 } END { print "" }' "$former/etc/$kind" "$2/etc/$kind")
    find "$folder/upper" "-$id" "$from" -exec "$(if [[ $id == uid ]]; then echo chown; else echo chgrp; fi)" -h "$to" {} +
  done
  printf '%s\n' "$2" >"$folder/image"
  set_password "$1"
  # Keep the SSH keys of the cluster's original image, because the other nodes trust only those keys.
  mkdir -p "$folder"/upper/{root,etc/ssh}
  cp -a "$(cat "$run/image")/root/.ssh" "$folder/upper/root/"
  cp -a "$(cat "$run/image")"/etc/ssh/ssh_{host_*,known_hosts} "$folder/upper/etc/ssh/"
}

# Sets the password of the user hacluster on a node's disk to `password`.
set_password() { # NODE
  local shadow=$run/nodes/$1/upper/etc/shadow
  awk -v hash="$(openssl passwd -6 password)" -F: -v OFS=: '$1 == "hacluster" { $2 = hash } 1' \
    "$(image_of "$1")/etc/shadow" >"$shadow"
  chmod 640 "$shadow"
  chgrp --reference="$(image_of "$1")/etc/shadow" "$shadow"
}

prepare_disk() { # NODE
  local folder=$run/nodes/$1 name number=0
  if [[ -e $folder/upper ]]; then return 0; fi
  mkdir -p "$folder"/{upper/etc,work,root}
  printf '%s\n' "$1" >"$folder/upper/etc/hostname"
  printf '%s\n' "$(tr -d - </proc/sys/kernel/random/uuid)" >"$folder/upper/etc/machine-id"
  {
    echo '127.0.0.1 localhost'
    while read -r name; do
      number=$((number + 1))
      echo "192.0.2.$number $name"
    done <"$run/names"
  } >"$folder/upper/etc/hosts"
  set_password "$1"
}

boot() { # NODE
  local folder=$run/nodes/$1 group starter pid=
  if [[ -n $(pid_of "$1") ]]; then return 0; fi
  attach "$1"
  prepare_disk "$1"
  : >"$folder/console"
  mkdir -p "$folder/watchdog"
  if [[ ! -p $folder/watchdog/fifo ]]; then mkfifo "$folder/watchdog/fifo"; fi
  group=$run/cgroup/kp2pcm-$(cat "$run/name")-$1
  mkdir -p "$group"
  (
    echo "$BASHPID" >"$group/cgroup.procs"
    exec setsid nsenter --net="/run/netns/$1" \
      unshare --mount --pid --uts --ipc --cgroup --fork --kill-child \
      "$here/node.sh" "$1" "$(image_of "$1")" "$run"
  ) </dev/null >"$folder/boot.log" 2>&1 &
  starter=$!
  for _ in {1..100}; do
    pid=$(cat "/proc/$starter/task/$starter/children" 2>/dev/null || true)
    pid=${pid%% *}
    if [[ -n $pid && $(cat "/proc/$pid/comm" 2>/dev/null) == systemd ]]; then
      printf '%s\n' "$pid" >"$folder/pid"
      setsid --fork python3 "$here/watchdog.py" "$folder/watchdog" "$pid" "$here/inside.sh" power-off "$1" \
        </dev/null >"$folder/watchdog/log" 2>&1
      echo on >"$run/power/$1"
      return 0
    fi
    if [[ ! -e /proc/$starter ]]; then break; fi
    sleep 0.1
  done
  echo "$1 does not boot: $(cat "$folder/boot.log")" >&2
  return 1
}

power_off() { # NODE
  local pid port freezer
  freezer=$run/cgroup/kp2pcm-$(cat "$run/name")-$1/cgroup.freeze
  # Suspend the node first, or its daemons would still react to the loss of their links.
  if [[ -e $freezer ]]; then echo 1 >"$freezer"; fi
  for port in $(ip -o link | sed -nE "s/^[0-9]+: (port[0-9]*-$1)@.*/\1/p"); do ip link set "$port" down; done
  pid=$(pid_of "$1")
  if [[ -n $pid ]]; then
    # Kill PID 1 of the node's PID namespace, which kills all processes of the node. Ignore an error, because the node
    # may have just shut down by itself.
    kill -KILL "$pid" 2>/dev/null || true
    # It becomes a zombie when all other processes of the node are gone.
    for _ in {1..100}; do
      if ! grep -qs '^State:.[^Z]' "/proc/$pid/status"; then break; fi
      sleep 0.05
    done
  fi
  # The parent of that process is suspended too, and could not collect its exit status.
  if [[ -e $freezer ]]; then echo 0 >"$freezer"; fi
  while [[ -n $pid && -e /proc/$pid ]]; do sleep 0.05; done
  rm -f "$run/nodes/$1/pid"
  echo off >"$run/power/$1"
}

enter() { # NODE COMMAND...
  local pid
  if [[ ! -d $run/nodes/$1 ]]; then exec ip netns exec "$@"; fi
  pid=$(pid_of "$1")
  if [[ -z $pid ]]; then
    echo "$1 is not running" >&2
    exit 1
  fi
  # Enter all namespaces of the node, including its cgroup namespace. The command belongs to no systemd unit, so the
  # node's systemd kills it only at shutdown. Like the node's own processes, it does not get CAP_SYS_BOOT.
  exec setpriv --bounding-set -sys_boot --inh-caps -sys_boot \
    nsenter --target "$pid" --mount --uts --ipc --net --pid --cgroup --root --wd -- env -i \
    PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin HOME=/root TERM="${TERM:-dumb}" \
    LC_ALL=C.UTF-8 "${@:2}"
}

case $1 in
  attach) attach "$2" ;;
  boot) boot "$2" ;;
  install) install_system "$2" "$3" ;;
  renew) rm -rf "$run/nodes/$2"/{upper,work} ;;
  power-off) power_off "$2" ;;
  freeze) echo 1 >"$run/cgroup/kp2pcm-$(cat "$run/name")-$2/cgroup.freeze" ;;
  cable) ip link set "port-$2" "$3" ;;
  enter) enter "${@:2}" ;;
  *) exit 2 ;;
esac
