add_hook vip_checks check_vips
add_hook place_checks check_resource_groups
add_hook cause_checks check_nodes_can_take_vips check_services_enabled_at_boot
add_hook more_checks check_cluster report_marked_nodes check_fencing

quiet=no # With yes, passed checks go only to the log.
faults=() ranks=()

check_placement() {
  run_hook before_vip_checks
  rank=vip run_hook vip_checks
  rank=vip run_hook place_checks
}

check_health() {
  run_hook cause_checks
  rank=check report_track_check_results
  run_hook more_checks
}

report_passed_check() {
  if [[ $quiet == no ]]; then say "ok      $*"; else log "ok      $*"; fi
}

# The first sentence of the text names the fault, and the rest is its safe remedy. The caller can set `rank` to one of
# the words in RANKS, which decides where check.sh prints the text.
report_failed_check() {
  increment_problem_count
  faults+=("$*") ranks+=("${rank:-fault}")
  say "NOT OK  $*"
}

# A command that can lose data or cause a split brain is no remedy. check.sh prints it last, and never with --brief.
offer_last_resort() { say "RISKY   $*"; }

run_check_and_print_ok_or_failure() { # SUCCESS-TEXT FAILURE-TEXT COMMAND...
  if "${@:3}"; then report_passed_check "$1"; else report_failed_check "$2"; fi
}

