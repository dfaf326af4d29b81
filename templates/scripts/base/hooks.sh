# A part that only some plans need connects to the others through these hooks. It names its functions with add_hook, and
# they run in the order of the parts. The comment at each hook says when. The first page alone orders the steps of a
# first migration and of a rollback.
declare -A hooks=(
  # All scripts
  [after_options]='' # The command line has been read, and the plan has not.
  [more_usage]=''    # --help has printed the common options.
  [plan_parsed]=''   # The plan has been read, and its VIPs are about to be listed.
  [before_kill]=''   # On a node, just before a unit gets SIGKILL. Gets the unit.
  [before_enable]='' # A script has failed in the handover, and enables Keepalived again. Gets the node.

  # The checks of migrate.sh and check.sh, in their order
  [before_vip_checks]='' # Explains why VIPs are down. check.sh --brief stops at the first failure.
  [vip_checks]=''        # Looks for the VIPs. It also runs on a node that is outside of the cluster.
  [place_checks]=''      # Checks where the resources run. It also runs while a node is on standby.
  [cause_checks]=''      # Looks for causes that can take a VIP down. It also runs without quorum.
  [check_counted]=''     # Gets each health check, and the nodes on which it succeeds.
  [more_checks]=''       # Checks everything else. check.sh --brief reports a failure as a warning.
  [more_groups]=''       # A failover is simulated. Prints further groups that must move.
  [excuse_failover]=''   # At the same time. Gets a group and its node, and succeeds if the group need not move.
  [describe_standby]=''  # Gets a node that is on standby, and prints the cause if it knows it.
  [interface_checks]=''  # On a node, for each interface that is up. Gets it and the VIPs, and prints faults.

  [restart_conflicts]='' # Gets a node on which Keepalived runs. Prints the command that starts what it has stopped.

  # check.sh
  [drift_checks]='' # The resources and constraints have been compared with the plan.
  [is_outvoted]=''  # No VIP was found. Succeeds, and says why, if an unreachable node should have them.
  [before_drill]='' # All checks have passed, and the first node is about to go on standby.
  [excuse_drill]='' # Gets a node, and succeeds if the drill must leave it out.
  [after_drill]=''  # The last node is back from standby.

  [standby_ended]='' # In the drill, a node is back, and its groups should return. Gets the node.

  # migrate.sh
  [filter_script]=''     # A script is copied for the nodes. Filters its text.
  [preflight]=''         # The preflight step of a migration or an update.
  [risks]=''             # In preflight, or before the first change without it. Calls report_risk.
  [more_ports]=''        # Preflight probes the ports. Prints further ones, as list_cluster_ports does.
  [describe_watchdog]='' # Before any change. Prints the watchdog that the plan needs.
  [agent_checks]=''      # Preflight, and again before the cutover. Asks the installed agents.
  [more_questions]=''    # The user is about to be asked for confirmation.
  [preview]=''           # A dry run or an update shows what it will change.
  [record_plan]=''       # The state files of a new plan are written.
  [planned_files]=''     # Calls install_file for each file of the plan, so that an update can compare them.
  [fill_file]=''         # On a node, before a file is installed or compared. Gets its path, and filters its text.
  [try_check]=''         # Runs the trial of a check. Gets the node, and the arguments of node_run_check_script.
  [run_queue]=''         # Runs the queued pcs commands, which it gets as run_commands_sequentially does.
  [edit_cib]=''          # The pcs commands have run on a copy of the CIB. Gets that file.
  [check_cib]=''         # Before a first migration loads that file. Gets the file.
  [add_secrets]=''       # Before an update loads a CIB file. Gets the input and the output file.

  # The checks of the cutover
  [before_stop]=''      # The last checks while Keepalived runs. Preflight runs them too.
  [current_checks]=''   # The cutover is simulated. Prints the node attributes whose values count.
  [simulate_options]='' # At the same time. Prints options of crm_simulate, one on each line.

  # An update by migrate.sh, in its order
  [before_update_simulation]='' # $scratch/first.xml is about to be simulated.
  [after_update_simulation]=''  # Gets the output of crm_simulate.
  [interrupts_primary]=''       # For each VIP. Gets its clone and that output, and succeeds if writes will pause.
  [update_recorded]=''          # The nodes have the new scripts, and the cluster is unchanged.
  [before_update]=''            # Just before the first patch, in maintenance mode if an agent changes.
  [after_update]=''             # Both patches are applied, and the groups are still pinned.

  # rollback.sh
  [rollback_checks]=''  # Nothing has been changed yet.
  [displaced_group]=''  # During those checks. Prints a group whose move would let the notify scripts run.
  [ipv6_placeholder]='' # On a node, an IPv6 VIP has been added to lo. Gets the VIP and its interface.
  [stays_out]=''        # Gets one of the other nodes, and succeeds if Keepalived must not start there.

  # A step of migrate.sh is about to begin, also without preflight. These checks change nothing.
  [prepare_checks]='' [cluster_checks]='' [configure_checks]='' [cutover_checks]=''

  # On a node, when a copy of replicated data with this agent is inspected
  [inspect_drbd]='' [inspect_pgsqlms]='' [inspect_redis]=''
)

require_hook() { # HOOK
  if [[ -n ${hooks[$1]+declared} ]]; then return 0; fi
  echo "!! This script uses the hook $1, which its part 'hooks' does not declare. Generate the script again." >&2
  exit 1
}

add_hook() { # HOOK FUNCTION...
  require_hook "$1"
  hooks[$1]+=" ${*:2}"
}

run_hook() { run_hook_or_default "$1" : "${@:2}"; } # HOOK ARGUMENT...

# Runs DEFAULT-COMMAND if no part has added a function.
run_hook_or_default() { # HOOK DEFAULT-COMMAND ARGUMENT...
  local hook_function
  require_hook "$1"
  for hook_function in ${hooks[$1]:-$2}; do "$hook_function" "${@:3}"; done
}

list_hook_functions() { # HOOK...
  local hook
  for hook in "$@"; do require_hook "$hook" && echo "${hooks[$hook]}"; done
}

print_hooks_for_nodes() { declare -p hooks && declare -f require_hook run_hook run_hook_or_default; }
