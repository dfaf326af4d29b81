# Runs one check, keeps its result between monitors, and reports the result to Pacemaker.
#
# The result file has these words, with - for none:
#   value        the value of the node attribute
#   memory       what this kind of check needs from its last run
#   streak       how many results in a row have contradicted the value
#   deadline     when a change that has to last will count
#   reported     the value that Pacemaker has received
#   attrd        the pid of the attribute daemon that has received it
#   verified_at  when the value was last compared with the CIB

# Sets `now`, in hundredths of a second since boot.
read_clock() {
  read -r now _ </proc/uptime
  now=${now%.*}${now#*.}
}

to_hundredths() { # SECONDS
  awk -v seconds="$1" 'BEGIN { printf "%d", seconds * 100 }'
}

# shellcheck disable=SC3013 # dash and bash have -ef
is_open_as() { # DESCRIPTOR FILE
  [ "/proc/self/fd/$1" -ef "$2" ]
}

# The check runs in a child process, for which the action waits only briefly. Pacemaker starts no failover while it waits for
# an action, so a slow or hanging check must not hold one up. As in Keepalived, a check is skipped while the last one still runs.
run_check() { # SECONDS-TO-WAIT [resend]
  exec 9>>"$state_file.lock"
  # The watcher reports an event only once, so the check of a link waits for its turn.
  if [ "$kind" = interface ]; then flock -w 10 9; else flock -n 9; fi || return 0
  run_in_background update_result "${2:-}"
  # The child keeps the lock until it ends.
  exec 9>>"$state_file.lock"
  flock -w "$1" 9 || :
  exec 9>&-
}

update_result() { # [resend]
  value=- memory=- streak=0 deadline=- reported=- attrd=- verified_at=0
  if [ -s "$state_file.result" ]; then read -r value memory streak deadline reported attrd verified_at <"$state_file.result"; fi
  if [ "$1" = resend ] || ! is_same_attrd; then reported=-; fi
  # A script may take long, and the attribute must not be missing meanwhile.
  if [ "$kind" = command ]; then report_value; fi
  "check_$kind"
  # A stop or a restart has removed the lock file, and this result no longer counts.
  is_open_as 9 "$state_file.lock" || return 0
  report_value
  verify_attribute
  if is_open_as 9 "$state_file.lock"; then
    echo "$value $memory $streak $deadline $reported $attrd $verified_at" >"$state_file.result"
  fi
}

# The attribute daemon loses all attributes of its node when it restarts.
is_same_attrd() {
  if [ "$attrd" = - ]; then return 0; fi
  read -r program 2>/dev/null <"/proc/$attrd/comm" && [ "$program" = pacemaker-attrd ]
}

# attrd_updater costs more than the rest of a monitor, so it runs only for a value that Pacemaker does not have.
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
  stored=$(timeout 5 crm_attribute --type status --node "$(own_node)" --name "$name" --query --quiet --default none) || return 0
  if [ "$stored" = "$value" ]; then return; fi
  log "Pacemaker has lost the attribute $name; sending it again"
  reported=-
  report_value
  attrd_updater --refresh
}

change_value() { # VALUE REASON
  if [ "$1" != "$value" ] && [ "$value:$1" != -:0 ]; then log "$name is $1: $2"; fi
  value=$1 deadline=-
}

# The first result counts at once. Any other change counts when it has lasted for the delay.
change_value_after() { # SECONDS VALUE REASON
  read_clock
  if [ "$value" != - ] && [ "$value" != "$2" ]; then
    if [ "$deadline" = - ]; then deadline=$((now + $(to_hundredths "$1"))); fi
    if [ "$now" -lt "$deadline" ]; then return; fi
  fi
  change_value "$2" "$3"
}
