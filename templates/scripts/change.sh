# The day after: the cluster has an earlier plan, and only what this one changes is given to it.

# `yes` if Pacemaker has the addresses by another plan, or has had them by this one.
changing=no
# Nodes of that plan that this one has not, with a space after each; the file that the plan is in; resources that
# Pacemaker must forget, and not stop; and their units.
leaving_nodes='' earlier_plan='' taken_over='' left_units=''

find_earlier_plan() {
  local own=$WORK_DIR
  find_notes
  if [[ -z ${newest[directory]} || -z $this_node ]]; then return 0; fi
  if [[ $dry_run == yes ]]; then work_in "$scratch/notes"; fi
  take_notes
  look
  # 0.1.0 wrote it again at each run, with the plan in it. Its own cluster had nothing else.
  if [[ -e $WORK_DIR/pushed && ! -s $WORK_DIR/pushed ]] && made_here; then
    note before.xml '<configuration><crm_config/><nodes/><resources/><constraints/></configuration>'
  fi
  # 0.2.0 made it anew for each plan.
  if [[ -e $WORK_DIR/base.xml ]]; then mv "$WORK_DIR"/{base,before}.xml; fi
  find_earlier_elements
  if ! has_earlier_plan || is_cutover_under_way; then
    work_in "$own"
  elif in_maintenance && [[ ! -e $WORK_DIR/holding-still ]]; then
    die "The cluster is in maintenance mode, which this script did not turn on. Turn it off first."
  else
    changing=yes
  fi
}

# Keepalived still has the addresses, or this plan's own cutover has begun and is not finished.
is_cutover_under_way() {
  local node
  if ! in_maintenance; then return 1; fi
  for node in "${reachable_nodes[@]}"; do
    if runs_keepalived "$node"; then return 0; fi
  done
  [[ ! -e $WORK_DIR/holding-still && $(cat "$WORK_DIR/pushed" 2>/dev/null) == "$(plan_sum)" ]]
}

show_change() {
  local NEW_CIB=$scratch/planned.xml node
  for node in ${says["$this_node member"]}; do
    if [[ " ${nodes[*]} " == *" $node "* ]]; then continue; fi
    if [[ -d $WORK_DIR/backup/$node ]] || grep -qsx "$node" "$WORK_DIR/added-nodes"; then leaving_nodes+="$node "; fi
  done
  # What this plan makes of the configuration that the earlier one began with.
  cp "$WORK_DIR/new.xml" "$NEW_CIB"
  CIB_file=$NEW_CIB cibadmin --replace --scope configuration --xml-file "$WORK_DIR/before.xml"
  look_at_cluster "$WORK_DIR/before.xml" "$leaving_nodes"
  make_configuration
  compare_with_cluster
  say "Changes in the plan:"
  for node in $leaving_nodes; do say "  $node leaves the cluster"; done
  for node in ${cluster[missing]}; do say "  $node joins the cluster"; done
  # Releases before 0.2.0 have left no script.
  if [[ -e $WORK_DIR/scripts/rollback.sh ]]; then
    { diff -U 0 <(plan_of "$WORK_DIR/scripts/rollback.sh") <(plan_of "$0") || true; } | sed -n 's/^[-+] /&/p'
  fi
  if made_here; then dry_run=yes compare_token; fi
  tell_profile
  say "Effect on the VIPs:"
  tell_addresses
  stop_at_problems "The cluster has not been changed."
}

# Releases before 0.3.0 name no profile in their scripts. Their clusters with agents of kp2pcm are of the fast one.
find_earlier_profile() {
  if sed -n 's/^AGENTS=\([a-z]*\).*/\1/p; /^cluster() {$/q' "$WORK_DIR/scripts/migrate.sh" 2>/dev/null | grep .; then
    return 0
  elif grep -qs 'provider="kp2pcm"' "$WORK_DIR/new.xml" && ! grep -q '"ethmonitor_' "$WORK_DIR/new.xml"; then
    echo fast
  else
    echo standard
  fi
}

