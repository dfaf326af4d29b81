# This code is shared by the agents ip-route and rule. It manages one route or policy rule. The agent must define:
# - `ip_arguments`, the shell-quoted arguments of ip that describe the route or rule;
# - `entry_name`, the name of the route or rule in messages;
# - `add_or_delete_route_or_rule add|del WORD ...`, which calls ip;
# - `list_routes_or_rules [WORD ...]`, which prints the matching ones, one per line, without fields that change.
#
# The agent lists the routes or rules before and after it adds one, and saves the difference in its state file. That
# text identifies the route or rule later, so the agent can tell it from similar ones that other programs have added.

family=${OCF_RESKEY_family:-ipv4}
nodes=${OCF_RESKEY_nodes:-}

describe_nodes_parameter() {
  print_parameter nodes string '' 'Only on these nodes' \
    'Names of the nodes that get the entry, separated by spaces. On other nodes the resource runs but does nothing, so that one
resource group can have different entries on each node. If empty, all nodes get the entry.'
}

require_valid_address_family() {
  case $family in ipv4 | ipv6) ;; *) reject_configuration "family must be ipv4 or ipv6: $family" ;; esac
}

has_line() { # TEXT LINE
  case $NEWLINE$1$NEWLINE in *"$NEWLINE$2$NEWLINE"*) return 0 ;; esac
  return 1
}

print_lines_only_in_first_text() {
  printf '%s\n' "$1" | while IFS= read -r line; do
    if ! has_line "$2" "$line"; then printf '%s\n' "$line"; fi
  done
}

is_route_or_rule_in_kernel() {
  lines=$(list_routes_or_rules)
  while IFS= read -r line; do has_line "$lines" "$line" || return 1; done <"$state_file"
}

is_route_or_rule_skipped() {
  read -r state <"$state_file" && [ "$state" = absent ]
}

is_this_node_in_nodes_parameter() {
  if [ -z "$nodes" ]; then return 0; fi
  case " $nodes " in *" $(get_node_name) "*) return 0 ;; esac
  return 1
}

is_route_or_rule_started() { # IP-ARGUMENT ...
  [ -f "$state_file" ] || return 1
  # Do not report a failure for a route with an expiry time, because that route is meant to disappear.
  case " $* " in *' expires '*) return 0 ;; esac
  is_route_or_rule_skipped || is_route_or_rule_in_kernel
}

add_route_or_rule() { # WORD ...
  # If the parameter `nodes` excludes this node, add no route or rule, but let the resource count as running.
  if ! is_this_node_in_nodes_parameter; then
    save_resource_state absent
    return
  fi
  if is_route_or_rule_started "$@" && ! is_route_or_rule_skipped; then return 0; fi
  # If Pacemaker kills this retry after ip has succeeded, the next action must not take the entry for absent.
  if [ -f "$state_file" ] && is_route_or_rule_skipped; then save_resource_state adding; fi
  before=$(list_routes_or_rules)
  if ! problem=$(add_or_delete_route_or_rule add "$@" 2>&1); then
    # The route or rule may already exist, because Keepalived left it behind or the agent has lost its state file.
    if can_adopt_existing_route_or_rule "$@"; then
      save_resource_state "$added"
      return
    fi
    add_or_delete_route_or_rule del "$@" 2>/dev/null || exit_with_route_or_rule_error
    before=$(list_routes_or_rules)
    problem=$(add_or_delete_route_or_rule add "$@" 2>&1) || exit_with_route_or_rule_error
  fi
  added=$(print_lines_only_in_first_text "$(list_routes_or_rules)" "$before")
  problem='ip does not list it after it was added'
  if [ -n "$added" ]; then save_resource_state "$added"; else exit_with_route_or_rule_error; fi
}

# True if exactly one existing route or rule matches the configured one. The agent can then take it over without
# interrupting traffic. Sets `added` to the line that ip prints for it.
can_adopt_existing_route_or_rule() { # WORD ...
  case $problem in *'File exists'*) ;; *) return 1 ;; esac
  added=$(list_routes_or_rules "$@")
  case $added in '' | *"$NEWLINE"*) return 1 ;; esac
  case ${placement:-}:$family:$added in
    # Never reuse an existing route after `ip route add` has failed. That command reports "File exists" even for a
    # different route to the same destination, such as a route via another gateway.
    add:*) return 1 ;;
    # Take over an existing IPv6 route only if Keepalived has added it. Protocol number 18 stands for Keepalived.
    *:ipv6:*' proto 18'* | *:ipv6:*' proto keepalived'*) ;;
    [!:]*:ipv6:*) return 1 ;;
  esac
}

# Fails because a route or rule could not be added. The VIPs stay up, and retry-in-place.sh tries again.
exit_with_route_or_rule_error() {
  # Record the route or rule as absent, so that later monitor actions do not report it as a failure.
  save_resource_state absent
  fail "could not add $entry_name: $problem"
}

remove_route_or_rule() { # WORD ...
  [ -f "$state_file" ] || return 0
  if ! is_route_or_rule_skipped; then
    problem=$(add_or_delete_route_or_rule del "$@" 2>&1)
    if is_route_or_rule_in_kernel; then fail "could not remove $entry_name: $problem"; fi
  fi
  rm -f "$state_file"
}

run_agent() (main "$@")

is_complete() {
  ! is_route_or_rule_skipped || ! is_this_node_in_nodes_parameter
}

start() { call_with_split_arguments add_route_or_rule "$ip_arguments"; }

# Adds the route or rule when the VIPs move to this node. Ignores errors, because Pacemaker would abort the move.
migrate_from() { (start) || :; }

stop() {
  validate
  lock_resource_state_file
  call_with_split_arguments remove_route_or_rule "$ip_arguments"
}

is_started() {
  validate
  if call_with_split_arguments is_route_or_rule_started "$ip_arguments"; then return 0; fi
  # The route or rule is missing, for example because its link went down. Add it again, as Keepalived does, but only in
  # a recurring monitor or when kp2pcm's watcher daemon calls the agent. A probe must not change anything.
  if [ "${OCF_RESKEY_CRM_meta_interval:-0}" -eq 0 ] && [ -z "${STATE_CHECKSUM:-}" ]; then return 1; fi
  lock_resource_state_file
  [ -f "$state_file" ] || return 1
  previous_state=$(cat "$state_file")
  if (start); then
    log_to_pacemaker "$entry_name had disappeared and was added again"
  else
    save_resource_state "$previous_state" && return 1
  fi
}
