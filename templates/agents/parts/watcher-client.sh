# This part starts the watcher, which passes the kernel's events about links and VIPs to the agents. Only the fast
# profile installs the watcher.

watcher_program=${0%/*}/watcher.py
watcher_folder=$state_folder/kp2pcm

# Starts the watcher if it is installed. Replaces a watcher whose heartbeat is more than 20 seconds old.
ensure_watcher() {
  if [ ! -f "$watcher_program" ]; then return 0; fi
  remove_old_watcher_if_unused
  if read -r watcher_pid seen_at 2>/dev/null <"$watcher_folder/heartbeat" && is_whole_number "$seen_at" &&
    grep -qsF /watcher.py "/proc/$watcher_pid/cmdline"; then
    read -r uptime _ </proc/uptime
    if [ "$((${uptime%.*} - seen_at))" -le 20 ]; then return 0; fi
  fi
  "$python" -IS "$watcher_program" start "$state_folder" "$(get_node_name)" </dev/null 9>&- ||
    log_to_pacemaker 'could not start the watcher'
}

# Earlier releases ran all checks in one program, kp2pcm/watch.py, which keeps a file for each resource. That old
# watcher exits early and deletes those files unless the installed agent `track` contains the text "/watch.py".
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
