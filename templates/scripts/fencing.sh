# Stops the configure step if the plan has fencing devices but fencing stays off in the cluster.
require_fencing() { # CIB-FILE
  local name
  # Fencing can still be off here, because the plan does not change the properties of a cluster with other resources.
  for name in stonith-enabled fencing-enabled; do
    if plan_has_fencing && [[ $(CIB_file=$1 read_cluster_property "$name") == false ]]; then
      die "The plan has fencing devices, but fencing is off in this cluster. The cluster has not been changed. Enable" \
        "fencing: pcs property set $name=true"
    fi
  done
}
