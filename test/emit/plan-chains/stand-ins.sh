# shellcheck shell=bash disable=SC2154 # this file is inserted into migrate.sh and uses its variables
# Stubs that let migrate.sh run against a simulated cluster, which consists of files in the directory $WORLD. The test
# inserts this file before the last line of migrate.sh.
# The real Pacemaker tools work on the CIB in `live.xml`. cluster.py simulates the nodes and lists their VIPs in the
# file `addresses`. The resource agents keep their state files in `states`.
export CIB_file=$WORLD/live.xml HA_RSCTMP=$WORLD/states

find_this_node() { this_node=${nodes[0]}; }
exec_on_node_with_stdin() { (node_here=$2 && "${@:3}") <"$1"; }
sleep() { :; }
# The jobs and processes of the machine that runs the test do not belong to the simulated nodes.
node_find_keepalived_controls() { :; }

# Do not copy state files between nodes, because all simulated nodes share one directory.
node_archive_state_files() { :; }
node_extract_state_files() { :; }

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

# Records a command that changes the live cluster. If the test has chosen this command with KILL_BEFORE, kills
# migrate.sh before the command runs.
count_change() {
  if [[ $CIB_file != "$WORLD/live.xml" ]]; then return 0; fi
  echo "$*" >>"$WORLD/changes"
  if (($(grep -c "${KILL_BEFORE% *}" "$WORLD/changes") == ${KILL_BEFORE#* })); then
    kill -KILL $$
    exit 1
  fi
}

# Define the cibadmin stub again after each call of for_each_pcs_or_cibadmin_command, because that function replaces
# cibadmin with a function of its own and then unsets it.
eval "while_the_plan_speaks() $(declare -f for_each_pcs_or_cibadmin_command | tail -n +2)"
for_each_pcs_or_cibadmin_command() {
  while_the_plan_speaks "$@"
  cibadmin() {
    if [[ $* != *--query* ]]; then count_change cibadmin "$@"; fi
    # Reject a patch whose source or target version has no num_updates, as Pacemaker 3.0.2 does.
    if [[ $1 == --patch ]] && grep -E '<(source|target) ' "${!#}" | grep -v ' num_updates="[0-9]'; then
      echo 'cibadmin: CIB API call failed: Invalid argument' >&2
      return 70
    fi
    command cibadmin "$@"
  }
}

# If the test has already rendered the planned configuration, load that file instead of running the pcs commands. pcs
# would take seconds to produce the same result.
if [[ -e $WORLD/plan/configuration.xml ]]; then
  run_queued_commands() {
    CIB_file=$NEW_CIB cibadmin --replace --scope configuration --xml-file "$WORLD/plan/configuration.xml"
  }
else
  # Add --force when pcs creates a systemd resource, because the systemd unit is not installed on the test machine.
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
