# Stops the step configure if the plan has fencing devices that the cluster would not use.
require_fencing() { # CIB-FILE
  local name
  # The properties of a cluster that runs something else are not changed here.
  for name in stonith-enabled fencing-enabled; do
    if plans_fencing && [[ $(CIB_file=$1 cluster_property "$name") == false ]]; then
      die "Fencing is off in this cluster, and the plan has devices. The cluster has not been changed. Switch it on:" \
        "pcs property set $name=true"
    fi
  done
}
