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

# Prints the node of the latest promotion that any guard knows of, or `-` if they know of none.
find_last_primary() { # DATABASE
  list_values_of_node_attribute "$1-last-promotion" | sort -nk 2,2 | awk 'END { print $3 }'
}

list_nodes_with_stopped_server() { # DATABASE "NODE..."
  local node running
  running=$(crm_resource --locate --resource "$1" 2>/dev/null | xargs) || true
  for node in $2; do
    if [[ "$running " != *" on: $node "* ]]; then echo "$node"; fi
  done | xargs
}

# The wrapper of the database's agent publishes why a server does not work. That needs no ssh to its node.
report_troubled_servers() { # DATABASE [PROMOTED-NODE]
  local node text urgency
  while read -r node text; do
    urgency=${rank:-fault}
    if [[ $node == "${2:-}" && $text == @(refuses all writes|runs, but does not answer)* ]]; then urgency=data; fi
    rank=$urgency report_failed_check "the server of $1 on $node $text"
  done < <(list_values_of_node_attribute "$1-trouble")
}

# The user's checks of such a server fail too. That is only a consequence, so the cause is reported before them.
report_troubled_copies() {
  local database promoted
  for database in $(list_guarded_databases); do
    promoted=$(list_promoted_nodes "$database-clone" "$this_node")
    if [[ -n $promoted ]]; then report_troubled_servers "$database" "$promoted"; fi
  done
}

# Names the cause first, and then the remedy that loses nothing. The command that accepts a loss comes last. It is left
# out if no server runs, because it would have no effect.
explain_missing_primaries() {
  # shellcheck disable=SC2034 # with this rank, report_failed_check puts the cause of the outage before an absent node
  local database old current stopped rank=outage
  for database in $(list_guarded_databases); do
    if [[ -n $(list_promoted_nodes "$database-clone" "$this_node") ]]; then continue; fi
    report_troubled_servers "$database"
    old=$(list_guarded_copies "$database" old)
    current=$(list_guarded_copies "$database" current)
    stopped=$(list_nodes_with_stopped_server "$database" "$current $old")
    if [[ -n $stopped ]]; then
      report_failed_check "$database has no primary, and its server is stopped on ${stopped// / and }. Keep the data there." \
        "Fix the cause that pcs status or the server's log names, and end any standby or ban." \
        "Then run: $WAIT_FIRST pcs resource cleanup $database-clone"
    fi
    if [[ -n $old && $stopped != "$(xargs <<<"$current $old")" ]]; then
      explain_wait_for_current_copy "$database" "$old" "$current" "$stopped"
    fi
  done
}

explain_wait_for_current_copy() { # DATABASE "OLD-NODE..." "CURRENT-NODE..." "NODE-WITH-STOPPED-SERVER..."
  local last reason first='' risk='If that is impossible, you can promote an old copy, and LOSE the writes that it lacks.'
  last=$(find_last_primary "$1")
  if [[ -n $3 ]]; then
    # Redis would overwrite a current copy that still runs, and pgsqlms would refuse to promote an older one beside it.
    first="pcs node standby $3 --wait && "
    reason="The copy on $3 is current, but is not promoted. Look for a failed check or a standby in pcs status --full."
    reason+=" Remove a ban with: pcs resource clear $1-clone."
    reason+=" If its promotion has failed, put $2 on standby, run '$WAIT_FIRST pcs resource cleanup', and end the standby."
    risk+=" The command leaves $3 on standby, so that you can save its data."
  elif [[ ${plan["agent $1"]:-} == *:redis ]]; then
    explain_choice_of_redis_copy "$1" "$2" "$4" "$last"
    return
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

explain_choice_of_redis_copy() { # DATABASE "OLD-NODE..." "NODE-WITH-STOPPED-SERVER..." LAST-PRIMARY
  local node keys offset time text contents choice
  contents=$(list_values_of_node_attribute "$1-contents")
  report_failed_check "$1 has no primary, and waits until you choose a copy, because each is old or has been restarted." \
    "Start the cluster on all nodes, and end any standby. The full output of check.sh has the copies and the command."
  for node in "${nodes[@]}"; do
    read -r _ keys offset time <<<"$(awk -v node="$node" '$1 == node' <<<"$contents")"
    text="has $keys keys"
    if ((offset > 1)); then text+=", up to the replication offset $offset"; fi
    if ((time > 0)); then text+=". Its append-only file was last written at $(date -d "@$time" '+%F %T')"; fi
    if [[ -z $keys ]]; then text='is unknown, and may be the best. Its server is down or still loads. Wait for it if you can'; fi
    if [[ $node == "$4" ]]; then text="(the last known primary) $text"; fi
    say "note    the copy of $1 on $node $text."
  done
  choice=$(propose_redis_copy "$4" <<<"$contents")
  # A server that runs will report when it has loaded its data, and nothing can be proposed before that.
  for node in $2; do
    if [[ " $3 " != *" $node "* && $'\n'$contents != *$'\n'"$node "* ]]; then return 0; fi
  done
  offer_last_resort "Of the known copies of $1, that on $choice seems the newest. Any writes that it lacks are LOST." \
    "To promote $choice, run: attrd_updater --node $choice --name $1-copy --update accepted"
}

# Reads lines `NODE KEYS OFFSET TIME`. Prints the last primary, unless another copy is clearly newer. A server that has
# loaded an append-only file does not know its offset, and the clocks of the nodes may differ by some seconds.
propose_redis_copy() { # LAST-PRIMARY
  awk -v last="$1" 'NF { print $1 != last, $0 }' | sort | awk '
    NR == 1 || $3 && (!keys || (time && $5 ? $5 > time + 5 : offset > 1 && $4 > offset)) { node = $2; keys = $3; offset = $4; time = $5 }
    END { print node }'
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
