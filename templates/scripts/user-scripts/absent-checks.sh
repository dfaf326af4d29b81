# Like Keepalived, the cluster ignores a check that cannot run. check.sh reports it, because its failover is missing.
add_hook more_checks report_checks_that_cannot_run

report_checks_that_cannot_run() {
  local item node id
  for item in ${plan[watched]}; do
    for node in "${nodes[@]}"; do
      if [[ ${pacemaker["attribute $node $item"]:-} != absent ]] || ! does_check_matter_on_node "$item" "$node"; then continue; fi
      id=$(find_check_resource "$item" "$node")
      rank=check report_failed_check "$id cannot run on $node, so a failure there moves no VIP. Restore its script or" \
        "its user. For the cause, run there: journalctl -t kp2pcm"
    done
  done
}
