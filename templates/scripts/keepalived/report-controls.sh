# This part stops a first migration that would lose a failover, or the return of a node.
add_hook preflight report_keepalived_controls

report_keepalived_controls() {
  local node kind text report=problem before=$problems lost_kinds=(job bound inline)
  # A standby replaces the stop in a notify command, and a replicated resource replaces the whole failover.
  if [[ $(list_hook_functions describe_standby) == *by_script* ]]; then lost_kinds+=(restart revives); elif [[ -z ${plan[followed]} ]]; then lost_kinds+=(notify); fi
  if [[ $changing == yes || -e $WORK_DIR/cutover-begun || ${option["accept-differences"]:-} == yes ]]; then report=warn; fi
  query_nodes "${reachable_nodes[*]}" node_describe_keepalived_controls "$KEEPALIVED_UNIT" "${lost_kinds[@]}" \
    "${accepted_controls[@]}"
  while read -r node kind text; do
    case $kind in problem | warn) "${kind/problem/$report}" "$node: ${text//\\n/$'\n'}" ;; esac
  done <<<"$node_output"
  if ((problems == before)); then return 0; fi
  say "Try that with Keepalived, run kp2pcm collect, and translate again."
  say "To continue as it is, accept KP730 or KP731 of that translation in kp2pcm.yaml, or add --accept-differences."
}
