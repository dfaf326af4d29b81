# This part of ocf:kp2pcm:replica-guard judges the replicas of a primary that has no free connection for the guard.

# A primary that refuses new connections still takes writes, but cannot be asked about its replicas. They stay current
# as long as the kernel shows that their last known connections exist, and that no data is waiting or lost in them.
judge_connections_of_replicas() {
  # The clients can fill a new primary before the guard has asked it even once.
  flowed_at=0 connections=''
  if [ "$last_primary" != "$this_node" ]; then
    record_own_promotion
  elif [ -s "$state_file.connections" ]; then
    read -r flowed_at connections <"$state_file.connections"
  fi
  is_flowing=${connections:+yes}
  for connection in $connections; do
    case $(ss -Htni state established dst "$connection") in '' | *notsent:* | *backoff:*) is_flowing='' ;; esac
  done
  if [ -n "$is_flowing" ]; then
    echo "$now $connections" >"$state_file.connections"
  elif [ "$((now - flowed_at))" -ge "$((max_lag - 5))" ]; then
    for node in $(list_other_nodes); do mark_copy "$node" old 'the replication is stuck, and the primary refuses the guard'; done
  fi
}

# The wrapper of the database's agent sets this attribute.
is_primary_refusing_connections() {
  list_attribute_values "$resource-trouble" | grep -q "^$this_node refuses new connections" &&
    has_line "$marks" "$this_node current" && find_promoted_nodes && [ "$promoted" = "$this_node" ]
}
