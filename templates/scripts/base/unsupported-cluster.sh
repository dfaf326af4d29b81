# This part refuses a cluster whose state files are older than those of kp2pcm 1.0.0.

# Call find_newest_state_files first. The files are not fetched, so that nothing changes.
refuse_unsupported_cluster() {
  local script command="the rollback.sh that belongs to it" place=${KP_RUN_ON_NODE:+your workstation}
  if [[ -z ${newest[directory]} ]]; then return 0; fi
  script=$(on_node "${newest[node]}" node_find_rollback_of_unsupported_cluster "${newest[directory]}")
  if [[ -z $script ]]; then return 0; fi
  if [[ $script == /* ]]; then command="KP_WORK_DIR=${newest[directory]} ${KP_RUN_ON_NODE:-bash} $script"; fi
  die "A kp2pcm before 1.0.0 has migrated this cluster. Nothing has been changed. Either update it with the migrate.sh" \
    "of kp2pcm 1.0.0 first, or roll it back and migrate again. To roll back, run on ${place:-${newest[node]}}: $command"
}

# Prints the stored rollback.sh with its option, or `none`. Prints nothing if the cluster is supported, or has been rolled back.
node_find_rollback_of_unsupported_cluster() { # STATE-DIRECTORY
  local scripts=$1/scripts script
  # An update stores its scripts before it changes the cluster. Until it has finished, the earlier ones count.
  if [[ -e $1/planned.xml && -e $1/undo-untold ]]; then scripts+=-before; fi
  # Of the supported scripts, only the plain ones write no serial number.
  if [[ ! -e $1/pushed ]] || grep -qs '^# Written by kp2pcm [1-9]' "$1/rollback.sh"; then return 0; fi
  if [[ -e $1/serial ]] && ! grep -qs '^# kp2pcm 0\.[^:]*:$' "$scripts/migrate.sh"; then return 0; fi
  script=$(find "$1" -path "$1/rollback.sh" -o -path "$1/scripts/rollback.sh" | sed -n 1p)
  # A cluster that is only stopped keeps its old resources.
  if [[ -e $1/made-cluster ]] && grep -qse --destroy-cluster "$script"; then script+=' --destroy-cluster'; fi
  echo "${script:-none}"
}
