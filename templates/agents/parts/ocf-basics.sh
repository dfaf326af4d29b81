# This part has what every OCF agent of kp2pcm needs: the exit codes, the frame of the metadata, the log and the state file.

# shellcheck disable=SC2317 # functions are called indirectly, and not every agent calls all of them

LC_ALL=C
export LC_ALL

# shellcheck disable=SC2034 # not every agent uses these variables
OCF_SUCCESS=0 OCF_ERR_GENERIC=1 OCF_ERR_ARGS=2 OCF_ERR_UNIMPLEMENTED=3 OCF_ERR_INSTALLED=5 \
  OCF_ERR_CONFIGURED=6 OCF_NOT_RUNNING=7

agent=${0##*/}
# Pacemaker appends a colon and a number to the ID of a clone instance.
instance=${OCF_RESOURCE_INSTANCE:-$agent}
id=${instance%%:*}

. scripts/agent-states
node_name_agent_states "$agent" "$id"

# No action of Pacemaker may use a here-document. The sh of RHEL 8 writes it to /tmp, which may be full.
print_description() { # SHORT-DESCRIPTION LONG-DESCRIPTION
  printf '<?xml version="1.0"?>
<!DOCTYPE resource-agent SYSTEM "ra-api-1.dtd">
<resource-agent name="%s" version="1.0">
<version>1.0</version>
<longdesc lang="en">
%s
</longdesc>
<shortdesc lang="en">%s</shortdesc>
<parameters>
' "$agent" "$2" "$1"
}

# Prints the metadata of one parameter. DEFAULT is the default value, or one of these words: `required`, `unique`
# (unique and required), or `none` (optional, without a default).
print_parameter() { # NAME TYPE DEFAULT SHORT-DESCRIPTION LONG-DESCRIPTION
  unique=0 required=0 default=
  case $3 in
    none) ;;
    required) required=1 ;;
    unique) unique=1 required=1 ;;
    *) default=" default=\"$3\"" ;;
  esac
  printf '<parameter name="%s" unique="%s" required="%s">
<longdesc lang="en">
%s
</longdesc>
<shortdesc lang="en">%s</shortdesc>
<content type="%s"%s/>
</parameter>
' "$1" "$unique" "$required" "$5" "$4" "$2" "$default"
}

# An agent that supports more than the standard actions sets this variable to their <action> elements.
more_actions=

meta_data() {
  describe_agent
  printf '</parameters>
<actions>
%s<action name="start" timeout="20s"/>
<action name="stop" timeout="20s"/>
<action name="monitor" timeout="20s" interval="10s" depth="0"/>
<action name="meta-data" timeout="5s"/>
<action name="validate-all" timeout="20s"/>
</actions>
</resource-agent>
' "$more_actions"
}

print_usage() { # WHAT-IT-DOES EXAMPLE
  cat <<END
usage: $agent start|stop|monitor|validate-all|meta-data|help

$1. Pacemaker normally calls this agent. To call it by hand:

  $2
END
}

# Pacemaker copies the standard error of an agent to its log.
log_to_pacemaker() {
  printf '%s(%s): %s\n' "$agent" "$instance" "$1" >&2
}

# Background processes log to syslog, because Pacemaker does not read their standard error.
log_to_syslog() {
  logger -t kp2pcm -- "$agent($id): $1"
}

# `pcs status` shows this reason beside the failed action.
print_exit_reason() { # REASON
  printf 'ocf-exit-reason:%s\n' "$1" >&2
}

fail() { # REASON
  print_exit_reason "$1"
  exit "$OCF_ERR_GENERIC"
}

# Exits with an error because a parameter is invalid, or because a required program or user is missing on this node. The
# stop action exits with success instead, because a failed stop would block the node.
exit_with_validation_error() { # STATUS REASON
  case $action in
    stop)
      log_to_pacemaker "$2"
      exit "$OCF_SUCCESS"
      ;;
    start | monitor) clean_up_after_validation_error ;;
  esac
  print_exit_reason "$2"
  exit "$1"
}

# Exits with OCF_ERR_CONFIGURED because a parameter is invalid. Pacemaker then stops the resource on all nodes.
reject_configuration() { # REASON
  # Answer a probe with "not running" instead of a configuration error. Pacemaker probes every node, so a parameter that
  # is set per node may have no value for the probed node.
  if [ "$action" = monitor ] && [ "${OCF_RESKEY_CRM_meta_interval:-0}" -eq 0 ]; then exit "$OCF_NOT_RUNNING"; fi
  exit_with_validation_error "$OCF_ERR_CONFIGURED" "$1"
}

require_programs() { # PROGRAM ...
  for tool; do
    command -v "$tool" >/dev/null || exit_with_validation_error "$OCF_ERR_INSTALLED" "a required program is not installed: $tool"
  done
}

# Runs a function in the background. Its output is discarded, so that Pacemaker does not wait for it to finish.
run_in_background() { # FUNCTION ARGUMENT ...
  (
    # Redirect with `exec`, because with `my_function >/dev/null` the shell would keep the original stdout open.
    exec </dev/null >/dev/null 2>&1
    "$@"
  ) &
}

is_whole_number() {
  case $1 in '' | *[!0-9]*) return 1 ;; esac
}

get_node_name() {
  if [ -n "${OCF_RESKEY_CRM_meta_on_node:-}" ]; then
    printf '%s\n' "$OCF_RESKEY_CRM_meta_on_node"
  else
    crm_node -n 2>/dev/null || uname -n
  fi
}

save_resource_state() { # WORD ...
  mkdir -p "$state_folder"
  printf '%s\n' "$*" >"$state_file.new" && mv -f "$state_file.new" "$state_file"
}
