# This part passes the events to the background processes that run the notify scripts. The file `state` has the last
# state that was queued, and `announced` the last one whose scripts were started.

queue_notify_event() { # EVENT
  printf '%s %s\n' "$1" "$priority" >>"$shared_folder/queue"
  printf '%s\n' "$priority" >"$shared_folder/priority"
  mark_scripts_as_pending
  # The runner has its own session, because Pacemaker kills the process group of a monitor that it cancels. Without
  # descriptor 8, it does not keep the state directory locked.
  (
    restore_signals_at_exec
    exec setsid /bin/sh "$0" run 8>&-
  ) </dev/null >/dev/null 2>&1 &
  runner=$!
  exec 3>&-
}

# A killed action can leave an event without a runner. So whenever no runner is pending, the agent goes back to the state
# that the scripts know. It then finds the change again, unless that is outdated.
forget_events_without_runner() {
  flock -n 3 3>>"$shared_folder/pending" || return 0
  if [ -s "$shared_folder/queue" ]; then
    rm -f "$shared_folder/priority"
    : >"$shared_folder/queue"
  fi
  [ -f "$shared_folder/announced" ] || return 0
  read -r announced <"$shared_folder/announced"
  read -r state 2>/dev/null <"$shared_folder/state" || state=
  if [ "$state" != "$announced" ]; then printf '%s\n' "$announced" >"$shared_folder/state"; fi
}
