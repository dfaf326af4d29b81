#!/usr/bin/env bash
# Usage: keeper.sh IMAGE NAME NODE...
# Runs as PID 1 of the namespaces that contain a whole test cluster: a network bridge, the nodes, a client, a monitor
# machine and a simulated power switch. The cluster exists only in memory and only in these namespaces. When this
# process exits, only empty cgroups remain, and remove-cluster.sh removes them.
set -euo pipefail

image=$1 cluster=$2
nodes=("${@:3}")
here=$(cd "$(dirname "$0")" && pwd)
run=/run/cluster

mount -t tmpfs -o mode=755 tmpfs /run
mkdir -p "$run"/{cgroup,nodes,power,exchange,wiring} /run/netns
"$here/mount-cgroups.sh" "$run/cgroup"
printf '%s\n' "$image" >"$run/image"
printf '%s\n' "$cluster" >"$run/name"
printf '%s\n' "${nodes[@]}" >"$run/names"

# Create the bridge that connects all machines of the test cluster.
ip link set lo up
ip link add segment type bridge stp_state 0 forward_delay 0 mcast_snooping 0
echo 1 >/proc/sys/net/ipv6/conf/segment/disable_ipv6
ip link set segment up

"$here/inside.sh" attach client
"$here/inside.sh" attach monitor

# Keeps raising the CPU priority of Corosync, Pacemaker, sbd and Keepalived, so that other work does not distort
# the tests' timings. `nice` is not enough: each daemon has its own session, and with kernel.sched_autogroup_enabled the
# kernel shares CPU time between sessions. So this sets the priority of each session's autogroup.
prefer_daemons() {
  local process name session
  local -A looks=()
  while sleep 0.5; do
    for process in /proc/[0-9]*; do
      # A daemon has its name and its session within seconds. Reading all processes for ever would be costly.
      if ((${looks[$process]:-0} >= 20)); then continue; fi
      looks[$process]=$((${looks[$process]:-0} + 1))
      # Select only session leaders. This skips a keepalived command that a script runs in the script's session.
      # Ignore errors, because the process may have exited.
      read -r _ name _ _ _ session _ <"$process/stat" || continue
      if [[ $process == "/proc/$session" && $name == \(@(corosync|pacemaker|keepalived|sbd)* ]]; then
        echo -19 >"$process/autogroup" || true
      fi
    done 2>/dev/null
    for process in "${!looks[@]}"; do
      if [[ ! -d $process ]]; then unset 'looks[$process]'; fi
    done
  done
}
if [[ -e /proc/self/autogroup ]]; then prefer_daemons </dev/null >/dev/null & fi

# Simulate a power switch. It reads the requests `off NODE`, `on NODE` and `reboot NODE` from a FIFO. The file
# $run/power/NODE contains the node's current state, `on` or `off`.
mkfifo "$run/power/request"
exec 7<>"$run/power/request"
echo ready
exec >/dev/null
while read -r action node <&7; do
  case $action in
    off | reboot) "$here/inside.sh" power-off "$node" || true ;;
  esac
  case $action in
    on) "$here/inside.sh" boot "$node" || true ;;
    # After a reboot request, leave the node off unless the file $run/power/boots exists. A node that comes back in the
    # middle of a measurement would disturb it.
    reboot) if [[ -e $run/power/boots ]]; then "$here/inside.sh" boot "$node" || true; fi ;;
  esac
done
