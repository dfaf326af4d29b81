# This part keeps a VIP or route that cannot be added from harming the other members of its resource group.
#
# Pacemaker stops or restarts all members that follow a failed one. So the resource reports success instead, and each
# monitor tries again. It also marks the node: it sets the node attribute kp_incomplete_GROUP, and a location rule of the
# group then prefers the other nodes. If the group has no such rule, the resource fails in the usual way.
#
# The agent must call `run_with_retries` in its last line, and must define these functions:
# - `run_agent ACTION` runs an action in a process of its own;
# - `find_obstacle` prints why this node cannot add the VIP or route, if that can be seen without trying.
# It may override `is_complete`, and may set `gateway`.

member=${OCF_RESOURCE_INSTANCE:-${0##*/}}
gateway=
# MEMBER.failing exists while the resource is started without its VIP or route, and has the time of the first failure.
# ATTRIBUTE/MEMBER is the mark, and has the cause. It outlasts the stop, so that the group does not return.
failing_file=$retry_folder/$member.failing

# An agent with several VIPs overrides this function. It fails if the last action has added only some of them.
is_complete() { :; }

print_obstacle_on_interface() { # INTERFACE ADDRESS [up, if the interface must be up]
  if [ -z "$1" ]; then return; fi
  if ! shown_link=$(ip -o link show dev "$1" 2>/dev/null); then
    echo "the interface $1 is missing"
  elif [ "${2#*:}" != "$2" ] && ! grep -qsx 0 "/proc/sys/net/ipv6/conf/$1/disable_ipv6"; then
    echo "IPv6 is disabled on $1"
  elif [ -n "${3:-}" ] && [ "${shown_link#*[<,]UP[,>]}" = "$shown_link" ]; then
    echo "the interface $1 is down"
  fi
}

# Prints the obstacle, or else that the gateway is out of reach. A gateway may be in the network of a VIP, so that counts
# only after a failure.
find_cause() {
  find_obstacle | grep -m 1 . && return
  if [ -n "$gateway" ] && ! ip -o route get "$gateway" 2>/dev/null | grep -qv ' via '; then
    echo "the gateway $gateway is not in a network of this node"
  fi
}

query_cib() { # XPATH
  timeout 5 cibadmin --query --xpath "$1" 2>/dev/null
}

# Sets `mark_name` to the attribute that the rule of the group reads, and `mark_value` to its value for a marked node.
# Fails if the group has no such rule.
#
# If the rule uses the value as a score, the value lowers this node to one point below the lowest preference. The weights
# of the checks then still count, and the group stays where it is if all nodes are marked.
read_rule_of_group() {
  found=$(query_cib "//rsc_location[@rsc=//group[primitive/@id='$member']/@id]" |
    awk -v node="${OCF_RESKEY_CRM_meta_on_node:-$(uname -n)}" '
      function value(name) { split($0, part, " " name "=\""); sub(/".*/, "", part[2]); return part[2] }
      /<rsc_location / && value("node") != "" && value("score") ~ /^[0-9]+$/ {
        score = value("score") + 0
        if (value("node") == node) own += score
        if (lowest == "" || score < lowest) lowest = score
      }
      value("score-attribute") ~ /^kp_incomplete_/ { is_score = 1 }
      value("attribute") ~ /^kp_incomplete_[a-z0-9_]*$/ { name = value("attribute") }
      # A negative total would ban the node.
      END { if (name != "") print name, is_score ? (own > 0 ? (lowest > 0 ? lowest - 1 : 0) - own : 0) : 1 }')
  mark_name=${found% *} mark_value=${found#* }
  [ -n "$found" ]
}

# Call read_rule_of_group first. The body is a subshell, so that the lock ends with it.
mark_node() ( # CAUSE
  mkdir -p "$retry_folder"
  exec 7>"$retry_folder/lock"
  flock -w 5 7
  mkdir -p "$retry_folder/$mark_name"
  if [ ! -f "$retry_folder/$mark_name/$member" ]; then logger -t kp2pcm -- "$member cannot start on this node: $1"; fi
  printf '%s\n' "$1" >"$retry_folder/$mark_name/$member"
  attrd_updater -n "$mark_name" -U "$mark_value" -d 0 >/dev/null
  watch_mark_in_background
)

watch_mark_in_background() {
  (
    exec 7>"$retry_folder/$member.lock"
    flock -n 7 && unmark_node_when_cause_is_gone
  ) </dev/null >/dev/null 2>&1 &
}

# Sets `mark` to the path of the mark. Fails if this resource has not marked the node.
find_mark() {
  # The vip agent turns filename expansion off.
  mark=$(set +f && printf '%s\n' "$retry_folder"/kp_incomplete_*/"$member")
  [ -f "$mark" ]
}

# Deletes the attribute too, unless another member of the group has marked the node.
unmark_node() (
  [ -d "$retry_folder" ] && find_mark || exit 0
  exec 7>"$retry_folder/lock"
  flock -w 5 7
  marks=${mark%/*}
  # The mark goes last, so that the next monitor repeats the work of a killed one.
  if [ "$(ls "$marks" 2>/dev/null)" = "$member" ]; then attrd_updater -n "${marks##*/}" -D -d 0 >/dev/null; fi
  rm -f "$mark"
  rmdir "$marks" 2>/dev/null || :
)

unknown_cause="see the log of Pacemaker"

# Runs in the background while the node is marked, because Pacemaker does not call the agent where the group has left.
# The mark must be outdated for longer than a monitor interval. After a repair of all nodes, the active node is then the
# first without a mark. One failed query of the CIB does not count either.
unmark_node_when_cause_is_gone() {
  parameters="//primitive[@id='$member']/instance_attributes"
  definition=$(query_cib "$parameters")
  good_rounds=0
  while [ "$good_rounds" -lt 4 ] && { sleep 4 || :; } && find_mark; do
    if [ ! -f "$failing_file" ] && is_mark_outdated; then good_rounds=$((good_rounds + 1)); else good_rounds=0; fi
  done
  unmark_node
}

# True if the cause is gone, or if the resource has been changed or deleted. Also lets the mark follow the scores.
is_mark_outdated() {
  if [ "$(query_cib "$parameters")" != "$definition" ] || ! read_rule_of_group; then return 0; fi
  (
    flock 6
    if find_mark; then attrd_updater -n "$mark_name" -U "$mark_value" -d 0; fi
  ) 6>"$retry_folder/lock"
  [ "$(cat "$mark")" != "$unknown_cause" ] && [ -z "$(find_cause)" ]
}

note_success() {
  if [ -f "$failing_file" ]; then rm -f "$failing_file"; fi
  unmark_node
}

# Without an obstacle, the node is marked only after 12 s. A route can fail for a moment because its VIP was deleted.
tolerate_failure() { # STATUS
  if ! read_rule_of_group; then
    if [ -f "$failing_file" ]; then return 0; fi
    return "$1"
  fi
  mkdir -p "$retry_folder"
  if [ ! -s "$failing_file" ]; then date +%s >"$failing_file"; fi
  if [ -n "$(find_obstacle)" ] || [ $(($(date +%s) - $(cat "$failing_file"))) -ge 12 ]; then
    cause=$(find_cause)
    mark_node "${cause:-$unknown_cause}"
  fi
  return 0
}

start_or_tolerate_failure() { # start|migrate_from
  status=0
  run_agent "$1" || status=$?
  if [ "$status" -eq 0 ] && is_complete; then note_success; else tolerate_failure "$status"; fi
}

monitor_and_retry() {
  status=0
  run_agent monitor || status=$?
  if [ "$status" -eq 0 ] && is_complete; then
    note_success
  # A route that Keepalived did not track has on-fail=ignore, and is not restored after it has worked.
  elif [ ! -f "$failing_file" ] && { [ "$status:${OCF_RESKEY_CRM_meta_on_fail:-}" = 7:ignore ] || ! read_rule_of_group; }; then
    return "$status"
  # Pacemaker also monitors an unmanaged resource, whose VIP may have been moved to another node on purpose.
  elif [ "$(crm_resource --resource "$member" --meta --get-parameter is-managed 2>/dev/null)" = false ]; then
    [ -f "$failing_file" ] || return "$status"
  else
    start_or_tolerate_failure start
  fi
}

# Succeeds if it has marked the node. The interface of a virtual MAC address is no obstacle, as the group creates it.
mark_node_if_it_has_obstacle() {
  cause=$(find_obstacle)
  [ -n "$cause" ] && read_rule_of_group &&
    ! query_cib "//group[primitive/@id='$member']/primitive[@type='vmac']" >/dev/null && mark_node "$cause"
}

# A node that joins the cluster is marked before the group tries it. `pcs resource refresh` removes any other mark.
probe() {
  if [ -f "$failing_file" ]; then return 0; fi
  mark_node_if_it_has_obstacle || unmark_node
  run_agent monitor
}

run_with_retries() { # ACTION
  case ${1:-} in
    start | migrate_from) start_or_tolerate_failure "$1" ;;
    stop)
      if [ -f "$failing_file" ]; then rm -f "$failing_file"; fi
      # Pacemaker may have killed the monitor that set the mark, together with its background process.
      if [ -d "$retry_folder" ] && find_mark; then watch_mark_in_background; fi
      run_agent stop
      ;;
    monitor)
      # The watcher of the fast profile passes STATE_CHECKSUM. Its call can overlap with a stop, so it starts nothing.
      if [ -n "${STATE_CHECKSUM:-}" ]; then
        run_agent monitor || {
          mark_node_if_it_has_obstacle
          return 1
        }
      elif [ "${OCF_RESKEY_CRM_meta_interval:-0}" -eq 0 ]; then
        probe
      else
        monitor_and_retry
      fi
      ;;
    *) run_agent "$@" ;;
  esac
}
