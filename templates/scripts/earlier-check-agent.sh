# Up to kp2pcm 0.5.0, the agent `track` ran the track scripts. Pacemaker restarts a check that gets the agent
# `track-script`, and the first run after a start counts at once. One failed run, or one successful run of a failing
# check, could then move the VIPs. So this part lets the new agent continue from the result of the old one.

hand_check_results_to_new_agent() {
  local id
  for id in "${planned_ids[@]}"; do
    if [[ ${plan["agent $id"]:-} != ocf:kp2pcm:track-script ]]; then continue; fi
    if ! cibadmin --query --xpath "//primitive[@id='$id'][@type='track']" &>/dev/null; then continue; fi
    log_description_and_run "hand the result of $id to its new agent" \
      on_nodes "${nodes[*]}" node_hand_check_result_to_new_agent /run/resource-agents "$id" "${parameter_of["$id name"]}"
  done
}

node_hand_check_result_to_new_agent() { # STATE-DIRECTORY RESOURCE ATTRIBUTE
  local old=$1/track-$2.state adopted=$1/track-script-$2.state.adopted value
  rm -f "$adopted"
  if [[ -e $old.result ]] && grep -qs "^$3 " "$old"; then
    # A hard link follows every further run of the old agent, and outlasts its stop.
    ln "$old.result" "$adopted"
  elif [[ -e $old || -e $1/kp2pcm/track/$2 ]]; then
    # Before 0.3.0, the agent had no such file.
    value=$(attrd_updater --query --name "$3" --node "$(crm_node --name)" | sed -n 's/.* value="\([01]\)".*/\1/p') || true
    if [[ -n $value ]]; then echo "$value $value 0 - - - 0" >"$adopted"; fi
  fi
  # The daemon watch.py of early builds would delete the attribute some seconds after the stop. An empty file tells it
  # to drop the check and to leave the attribute alone.
  if [[ -s $1/kp2pcm/track/$2 ]]; then
    : >"$1/kp2pcm/track/$2"
    if read -r value _ <"$1/kp2pcm/alive" && grep -qsF "$1/kp2pcm/watch.py" "/proc/$value/cmdline"; then kill -s HUP "$value"; fi
  fi
}