check_vips() {
  local resource node fault elsewhere=' and nowhere else'
  collect_node_facts
  if ((${#reachable_nodes[@]} < ${#nodes[@]})); then
    elsewhere=
    add_vips_of_unreachable_nodes
  fi
  for resource in "${resources[@]}"; do
    fault=$(describe_vip_problem "$resource" "${holders[$resource]:-}")
    if [[ -n ${placeholders[$resource]:-} ]]; then
      report_failed_check "${plan["address $resource"]} answers from a placeholder on lo of ${placeholders[$resource]}"
      if [[ -z ${holders[$resource]:-} ]]; then continue; fi
    fi
    if [[ -z ${holders[$resource]:-} ]]; then fault=$(describe_missing_vip "$resource"); fi
    run_check_and_print_ok_or_failure "${plan["address $resource"]} is on ${holders[$resource]:-another node}$elsewhere" "$fault" test -z "$fault"
  done
  for resource in "${former_vips[@]}"; do
    for node in ${holders[$resource]:-}; do
      # Report the leftover VIP, but do not suggest deleting it, because clients may still use it.
      report_failed_check "$resource of an earlier plan is still on $node (${facts["$node has $resource"]}), and will not move."
    done
  done
}

print_why_vip_is_down() { # RESOURCE
  local item node
  if ((${#pacemaker[@]} == 0)); then return 0; fi
  for item in ${plan[watched]}; do
    if [[ ${plan["needed $item"]} != *" ${plan["group $1"]:-} "* ]]; then continue; fi
    for node in "${nodes[@]}"; do
      if [[ $(get_health_check_result_on_node "$item" "$node") != failing ]]; then continue 2; fi
    done
    printf ', because %s fails on every node' "${plan["tracker $item"]}"
  done
}

check_resource_groups() {
  local group resource holding best place
  read_cluster_status "$this_node"
  for group in "${moving_groups[@]}"; do
    for resource in ${plan["members $group"]}; do
      holding=${holders[$resource]:-}
      place=${pacemaker["runs ${resource%%/*}"]:-}
      if [[ -z $holding && -n $place ]]; then
        report_failed_check "$group: pcs status shows $resource as started on $place, but the VIP was not found there"
      elif [[ -z $holding || $place != "$holding" ]]; then
        report_failed_check "$group: Pacemaker does not run $resource on ${holding:-any node}"
      fi
    done
    # A VIP that is down, or on several nodes, does not tell where the other members belong.
    if [[ $holding != +([! ]) ]]; then continue; fi
    best=$(find_preferred_node "$group")
    place="which has the highest score"
    if [[ $holding != "$best" ]]; then
      place="not on $best. Either it does not fail back, or something else lowers the score there (crm_simulate -sL)"
    fi
    report_passed_check "$group runs on $holding, $place"
    for resource in ${pacemaker["parts $group"]:-}; do
      if [[ -n ${plan["address $resource"]:-} ]]; then continue; fi
      place=${pacemaker["runs $resource"]:-no node}
      run_check_and_print_ok_or_failure "$resource runs there too" "$resource of $group runs on $place, apart from its group" \
        test "$place" = "$holding"
    done
  done
}

get_health_check_result_on_node() { # HEALTH-CHECK-ID NODE
  local value=${pacemaker["attribute $2 $1"]:-}
  if [[ " ${pacemaker["runs $1"]:-} " == *" $2 "* ]]; then value=runs; fi
  case $value in
    "${plan["bad $1"]}") echo failing ;;
    '') echo 'not known' ;;
    # A check whose command or user does not exist is not a failure, because Keepalived ignores such a check too.
    absent) echo absent ;;
    *) echo healthy ;;
  esac
}

# Reports the result of each health check on each node. Every check must succeed on all nodes, unless it is a role
# check. Even a role check must succeed on at least one node.
report_track_check_results() {
  local item name node state able excused places succeeding patience=${patience:-10}
  for item in ${plan[watched]}; do
    able='' excused='' places='' succeeding=()
    for node in "${nodes[@]}"; do
      name=$(find_check_resource "$item" "$node")
      if [[ -z $name ]]; then continue; fi
      places+="$node "
      state=$(get_health_check_result_on_node "$item" "$node")
      # Wait for the health check's first result, because the check may have only just started.
      while [[ $state == 'not known' && ${pacemaker["node $node"]:-} != standby ]] && ((patience-- > 0)); do
        sleep 1
        read_cluster_status "$this_node"
        state=$(get_health_check_result_on_node "$item" "$node")
      done
      if [[ $state == healthy ]]; then
        report_passed_check "$name is healthy on $node"
      elif [[ $state == failing ]]; then
        report_failing_check "$item" "$node"
        if is_check_failure_expected "$item" "$node"; then excused=yes; fi
      elif [[ $state == 'not known' && ${pacemaker["node $node"]:-} == online ]]; then
        report_failed_check "$name has no result on $node, so a failure there would go unnoticed. See pcs status"
      elif [[ $state == absent ]]; then
        say "note    $name is not tracked on $node, because its command or user does not exist, or the script is unsafe"
      else
        say "note    $name is $state on $node"
      fi
      if [[ $state == healthy || $state == absent ]]; then able+="$node "; fi
      if [[ $(get_check_value "$item" "$node") == 0 ]]; then succeeding+=("$node"); fi
    done
    name=${plan["tracker $item"]}
    run_hook check_counted "$item" "${succeeding[@]}"
    if [[ -z $able ]]; then
      report_failed_check "$name is not healthy on any node. To see what it checks: pcs resource config $name"
    elif [[ -n ${plan["needed $item"]} && -z $excused && $places == *' '?* && $able != *' '?* ]]; then
      rank=effect report_failed_check "$name is healthy only on ${able% }. If that node fails, the VIPs cannot fail over"
    fi
  done
}

check_nodes_can_take_vips() {
  local node text
  if are_all_nodes_online; then report_passed_check "all nodes are online: ${nodes[*]}"; fi
  for node in "${nodes[@]}"; do
    case ${pacemaker["node $node"]:-offline}:${facts["$node cluster-runs"]:-} in
      online:*) continue ;;
      standby:*) text=$(advise_on_standby "$node" "$(run_hook describe_standby "$node")") ;;
      maintenance:*) text="$node is in maintenance mode. When its services are healthy, run: pcs node unmaintenance $node" ;;
      *:active) text="$node runs the cluster, but has no contact to $this_node. Repair the network, and open UDP port 5405" ;;
      *:) text="$node is offline. Boot it, or repair its network. If it is up, run there: pcs cluster start" ;;
      *) text=$(advise_on_stopped_cluster "$node") ;;
    esac
    rank=node report_failed_check "$text"
  done
  # The condition matters, because Pacemaker would stop a VIP whose health check is failing.
  text='When all services are healthy, run: pcs property set maintenance-mode=false'
  rank=node run_check_and_print_ok_or_failure "the cluster is not in maintenance mode" \
    "the cluster is in maintenance mode, so it manages nothing. $text" test "$(read_cluster_property maintenance-mode)" != true
}

