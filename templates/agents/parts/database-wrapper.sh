# This part is shared by the wrappers of the agents for PostgreSQL and Redis. A wrapper has the name and the parameters
# of the distribution's agent, and runs it. These agents take a server that refuses a connection for a failed one, and
# wait for a dead one until the action times out. So the wrapper looks at the server first.
#
# A wrapper defines `start`, `stop`, `promote`, `demote`, those that parts/database-handover.sh names, and these functions:
#   is_alive                True if the server's process exists.
#   ask_server              Prints `answers`, or `silent` if the server is not ready within answer_limit.
#   is_login_refused        True if the server does not let the agent log in. login_remedy says what to do then.
#   run_agent               Runs an action of the distribution's agent on a running server, with a time limit.
#   check_healthy_server    Runs when that agent has found the server healthy, and calls report_trouble.
#   print_progress          Prints anything that changes while the server recovers or shuts down.
#   list_all_processes      Prints the IDs of the server's processes.
#   monitor_absent_server   Exits with the result of a monitor that has found no process.

OCF_SUCCESS=0 OCF_ERR_GENERIC=1 OCF_ERR_INSTALLED=5 OCF_NOT_RUNNING=7 OCF_RUNNING_PROMOTED=8 OCF_FAILED_PROMOTED=9
export OCF_ROOT="${OCF_ROOT:-/usr/lib/ocf}"
agent=$OCF_ROOT/resource.d/heartbeat/${0##*/}
id=${OCF_RESOURCE_INSTANCE:-${0##*/}}
id=${id%%:*}
this_node=${OCF_RESKEY_CRM_meta_on_node:-$(uname -n)}

. scripts/agent-states
node_name_agent_states "${0##*/}" "$id"

# A monitor waits this many seconds for an answer. A longer wait would delay a failover, because actions do not overlap.
answer_limit=3
# A recovery or a shutdown may take as long as its action allows, but not this many seconds without any progress.
stall_limit=45
# A server that does not answer gets this many seconds to finish its work, once Pacemaker has chosen another primary.
handover_limit=10
# The other nodes look for these words in the attribute RESOURCE-trouble.
no_failover='a failover to it would fail'

. parts/copy-records.sh

. parts/database-handover.sh

read_state() { cat "$state_file.$1" 2>/dev/null; } # NAME

# A killed monitor must not leave an empty file. If /run is full, only the old file has room.
write_state() { # NAME TEXT
  if echo "$2" >"$state_file.new"; then mv -f "$state_file.new" "$state_file.$1"; else echo "$2" >"$state_file.$1"; fi
}

# Unlike the wall clock, the time since boot does not jump.
read_clock() { IFS=. read -r now _ </proc/uptime; }

# Writes the cause of a fault into the log, and into the private attribute RESOURCE-trouble, where check.sh and
# ocf:kp2pcm:replica-guard read it. The scheduler does not see that attribute. Without a text, the fault has ended.
report_trouble() { # [TEXT]
  # In this order, a kill cannot leave an attribute that the file does not know of.
  if [ "$(read_state trouble)" != "${1:-}" ]; then
    if [ -z "${1:-}" ]; then attrd_updater --private --name "$id-trouble" --delete; fi
    write_state trouble "${1:-}"
    logger -t kp2pcm -- "the server of $id ${1:-works again}"
  fi
  if [ -n "${1:-}" ]; then attrd_updater --private --name "$id-trouble" --update "$1"; fi
  return 0
}

# Fails if a process survives for 10 s, as on a disk that hangs. The stop then fails, and Pacemaker fences the node.
kill_server() {
  for _ in $(seq 100); do
    processes=$(list_all_processes)
    if [ -z "$processes" ]; then return 0; fi
    echo "$processes" | xargs kill -KILL 2>/dev/null
    sleep 0.1
  done
  return 1
}

fail() { # STATUS WHAT-THE-SERVER-DOES
  report_trouble "$2"
  echo "ocf-exit-reason:the server $2" >&2
  exit "$1"
}

# With this exit code, Pacemaker stops the resource and promotes another copy. It tries this node again after the
# failure-timeout. With an ordinary error, it would first repeat the start here, and the clients would wait for that.
give_up() { # WHAT-THE-SERVER-DOES
  kill_server
  fail "$OCF_ERR_INSTALLED" "$1"
}

# Remembers the role for the times when the server cannot be asked.
record_role() { # EXIT-CODE-OF-THE-MONITOR
  write_state role "$1"
  rm -f "$state_file.progress" "$state_file.waited" "$state_file.failed"
}

is_stalled_for() { # SECONDS
  read_clock
  progress=$(print_progress 2>/dev/null | cksum)
  since=$(read_state progress)
  if [ "${since#* }" != "$progress" ]; then
    since=$now
    echo "$now $progress" >"$state_file.progress"
  fi
  [ "$((now - ${since%% *}))" -ge "$1" ]
}

# Asks the scheduler, because a check may have failed since the current action began.
is_other_node_chosen() {
  crm_simulate --run --live-check 2>/dev/null | grep -E "\* Promote +${id}[: ]" | grep -qvF " $this_node "
}

# Fails if the server ends or stalls, or if it keeps the clients from a copy that could serve them.
wait_for_answer() {
  read_clock
  next_look=$((now + handover_limit))
  if [ -e "$state_file.waited" ]; then next_look=$now; fi
  while is_alive; do
    if [ "$(ask_server)" != silent ]; then return 0; fi
    if is_stalled_for "$stall_limit"; then return 1; fi
    if [ "$now" -ge "$next_look" ]; then
      if is_other_node_chosen; then return 1; fi
      next_look=$((now + 5))
    fi
    sleep 0.5
  done
  return 1
}

# A wrapper can override this function, which runs once a second while `run_while_server_progresses` waits.
help_server() { :; }

# Runs a command that waits for the server. Ends the command and fails if the server stalls.
run_while_server_progresses() { # COMMAND...
  "$@" &
  job=$! ticks=0
  rm -f "$state_file.progress"
  while kill -0 "$job" 2>/dev/null; do
    sleep 0.1
    ticks=$((ticks + 1))
    if [ "$((ticks % 10))" -ne 0 ]; then continue; fi
    help_server
    if is_stalled_for "$stall_limit"; then
      pkill -P "$job"
      kill "$job" 2>/dev/null
      return 1
    fi
  done
  wait "$job"
}

# A server that lives keeps its role, even if the agent fails or it answers late. The user's own checks decide about
# a failover then. The monitor fails only if the server neither answers nor progresses for the monitor's timeout.
monitor() {
  if ! is_alive; then monitor_absent_server; fi
  role=$(read_state role)
  if [ -z "$role" ]; then
    run_agent 0 monitor
  elif [ "$(ask_server)" = silent ]; then
    is_alive || monitor_absent_server
    if [ "${OCF_RESKEY_CRM_meta_interval:-0}" -gt 0 ]; then fail_if_server_hangs; fi
    report_trouble 'runs, but does not answer. It is busy, it recovers, or it hangs'
    return "$role"
  else
    run_agent 15 monitor
  fi
  status=$?
  case $status:$role in
    "$OCF_SUCCESS":* | "$OCF_RUNNING_PROMOTED":*)
      record_role "$status"
      check_healthy_server
      return "$status"
      ;;
    *:) return "$status" ;;
  esac
  is_alive || monitor_absent_server
  record_role "$role"
  if is_login_refused; then
    report_trouble "refuses the agent's login, so $no_failover. $login_remedy"
  elif [ "$status" -eq "$OCF_ERR_GENERIC" ] || [ "$status" -eq "$OCF_NOT_RUNNING" ] || [ "$status" -eq 124 ]; then
    # 124 is the exit code of a timeout.
    report_trouble 'refuses new connections, or is too slow for the monitor. Its limit of connections may be reached'
  else
    report_trouble "runs, but its agent cannot use a file or setting, so $no_failover. Pacemaker's log names it"
  fi
  return "$role"
}

# The last quarter of the time is one long wait for an answer, so that a server that is always slow passes.
fail_if_server_hangs() {
  limit=$((${OCF_RESKEY_CRM_meta_timeout:-120000} / 1000))
  is_stalled_for "$((limit - limit / 4))" || return 0
  answer_limit=$((limit / 4 + 1))
  if [ "$(ask_server)" = silent ]; then fail_monitor "has not answered for $limit s"; fi
  record_role "$role"
}

# A wrapper can override this function, which runs before the monitor reports a failure.
expect_restart() { :; }

fail_monitor() { # WHAT-THE-SERVER-DOES
  expect_restart
  if [ "$(read_state role)" != "$OCF_RUNNING_PROMOTED" ]; then fail "$OCF_ERR_GENERIC" "$1"; fi
  fail "$OCF_FAILED_PROMOTED" "$1"
}

mark_copy_as_old() { # NODE REASON
  logger -t kp2pcm -- "the copy of $id on $1 is old: $2"
  attrd_updater --node "$1" --name "$id-copy" --update old
}

is_own_copy() { list_attribute_values "$id-copy" | grep -qxF "$this_node $1"; } # current|old

has_primary() { crm_resource --locate --resource "$id" 2>/dev/null | grep -qE ' (Promoted|Master)'; }

# The scheduler learns of a new mark with a short delay, and may have ordered the promotion before.
refuse_to_promote_old_copy() {
  if is_own_copy old; then
    echo 'ocf-exit-reason:this copy has just become old' >&2
    exit "$OCF_ERR_GENERIC"
  fi
}

# Pacemaker hears of a monitor only when its result changes, and can forget a failure that expires during a long action
# elsewhere. So a lasting failure has another exit code for every other 10 s. Pacemaker takes 99 for an ordinary error.
renew_lasting_failure() { # EXIT-CODE-OF-THE-MONITOR
  case $1:${OCF_RESKEY_CRM_meta_interval:-0} in "$OCF_RUNNING_PROMOTED":* | *:0) return "$1" ;; esac
  read_clock
  since=$(read_state failed || echo "$now" | tee "$state_file.failed")
  return "$(((now - since) / 10 % 2 ? 99 : $1))"
}

main() { # ACTION
  if [ ! -x "$agent" ] && ! is_alive; then
    echo "ocf-exit-reason:$agent is not installed" >&2
    exit "$OCF_ERR_INSTALLED"
  fi
  case ${1:-} in start | stop | monitor | promote | demote | notify) mkdir -p "$state_folder" ;; *) exec "$agent" "$@" ;; esac
  case $1 in
    start | demote) "$1" && record_role "$OCF_SUCCESS" ;;
    promote) promote && record_role "$OCF_RUNNING_PROMOTED" ;;
    stop) stop && rm -f "$state_file.role" "$state_file.progress" "$state_file.waited" ;;
    monitor) (monitor) || renew_lasting_failure $? ;;
    *) "$1" ;;
  esac
  # The agents report a missing file with 6, at which Pacemaker would stop the servers of all other nodes too.
  status=$?
  return "$((status == 6 ? OCF_ERR_INSTALLED : status))"
}
