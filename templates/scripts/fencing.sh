# Stops the step configure if the plan has fencing devices that the cluster would not use.
require_fencing() { # CIB-FILE
  local name
  # The properties of a cluster that runs something else are not changed here.
  for name in stonith-enabled fencing-enabled; do
    if plans_fencing && [[ $(CIB_file=$1 cluster_property "$name") == false ]]; then
      die "The plan has fencing devices, but fencing is off in this cluster. The cluster has not been changed. Enable" \
        "fencing: pcs property set $name=true"
    fi
  done
}