advise_on_stopped_cluster() { # NODE [FURTHER-FACT]
  on_node "$1" node_describe_lockout "$1" || echo "the cluster is not running on $1${2:-}. Run there: pcs cluster start"
}

# kp2pcm-own-address sets a transient standby, which `pcs node unstandby` does not end.
advise_on_standby() { # NODE [OTHER-CAUSE]
  if [[ $(attrd_updater --name standby --query --node "$1" 2>/dev/null) == *'value="yes"'* ]]; then
    echo "$1 is on standby, because it has lost its own address." \
      "If that is back, run there: systemctl restart kp2pcm-own-address"
  else
    echo "$1 is on standby, ${2:-so nothing can move there}. When it is ready, run: pcs node unstandby $1"
  fi
}

check_cluster() {
  local moves
  warn_of_hostnames_in_corosync_conf
  rank=effect run_check_and_print_ok_or_failure "the cluster has quorum" "the cluster has no quorum" test -n "${pacemaker[quorum]:-}"
  rank=effect run_check_and_print_ok_or_failure "no action has failed" \
    "actions have failed. Fix the cause that pcs status names, then run: $WAIT_FIRST pcs resource cleanup" test -z "${pacemaker[failure]:-}"
  if has_cutover_constraints; then
    report_failed_check "a cutover or change has left temporary constraints. Run migrate.sh again"
  fi
  report_manual_constraints
  moves=$(list_pending_moves --live-check 2>/dev/null | xargs)
  rank=effect run_check_and_print_ok_or_failure "nothing is about to move" "Pacemaker is about to do this: $moves" test -z "$moves"
  run_check_and_print_ok_or_failure "crm_verify accepts the configuration" "crm_verify -LV complains" is_cib_valid --live-check
}

has_cutover_constraints() { cibadmin --query --xpath "//rsc_location[starts-with(@id,'kp-cutover-')]" &>/dev/null; }

# The cutover adds its constraints right after it has written the state file, and removes them at its end. A change
# has such constraints too, and the file planned.xml.
is_cutover_half_done() {
  [[ -e $WORK_DIR/cutover-begun && ! -e $WORK_DIR/planned.xml ]] &&
    { has_cutover_constraints || { runs_keepalived "$this_node" && is_in_maintenance_mode; }; }
}

# Reports the VIPs and routes that cannot start on a node. Pacemaker shows no failure for them, as their agents retry.
report_marked_nodes() {
  local node id cause
  for node in "${nodes[@]}"; do
    if ! is_node_marked "$node"; then continue; fi
    if ! is_reachable "$node"; then
      report_failed_check "a VIP or route cannot start on $node. Run check.sh there for the cause"
      continue
    fi
    while IFS=: read -r id cause; do
      if [[ -n ${plan["avoids ${plan["group $id"]:-} $node"]:-} ]]; then continue; fi
      report_failed_check "$id cannot start on $node: $cause. If this message outlasts the repair, run:" \
        "$WAIT_FIRST pcs resource refresh $id node=$node"
    done < <(on_node "$node" node_list_marks)
  done
}

is_node_marked() { [[ " ${!pacemaker[*]}" == *" attribute $1 kp_incomplete_"* ]]; } # NODE

