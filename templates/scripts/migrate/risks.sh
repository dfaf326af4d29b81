# This part stops a first migration at each risk that the user has not accepted by its code, and an update at a new one.
add_hook after_options validate_accepted_risks
add_hook risks report_risks_of_plan
add_hook record_plan record_risks

# Only the nodes can show these risks. `kp2pcm explain CODE` describes each.
risks_of_nodes='KP382 KP730 KP731 KP771 KP772 KP773 KP774 KP775 KP776 KP777 KP778 KP779 KP780'
found_risks=

validate_accepted_risks() {
  validate_option accept-risk "$(xargs -n 1 <<<"${OPEN_RISKS:-} ${ACCEPTED_RISKS:-} $risks_of_nodes" | sort -u | xargs)"
}

is_risk_accepted_by_option() { [[ ,${option["accept-risk"]:-}, == *",$1,"* ]]; } # CODE

is_risk_accepted() { is_risk_accepted_by_option "$1" || [[ ${ACCEPTED_RISKS:-} == *"$1"* ]]; } # CODE

report_risks_of_plan() {
  local code
  for code in ${OPEN_RISKS:-}; do
    report_risk "$code" "$(awk -v start="# $code " '/^cluster\(\)/ { exit } !/^#  / { inside = index($0, start) == 1 }
      inside { printf "%s%s", (count++ ? " " : ""), substr($0, 13) }' "$0" 2>/dev/null)"
  done
}

# Prints the lines of node_output, which may also have the form `NODE risk CODE TEXT`.
print_messages_and_risks_from_nodes() {
  local node kind code text
  print_messages_from_nodes
  while read -r node kind code text; do
    if [[ $kind == risk ]]; then report_risk "$code" "$node: $text" "$node"; fi
  done <<<"$node_output"
}

report_risk() { # CODE TEXT [NODE-THAT-HAS-IT...]
  found_risks+=" $1"
  if is_risk_accepted "$1"; then
    say "Accepted risk $1: $2"
  elif does_cluster_have_risk "$1" "${@:3}"; then
    warn "$2 ($1)"
  else
    problem "$2"$'\n'"   To accept this risk, add --accept-risk $1, or list $1 under accepted in kp2pcm.yaml."
  fi
}

does_cluster_have_risk() { # CODE [NODE-THAT-HAS-IT...]
  local node is_on_members=${2:+yes}
  # After an interrupted cutover, a stop would leave the VIPs without a failover.
  if [[ $changing == no ]]; then test -e "$WORK_DIR/cutover-begun" && return 0 || return 1; fi
  for node in "${@:2}"; do
    if [[ " ${cluster[missing]}" == *" $node "* ]]; then is_on_members=no; fi
  done
  if [[ $is_on_members == yes ]]; then return 0; fi
  if [[ -e $WORK_DIR/risks ]]; then grep -qw "$1" "$WORK_DIR/risks"; else may_first_release_have_risk "$1"; fi
}

# kp2pcm 1.0.0 has recorded only its verdict. That rules a risk out if it allowed the migration, covered all files, and
# would have forbidden this risk.
may_first_release_have_risk() { # CODE
  if [[ $1 == KP77[1-9] || $1 == KP780 ]]; then return 1; fi
  [[ $1 == KP@(037|210|224|304|310|312|470) ]] || ! awk '/^$/ { exit } /^# Verdict +(Check|As configured|The migration)/ { allows = 1 }
    /Unread/ { allows = 0 } END { exit !allows }' "$WORK_DIR/scripts/migrate.sh" 2>/dev/null
}

record_risks() { write_state_file risks "${ACCEPTED_RISKS:-}$found_risks"; }
