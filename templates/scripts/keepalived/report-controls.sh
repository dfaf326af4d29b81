# This part stops a first migration that would lose a failover, or the return of a node.
add_hook risks report_keepalived_controls

report_keepalived_controls() {
  local node kind text code report before=$problems lost_kinds=(job bound inline)
  # A standby replaces the stop in a notify command, and a replicated resource replaces the whole failover.
  if [[ $(list_hook_functions describe_standby) == *by_script* ]]; then lost_kinds+=(restart revives); elif [[ -z ${plan[followed]} ]]; then lost_kinds+=(notify); fi
  # The translation reports a stop in a command of keepalived.conf as KP382.
  if is_risk_accepted KP382; then lost_kinds=("${lost_kinds[@]/inline/}") && lost_kinds=("${lost_kinds[@]/notify/}"); fi
  query_nodes "${reachable_nodes[*]}" node_describe_keepalived_controls "$KEEPALIVED_UNIT" "${lost_kinds[@]}" \
    "${accepted_controls[@]}"
  while read -r node kind text; do
    if [[ $text == *'(KP731)' ]]; then code=KP731; else code=KP730; fi
    report=problem
    if [[ $changing == yes || -e $WORK_DIR/cutover-begun ]] || is_risk_accepted_by_option "$code"; then report=warn; fi
    case $kind in
      problem) "$report" "$node: ${text//\\n/$'\n'}"$'\n'"   To accept this risk, add --accept-risk $code." ;;
      warn) warn "$node: ${text//\\n/$'\n'}" ;;
    esac
  done <<<"$node_output"
  if ((problems == before)); then return 0; fi
  say "Try that with Keepalived, run kp2pcm collect, and translate again."
  say "kp2pcm.yaml can then accept KP730 or KP731 of that translation too."
}
