# Tests load this file into migrate.sh or rollback.sh through BASH_ENV, to simulate a power cut or a lost SSH session.
# It counts the commands that change something, and interrupts the script at the chosen one.
# KILL_AT has the form `NUMBER before|during KILL|HUP`. KILL sends SIGKILL. HUP closes the terminal that session.py
# provides. If NUMBER is 0, the script is not interrupted, and the commands are listed in the file KILL_LIST.
# shellcheck shell=bash

# Unset BASH_ENV, so that the shells that the script starts do not load this file and are not killed by it.
unset BASH_ENV
read -r kill_number kill_when kill_signal <<<"$KILL_AT"
kill_count=0
kill_list=${KILL_LIST:?}

kill_now() {
  if [[ $kill_signal == HUP ]]; then
    kill -s USR1 "$KILL_SESSION"
    # Give the hangup time to arrive. The script continues afterwards only if it ignores SIGHUP.
    sleep 0.3
  else
    kill -s "$kill_signal" "$$"
  fi
}

# The functions of migrate.sh and rollback.sh that change a node or a state file.
kill_functions='run|log_description_and_run|write_state_file|remove_state_files'

# Runs as the DEBUG trap before each command. Counts the commands that change a node or write the script's state files,
# and interrupts the script when the count reaches the number in KILL_AT.
kill_here() {
  local command=$BASH_COMMAND
  # Skip commands in subshells. Also skip commands inside helper functions such as `run`, so that each call of such a
  # function counts only once.
  if ((BASH_SUBSHELL > 0)) || [[ ${FUNCNAME[1]:-} == @($kill_functions) ]]; then return 0; fi
  case $command in
    ': >'* | printf\ *\>\ \"\$WORK_DIR/* | 'echo go'*) ;;
    *) if [[ $command != @($kill_functions|rm|mv|mkdir|mkfifo|cp)\ * ]]; then return 0; fi ;;
  esac
  kill_count=$((kill_count + 1))
  if [[ $kill_number == 0 ]]; then
    printf '%s\t%s\n' "$kill_count" "${command//$'\n'/ }" >>"$kill_list"
  elif [[ $kill_count == "$kill_number" ]]; then
    printf '%s\t%s\n' "$kill_count" "${command//$'\n'/ }" >>"$kill_list"
    if [[ $kill_when == before ]]; then
      kill_now
    else
      (
        exec 9>&-
        sleep 0.15
        kill_now
      ) >/dev/null 2>&1 </dev/null &
    fi
  fi
}

set -o functrace
trap kill_here DEBUG
