# This part runs one check, saves its result between monitors, and reports the result to Pacemaker.
#
# The result file is one line with these fields. A field without a value is written as -.
#   value        the value of the node attribute
#   memory       data from the previous run; its meaning depends on the kind of check
#   streak       how many results in a row have contradicted the value
#   deadline     the time at which a delayed change takes effect
#   reported     the value that Pacemaker has received
#   attrd        the PID of the attribute daemon that has received the value
#   verified_at  when the value was last compared with the CIB

# Sets `now` to the time since boot, in hundredths of a second.
read_clock() {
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

# Runs the check in a child process and waits for it only briefly. Pacemaker starts no failover while an action is
# pending, so a slow or hanging check must not delay the action. As in Keepalived, a check is skipped while the previous
# one is still running.
run_check() { # SECONDS-TO-WAIT [resend]
  exec 9>>"$state_file.lock"
  # The watcher reports each event only once, so a link check waits for the lock instead of being skipped.
  if [ "$kind" = interface ]; then flock -w 10 9; else flock -n 9; fi || return 0
  run_in_background update_result "${2:-}"
  # The child process holds the lock until it exits, so taking the lock again waits for the check.
  exec 9>>"$state_file.lock"
  flock -w "$1" 9 || :
  exec 9>&-
}

update_result() { # [resend]
  value=- memory=- streak=0 deadline=- reported=- attrd=- verified_at=0
  if [ -s "$state_file.result" ]; then read -r value memory streak deadline reported attrd verified_at <"$state_file.result"; fi
  if [ "$1" = resend ] || ! is_same_attribute_daemon; then reported=-; fi
  # A script may run for a long time, so a lost attribute is restored before the script starts.
  if [ "$kind" = command ]; then report_value; fi
  "check_$kind"
  # If a stop or restart has removed the lock file during the check, the result is discarded.
  is_descriptor_of_file 9 "$state_file.lock" || return 0
  report_value
  verify_attribute
  if is_descriptor_of_file 9 "$state_file.lock"; then
    echo "$value $memory $streak $deadline $reported $attrd $verified_at" >"$state_file.result"
  fi
}

# False if the attribute daemon has restarted since it received the value. A restart loses all attributes of the node.
is_same_attribute_daemon() {
  if [ "$attrd" = - ]; then return 0; fi
  read -r program 2>/dev/null <"/proc/$attrd/comm" && [ "$program" = pacemaker-attrd ]
}

# attrd_updater uses more CPU time than the rest of a monitor, so it is called only when Pacemaker lacks the value.
report_value() {
  if [ "$value" = - ] || [ "$value" = "$reported" ]; then return; fi
  attrd=$(pidof -s pacemaker-attrd) || attrd=-
  if set_attribute "$value"; then reported=$value; fi
  read_clock
  verified_at=$now
}

# The CIB can lose an attribute that the attribute daemon still has, for example when a node rejoins after a partition.
verify_attribute() {
  read_clock
  if [ "$reported" = - ] || [ "$((now - verified_at))" -lt 2000 ]; then return; fi
  verified_at=$now
  stored=$(timeout 5 crm_attribute --type status --node "$(get_node_name)" --name "$name" --query --quiet --default none) ||
    return 0
  if [ "$stored" = "$value" ]; then return; fi
  log_to_syslog "Pacemaker has lost the attribute $name; sending it again"
  reported=-
  report_value
  attrd_updater --refresh
}

change_value() { # VALUE REASON
  if [ "$1" != "$value" ] && [ "$value:$1" != -:0 ]; then log_to_syslog "$name is $1: $2"; fi
  value=$1 deadline=-
}

# The very first result counts at once. A later change counts only after it has lasted for SECONDS.
change_value_after_delay() { # SECONDS VALUE REASON
  read_clock
  if [ "$value" != - ] && [ "$value" != "$2" ]; then
    if [ "$deadline" = - ]; then deadline=$((now + $(seconds_to_hundredths "$1"))); fi
    if [ "$now" -lt "$deadline" ]; then return; fi
  fi
  change_value "$2" "$3"
}
