add_hook cause_checks check_own_address_service

check_own_address_service() {
  local node text
  if ! is_cluster_created_by_migration; then return 0; fi
  query_nodes "${reachable_nodes[*]}" node_check_own_address_service
  while read -r node text; do
    if [[ -n $text ]]; then rank=later report_failed_check "$node $text"; fi
  done <<<"$node_output"
}

node_check_own_address_service() {
  local unit=kp2pcm-own-address.service
  if ! grep -qsx "Wants=$unit" /etc/systemd/system/corosync.service.d/kp2pcm.conf; then
    echo "would not wait for its address at boot, because Corosync's drop-in is missing or outdated. Run migrate.sh again"
  elif [[ -e /run/kp2pcm-deferred-start ]]; then
    echo 'lacks its address from corosync.conf. Repair the network, and the cluster starts by itself'
  elif ! systemctl is-active --quiet "$unit"; then
    echo "would take the VIPs without its own address. Run there: systemctl start $unit"
  fi
}

# Prints nothing if this node has its address. Otherwise its view of the other nodes and the quorum device is wrong.
describe_lost_address() { # THIS-NODE
  local interfaces cause='lacks its address from corosync.conf'
  interfaces=$(cat /run/kp2pcm-own-address/lost 2>/dev/null) || return 0
  if [[ -n $interfaces ]]; then cause="has no address of its own on$interfaces"; fi
  echo "$1 $cause. Repair the network, and its standby ends by itself"
}
