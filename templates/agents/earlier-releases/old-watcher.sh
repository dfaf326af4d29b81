# After a kp2pcm upgrade, this code stops the health checks that still run in watch.py, the old release's daemon.
#
# Do not remove the text "/watch.py" from this file. After a kp2pcm upgrade, the old daemon watch.py keeps running its
# health checks only while it finds that text in the installed `track` agent, which includes this file.

is_checked_by_legacy_daemon() { # TRACK-RESOURCE-ID
  [ -s "$watcher_folder/track/$1" ]
}

# Stops one check in watch.py, the daemon of earlier kp2pcm releases, by emptying the file that describes the check.
tell_old_daemon_to_stop_health_check() { # RESOURCE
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
