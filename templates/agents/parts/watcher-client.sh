# This part starts the watcher, a daemon that passes the kernel's events about links and VIPs to the agents. The watcher
# is installed only with `--agents fast`.

watcher_program=${0%/*}/watcher.py
watcher_folder=$state_folder/kp2pcm

# Starts kp2pcm's watcher daemon if it is installed. A running daemon is replaced if it has hung for over 20 seconds.
ensure_watcher_is_running() {
  if [ ! -f "$watcher_program" ]; then return 0; fi
  if read -r watcher_pid seen_at 2>/dev/null <"$watcher_folder/heartbeat" && is_whole_number "$seen_at" &&
    grep -qsF /watcher.py "/proc/$watcher_pid/cmdline"; then
    read -r uptime _ </proc/uptime
    if [ "$((${uptime%.*} - seen_at))" -le 20 ]; then return 0; fi
  fi
  "$python" -IS "$watcher_program" start "$state_folder" "$(get_node_name)" </dev/null 9>&- ||
    log_to_pacemaker 'could not start the watcher'
}
