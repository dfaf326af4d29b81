# A node that a script has put on standby stays out after the rollback, as if the script had stopped Keepalived.
add_hook stays_out does_node_stay_out

# In a node's first minute, a script that asks for a standby only loses its result. Under Keepalived, it would stop the
# Keepalived that must take that node's VIPs over. So the cluster must first decide whether the node stays.
wait_for_postponed_standbys() {
  local waiting patience=75
  if [[ $dry_run == yes || -z $control_node || -z $own_resources ]] || is_in_maintenance_mode; then return 0; fi
  while read_cluster_status "$control_node" && waiting=$(list_checks_without_result) && [[ -n $waiting ]] && ((patience-- > 0)); do
    if ((patience == 74)); then say "Waiting about a minute at most for a result of:$waiting"; fi
    sleep 1
  done
}

list_checks_without_result() {
  local item node id
  for item in ${plan[watched]}; do
    for node in "${nodes[@]}"; do
      id=$(find_check_resource "$item" "$node")
      if [[ ${parameter_of["$id command"]:-} != *kp2pcm* || ${pacemaker["node $node"]:-} != online ]]; then continue; fi
      if [[ -z ${pacemaker["attribute $node $item"]:-} ]]; then printf ' %s on %s' "$id" "$node"; fi
    done
  done
}

# The cluster is in maintenance mode, so the end of the standby starts nothing.
record_nodes_that_stay_out() {
  local node out=()
  if [[ $dry_run == yes || -z $control_node ]]; then return 0; fi
  for node in "${nodes[@]}"; do
    if [[ -n $(on_node "$control_node" node_print_script_behind_standby "$node") ]]; then out+=("$node"); fi
  done
  # If all VIPs are down, every Keepalived gets its chance.
  if ((${#out[@]} > 0 && ${#holders[@]} > 0)); then write_state_file stay-out "${out[*]}"; fi
  for node in "${out[@]}"; do run on_node "$control_node" crm_attribute --type nodes --node "$node" --name standby --delete; done
}

nodes_that_stay_out=
does_node_stay_out() { # NODE
  if [[ -e $WORK_DIR/stay-out ]]; then nodes_that_stay_out=$(<"$WORK_DIR/stay-out"); fi
  [[ " $nodes_that_stay_out " == *" $1 "* ]]
}

remove_script_copies() {
  local node
  for_each_script_copy remove_script_copy
  run on_nodes "${reachable_nodes[*]}" rm -rf /usr/local/sbin/kp2pcm-standby /var/lib/kp2pcm/spare-copies \
    /etc/systemd/system/{kp2pcm-unstandby.service,pacemaker.service.d/kp2pcm-unstandby.conf}
  run on_nodes "${reachable_nodes[*]}" systemctl daemon-reload
  run on_nodes "${reachable_nodes[*]}" node_remove_standby_state
  for node in "${reachable_nodes[@]}"; do
    if ! does_node_stay_out "$node"; then continue; fi
    warn "A script had taken $node out, so it stays out. When it is ready, run there: systemctl start $KEEPALIVED_UNIT"
  done
  remove_state_files stay-out
}

node_remove_standby_state() { node_name_agent_states '' '' && rm -f "$standby_prefix".*; }

remove_script_copy() { log_description_and_run "delete $2.kp2pcm on $1" on_node "$1" node_remove_script_copy "$2"; } # NODE FILE

node_remove_script_copy() { rm -f "$1.kp2pcm" "$(readlink -m -- "$1").kp2pcm"; } # FILE
