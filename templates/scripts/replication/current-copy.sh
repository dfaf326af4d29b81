# Reads what ocf:kp2pcm:replica-guard has found: which copies of a database are current, and so may be promoted.
add_hook before_vip_checks explain_missing_primaries
add_hook more_checks check_replicas_are_current

list_guarded_databases() {
  local id
  for id in "${planned_ids[@]}"; do
    if [[ ${plan["agent $id"]:-} == ocf:kp2pcm:replica-guard ]]; then echo "${parameter_of["$id resource"]}"; fi
  done
}

# Prints `NODE VALUE` for each node that has the attribute.
list_values_of_node_attribute() { # ATTRIBUTE
  attrd_updater --query --all --name "$1" 2>/dev/null | sed -nE 's/.* host="([^"]*)" value="([^"]+)".*/\1 \2/p' | sort || true
}

# Prints the nodes that have reported to the other guards, and whose copy is current or is not.
list_guarded_copies() { # DATABASE current|old
  local node state marks
  marks=$(list_values_of_node_attribute "$1-copy")
  while read -r node _; do
    state=old
    if grep -qxF "$node current" <<<"$marks"; then state=current; fi
    if [[ $state == "$2" ]]; then echo "$node"; fi
  done < <(list_values_of_node_attribute "$1-last-promotion") | xargs
}

list_nodes_with_stopped_server() { # DATABASE "NODE..."
  local node running
  running=$(crm_resource --locate --resource "$1" 2>/dev/null | xargs) || true
  for node in $2; do
    if [[ "$running " != *" on: $node "* ]]; then echo "$node"; fi
  done | xargs
}

explain_missing_primaries() {
  local database old current last reason first stopped
  for database in $(list_guarded_databases); do
    old=$(list_guarded_copies "$database" old)
    if [[ -z $old || -n $(list_promoted_nodes "$database-clone" "$this_node") ]]; then continue; fi
    current=$(list_guarded_copies "$database" current)
    last=$(list_values_of_node_attribute "$database-last-promotion" | sort -nk 2,2 | awk 'END { print $3 }')
    first=''
    if [[ -n $current ]]; then
      # Redis would overwrite a current copy that still runs, and pgsqlms would refuse to promote an older one beside it.
      first="pcs node standby $current --wait && "
      reason="The copy on $current is current, but is not promoted. Look for a failed check, a ban or standby in pcs status --full."
      reason+=" If its promotion has failed, put $old on standby, run pcs resource cleanup, and end the standby."
      reason+=" The following command leaves $current on standby, so that you can save its data."
    elif [[ $last == */unsaved ]]; then
      reason="The last primary, on ${last%/*}, has stopped without saving its data. Compare the copies, and choose the best one."
    elif [[ $last == - ]]; then
      reason='No node has seen a primary yet. Compare the copies, and choose the best one.'
    elif [[ " $old " == *" $last "* ]]; then
      reason="$last was the last known primary, but an absent node may have been promoted since. Start the cluster and the server on all nodes."
    else
      reason="$last was the last known primary, and has the newest data. Bring it back into the cluster, and do not rebuild it."
    fi
    stopped=$(list_nodes_with_stopped_server "$database" "$current $old")
    if [[ -n $stopped ]]; then
      reason="The server is stopped on $stopped. Start it first, as 'Rejoin' in docs/guide/database.md describes, and keep its data. $reason"
    fi
    # Of several old copies, only the administrator can choose one.
    if [[ " $old " != *" $last "* ]]; then last=${old/* */NODE}; fi
    report_failed_check "$database has no primary, and the cluster waits, because the copy on ${old// / and } is not known to be current. $reason To promote $last anyway and lose the writes that it lacks, run: ${first}attrd_updater --node $last --name $database-copy --update accepted"
  done
}

# A replica that has just connected needs two monitors of the guard to become current.
check_replicas_are_current() {
  local database old end=$((SECONDS + ${patience:-20}))
  for database in $(list_guarded_databases); do
    if [[ -z $(list_promoted_nodes "$database-clone" "$this_node") ]]; then continue; fi
    while old=$(list_guarded_copies "$database" old) && [[ -n $old ]] && ((SECONDS < end)); do sleep 1; done
    run_check_and_print_ok_or_failure "each copy of $database in the cluster is current" \
      "$database cannot fail over to $old, because that copy is not current. Repair the replication. On the primary's node, journalctl -t kp2pcm says since when" \
      test -z "$old"
  done
}
