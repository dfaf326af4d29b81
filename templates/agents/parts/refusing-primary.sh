# This part of ocf:kp2pcm:replica-guard judges the replicas of a primary that has no free connection for the guard.
# Such a primary still takes writes. Each replica reports the connection through which it streams, and the kernel of
# the primary shows whether that connection has delivered everything.

# True if no data waits in the connection or was lost, and the replica has answered within 2 s or since the last data.
is_stream_flowing() { # NODE
  stream=$(echo "$reports" | awk -v node="$1" '$1 == node && $NF ~ /^@/ { print substr($NF, 2) }')
  [ -n "$stream" ] && ss -Htni state established dst "$stream" | awk '
    { for (i = 1; i <= NF; i++) if (split($i, pair, ":") == 2) value[pair[1]] = pair[2] + 0 }
    END { exit !NR || "notsent" in value || "backoff" in value ||
      value["lastrcv"] > 2000 && value["lastrcv"] > value["lastsnd"] }'
}

# A burst of writes fills a connection for a moment, so this looks several times.
wait_until_stream_flows() { # NODE
  for _ in 1 2 3 4 5 6 7 8; do
    if is_stream_flowing "$1"; then return 0; fi
    sleep 0.25
  done
  return 1
}

judge_streams_of_replicas() {
  # The clients can fill a new primary before the guard has asked it even once.
  if [ "$last_primary" != "$this_node" ]; then record_own_promotion; fi
  for node in $(list_other_nodes); do
    if wait_until_stream_flows "$node"; then
      if [ "$action" != stop ]; then mark_copy "$node" current 'it has received all that the primary has sent'; fi
      continue
    fi
    # The connection also ends if the primary has just stopped or crashed. The replica then lacks nothing new.
    ask_server
    if [ "$role" != refusing ]; then return 0; fi
    mark_copy "$node" old 'the replication is stuck, and the primary refuses the guard'
  done
}
