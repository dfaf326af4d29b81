# shellcheck shell=bash disable=SC2154 # this is put into migrate.sh before its last line, and uses its variables
# A cluster of files in WORLD: Pacemaker's tools work on its configuration, `live.xml`, and cluster.py does what its
# nodes would do, which have the addresses in `addresses`. The agents, too, keep their states there.
export CIB_file=$WORLD/live.xml HA_RSCTMP=$WORLD/states

find_this_node() { this_node=${nodes[0]}; }
on_node_with_input() { (node_here=$2 && "${@:3}") <"$1"; }
sleep() { :; }

# All nodes have the same state files.
node_archive_state_files() { :; }
node_extract_state_files() { :; }

# The state files of this machine are not those of the nodes.
eval "$(declare -f node_remove_agent_states | sed "s,/run/resource-agents,$HA_RSCTMP,")"

node_print_facts() { # KEEPALIVED-UNIT KEY...
  node_find_addresses "${@:2}" | sed 's/^/address-of /'
  printf '%s\n' 'ActiveState inactive' 'UnitFileState disabled' 'cluster-boot enabled' 'cluster files' 'marks none'
  printf 'member %s\n' "${nodes[@]}"
}

ip() { # -o addr show
  sed -n "s,^$node_here \([^ ]*\) \([^ ]*\) \(.*\),2: \2 inet \1/\3 scope global,p" "$WORLD/addresses"
}

node_remove_address() { # ADDRESS INTERFACE/LENGTH
  "$CLUSTER" "$WORLD" remove "$node_here $1 ${2/\// }"
}

# One that changes the cluster, or the last of a run that is interrupted.
count_change() {
  if [[ $CIB_file != "$WORLD/live.xml" ]]; then return 0; fi
  echo "$*" >>"$WORLD/changes"
  if (($(grep -c "${KILL_BEFORE% *}" "$WORLD/changes") == ${KILL_BEFORE#* })); then
    kill -KILL $$
    exit 1
  fi
}

# cibadmin is a function of the script too while the plan speaks.
eval "while_the_plan_speaks() $(declare -f for_each_pcs_or_cibadmin_command | tail -n +2)"
for_each_pcs_or_cibadmin_command() {
  while_the_plan_speaks "$@"
  cibadmin() {
    if [[ $* != *--query* ]]; then count_change cibadmin "$@"; fi
    # As Pacemaker 3.0.2.
    if [[ $1 == --patch ]] && grep -E '<(source|target) ' "${!#}" | grep -v ' num_updates="[0-9]'; then
      echo 'cibadmin: CIB API call failed: Invalid argument' >&2
      return 70
    fi
    command cibadmin "$@"
  }
}

# pcs takes seconds for what it is known to make of the commands.
if [[ -e $WORLD/plan/configuration.xml ]]; then
  run_queued_commands() {
    CIB_file=$NEW_CIB cibadmin --replace --scope configuration --xml-file "$WORLD/plan/configuration.xml"
  }
else
  # This machine does not have the units of the nodes.
  eval "queue_for_nodes() $(declare -f queue_cib_command | tail -n +2)"
  queue_cib_command() {
    if [[ $* == 'pcs '*' resource create '*' systemd:'* ]]; then set -- pcs --force "${@:2}"; fi
    queue_for_nodes "$@"
  }
fi

crm_attribute() {
  if [[ $* != *--query* ]]; then count_change crm_attribute "$@"; fi
  command crm_attribute "$@"
}

crm_simulate() {
  if [[ $* != *--live-check* ]]; then
    command crm_simulate "$@"
  elif ! "$CLUSTER" "$WORLD" react; then
    kill -KILL $$
  fi
}

crm_resource() {
  case $1 in
    --refresh) count_change crm_resource "$@" && "$CLUSTER" "$WORLD" forget "${3:-}" ;;
    --wait) wait_until_idle ;;
    *) command crm_resource "$@" ;;
  esac
}

rm -f "$WORLD"/{changes,events}
