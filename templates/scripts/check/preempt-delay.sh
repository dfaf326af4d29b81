# Waits until GROUP is back on NODE, its preferred node, after a test failover. preempt_delay postpones this failback.
wait_for_failback() { # GROUP NODE
  local left first=${plan["members $1"]%%[ /]*}
  if [[ $(find_preferred_node "$1") != "$2" ]]; then return 0; fi
  say "$2 takes $1 back after up to ${plan["delay $1"]} s (preempt_delay)."
  for ((left = ${plan["delay $1"]} + 30; left > 0; left -= 2)); do
    read_cluster_status "$this_node"
    if [[ ${pacemaker["runs $first"]:-} == "$2" ]]; then break; fi
    sleep 2
  done
}
