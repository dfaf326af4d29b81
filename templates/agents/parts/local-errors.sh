# The distribution's agent of the same name answers "not configured" for causes on one node, such as a missing file.
# Pacemaker would then stop the resource and its VIPs on all nodes. With "not installed", it moves them to another node.

OCF_SUCCESS=0 OCF_ERR_INSTALLED=5 OCF_ERR_CONFIGURED=6
export OCF_ROOT="${OCF_ROOT:-/usr/lib/ocf}"
agent=$OCF_ROOT/resource.d/heartbeat/${0##*/}

run_agent() { # ACTION
  if [ ! -x "$agent" ]; then
    echo "ocf-exit-reason:$agent is not installed" >&2
    return "$OCF_ERR_INSTALLED"
  fi
  "$agent" "$@"
  status=$?
  if [ "$status" -ne "$OCF_ERR_CONFIGURED" ]; then return "$status"; fi
  # Filesystem refuses to start if something is mounted below its directory, even if its own disk is already mounted.
  if [ "$1" = start ] && "$agent" monitor 2>/dev/null; then return "$OCF_SUCCESS"; fi
  return "$OCF_ERR_INSTALLED"
}
