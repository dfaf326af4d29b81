# Reads what ocf:kp2pcm:replica-guard has found: which copies of a database are current, and so may be promoted.
add_hook before_vip_checks explain_missing_primaries
add_hook cause_checks report_troubled_copies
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

# The wrapper of the database's agent publishes why a server does not work.
report_troubled_servers() { # DATABASE
  local node text
  while read -r node text; do
    report_failed_check "the server of $1 on $node $text"
  done < <(list_values_of_node_attribute "$1-trouble")
}

# The user's checks of such a server fail too. That is only a consequence, so the cause is reported before them.
report_troubled_copies() {
  local database
  for database in $(list_guarded_databases); do
    if [[ -n $(list_promoted_nodes "$database-clone" "$this_node") ]]; then report_troubled_servers "$database"; fi
  done
}

# Names the cause first, and then the remedy that loses nothing. The command that accepts a loss comes last. It is left
# out if no server runs, because it would have no effect.
explain_missing_primaries() {
  local database old current stopped
  for database in $(list_guarded_databases); do
    if [[ -n $(list_promoted_nodes "$database-clone" "$this_node") ]]; then continue; fi
    report_troubled_servers "$database"
    old=$(list_guarded_copies "$database" old)
    current=$(list_guarded_copies "$database" current)
    stopped=$(list_nodes_with_stopped_server "$database" "$current $old")
    if [[ -n $stopped ]]; then
      report_failed_check "$database has no primary, and its server is stopped on ${stopped// / and }. Keep the data there." \
        "Fix the cause that pcs status or the server's log names, and end any standby or ban." \
        "Then run: pcs resource cleanup $database-clone"
    fi
    if [[ -n $old && $stopped != "$(xargs <<<"$current $old")" ]]; then
      explain_wait_for_current_copy "$database" "$old" "$current" "$stopped"
    fi
  done
}

explain_wait_for_current_copy() { # DATABASE "OLD-NODE..." "CURRENT-NODE..." "NODE-WITH-STOPPED-SERVER..."
  local last reason first='' risk='If that is impossible, you can promote an old copy, and LOSE the writes that it lacks.'
  last=$(list_values_of_node_attribute "$1-last-promotion" | sort -nk 2,2 | awk 'END { print $3 }')
  if [[ -n $3 ]]; then
    # Redis would overwrite a current copy that still runs, and pgsqlms would refuse to promote an older one beside it.
    first="pcs node standby $3 --wait && "
    reason="The copy on $3 is current, but is not promoted. Look for a failed check or a standby in pcs status --full."
    reason+=" Remove a ban with: pcs resource clear $1-clone."
    reason+=" If its promotion has failed, put $2 on standby, run pcs resource cleanup, and end the standby."
    risk+=" The command leaves $3 on standby, so that you can save its data."
  elif [[ $last == */unsaved ]]; then
    reason="The last primary, on ${last%/*}, has stopped without saving its data."
    risk='Compare the copies, and choose the best one. The writes that it lacks are lost.'
  elif [[ $last == - ]]; then
    reason='No node has seen a primary yet.'
    risk='Compare the copies, and choose the best one.'
  elif [[ " $2 " == *" $last "* ]]; then
    reason="$last was the last known primary, but an absent node may have been promoted since. Start the cluster on all nodes."
    risk="If you know that no other node has been promoted, $last has all data, and its promotion loses nothing."
  else
    reason="$last was the last known primary, and has the newest data. Bring it back into the cluster, and do not rebuild it."
  fi
  # Of several old copies, only the administrator can choose one.
  if [[ " $2 " != *" $last "* || " $4 " == *" $last "* ]]; then last=${2/* */NODE}; fi
  report_failed_check "$1 has no primary, and the cluster waits, because the copy on ${2// / and } is not known to be current." \
    "$reason"
  offer_last_resort "$risk To promote $last, run: ${first}attrd_updater --node $last --name $1-copy --update accepted"
}

# A replica that has just connected needs two monitors of the guard to become current.
check_replicas_are_current() {
  local database old end=$((SECONDS + ${patience:-20}))
  local remedy="Repair the replication. On the primary's node, journalctl -t kp2pcm says since when"
  for database in $(list_guarded_databases); do
    if [[ -z $(list_promoted_nodes "$database-clone" "$this_node") ]]; then continue; fi
    while old=$(list_guarded_copies "$database" old) && [[ -n $old ]] && ((SECONDS < end)); do sleep 1; done
    run_check_and_print_ok_or_failure "each copy of $database in the cluster is current" \
      "$database cannot fail over to $old, because that copy is not current. $remedy" test -z "$old"
  done
}
