# This part decides whether a check that fails on a node is a fault. It is not one if kp2pcm.yaml declares a role check,
# such as "is the primary database". Such a check fails on some nodes by design, and those nodes can change at any time.

# failed_before["CHECK NODE"] is set if migrate.sh has seen the check fail on that node before the cutover.
declare -A failed_before=()

# True for a failure that is intended, or that the migration has not caused.
is_check_failure_expected() { # CHECK NODE
  [[ -n ${plan["succeeds-on $1"]:-}${failed_before["$1 $2"]:-} ]]
}

# Prints how to declare a role check. Links, pings and services cannot be role checks.
print_role_check_advice() { # CHECK NODE
  local id name
  id=$(find_check_resource "$1" "$2")
  if [[ ${plan["agent $id"]:-} != ocf:kp2pcm:track* || -n ${parameter_of["$id interface"]:-} ]]; then return 0; fi
  name=${plan["setters $1"]%% *}
  printf '%s' " If that is by design, translate again with this in kp2pcm.yaml:" \
    " checks: { ${name#*-}: { succeeds-on: one-node } } (or some-nodes)"
}

# Tells the user once about a check that fails while Keepalived is still in charge.
report_failure_before_cutover() { # CHECK NODE
  local id
  if [[ -n ${failed_before["$1 $2"]:-} ]] || ! does_check_matter_on_node "$1" "$2"; then return 0; fi
  failed_before["$1 $2"]=yes
  id=$(find_check_resource "$1" "$2")
  if [[ -n ${plan["succeeds-on $1"]:-} ]]; then
    say "$2: $id fails, as kp2pcm.yaml allows."
  else
    warn "$2: $id fails, but the plan assumes that it succeeds on every node. The migration can go on, but check.sh" \
      "will report this until it is fixed.$(print_role_check_advice "$1" "$2")"
  fi
}

report_failing_check() { # CHECK NODE
  local id command='journalctl -t kp2pcm'
  id=$(find_check_resource "$1" "$2")
  if [[ -n ${parameter_of["$id command"]:-} ]]; then command+="; cat /run/resource-agents/track-$id.state.failure"; fi
  if [[ -n ${plan["succeeds-on $1"]:-} ]]; then
    report_passed_check "$id is failing on $2, as kp2pcm.yaml allows"
  elif [[ -n ${failed_before["$1 $2"]:-} ]]; then
    say "note    $id is failing on $2, as it was before the cutover"
  elif [[ ${pacemaker["node $2"]:-} == online ]] && does_check_matter_on_node "$1" "$2"; then
    report_failed_check "$id is failing on $2, so that node cannot be relied on. Repair what it checks there. For its" \
      "message, run there: $command"$'\n'"$(print_role_check_advice "$1" "$2")"
  else
    say "note    $id is failing on $2"
  fi
}

# Prints the checks that keep a group off a node now, and whose failure there is expected.
list_expected_bans() { # GROUP NODE
  local item
  for item in ${plan[watched]}; do
    if is_check_failure_expected "$item" "$2" &&
      grep -qxF -- "$1" <<<"$(list_groups_banned_by_check "$item" "$2" "$(get_check_value "$item" "$2")")"; then
      echo "$item"
    fi
  done
}

# Handles a group that has nowhere to go only because of expected failures, such as the VIP of a primary database.
# Simulates the failure of NODE without the results of those checks. True if the group then moves.
report_failover_that_waits_for_checks() { # GROUP NODE "MEMBER..."
  local other item target waits_for='' patterns=()
  for other in "${nodes[@]}"; do
    for item in $(list_expected_bans "$1" "$other"); do patterns+=(-e " name=\"$item\""); done
  done
  if ((${#patterns[@]} == 0)); then return 1; fi
  read -r _ target < <(find_failover_target "$2" "$3" \
    "$(cibadmin --query | grep -vF "${patterns[@]}" | crm_simulate --simulate --xml-pipe --node-fail "$2" 2>&1)")
  if [[ -z $target ]]; then return 1; fi
  for item in $(list_expected_bans "$1" "$target"); do waits_for+="${waits_for:+ and }$(find_check_resource "$item" "$target")"; done
  say "note    if $2 fails, $1 moves to $target, but only when $waits_for succeeds there"
}
