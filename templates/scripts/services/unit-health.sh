# This part asks systemd about the units that the cluster runs. Pacemaker sees no crash that systemd repairs.
add_hook preflight check_units_can_start_without_vips
add_hook place_checks check_units_behind_vips
add_hook more_checks check_health_of_units
add_hook standby_ended wait_for_checks_of_units

# Prints GROUP NODE RESOURCE UNIT for each unit that must run on the node that holds the VIPs of a group.
list_units_behind_vips() {
  local group vip id
  for group in "${moving_groups[@]}"; do
    read -r vip _ <<<"${plan["members $group"]:-none}"
    if [[ ${holders[$vip]:-} != +([! ]) ]]; then continue; fi
    for id in ${plan["services $group"]:-} ${pacemaker["parts $group"]:-}; do
      if [[ ${plan["agent $id"]:-} != systemd:* || -n ${plan["avoids $id-clone ${holders[$vip]}"]:-} ]]; then continue; fi
      echo "$group ${holders[$vip]} $id ${plan["agent $id"]#systemd:}"
    done
  done
}

check_units_behind_vips() {
  local group node id unit
  while read -r group node id unit; do
    if is_reachable "$node"; then
      [[ $(on_node "$node" systemctl show --value --property=ActiveState "$unit") == @(inactive|failed|*activating) ]]
    else
      [[ " ${pacemaker["runs $id"]:-} " != *" $node "* ]]
    fi || continue
    rank=fault report_failed_check "$unit is down on $node, which holds $group. Repair it, and run there:" \
      "systemctl reset-failed $unit; $WAIT_FIRST pcs resource refresh $id"
  done < <(list_units_behind_vips)
}

# A standby has stopped the units, so their checks fail at first. The VIPs return only after `rise` successes.
wait_for_checks_of_units() { # NODE
  local item patience=120
  for item in ${plan[watched]}; do
    while read_cluster_status "$this_node" && ! is_check_failure_expected "$item" "$1" &&
      [[ -n ${plan["bad $item"]} && $(get_health_check_result_on_node "$item" "$1") == failing ]] && ((patience-- > 0)); do
      sleep 1
    done
  done
  wait_until_idle
}

# shellcheck disable=SC2154 # only migrate.sh sets `changing`, and only migrate.sh calls this function
check_units_can_start_without_vips() {
  local node text resource vips=()
  for resource in "${resources[@]}"; do vips+=("${plan["address $resource"]}"); done
  while read -r node _ text; do
    if [[ $changing == yes ]]; then warn "$node: $text"; else problem "$node: $text"; fi
  done < <(run_for_each_unit node_check_nonlocal_bind "${vips[@]}")
}

check_health_of_units() {
  local node kind text rank
  while read -r node kind text; do
    if [[ $kind == warn ]]; then rank=later; else rank=fault; fi
    report_failed_check "$node: $text"
  done < <(run_for_each_unit node_check_unit_health)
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
  local count since lifetime patience=5
  if ! systemctl is-active --quiet pacemaker; then return 0; fi
  for lifetime in forever reboot; do # Without a lifetime, a permanent "off" hides a transient standby.
    if [[ $(crm_standby --query --quiet --lifetime "$lifetime" 2>/dev/null) == @(on|true|yes|1) ]]; then return 0; fi
  done
  while [[ $2 == clone && $(systemctl show --value --property=ActiveState "$1") == @(inactive|failed|*activating) ]]; do
    if ((patience-- == 0)); then echo "problem $1 is down. See: journalctl -u $1" && return 0; fi
    sleep 1
  done
  # NRestarts lacks the restarts by Pacemaker. Exits from before its start do not count.
  since=$(TZ=UTC systemctl show --value --property=ActiveEnterTimestamp pacemaker)
  since=$(($(date +%s) - $(date -d "${since:-@0}" +%s)))
  count=$(journalctl --quiet --boot "--since=-$((since < 600 ? since : 600))s" --output=cat _PID=1 "UNIT=$1.service" 2>/dev/null | awk '
    /^(Started|Stopping)/ { up = /^Started/ } /Scheduled restart/ { n -= failed }
    /Failed with result/ { failed = up; n += up; up = 0 } END { print n + 0 }') || true
  if ((${count:-0} >= 3)); then
    echo "warn $1 keeps crashing. It has exited $count times in the last 10 minutes. See: journalctl -u $1"
    return 0
  fi
  count=$(systemctl show --value --property=NRestarts "$1")
  if ((${count:-0} < 3)); then return 0; fi
  since=$(TZ=UTC systemctl show --value --property=InactiveExitTimestamp "$1")
  if (($(date +%s) - $(date -d "$since" +%s) > 600)); then return 0; fi
  echo "warn $1 keeps crashing. systemd has restarted it $count times, last at $since. See: journalctl -u $1." \
    "After the repair, run: systemctl reset-failed $1"
}
