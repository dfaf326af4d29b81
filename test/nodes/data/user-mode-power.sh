#!/usr/bin/env bash
# Usage: user-mode-power.sh on|off|serve DIRECTORY [NODE [ROOT-DISK]]
# The power switch of the user-mode kernels. It must run in the outer namespaces of a test cluster, which have no route
# to the outside. `serve` carries out the requests of the fence agent.
set -u
directory=$2 node=${3:-}

power_off() { # NODE
  # Each kernel leads a process group.
  if [[ -s /run/$1.kernel ]]; then kill -KILL -- "-$(<"/run/$1.kernel")"; fi
  rm -f "/run/$1.kernel" "/run/ssh-192.0.2.${1#db}"
  echo off >"$directory/power/$1"
}

case $1 in
  on)
    echo $$ >"/run/$node.kernel"
    echo on >"$directory/power/$node"
    # Other work on the host must not starve the kernel, or its timeouts would run out.
    echo -15 >/proc/self/autogroup || true
    # A kernel and its programs switch to each other all the time, which is faster on a single CPU.
    exec taskset -c $((${node#db} % $(nproc))) linux.uml mem=1G "ubd0=$directory/$node.changes,$4" \
      "ubd1=$directory/$node.data" root=/dev/ubda rw "eth0=tuntap,port-$node,02:00:00:00:00:0${node#db}" \
      uml_dir=/run/uml con=null con0=null,fd:1 "systemd.hostname=$node" "hostfs=$directory/power" \
      </dev/null >>"$directory/$node.console" 2>&1
    ;;
  off) power_off "$node" ;;
  serve) tail -n +1 -f "$directory/power/request" | while read -r _ node; do power_off "$node"; done ;;
esac
