# This part asks systemd about the units that the cluster runs. Pacemaker sees no crash that systemd repairs, and it
# forgets a failed start after a few seconds.
add_hook preflight check_units_can_start_without_vips
add_hook more_checks check_health_of_units

# shellcheck disable=SC2154 # only migrate.sh sets `changing`, and only migrate.sh calls this function
check_units_can_start_without_vips() {
  local node text resource vips=()
  for resource in "${resources[@]}"; do vips+=("${plan["address $resource"]}"); done
  while read -r node _ text; do
    if [[ $changing == yes ]]; then warn "$node: $text"; else problem "$node: $text"; fi
  done < <(run_for_each_unit node_check_nonlocal_bind "${vips[@]}")
}

check_health_of_units() {
  local node text
  while read -r node _ text; do report_failed_check "$node: $text"; done < <(run_for_each_unit node_check_unit_health)
}

run_for_each_unit() { # FUNCTION ARGUMENT...
  local id node kind
  for id in "${planned_ids[@]}"; do
    if [[ ${plan["agent $id"]:-} != systemd:* ]]; then continue; fi
    if [[ ${planned["meta-names $id"]:-} == *@(target-role|is-managed|maintenance)* ]]; then continue; fi
    kind=${plan["group $id"]:+member}
    for node in "${reachable_nodes[@]}"; do
      if [[ -n ${plan["avoids ${plan["group $id"]:-$id-clone} $node"]:-} ]]; then continue; fi
      on_node "$node" "$1" "${plan["agent $id"]#systemd:}" "${kind:-clone}" "${@:2}" </dev/null |
        sed "s/^/$node /" || true
    done
  done
}

# A clone starts before its node has the VIPs. With Keepalived, notify_master may have restarted the service instead.
node_check_nonlocal_bind() { # UNIT clone|member VIP...
  local group sockets socket vip ip
  if [[ $2 != clone ]]; then return 0; fi
  if [[ $(systemctl show --value --property=ActiveState "$1") == failed ]]; then
    echo "problem $1 has failed, and must run on every node. Start it. If it listens on a VIP, first set the sysctl" \
      "net.ipv4.ip_nonlocal_bind=1, or that of ipv6, on every node."
    return 0
  fi
  group=$(systemctl show --value --property=ControlGroup "$1")
  if [[ -z $group ]]; then return 0; fi
  # An older ss does not show the socket options that allow a foreign address.
  sockets=$({ ss -HOlntup --inet-sockopt 2>/dev/null || ss -Hlntup; } | grep -vE ' (freebind|transparent) ' |
    grep -Ff <(find /sys/fs/cgroup{,/systemd}"$group" -name cgroup.procs -exec sed 's/.*/pid=&,/' {} + 2>/dev/null) |
    awk '{ gsub(/[][]|%[^:]*/, "", $5); print $5 }') || true
  for vip in "${@:3}"; do
    ip=ipv4
    if [[ $vip == *:* ]]; then ip=ipv6; fi
    for socket in $sockets; do
      if [[ ${socket%:*} != "$vip" ]]; then continue; fi
      # A server such as named opens its port on each address that appears, and so needs no VIP to start. It has that
      # port on the loopback and on the node's own address too.
      if grep -qxE "(127.0.0.1|::1):${socket##*:}" <<<"$sockets" && grep -E ":${socket##*:}\$" <<<"$sockets" |
        sed 's/:[0-9]*$//' | grep -qvxFf <(printf '%s\n' 127.0.0.1 ::1 "${@:3}"); then continue; fi
      if [[ $(sysctl -n "net.$ip.ip_nonlocal_bind") == 1 ]]; then continue; fi
      echo "problem $1 listens on the VIP $vip, so it cannot start on a node without that VIP. On every node, run:" \
        "echo net.$ip.ip_nonlocal_bind=1 >/etc/sysctl.d/90-nonlocal-$ip.conf && sysctl -w net.$ip.ip_nonlocal_bind=1"
      return 0
    done
  done
}

node_check_unit_health() { # UNIT clone|member
  local count since patience=5
  if ! systemctl is-active --quiet pacemaker; then return 0; fi
  if [[ $(crm_standby --query --quiet 2>/dev/null) == @(on|true|yes|1) ]]; then return 0; fi
  while [[ $2 == clone && $(systemctl show --value --property=ActiveState "$1") == @(inactive|failed|*activating) ]]; do
    if ((patience-- == 0)); then echo "problem $1 is down. See: journalctl -u $1" && return 0; fi
    sleep 1
  done
  # NRestarts lacks a service that exits with an error, because Pacemaker restarts that. Only its starts count, which
  # have its description of the unit, so that exits from before the migration do not.
  count=$(journalctl --quiet --boot --since=-10min --output=cat _PID=1 "UNIT=$1.service" 2>/dev/null | awk '
    /^(Started|Stopping)/ { up = /^Started.*Cluster Controlled/ } /Scheduled restart/ { n -= failed }
    /Failed with result/ { failed = up; n += up; up = 0 } END { print n + 0 }') || true
  if ((${count:-0} >= 3)); then
    echo "problem $1 keeps crashing. It has exited $count times in the last 10 minutes. See: journalctl -u $1"
    return 0
  fi
  count=$(systemctl show --value --property=NRestarts "$1")
  if ((${count:-0} < 3)); then return 0; fi
  since=$(TZ=UTC systemctl show --value --property=InactiveExitTimestamp "$1")
  if (($(date +%s) - $(date -d "$since" +%s) > 600)); then return 0; fi
  echo "problem $1 keeps crashing. systemd has restarted it $count times, last at $since. See: journalctl -u $1." \
    "After the repair, run: systemctl reset-failed $1"
}
