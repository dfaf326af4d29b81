# This part of ocf:kp2pcm:replica-guard makes sure that a planned move loses no write.

has_confirmed_writes() { # NODE
  if [ "$role" = refusing ]; then
    is_stream_flowing "$1"
  else
    received=$(find_position_of_replica "$1")
    [ "${received:--1}" -ge "${last_write:=$position}" ]
  fi
}

# The wrapper of the database's agent runs this before a planned move. Each current replica gets 12 s to confirm the
# writes so far, and is old otherwise. A server that does not answer has failed, and its replicas keep their marks.
confirm_replicas() {
  read_cluster_and_server
  deadline=$((now + 12))
  for node in $(list_other_current_copies "$resource"); do
    until [ "$role" = unknown ] || has_confirmed_writes "$node"; do
      IFS=. read -r now _ </proc/uptime
      if [ "$now" -ge "$deadline" ]; then
        mark_replica_as_old "$node" 'it has not confirmed the last writes before a move'
        continue 2
      fi
      sleep 0.1
      ask_server
    done
    is_confirmed=yes
  done
  [ -n "${is_confirmed:-}" ]
}
