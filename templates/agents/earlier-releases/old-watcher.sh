# Compatibility with earlier releases of kp2pcm: this part takes the checks over from their watcher.
#
# Those releases ran all checks in one program, kp2pcm/watch.py, which keeps a file for each resource. That old watcher
# exits early and deletes those files unless the installed agent `track` contains the text "/watch.py".

is_checked_by_old_watcher() { # RESOURCE
  [ -s "$watcher_folder/track/$1" ]
}

# When the file of a resource is empty, the old watcher stops that check and does not change its attribute.
release_from_old_watcher() { # RESOURCE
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
