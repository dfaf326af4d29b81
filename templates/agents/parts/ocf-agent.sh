. parts/ocf-basics.sh

# This part is the framework of the OCF agents of kp2pcm. An agent must define `describe_agent`, `usage`, `validate`,
# `start` and `stop`, and must call `main` in its last line. It may override the defaults below for `is_started`,
# `monitor`, `reload`, `migrate_to`, `migrate_from` and `clean_up_after_validation_error`.

# A minimal RHEL 8 has no python3, only the platform-python that its own tools use.
python=python3
if ! command -v "$python" >/dev/null; then python=/usr/libexec/platform-python; fi

# shellcheck disable=SC2034 # not every agent uses these variables
migration_actions='<action name="migrate_to" timeout="20s"/>
<action name="migrate_from" timeout="20s"/>
'

# Exits because a parameter that is set per node has no value for this node. Other nodes can still run the resource.
reject_missing_node_parameter() { # NAME-OF-PER-NODE-PARAMETER
  case $action in
    start | migrate_from) exit_with_validation_error "$OCF_ERR_INSTALLED" "the parameter $1 has no value for this node" ;;
    *) reject_configuration "the parameter $1 has no value for this node" ;;
  esac
}

is_interface_name() {
  case $1 in */* | *[[:space:]]* | . | .. | ????????????????*) return 1 ;; esac
}

# Locks the resource's state file, so that a stop cannot run while the agent is restoring a deleted VIP or route.
lock_resource_state_file() {
  mkdir -p "$state_folder"
  exec 9>"$state_file.lock"
  flock -w 10 9 || log_to_pacemaker 'another process has held the lock for 10 seconds; continuing without the lock'
  # Wrap `ip` so that it does not inherit the open lock files, because SELinux would log a denial for each of them.
  ip() { command ip "$@" 8>&- 9>&-; }
}

is_started() {
  [ -f "$state_file" ]
}

# An agent overrides this empty function to do periodic work while its resource runs. Probes do not call it.
monitor() { :; }

# An agent overrides this function to apply changed parameters without a restart. Pacemaker calls it only if the
# metadata lists the reload action and no unique parameter has changed.
reload() { exit "$OCF_ERR_UNIMPLEMENTED"; }

# Pacemaker uses live migration only if the metadata lists both migrate_to and migrate_from. It calls migrate_to on the
# old node, then migrate_from on the new node, and then stop on the old node.
migrate_to() { :; }
migrate_from() { start; }

# This hook runs when `validate` fails during a start or monitor. An agent can override it to clean up before it exits.
clean_up_after_validation_error() { :; }

main() { # ACTION
  action=${1:-}
  case $action in
    start)
      validate
      start || exit $?
      ;;
    stop) stop ;;
    monitor)
      is_started || exit "$OCF_NOT_RUNNING"
      if [ "${OCF_RESKEY_CRM_meta_interval:-0}" -gt 0 ]; then monitor || exit $?; fi
      ;;
    migrate_to | migrate_from | reload)
      validate
      "$action" || exit $?
      ;;
    validate-all) validate ;;
    meta-data) meta_data ;;
    help | --help) usage ;;
    *)
      usage >&2
      exit "$OCF_ERR_UNIMPLEMENTED"
      ;;
  esac
  exit "$OCF_SUCCESS"
}
