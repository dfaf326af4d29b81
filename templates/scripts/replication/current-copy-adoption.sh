# Marks the running primary of each database as current before the rule for the Promoted role takes effect. Otherwise
# Pacemaker would demote it. From then on, ocf:kp2pcm:replica-guard keeps the marks up to date.
add_hook before_update mark_adopted_primaries
add_hook before_update_simulation mark_primaries_in_simulation
add_hook after_update_simulation remember_restarted_primaries
add_hook before_update stop_restarted_databases
add_hook after_update choose_restarted_primaries

declare -A restarted_primary=() primary_at_stop=()

# An update leaves the marks of a running guard alone.
list_databases_to_mark() {
  local database
  for database in $(list_guarded_databases); do
    if [[ $changing == no ]] || ! cibadmin --query --xpath \
      "//primitive[@type='replica-guard']//nvpair[@name='resource'][@value='$database']" &>/dev/null; then
      echo "$database"
    fi
  done
}

mark_adopted_primaries() {
  local database primary node state
  for database in $(list_databases_to_mark); do
    say "+ mark the running primary of $database as its current copy"
    if [[ $dry_run == yes ]]; then continue; fi
    primary=$(list_promoted_nodes "$database-clone" "$this_node")
    for node in $(list_nodes_with_copy "$database-clone"); do
      state=old
      if [[ $node == "$primary" ]]; then state=current; fi
      on_node "$node" node_reset_mark_of_copy "$database" "$state"
    done
  done
}

# The file may be left from an earlier migration. Pacemaker writes the attribute to the CIB with a short delay.
node_reset_mark_of_copy() { # DATABASE current|old
  rm -f "/var/lib/kp2pcm/$1.last-promotion"
  attrd_updater --name "$1-copy" --update "$2"
  for _ in {1..50}; do
    if [[ $(crm_attribute --node "$this_node" --name "$1-copy" --lifetime reboot --query --quiet 2>/dev/null) == "$2" ]]; then
      return 0
    fi
    sleep 0.2
  done
  echo "Pacemaker has not recorded the node attribute $1-copy of $this_node. Run the script again." >&2
  return 1
}

mark_primaries_in_simulation() {
  local database node
  for database in $(list_databases_to_mark); do
    for node in $(list_promoted_nodes "$database-clone" "$this_node"); do
      CIB_file=$scratch/first.xml crm_attribute --node "$node" --name "$database-copy" --update current --lifetime reboot
    done
  done
}

# The ban of an interrupted run has not stopped the primary yet if maintenance mode is on, or if the demotion is slow.
will_redis_restart() { # DATABASE OUTPUT-OF-CRM-SIMULATE
  local actions=$2 copy
  if [[ ${plan["agent $1"]} != *:redis ]]; then return 1; fi
  # An interrupted run can leave maintenance mode on. Pacemaker then plans the restart only when the update ends it.
  if is_in_maintenance_mode; then
    copy=$scratch/without-maintenance.xml
    cp "$scratch/first.xml" "$copy"
    CIB_file=$copy crm_attribute --type crm_config --name maintenance-mode --update false
    actions=$(crm_simulate --simulate --xml-file "$copy")
  fi
  grep -qE "\* Restart +$1[: ].*(Promoted|Master)" <<<"$actions" ||
    cibadmin --query --xpath "//rule[@id='kp-cutover-$1-restart-rule'][@score='-INFINITY']" &>/dev/null
}

remember_restarted_primaries() { # OUTPUT-OF-CRM-SIMULATE
  local database node
  for database in $(list_guarded_databases); do
    node=$(list_promoted_nodes "$database-clone" "$this_node")
    if [[ -z $node ]]; then
      # An interrupted run has left the name of the node in its constraint.
      node=$(cibadmin --query --xpath "//expression[@id='kp-cutover-$database-restart-primary']" 2>/dev/null |
        node_read_xml '/<expression / { print value("value") }') || true
    elif ! will_redis_restart "$database" "$1"; then
      continue
    fi
    if [[ -z $node ]]; then continue; fi
    restarted_primary[$database]=$node
    say "After the restart, this script chooses the copy of $database on $node as the primary again."
  done
}

# Each server that stops changes a node attribute, at which Pacemaker plans anew. After a demotion, it no longer knows
# that the server has the old parameters, and would promote it without a restart. So all servers stop before the change.
stop_restarted_databases() {
  local database id node
  for database in "${!restarted_primary[@]}"; do
    # The primary may have moved since the preview.
    node=$(list_promoted_nodes "$database-clone" "$this_node")
    primary_at_stop[$database]=$node
    id=kp-cutover-$database-restart node=${node:-${restarted_primary[$database]}}
    restarted_primary[$database]=$node
    say "The servers of $database stop now. If this script is interrupted, run it again to start them."
    log_description_and_run "stop all servers of $database, with a temporary constraint ($id)" \
      cibadmin --modify --allow-create --scope constraints --xml-text "<constraints>
      <rsc_location id='$id' rsc='$database-clone'><rule id='$id-rule' score='-INFINITY' boolean-op='or'>
      <expression id='$id-primary' attribute='#uname' operation='eq' value='$node'/>
      <expression id='$id-replicas' attribute='#uname' operation='ne' value='$node'/></rule></rsc_location></constraints>"
    wait_until_idle
  done
}

choose_restarted_primaries() {
  local database node
  for database in "${!restarted_primary[@]}"; do
    # The constraint keeps the name of the node until the end of the update.
    run cibadmin --modify --scope constraints --xml-text "<rule id='kp-cutover-$database-restart-rule' score='0'/>"
    if [[ $dry_run == no ]]; then choose_restarted_primary "$database" "${restarted_primary[$database]}"; fi
  done
  # The final checks require a failover, which is possible only after the replicas have copied the data again.
  for database in "${!restarted_primary[@]}"; do
    node=$(list_promoted_nodes "$database-clone" "$this_node")
    if [[ -n $node && $dry_run == no ]] && wait_for_replicas "$database-clone" 120; then
      wait_until_replica_can_be_promoted "$database-clone" "$node" || true
    fi
  done
}

# A Redis that has been restarted waits for a person, who has given that answer by confirming the change.
choose_restarted_primary() { # DATABASE NODE
  local database=$1 node=$2 contents last end=$((SECONDS + 1800))
  wait_until_idle
  while [[ -z $(list_promoted_nodes "$database-clone" "$this_node") ]] && ((SECONDS < end)); do
    contents=$(list_values_of_node_attribute "$database-contents")
    if [[ -n $(list_nodes_with_stopped_server "$database" "$node") ]]; then break; fi
    # Each server reports when it has loaded its data.
    if [[ -n $node ]] && (($(grep -c . <<<"$contents") >= $(crm_resource --locate --resource "$database" | wc -l))); then
      # Another copy may have been the primary since an interrupted run recorded this node. But if this run has stopped
      # the primary, it knows better than the guards, which see a promotion only at their next monitor.
      last=${primary_at_stop[$database]:-$(find_last_primary "$database")}
      if [[ ${last:--} != @(-|"$node") ]]; then break; fi
      # A resync rewrites the append-only file of a replica, so its time says nothing against a known primary.
      if [[ $last == "$node" ]]; then contents=$(cut -d ' ' -f 1-3 <<<"$contents"); fi
      if [[ $(propose_redis_copy "$node" <<<"$contents") != "$node" ]]; then break; fi
      run attrd_updater --node "$node" --name "$database-copy" --update accepted
      node='' end=$((SECONDS + 60))
    fi
    sleep 1
  done
  wait_until_idle
}
