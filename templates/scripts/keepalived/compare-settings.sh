# This part compares keepalived.conf on each node with what the plan assumes. A file may have changed since the
# translation. And a plan that was made from one file assumes the peers that this file implies.
add_hook preflight compare_settings_with_plan

compare_settings_with_plan() {
  local node settings text remedy files='' differences priorities first=()
  # After the cutover, keepalived.conf on the nodes has no effect.
  if [[ $changing == yes || -e $WORK_DIR/cutover-begun ]]; then return 0; fi
  for node in "${nodes[@]}"; do files+=" $node=$node.conf"; done
  for node in "${reachable_nodes[@]}"; do
    settings=$(print_assumed_settings "$node")
    query_nodes "$node" node_list_setting_differences "$KEEPALIVED_UNIT" "$settings"
    differences=$node_output
    remedy="Translate the files that the nodes have now."
    if grep -qx peer <<<"$settings"; then
      remedy="The plan was made without the file of $node. Copy the file of each node, and run: kp2pcm$files > migrate.sh"
      differences=${differences/#"$node unreadable"/$node The file is missing, or has a line that this script cannot resolve.}
      # The plan gives all peers the same score.
      if [[ ${#nodes[@]} -gt 2 && -z $differences ]]; then
        priorities=$(on_node "$node" node_list_keepalived_settings "$KEEPALIVED_UNIT" | sed -n 's/.*\tvrrp_instance .* > priority //p')
        first+=("$node" "$priorities")
        if [[ $priorities != "${first[1]}" ]]; then differences="$node the plan assumes: the same priorities as on ${first[0]}"; fi
      fi
    fi
    if [[ -z $differences ]]; then continue; fi
    if [[ $differences == "$node unreadable" ]]; then
      warn "$node: keepalived.conf is missing, or has a line that this script cannot resolve. Make sure" \
        "yourself that it matches the plan."
      continue
    fi
    text=$(sed -n '1,12s/^[^ ]*/    /p; 13s/.*/     and more/p' <<<"$differences")
    text="$node: keepalived.conf differs from what the plan assumes."$'\n'$text$'\n'
    if [[ ${option["accept-differences"]:-} == yes ]]; then
      say "$text   The cluster will follow the plan (--accept-differences)."
    else
      problem "$text   $remedy"$'\n'"   If the plan is what you want, add --accept-differences."
    fi
  done
}
