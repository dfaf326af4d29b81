# The frame of an OCF agent. Each has `describe` and `usage`, `validate` for its parameters, `start`, `stop`, and where they
# do more than below `is_started`, `monitor` and `refused`; its last line calls `main`.

# shellcheck disable=SC2317 # functions are called by their names, and an agent need not call all

LC_ALL=C
export LC_ALL

# shellcheck disable=SC2034 # the same
OCF_SUCCESS=0 OCF_ERR_GENERIC=1 OCF_ERR_ARGS=2 OCF_ERR_UNIMPLEMENTED=3 OCF_ERR_INSTALLED=5 \
  OCF_ERR_CONFIGURED=6 OCF_NOT_RUNNING=7

agent=${0##*/}
# A copy of a clone has its number behind a colon.
instance=${OCF_RESOURCE_INSTANCE:-$agent}
id=${instance%%:*}
state_folder=${HA_RSCTMP:-/run/resource-agents}
state_file=$state_folder/$agent-$id.state

# A minimal RHEL 8 has only the one that its own tools use.
python=python3
if ! command -v "$python" >/dev/null; then python=/usr/libexec/platform-python; fi

about() { # SHORT LONG
  cat <<END
<?xml version="1.0"?>
<!DOCTYPE resource-agent SYSTEM "ra-api-1.dtd">
<resource-agent name="$agent" version="1.0">
<version>1.0</version>
<longdesc lang="en">
$2
</longdesc>
<shortdesc lang="en">$1</shortdesc>
<parameters>
END
}

# In place of a default: `required`, `unique` (and required), or `none`.
parameter() { # NAME TYPE DEFAULT SHORT LONG
  unique=0 required=0 default=
  case $3 in
    none) ;;
    required) required=1 ;;
    unique) unique=1 required=1 ;;
    *) default=" default=\"$3\"" ;;
  esac
  cat <<END
<parameter name="$1" unique="$unique" required="$required">
<longdesc lang="en">
$5
</longdesc>
<shortdesc lang="en">$4</shortdesc>
<content type="$2"$default/>
</parameter>
END
}

# More than those that each has, as lines of the metadata.
more_actions=
# shellcheck disable=SC2034 # the same
migration='<action name="migrate_to" timeout="20s"/>
<action name="migrate_from" timeout="20s"/>
'

meta_data() {
  describe
  cat <<END
</parameters>
<actions>
$more_actions<action name="start" timeout="20s"/>
<action name="stop" timeout="20s"/>
<action name="monitor" timeout="20s" interval="10s" depth="0"/>
<action name="meta-data" timeout="5s"/>
<action name="validate-all" timeout="20s"/>
</actions>
</resource-agent>
END
}

how_to_call() { # WHAT-IT-DOES EXAMPLE
  cat <<END
usage: $agent start|stop|monitor|validate-all|meta-data|help

$1. Pacemaker normally calls this agent. To call it by hand:

  $2
END
}

# What Pacemaker puts into its log.
say() {
  printf '%s(%s): %s\n' "$agent" "$instance" "$1" >&2
}

# For the background, where Pacemaker does not read the standard error.
log() {
  logger -t kp2pcm -- "$agent($id): $1"
}

# `pcs status` shows the reason with the failed action.
give_exit_reason() { # WHY
  printf 'ocf-exit-reason:%s\n' "$1" >&2
}

fail() { # WHY
  give_exit_reason "$1"
  exit "$OCF_ERR_GENERIC"
}

# Ends because of parameters or of what this node lacks. A stop that fails would block the node.
refuse() { # STATUS WHY
  case $action in
    stop)
      say "$2"
      exit "$OCF_SUCCESS"
      ;;
    start | monitor) refused ;;
  esac
  give_exit_reason "$2"
  exit "$1"
}

# Pacemaker probes every node, also one for which no rule sets a parameter. OCF_ERR_CONFIGURED there would stop the resource in
# the whole cluster.
invalid() { # WHY
  if [ "$action" = monitor ] && [ "${OCF_RESKEY_CRM_meta_interval:-0}" -eq 0 ]; then exit "$OCF_NOT_RUNNING"; fi
  refuse "$OCF_ERR_CONFIGURED" "$1"
}

# A rule sets this parameter for each node. Where it is missing, only this node cannot run the resource.
missing_on_this_node() { # PARAMETER
  case $action in
    start | migrate_from) refuse "$OCF_ERR_INSTALLED" "the parameter $1 has no value for this node" ;;
    *) invalid "the parameter $1 has no value for this node" ;;
  esac
}

need() { # PROGRAM ...
  for tool; do
    command -v "$tool" >/dev/null || refuse "$OCF_ERR_INSTALLED" "a required program is not installed: $tool"
  done
}

# Pacemaker waits for every process that has the agent's output open. Only exec closes it: after a redirection of a function,
# the shell keeps a copy.
run_in_background() { # FUNCTION ARGUMENT ...
  (
    exec </dev/null >/dev/null 2>&1
    "$@"
  ) &
}

is_whole() {
  case $1 in '' | *[!0-9]*) return 1 ;; esac
}

is_interface() {
  case $1 in */* | *[[:space:]]* | . | .. | ????????????????*) return 1 ;; esac
}

own_node() {
  if [ -n "${OCF_RESKEY_CRM_meta_on_node:-}" ]; then
    printf '%s\n' "$OCF_RESKEY_CRM_meta_on_node"
  else
    crm_node -n 2>/dev/null || uname -n
  fi
}

write_state() { # WORD ...
  mkdir -p "$state_folder"
  printf '%s\n' "$*" >"$state_file.new" && mv -f "$state_file.new" "$state_file"
}

# What Pacemaker does, and the return of what somebody has deleted, do not happen at once.
lock_state() {
  mkdir -p "$state_folder"
  exec 9>"$state_file.lock"
  flock -w 10 9 || say 'another process has held the lock for 10 seconds; continuing without the lock'
  # SELinux confines ip, and would log the descriptors of locks that it inherits.
  ip() { command ip "$@" 8>&- 9>&-; }
}

is_started() {
  [ -f "$state_file" ]
}

# What a monitor does that is no probe: a probe only asks whether the agent has been started.
monitor() { :; }

# Takes changed parameters without a stop. Pacemaker calls it only for an agent that names it in its metadata, for parameters that
# are not unique.
reload() { exit "$OCF_ERR_UNIMPLEMENTED"; }

# Live migration, for an agent that names both in its metadata: first on the node that has it, then on the one that gets
# it. After that the first node stops.
migrate_to() { :; }
migrate_from() { start; }

# What is done before a start or a monitor ends with a refusal.
refused() { :; }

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
