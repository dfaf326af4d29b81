# A peer whose file was not translated gets the health checker of the first node. This part makes sure that the peer
# balances and checks in the same way today. The general comparison covers only the list of its real servers.
add_hook preflight compare_virtual_servers_of_peers

compare_virtual_servers_of_peers() {
  local node model=${plan[balancers]%% *} text
  # After the cutover, keepalived.conf on the nodes has no effect.
  if [[ ${changing:-} == yes || -e $WORK_DIR/cutover-begun ]]; then return 0; fi
  for node in ${plan[balancers]}; do
    if ! grep -qx peer <<<"$(print_assumed_settings "$node")"; then continue; fi
    if ! is_reachable "$model" || ! is_reachable "$node"; then continue; fi
    query_nodes "$model $node" node_list_virtual_server_settings "$KEEPALIVED_UNIT"
    # Print the places of the settings that only one node has. Their values may be secret.
    text=$(awk -F '\t' '
      NF == 1 { print "     " $0; next }
      { node = $1; sub(/ .*/, "", node); place[NR] = $1; setting[NR] = $2; if (!seen[node, $2]++) count[$2]++ }
      END { for (at = 1; at <= NR; at++) if (at in place && count[setting[at]] == 1 && ++shown <= 12) print "     " place[at] }
    ' <<<"$node_output")
    if [[ -z $text ]]; then continue; fi
    text="$node would get the health checker of $model, but their virtual servers differ or cannot be compared:"$'\n'$text$'\n'
    if [[ ${option["accept-differences"]:-} == yes ]]; then
      say "$text   The cluster will follow the plan (--accept-differences)."
    else
      problem "$text   Translate the files of all nodes. If the plan is what you want, add --accept-differences."
    fi
  done
}

# Prints the place of each setting of the load balancer, a tab, and the setting with the blocks around it.
node_list_virtual_server_settings() { # UNIT
  local lines
  if ! lines=$(node_list_keepalived_lines "$1"); then echo 'has a keepalived.conf that this script cannot read' && return 0; fi
  awk -F '\t' '
    { setting = substr($0, length($1) + 2); gsub(/\t/, " > ", setting) }
    $NF !~ /^password / && setting ~ /^(virtual_server|SSL|global_defs > lvs_(sync_daemon|timeouts))/ { print $1 "\t" setting }
  ' <<<"$lines"
}
