add_hook check_cib require_fencing

# Exits with an error if the plan has fencing devices, but fencing is disabled in the given CIB file.
require_fencing() { # CIB-FILE
  local name
  # An existing cluster may have fencing turned off. Check the property under both its old and its new name.
  for name in stonith-enabled fencing-enabled; do
    if plan_has_fencing && [[ $(CIB_file=$1 read_cluster_property "$name") == false ]]; then
      die "The plan has fencing devices, but fencing is off in this cluster. The cluster has not been changed. Enable" \
        "fencing: pcs property set $name=true"
    fi
  done
}