tell_profile() {
  local profile
  profile=$(find_earlier_profile)
  if [[ $profile == "$AGENTS" ]]; then return 0; fi
  warn "The cluster has the $profile profile, and this script converts it to the $AGENTS profile. To keep the profile," \
    "stop here and translate again with: kp2pcm --agents $profile"
}

plan_of() { # SCRIPT
  sed -n '/^plan() {$/,/^}$/p' "$1"
}

# Writes first.xml and next.xml, what the cluster is given one after the other. At first the groups stay where they are:
# a new check reports on one node before the others.
compare_with_cluster() {
  local kind text group address id node file
  local -A place=()
  look
  cibadmin --query >"$scratch/live.xml"
  # new.xml, and the planned.xml of a run that was interrupted.
  merge_plans "$scratch"/{live,first,next,planned}.xml "$WORK_DIR"/[np]*.xml >"$scratch/said"
  while read -r kind text; do
    case $kind in
      say) warn "$text" ;;
      had) earlier_plan=$text ;;
      release) taken_over=$text ;;
      units) left_units=$text ;;
      group)
        read -r group address <<<"$text"
        id=${plan["resource $address $this_node"]:-none}
        node=${holders[$id]:-}
        # Since a run was interrupted it still is where it was, too.
        if [[ $node == *' '* ]]; then node=${pacemaker["runs ${id%%/*}"]:-${node%% *}}; fi
        if [[ -z $node || ${place[$group]:-} == "$node" ]]; then continue; fi
        # Where several become one, it starts where it is to be in the end.
        if [[ -z ${place[$group]:-} || -z ${plan["stays $group"]:-} && $node == "$(best_of "$group")" ]]; then
          place[$group]=$node
          set_owner "$group" "$node"
        fi
        ;;
    esac
  done <"$scratch/said"
  for file in "$scratch"/{first,next}.xml; do
    if declare -F put_in_secrets >/dev/null; then put_in_secrets "$file" "$file"; fi
    die_unless_valid "$file" "Pacemaker refuses the changed configuration. The cluster has not been changed."
  done
  dry_run=no CIB_file=$scratch/first.xml pin_groups "${moving_groups[@]}" >/dev/null
}