node_list_marks() { # Prints RESOURCE:CAUSE.
  grep -sH . /run/resource-agents/kp2pcm-retry/kp_incomplete_*/* | cut -d / -f 6- || true
}

warn_of_hostnames_in_corosync_conf() {
  local name node cure found=
  for name in ${facts["$this_node address"]:-}; do
    if [[ $name == *:* || $name != *[!0-9.]* ]]; then continue; fi
    found=yes cure='Write its IP address as ring0_addr, then run: pcs cluster sync'
    if [[ " ${nodes[*]} " == *" $name "* ]] && is_cluster_created_by_migration; then
      cure='Run migrate.sh again to replace it with the IP address.'
    fi
    say "note    corosync.conf uses the name $name, which must resolve whenever Corosync starts. $cure"
  done
  for node in ${found:+"${nodes[@]}"}; do
    if [[ -z ${facts["$node cloud-init"]:-} ]]; then continue; fi
    say "note    cloud-init rewrites /etc/hosts on $node at each boot, so Corosync and ssh may fail to resolve the" \
      "node names. Set manage_etc_hosts to false, or add the nodes to /etc/cloud/templates/hosts.*"
  done
}

# Reports location constraints that an administrator has added. Most are printed only as a note. A permanent constraint
# left by `pcs resource move` or `ban` makes check.sh fail.
report_manual_constraints() {
  local id resource node score end seconds text wanted
  while IFS='|' read -r id resource node score end; do
    if [[ " ${planned_ids[*]} " != *" $resource "* || $id == kp-cutover-* ]]; then continue; fi
    text="pins $resource to a node or bans it from one ($id)"
    wanted=${plan["score $resource $node"]:-}
    if [[ $id == cli-* && -n $node ]]; then
      report_failed_check "a manual move still $text. Run: crm_resource --clear --resource $resource"
    elif [[ $id == cli-* ]]; then
      if [[ -n $end ]] && seconds=$(date -d "$end" +%s 2>/dev/null) && ((seconds < $(date +%s))); then continue; fi
      say "note    ${end:+until $end }a manual move $text. To undo it: crm_resource --clear --resource $resource"
    elif [[ $score == *INFINITY && $score != "$wanted" && " ${nodes[*]} " == *" $node "* ]]; then
      if [[ -n ${plan["avoids $resource $node"]:-} ]]; then continue; fi
      say "note    a constraint that is not from the plan $text. To undo it: pcs constraint delete" \
        "$id${wanted:+; pcs constraint location $resource prefers $node=$wanted}"
    fi
  done < <(cibadmin --query --scope constraints 2>/dev/null | node_read_xml '
    BEGIN { OFS = "|" }
    /<rsc_location / { found = value("id") OFS value("rsc") OFS value("node") OFS value("score"); end = "" }
    /<date_expression / { end = value("end") }
    /<rsc_location .*\/>|<\/rsc_location>/ { print found, end }')
}

# Checks on each node that Keepalived is stopped and will not start at boot, and that the cluster will start at boot.
check_services_enabled_at_boot() {
  local node text
  for node in "${reachable_nodes[@]}"; do
    if runs_keepalived "$node"; then
      report_failed_check "$(advise_on_running_keepalived "$node" "$KEEPALIVED_UNIT" "$(run_hook restart_conflicts "$node")")"
    elif [[ ${facts["$node UnitFileState"]} == enabled ]]; then
      rank=later report_failed_check "Keepalived would start at the next boot of $node. Run there: systemctl disable $KEEPALIVED_UNIT"
    elif [[ -n ${facts["$node starter"]:-} ]]; then
      rank=later report_failed_check "Keepalived would start on $node with ${facts["$node starter"]}"
    else
      report_passed_check "Keepalived is stopped and disabled on $node"
    fi
    text="neither the cluster nor Keepalived starts when $node boots. Run: pcs cluster enable $node"
    if [[ ${facts["$node cluster-boot"]} == enabled ]]; then
      report_passed_check "the cluster starts when $node boots"
    elif is_cluster_created_by_migration; then
      rank=later report_failed_check "$text"
    else
      say "note    $text"
    fi
  done
}

check_fencing() {
  if [[ $(read_cluster_property stonith-enabled) != false && $(read_cluster_property fencing-enabled) != false ]]; then
    report_passed_check "fencing is not disabled"
  elif plan_has_fencing; then
    rank=later report_failed_check "fencing is disabled, but the plan enables it"
  else
    say "note    FENCING IS OFF. A node that stops responding is assumed to be down, and a VIP" \
      "that cannot be stopped does not move."
  fi
}
