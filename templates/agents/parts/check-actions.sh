# This part starts, adopts and stops a check. The agent sets `kind` to the kind of its check.

monitor_ms=${OCF_RESKEY_CRM_meta_interval:-0}
expiry_file=$expiry_prefix$name
# Other agents read the result from this file. See read_attribute in ocf:kp2pcm:notify.
value_file=$value_prefix$name

usage() {
  print_usage 'Runs a check and stores the result in a node attribute' \
    "$example OCF_RESKEY_name=check $agent validate-all"
  printf '\n%s\n' 'The action adopt runs the check before the resource starts. The next start continues from that result.'
}

validate_integer_parameter() { # PARAMETER MINIMUM
  value=
  eval "value=\${OCF_RESKEY_$1:-$2}"
  if ! is_whole_number "$value" || [ "$value" -lt "$2" ]; then
    reject_configuration "$1 must be a whole number of at least $2: $value"
  fi
}

validate_duration_parameter() { # PARAMETER
  value=
  eval "value=\${OCF_RESKEY_$1:-0}"
  is_number_of_seconds "$value" || reject_configuration "$1 must be a number of seconds: $value"
}

is_number_of_seconds() {
  case $1 in '' | *[!0-9.]* | *.*.* | .) return 1 ;; esac
}

start_check() { # INTERFACE|''
  # migrate.sh puts the result into kept_file if an update restarts a check only to give it a new parameter.
  adopted_result=$({ cat <"$adopted_file" || cat <"$kept_file"; } 2>/dev/null)
  rm -f "$expiry_file" "$adopted_file" "$kept_file" "$state_file".*
  if [ "$kind" = command ]; then signal_option=$(print_option_to_reset_signals); fi
  # Do not reorder the first three fields, because kp2pcm's watcher daemon reads them by position.
  save_resource_state "$name" "$kind" "${1:--}" "${run_uid:-0}" "${run_gid:-0}" "${signal_option:-}"
  if [ "$kind" = command ] && [ -n "$adopted_result" ]; then
    # Continue from the adopted result. The script does not run here, because the first monitor follows at once, and two
    # runs in the same moment would count twice towards `fall`.
    echo "$adopted_result" >"$state_file.result"
  else
    run_check 2
  fi
}

# Reads the state file. Fails if the file is missing, or belongs to another check.
load_track_state_file() {
  read -r started_name started_kind _ run_uid run_gid signal_option 2>/dev/null <"$state_file" &&
    [ "$started_name $started_kind" = "$name $kind" ]
}

# Writes the check's result to the node attribute again, because a restarted Pacemaker has lost it. In maintenance mode,
# the probe is the only chance to do so, because recurring monitors do not run.
resend_result_in_probe() {
  if load_track_state_file; then run_check 2 resend; fi
}

# Runs the check before the resource has started, sets the node attribute, and prints its value. migrate.sh calls this
# while Keepalived still runs. The next start continues from this result, so that `rise` and `fall` apply to the first
# run after the cutover. A script counts as failed only if `fall` runs in a row fail, or five if `fall` is larger.
adopt_current_result() {
  action=adopt
  validate
  mkdir -p "$state_folder"
  rm -f "$expiry_file" "$adopted_file" "$state_file.trusted"
  if [ "$kind" = command ]; then signal_option=$(print_option_to_reset_signals); fi
  exec 9>>"$state_file.lock"
  flock -w 10 9
  for attempt in 1 2 3 4 5; do
    : >"$state_file.result"
    run_check_and_save_result '' >/dev/null 2>&1
    if [ "$kind:$value" != command:1 ] || [ "$attempt" -ge "${OCF_RESKEY_fall:-1}" ]; then break; fi
    sleep 1
  done
  if [ "$value" = - ] || [ "$reported" != "$value" ]; then fail "the attribute $name could not be set"; fi
  cp "$state_file.result" "$adopted_file"
  echo "$value"
}

# Stops the health check, but keeps its last result in a node attribute for at least ten more seconds. Location rules
# read that attribute, so deleting it at once could move the VIPs whenever this resource is restarted.
stop_check() {
  rm -f "$adopted_file" "$state_file" "$state_file".*
  # A stop must succeed even with invalid parameters, because a failed stop would block the node.
  if ! is_valid_attribute_name "$name"; then return 0; fi
  rm -f "$value_file"
  echo "$$" >"$expiry_file"
  run_in_background delete_attribute_after_delay
}

delete_attribute_after_delay() {
  sleep 10
  crm_resource --wait --timeout 60s
  if [ "$(cat <"$expiry_file")" != "$$" ]; then return; fi
  rm -f "$expiry_file" "$kept_file"
  # Keep the node attribute if another track resource on this node now uses the same attribute name.
  if ! grep -qs "^$name " "$state_folder"/track*.state; then delete_node_attribute; fi
}

# Resets the node attribute to a neutral value when the parameters are invalid, so that a broken check moves no VIP.
give_up_check() { # NEUTRAL-VALUE
  is_valid_attribute_name "$name" || return 0
  rm -f "$expiry_file" "$adopted_file" "$value_file" "$state_file" "$state_file".*
  set_node_attribute "$1"
}