# Where each address is now and where it will be, by Pacemaker's own simulation. One that would be lost stops the
# change.
tell_addresses() {
  local resource id now later why cost stay='' actions node value joining=()
  for node in ${cluster[missing]}; do joining+=(--node-up "$node"); done
  actions=$(crm_simulate --simulate --xml-file "$scratch/first.xml" "${joining[@]}" --save-output "$scratch/after.xml")
  # A node that joins soon has the results of its checks.
  for node in ${cluster[missing]}; do
    for id in ${plan[watched]}; do
      case $id in kp_*) value=0 ;; ethmonitor_*) value=1 ;; *) continue ;; esac
      CIB_file=$scratch/after.xml crm_attribute --node "$node" --name "$id" --update "$value" --lifetime reboot || true
    done
  done
  CIB_file=$scratch/after.xml cibadmin --delete-all --force --xpath '//rsc_location[starts-with(@id,"kp-cutover-")]'
  actions+=$(crm_simulate --simulate --xml-file "$scratch/after.xml" --save-output "$scratch/after.xml")
  CIB_file=$scratch/after.xml ask_cluster "$this_node"
  for resource in "${resources[@]}" "${former[@]}"; do
    id=${resource%%/*}
    now=${holders[$resource]:-}
    later=${pacemaker["runs $id"]:-}
    why=$(sed -nE "s/^ *\* [A-Z][a-z]+ +$id .*( due to .*)/\1/p" <<<"$actions")
    if [[ -z $now$later ]]; then
      if [[ -n ${plan["place $resource $this_node"]:-} ]]; then say "  ${plan["address $resource"]} stays down"; fi
    elif [[ -z ${plan["place $resource $this_node"]:-} ]]; then
      say "  ${plan["address $resource"]} is removed from $now"
    elif [[ -z $later ]]; then
      problem "${plan["address $resource"]} is on $now, and would be down after the change$why."
    elif [[ -z $now ]]; then
      say "  ${plan["address $resource"]} is added on $later"
    elif [[ $now != "$later" ]]; then
      cost=', with a short downtime'
      if grep -qE "action: +$id +migrate_from on $later\$" <<<"$actions"; then cost=', without downtime'; fi
      say "  ${plan["address $resource"]} moves from $now to $later$cost$why"
    elif [[ -n $(misplaced "$resource" "$now") ]]; then
      say "  ${plan["address $resource"]} on $now becomes ${plan["place $resource $now"]}, with a short downtime"
    elif [[ -z $taken_over ]] && grep -qE "action: +$id +stop on $now\$" <<<"$actions"; then
      say "  ${plan["address $resource"]} restarts on $now, with a short downtime$why"
    else
      stay+=" ${plan["address $resource"]}"
    fi
  done
  if [[ -n $stay ]]; then say "  stay where they are, without downtime:$stay"; fi
}

push_change() {
  local node remembered
  read_cluster "$this_node"
  # Of a run that was interrupted in maintenance mode.
  remembered=${pacemaker[remembered]:-}
  if [[ $earlier_plan == */planned.xml ]]; then mv "$earlier_plan" "$WORK_DIR/new.xml"; fi
  note_plan
  cp "$scratch/planned.xml" "$WORK_DIR/planned.new"
  mv "$WORK_DIR/planned.new" "$WORK_DIR/planned.xml"
  share_notes
  if declare -F adopt_states >/dev/null; then adopt_states; fi
  if [[ -n $taken_over ]] || in_maintenance; then hold_still; fi
  if declare -F adopt_routes >/dev/null; then adopt_routes; fi
  give_cluster first
  if in_maintenance; then
    # shellcheck disable=SC2086 # ids
    run on_each "${nodes[*]}" node_forget_agent_states $taken_over $remembered
    # shellcheck disable=SC2086 # ids
    run node_forget_resources $taken_over $remembered "${moving_groups[@]}"
    remove_leftovers in-place
    end_maintenance
    give_back_to_systemd
  fi
  remove_leftovers
  give_cluster next
  remove_pins
  for node in $leaving_nodes; do
    run pcs cluster node remove "$node"
    sed -i "/^$node\$/d" "$WORK_DIR/added-nodes" 2>/dev/null || true
  done
  mv "$WORK_DIR/planned.xml" "$WORK_DIR/new.xml"
  note pushed "$(plan_sum)"
  share_notes
}

# As a difference, which the cluster refuses if its configuration has changed since it was compared: then it is compared
# again. Its status may change; but Pacemaker 3.0.2 insists on num_updates, which counts that, too.
give_cluster() { # first|next
  local updates
  for _ in {1..5}; do
    compare_with_cluster
    updates=$(cibadmin --query | sed -nE '/^<cib /s/.* num_updates="([0-9]+)".*/\1/p')
    crm_diff --original "$scratch/live.xml" --new "$scratch/$1.xml" |
      sed -E "/<source /s/ num_updates=\"[^\"]*/ num_updates=\"$updates/
        /<target /s/ num_updates=\"[^\"]*/ num_updates=\"$((updates + 1))/" >"$scratch/patch.xml" || true
    if [[ ! -s $scratch/patch.xml ]]; then return 0; fi
    if doing "apply these changes to the cluster" cibadmin --patch --xml-file "$scratch/patch.xml"; then
      settle
      return 0
    fi
  done
  die "Pacemaker has refused the change. See above."
}

# Running, as it is, and at boot as before the migration.
give_back_to_systemd() {
  local unit node
  for unit in $left_units; do
    for node in "${nodes[@]}"; do
      if grep -qsxF "$unit.service enabled" "$WORK_DIR/backup/$node/services"; then
        run on "$node" systemctl enable "$unit.service"
      else
        warn "The cluster no longer runs $unit on $node, and systemd does not start it at boot. If systemd did so" \
          "before the migration, run: systemctl enable $unit"
      fi
    done
  done
}
