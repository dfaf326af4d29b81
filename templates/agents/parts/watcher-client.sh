# The watcher passes the kernel's events about links and VIPs to the agents. Only the fast profile installs it.

watcher_program=${0%/*}/watcher.py
watcher_folder=$state_folder/kp2pcm

# Starts the watcher if it is installed, and replaces one that has shown no sign of life for 20 seconds.
ensure_watcher() {
  if [ ! -f "$watcher_program" ]; then return 0; fi
  end_old_watcher
  if read -r watcher_pid seen_at 2>/dev/null <"$watcher_folder/heartbeat" && is_whole "$seen_at" &&
    grep -qsF /watcher.py "/proc/$watcher_pid/cmdline"; then
    read -r uptime _ </proc/uptime
    if [ "$((${uptime%.*} - seen_at))" -le 20 ]; then return 0; fi
  fi
  "$python" -IS "$watcher_program" start "$state_folder" "$(own_node)" </dev/null 9>&- || say 'could not start the watcher'
}

# Earlier releases ran all checks in kp2pcm/watch.py, which has a file for each resource. That program ends early, and forgets
# its resources, if the agent `track` does not contain the text "/watch.py".
is_with_old_watcher() { # RESOURCE
  [ -s "$watcher_folder/track/$1" ]
}

# With an empty file the old watcher stops the check and leaves the attribute alone.
release_from_old_watcher() { # RESOURCE
  if ! is_with_old_watcher "$1"; then return 0; fi
  : >"$watcher_folder/track/$1"
  if read -r old_pid _ <"$watcher_folder/alive" && grep -qsF "$watcher_folder/watch.py" "/proc/$old_pid/cmdline"; then
    kill -s HUP "$old_pid"
  fi 2>/dev/null
  end_old_watcher
}

end_old_watcher() {
  if [ -d "$watcher_folder/track" ] && ! grep -rq . "$watcher_folder/track"; then
    rm -rf "$watcher_folder/alive" "$watcher_folder/track" "$watcher_folder/watch.py"
  fi
}
