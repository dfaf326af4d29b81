# Earlier kp2pcm releases ran all checks in the daemon watch.py. After an upgrade, this code stops the checks there.
#
# Keep the text "/watch.py" in the agent `track`. The legacy daemon watch.py searches the installed agent for that text.
# If the text is missing, the daemon exits before its checks have been taken over.

is_checked_by_legacy_daemon() { # RESOURCE
  [ -s "$watcher_folder/track/$1" ]
}

# Stops one check in watch.py, the daemon of earlier kp2pcm releases, by emptying the file that describes the check.
stop_check_in_legacy_daemon() { # RESOURCE
  if ! is_checked_by_legacy_daemon "$1"; then return 0; fi
  : >"$watcher_folder/track/$1"
  if read -r old_pid _ <"$watcher_folder/alive" && grep -qsF "$watcher_folder/watch.py" "/proc/$old_pid/cmdline"; then
    kill -s HUP "$old_pid"
  fi 2>/dev/null
  remove_legacy_daemon_if_unused
}

remove_legacy_daemon_if_unused() {
  if [ -d "$watcher_folder/track" ] && ! grep -rq . "$watcher_folder/track"; then
    rm -rf "$watcher_folder/alive" "$watcher_folder/track" "$watcher_folder/watch.py"
  fi
}
