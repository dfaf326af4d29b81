# Reports what would stop rollback.sh, long before anybody needs that script.
add_hook more_checks check_rollback_would_work

check_rollback_would_work() {
  local kind text is_clean=yes
  # The failover test does not depend on keepalived.conf.
  if [[ ${option[drill]:-} == yes ]]; then return 0; fi
  find_rollback_obstacles "$(cibadmin --query --scope resources 2>/dev/null || true)" "${planned_ids[*]}"
  while read -r kind text; do
    case $kind in
      problem) rank=later report_failed_check "a rollback would fail on $text" ;;
      loss) rank=later report_failed_check "$text" ;;
      # The owner may have good reasons for these, and no repair would end the message. So they are no failures.
      doubt | added) warn "$text." ;;
      *) continue ;;
    esac
    is_clean=no
  done <<<"$rollback_obstacles"
  if [[ ${reachable_nodes[*]} != "${nodes[*]}" ]]; then
    say "note    keepalived.conf was not compared between all nodes, so a rollback may find a split brain. Run: kp2pcm run check.sh"
  elif [[ $is_clean == yes ]]; then
    report_passed_check "keepalived.conf is ready for a rollback"
  fi
}
