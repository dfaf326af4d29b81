# Prints the settings of the quorum device in corosync.conf as NAME=VALUE, or nothing if the cluster has no device.
node_print_quorum_device_settings() {
  if [[ ! -r /etc/corosync/corosync.conf ]]; then return 0; fi
  awk '
    $1 ~ /^#/ { next }
    $1 == "device" && $2 == "{" { depth = 1; next }
    depth && $NF == "{" { depth++; next }
    depth && $1 == "}" { depth--; next }
    depth && NF { sub(/^[ \t]+/, ""); sub(/:[ \t]*/, "="); print }' /etc/corosync/corosync.conf
}
