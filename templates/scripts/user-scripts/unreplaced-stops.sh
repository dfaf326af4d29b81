# Reports a line of a script that plainly stops Keepalived, unless the plan has dealt with the stops of that file.
# The caller's stop_severity is `risk` if the user can accept the stop, and `warn` if it does no harm.
node_report_stop_of_keepalived() { # FILE:LINE USER
  local entry cause='kp2pcm has not read the script, or cannot replace that command (KP382)'
  if [[ $(id -u -- "$2" 2>/dev/null) == 0 ]]; then
    for entry in "${handled_stops[@]}"; do
      if [[ ${entry%% *} == "$this_node" && ${entry#* } -ef ${1%:*} ]]; then return 0; fi
    done
  elif grep -qE '^[^#]*\b(sudo|doas|pkexec)\b' "${1%:*}"; then
    cause="Only root can take a node out, and the script runs as $2"
  else
    echo "warn $1 tries to stop Keepalived, but runs as $2. That moves no VIP in the cluster."
    return 0
  fi
  echo "${stop_severity:-problem} $1 stops Keepalived, which would no longer move the VIPs. $cause. Run kp2pcm collect," \
    "translate its directories, and follow the warnings."
}

# Without a shell, the words after an operator are only arguments.
node_report_stop_in_command_line() { # COMMAND-OF-A-CHECK
  if [[ $1 != *'sh -c '* || $(node_find_keepalived_in_scripts <(echo "$1")) != 'stops /dev/fd/'* ]]; then return 0; fi
  echo "${stop_severity:-problem} a vrrp_script stops Keepalived in its command line, which would no longer move the" \
    "VIPs (KP382). Change it, run kp2pcm collect, and translate again."
}
