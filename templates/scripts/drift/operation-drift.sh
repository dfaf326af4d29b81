# This part notices changed operations that weaken the failover. It uses the arrays of the part plan-drift.

declare -A lost_monitors=() # The keys are the resources for which report_changed_monitors has missed a monitor.

report_changed_monitors() {
  local id options
  for id in ${planned[resources]}; do
    # No failover depends on the monitor of a fencing device.
    if [[ -z ${live["exists $id"]:-} || ${planned["create $id"]} == 'pcs stonith '* ]]; then continue; fi
    while read -ra options; do
      if ((${#options[@]} > 0)); then report_changed_monitor "$id" "${options[@]}"; fi
    done <<<"${planned["monitors $id"]:-}"
  done
}

# The monitors of one resource differ in their role or in their check level.
report_changed_monitor() { # RESOURCE PLANNED-OPTION...
  local word kind='' planned_level=0 planned_interval=0 entry id role level interval enabled repair=''
  for word in "${@:2}"; do
    case $word in
      role=Promoted | role=Master) kind=promoted ;;
      OCF_CHECK_LEVEL=*) planned_level=${word#*=} ;;
      interval=*) planned_interval=${word#*=} ;;
    esac
  done
  if [[ $planned_interval != *[1-9]* ]]; then return 0; fi
  for entry in ${live["monitors $1"]:-}; do
    IFS='|' read -r id role level interval enabled <<<"$entry"
    case $role in
      Promoted | Master) role=promoted ;;
      Started | Unpromoted | Slave) role= ;;
    esac
    if [[ $role != "$kind" || $level != "$planned_level" ]]; then continue; fi
    if [[ $interval == *[1-9]* && ${enabled,,} != @(false|no|n|off|0) ]]; then
      report_forgotten_failures "$1" "$planned_interval" "$interval"
      return 0
    fi
    repair+="$(quote_words pcs resource op remove "$id"); "
  done
  lost_monitors[$1]=yes
  report_failed_check "a monitor of $1 is missing, is disabled or has the interval 0, so a failure goes unnoticed." \
    "Run: $repair$(quote_words pcs resource op add "$1" monitor "${@:2}")"
}

# A service that starts, but keeps failing, moves only when its failures add up to migration-threshold. They never do if
# each failure expires before the next monitor. A VIP or a check of kp2pcm causes a failover without that count.
report_forgotten_failures() { # RESOURCE PLANNED-INTERVAL LIVE-INTERVAL
  local planned_timeout timeout seconds
  if [[ ${planned["agent $1"]} == *@(:kp2pcm:*|IPaddr2) ]]; then return 0; fi
  if [[ $(print_planned_meta "$1" migration-threshold) == @(|0) ]]; then return 0; fi
  if [[ $(print_live_meta "$1" migration-threshold) == 1 ]]; then return 0; fi
  planned_timeout=$(print_planned_meta "$1" failure-timeout) timeout=$(print_live_meta "$1" failure-timeout)
  # If kp2pcm.yaml asks for such an interval, nobody has changed anything.
  if [[ $(print_planned_meta "$1" migration-threshold) != 1 ]] &&
    expires_before_next_monitor "$planned_timeout" "$2"; then return 0; fi
  if ! expires_before_next_monitor "$timeout" "$3"; then return 0; fi
  seconds=$((2 * $(print_seconds "$3")))
  # A shorter timeout than the planned one could expire during another action.
  if [[ $planned_timeout == +([0-9])s ]] && ((seconds < ${planned_timeout%s})); then seconds=${planned_timeout%s}; fi
  report_failed_check "$1 is monitored every $3, but its failures expire after $timeout, so it is restarted again and" \
    "again without a failover. Run: pcs resource meta $1 failure-timeout=$((seconds < 60 ? 60 : seconds))s"
}

# The restart between two failures takes a few seconds too. With a failure-timeout of 0, failures never expire.
expires_before_next_monitor() { # FAILURE-TIMEOUT INTERVAL
  [[ $1 == *[1-9]* ]] && (($(print_seconds "$1") < $(print_seconds "$2") + 5))
}

print_planned_meta() { # RESOURCE NAME
  local parent=${planned["group $1"]:-$1-clone}
  printf '%s\n' "${planned["meta $1 $2"]:-${planned["meta $parent $2"]:-}}"
}

print_live_meta() { # RESOURCE NAME
  local id=$1
  while [[ -n $id && -z ${live["value $id $2"]:-} ]]; do id=${live["parent $id"]:-}; done
  print_live_value "value ${id:-defaults} $2"
}

# Converts a duration of Pacemaker, such as 90, 500ms, 2min or PT1M30S, to whole seconds.
print_seconds() { # DURATION
  local rest=${1,,} number sum=0
  while [[ $rest =~ ([0-9]+)[.0-9]*\ *([a-z]*)(.*) ]]; do
    number=$((10#${BASH_REMATCH[1]})) rest=${BASH_REMATCH[3]}
    case ${BASH_REMATCH[2]} in
      us*) sum=$((sum + number / 1000000)) ;;
      ms*) sum=$((sum + number / 1000)) ;;
      m*) sum=$((sum + number * 60)) ;;
      h*) sum=$((sum + number * 3600)) ;;
      d*) sum=$((sum + number * 86400)) ;;
      w*) sum=$((sum + number * 604800)) ;;
      *) sum=$((sum + number)) ;;
    esac
  done
  echo "$sum"
}

# `pcs resource update ID op ...` replaces all options of the operation, including those that it does not name.
report_lost_on_fail() {
  local id entry key
  for id in ${planned[resources]}; do
    for entry in ${live["exists $id"]:+${planned["on-fail $id"]:-}}; do
      key="$id ${entry%:*}"
      if [[ -n ${live["on-fail $key"]:-} ]]; then continue; fi
      # The command that restores a monitor restores all of its options.
      if [[ ${entry%:*} == monitor && -n ${lost_monitors[$id]:-} ]]; then continue; fi
      # The monitor of a route or policy rule does not need it, because the agent then restores them in place.
      if [[ ${entry%:*}${planned["agent $id"]} == monitor*[:-]@(Route|ip-route|rule) ]]; then continue; fi
      report_failed_check "the operation ${entry%:*} of $id has lost ${entry#*:}, so its failure could stop or" \
        "block the VIPs. Run: pcs resource update $id op ${entry%:*} interval=${live["interval $key"]:-0s}" \
        "timeout=${live["timeout $key"]:-20s} ${entry#*:}"
    done
  done
}
