# This part of ocf:kp2pcm:pgsqlms shuts a server down, without waiting long for a lost standby, for the reader of a
# logical slot, or for the archive.

# After a primary has shut down, its archiver gets this many seconds for the last WAL segments.
archive_limit=5
# In a shutdown, the readers of logical slots get this many seconds to confirm the last changes.
reader_limit=3

# A primary that shuts down waits until its standbys have confirmed the last WAL, for up to wal_sender_timeout. This ends
# the wait for a standby that has left four TCP packets in a row unanswered, which takes 3 s. A slow standby answers.
release_lost_standbys() {
  for pid in $(list_processes 'wal ?sender'); do
    if ss -Htnpo | grep -F "pid=$pid," | grep -qE 'timer:\((on|persist),[^,]*,([4-9]|[0-9]{2,})\)'; then
      kill -TERM "$pid"
      lost_senders="${lost_senders:-} $pid"
    fi
  done
}

has_slots() { [ -n "$(ls "$datadir/pg_replslot" 2>/dev/null)" ]; }

# Selects from the WAL senders of logical slots. A server without slots is not asked, because it may hang.
query_readers() { # EXPRESSION
  has_slots &&
    query_postgres "select $1 from pg_stat_replication join pg_replication_slots on pid = active_pid where slot_type = 'logical'" 2
}

# Finds these senders without a connection, while they hold up the last checkpoint. The sender of a standby has the same
# title at first, but says "streaming" once it has read any WAL. So the title is read after the open files.
list_readers_by_title() {
  has_slots || return 0
  reading=$(for pid in $(list_processes 'wal ?sender'); do
    if readlink "/proc/$pid/fd/"* | grep -qE '/[0-9A-F]{24}$'; then echo "$pid"; fi
  done)
  [ "$(read_control_state)" = 'in production' ] && list_processes 'wal ?sender .* (START_REPLICATION|idle) *$' | grep -xF "$reading"
}

# The shutdown would wait without a limit for a reader that answers but confirms nothing. A sender whose socket is full
# needs a second signal, because it hangs when it reports the first one.
release_readers() {
  reader_seconds=$((reader_seconds + 1))
  if [ "$reader_seconds" -lt "$reader_limit" ]; then return 0; fi
  for pid in $(list_processes 'wal ?sender' | grep -xF -e "$readers" -e "$(list_readers_by_title)"); do
    logger -t kp2pcm -- "the shutdown of $id disconnects the reader of a logical slot, which has not confirmed all changes"
    kill -TERM "$pid"
  done
}

# The postmaster also waits until the archive has all WAL, which the standby does not need. SIGQUIT ends that wait.
# An archive that is several segments behind would not catch up in time anyway.
release_archiver() {
  if [ -n "$(list_processes 'wal ?sender')" ] || [ "$(read_control_state)" != 'shut down' ]; then return 0; fi
  count=$(count_unarchived_segments)
  if [ "$count" -le 3 ] && [ "$now" -lt "${archive_deadline:=$((now + archive_limit))}" ]; then return 0; fi
  if is_alive; then
    logger -t kp2pcm -- "the WAL archive of $id lacks $count segments. Take a new base backup"
    kill -QUIT "$postmaster"
  fi
}

count_unarchived_segments() { find "$datadir"/pg_*/archive_status -name '*.ready' 2>/dev/null | grep -c .; }

wait_for_exit() {
  while is_alive; do sleep 0.1; done
}

# SIGINT requests the fast shutdown that the agent uses too. Unlike the agent, this needs no connection.
shut_down() {
  read_clock
  is_shutting_down=yes
  if ! is_alive; then return 0; fi
  readers=$(query_readers pid) reader_seconds=0
  kill -INT "$postmaster"
  list_all_processes | xargs -r kill -CONT 2>/dev/null
  run_while_server_progresses wait_for_exit
}

# The segments that wait for the archive would never get there after the move, so a planned move waits for them.
# The checkpoint of the shutdown has little to write after a short one. A server that stalls is not waited for, and a
# failover does not ask one for a checkpoint that has just failed to answer is_recovering.
prepare_shutdown() {
  rounds=1
  if is_move_planned; then
    rounds=4
    wait_for_readers
    wait_for_archive
  elif [ "$ping_status" -gt 1 ]; then
    return 0
  fi
  stall_limit=5
  for _ in $(seq "$rounds"); do
    read_clock
    began=$now
    if ! run_while_server_progresses query_postgres checkpoint 1800 || [ "$((now - began))" -le 2 ]; then break; fi
  done
}

# A slot does not move with the primary. So a planned move waits for readers that are megabytes behind and catch up.
wait_for_readers() {
  least=''
  while megabytes=$(query_readers 'sum(div(pg_current_wal_lsn() - sent_lsn, 1048576))') && [ "${megabytes:-0}" -gt 0 ]; do
    if [ -n "$least" ] && [ "$megabytes" -ge "$least" ]; then break; fi
    least=$megabytes
    logger -t kp2pcm -- "the move of $id waits for the readers of logical slots, which are $megabytes MB behind"
    sleep 5
  done
}

# Waiting helps only while the queue shrinks. After an error, the title of the archiver says "failed on".
wait_for_archive() {
  least=''
  while count=$(count_unarchived_segments) && [ -n "$(list_processes archiver)" ]; do
    read_clock
    if [ -z "$least" ]; then logger -t kp2pcm -- "the move of $id waits until $count segments are in the WAL archive"; fi
    if [ -z "$least" ] || [ "$count" -lt "$least" ]; then least=$count deadline=$((now + stall_limit)); fi
    if [ "$now" -ge "$deadline" ] || [ "$count" -gt "$((least + 2))" ] || [ -n "$(list_processes 'archiver.* failed on')" ]; then
      logger -t kp2pcm -- "the WAL archive of $id fails or is too slow, so the move goes on"
      break
    fi
    sleep 0.5
  done
}

# Prints `PID NAME` for each WAL sender. If the server cannot be asked, each of them may serve any node.
list_senders() {
  query_postgres "select pid || ' ' || application_name from pg_stat_replication" 2 || list_processes 'wal ?sender' | sed 's/$/ */'
}

has_received_shutdown() { # NODE OUTPUT-OF-list_senders
  echo "$2" | awk -v node="$1" -v lost="${lost_senders:-} " '
    $2 == node || $2 == "*" { found++; ended += index(lost, " " $1 " ") } END { exit !found || ended }'
}
