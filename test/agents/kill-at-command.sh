# shellcheck shell=bash
# As BASH_ENV of an agent, this file lists the commands of its functions in KILL_TRACE. At the command KILL_POINT, it
# kills the process group, as Pacemaker does when it cancels a monitor.
kill_at_point() {
  local point="$1 ${BASH_COMMAND//$'\n'/ }" truncation=' > ("[^"]*")$'
  if ((${#FUNCNAME[@]} < 3)); then return; fi
  echo "$BASHPID $point" >>"$KILL_TRACE"
  if [[ $point != "$KILL_POINT" ]]; then return; fi
  # The worst moment for a write is when the shell has just emptied the file.
  if [[ $point =~ $truncation ]]; then (shift && eval ": >${BASH_REMATCH[1]}"); fi
  kill -KILL -- "-$$"
}
unset BASH_ENV
set -T
trap 'kill_at_point "$LINENO" "$@"' DEBUG
