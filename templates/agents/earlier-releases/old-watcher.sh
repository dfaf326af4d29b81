# This part takes over the checks that the daemon of earlier kp2pcm releases, the old watcher, is still running.
#
# Those releases ran all checks in one program, kp2pcm/watch.py, which keeps a file for each resource. That old watcher
# exits early and deletes those files unless the installed agent `track` contains the text "/watch.py".

is_checked_by_old_watcher() { # RESOURCE
  [ -s "$watcher_folder/track/$1" ]
}

# The old watcher keeps one file per resource. Emptying that file makes the watcher stop the resource's check and leave
# the node attribute unchanged.
stop_check_in_old_watcher() { # RESOURCE
  if ! is_checked_by_old_watcher "$1"; then return 0; fi
  : >"$watcher_folder/track/$1"
  if read -r old_pid _ <"$watcher_folder/alive" && grep -qsF "$watcher_folder/watch.py" "/proc/$old_pid/cmdline"; then
    kill -s HUP "$old_pid"
  fi 2>/dev/null
  remove_old_watcher_if_unused
}

remove_old_watcher_if_unused() {
  if [ -d "$watcher_folder/track" ] && ! grep -rq . "$watcher_folder/track"; then
    rm -rf "$watcher_folder/alive" "$watcher_folder/track" "$watcher_folder/watch.py"
  fi
}
