# Commands that run as Keepalived runs its scripts.

# Without a user it is keepalived_script if that account exists, else root, as in Keepalived; without a group the user's own.
# Sets run_uid and run_gid, and run_as: the words before a command that let it run with this group only.
find_account() { # USER GROUP
  user=${1:-}
  group=${2:-}
  if [ -z "$user" ]; then
    if id -u keepalived_script >/dev/null 2>&1; then user=keepalived_script; else user=root; fi
  fi
  run_uid=$(id -u -- "$user" 2>/dev/null) || return 1
  if [ -z "$group" ]; then
    run_gid=$(id -g -- "$user" 2>/dev/null)
  else
    run_gid=$(getent group -- "$group" | cut -d: -f3)
  fi
  [ -n "$run_gid" ] || return 1
  run_as=
  if [ "$run_uid:$run_gid" != 0:0 ] && [ "$(id -u)" -eq 0 ]; then
    run_as="setpriv --reuid $run_uid --regid $run_gid --groups $run_gid --"
  fi
}

# In place of this process, as Keepalived's children run: their files are for their owner only.
run_as_child() { # COMMAND ARGUMENT ...
  # shellcheck disable=SC2086 # words
  cd / && umask 0177 && exec setsid $run_as "$@"
}

# For `tries` tenths of a second at most, or times `pause_s`. `sleep` also lets the shell collect the children that have ended.
wait_while() { # COMMAND ARGUMENT ...
  while [ "$tries" -gt 0 ] && "$@"; do
    sleep "${pause_s:-0.1}"
    tries=$((tries - 1))
  done
}
