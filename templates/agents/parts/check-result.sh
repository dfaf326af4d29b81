# This part runs a health check, saves the result in a file, and sends it to Pacemaker.
#
# Between two runs, a health check keeps its state in a one-line file with these fields (- means empty):
#   value        the check's current result, which is published as a node attribute
#   memory       the previous script result (0 or 1), track_file number or process count, depending on the check
#   streak       how many runs in a row gave the opposite result; it is compared with rise or fall
#   deadline     when a new result takes effect, if a setting such as fork_delay postpones it
#   reported     the result that was last sent to Pacemaker
#   attrd        the PID of pacemaker-attrd at that time, used to detect a restart
#   verified_at  when the result was last compared with the node attribute in the CIB

# Sets `now` to the time since boot, in hundredths of a second.
read_uptime_in_hundredths() {
  read -r now _ </proc/uptime
  now=${now%.*}${now#*.}
}

seconds_to_hundredths() { # SECONDS
  awk -v seconds="$1" 'BEGIN { printf "%d", seconds * 100 }'
}

# shellcheck disable=SC3013 # dash and bash have -ef
is_descriptor_of_file() { # DESCRIPTOR FILE
  [ "/proc/self/fd/$1" -ef "$2" ]
}

# Runs the health check in the background, unless its previous run has not finished. Waits at most SECONDS-TO-WAIT for
# the result, because Pacemaker cannot start a failover while an action of this agent is still running.
run_check() { # SECONDS-TO-WAIT [resend, to send even an unchanged result to Pacemaker]
  exec 9>>"$state_file.lock"
  # Take a lock, so that this health check never runs twice at once. If the lock is busy, an interface check waits, so
  # that it misses no link change. All other kinds of check skip this run.
  if [ "$kind" = interface ]; then flock -w 10 9; else flock -n 9; fi || return 0
  run_in_background run_check_until_result_is_steady "${2:-}"
  # Wait for the background check to finish by taking its lock, which is released when the check exits.
  exec 9>>"$state_file.lock"
  flock -w "$1" 9 || :
  exec 9>&-
}

# With the parameter `interval`, a script that counts towards rise or fall runs again that long after its last start.
run_check_until_result_is_steady() { # [resend]
  while is_descriptor_of_file 9 "$state_file.lock"; do
    read_uptime_in_hundredths
    started_at=$now
    run_check_and_save_result "$1"
    if [ "$streak" = 0 ] || [ -z "${OCF_RESKEY_interval:-}" ] || [ "$agent" != track-script ]; then return; fi
    read_uptime_in_hundredths
    sleep "$(awk -v wait="$OCF_RESKEY_interval" -v spent="$((now - started_at))" \
      'BEGIN { print (wait > spent / 100 ? wait - spent / 100 : 0) }')"
  done
}

run_check_and_save_result() { # [resend, to send even an unchanged result to Pacemaker]
  value=- memory=- streak=0 deadline=- reported=- attrd=- verified_at=0
  if [ -s "$state_file.result" ]; then read -r value memory streak deadline reported attrd verified_at <"$state_file.result"; fi
  if [ "$1" = resend ] || ! is_attrd_process_unchanged; then reported=-; fi
  # Pacemaker can lose a track script's last result, for example when pacemaker-attrd restarts. The script's next run
  # may take long. So resend a lost result before running the script.
  if [ "$kind" = command ]; then send_result_to_pacemaker; fi
  "run_track_${kind}_check"
  # Discard the result if the resource was stopped or restarted during the check. Both actions delete the lock file.
  is_descriptor_of_file 9 "$state_file.lock" || return 0
  send_result_to_pacemaker
  resend_attribute_if_lost
  save_check_result
}

# A line of fixed length overwrites the old one, so that a kill cannot leave an empty file. A rename would break the
# hard links to the file.
save_check_result() {
  is_descriptor_of_file 9 "$state_file.lock" || return 0
  printf '%-99s\n' "$value $memory $streak $deadline $reported $attrd $verified_at" 1<>"$state_file.result"
}

# True unless pacemaker-attrd has restarted since it received the check's result. A restart loses node attributes.
is_attrd_process_unchanged() {
  if [ "$attrd" = - ]; then return 0; fi
  read -r program 2>/dev/null <"/proc/$attrd/comm" && [ "$program" = pacemaker-attrd ]
}

# Sends the check's result to Pacemaker only if Pacemaker does not have it yet, because attrd_updater uses more CPU time
# than the rest of a monitor operation.
send_result_to_pacemaker() {
  if [ "$value" = - ]; then return; fi
  if ! read -r shared_value <"$value_file" || [ "$shared_value" != "$value" ]; then echo "$value" >"$value_file"; fi
  if [ "$value" = "$reported" ]; then return; fi
  # If this process is killed, the next run cannot know which value Pacemaker has.
  reported=-
  save_check_result
  attrd=$(pidof -s pacemaker-attrd) || attrd=-
  if set_node_attribute "$value"; then reported=$value; fi
  read_uptime_in_hundredths
  verified_at=$now
}

# Sends the node attribute again if it is missing from the CIB. The CIB can lose an attribute that pacemaker-attrd still
# has, for example when a node rejoins after a network partition.
resend_attribute_if_lost() {
  read_uptime_in_hundredths
  if [ "$reported" = - ] || [ "$((now - verified_at))" -lt 2000 ]; then return; fi
  verified_at=$now
  stored=$(read_attribute_from_cib) || return 0
  if [ "$stored" = "$value" ]; then return; fi
  log_to_syslog "Pacemaker has lost the attribute $name; sending it again"
  reported=-
  send_result_to_pacemaker
  attrd_updater --refresh
}

# Fails if the CIB has no status of this node. crm_attribute would need the names of the check and the node as its
# arguments, where another check with `pgrep -f` could find them.
read_attribute_from_cib() {
  timeout 5 cibadmin --query --scope status | node=" uname=\"$(get_node_name)\"" pair=" name=\"$name\"" awk '
    /<node_state / { found += (here = index($0, ENVIRON["node"])) }
    here && index($0, ENVIRON["pair"]) && sub(/.* value="/, "") { sub(/".*/, ""); print }
    END { exit !found }'
}

set_check_result() { # VALUE REASON
  if [ "$1" != "$value" ] && [ "$value:$1" != -:0 ]; then log_to_syslog "$name is $1: $2"; fi
  value=$1 deadline=-
}
