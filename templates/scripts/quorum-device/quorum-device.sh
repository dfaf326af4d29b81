# This part reads the quorum device from quorum_device() on the first page, and checks that the device votes.
device_host='' device_auth_command=() device_add_command=()
add_hook after_options read_planned_quorum_device
add_hook more_checks check_quorum_device
add_hook is_outvoted does_device_vote_for_other_node

read_planned_quorum_device() { for_each_pcs_or_cibadmin_command quorum_device parse_quorum_device_command; }

parse_quorum_device_command() { # PROGRAM WORD...
  if [[ $2 == host ]]; then device_auth_command=("$@") device_host=$4; else device_add_command=("$@"); fi
}

# The tie breaker in the planned command counts the nodes of the plan. Corosync's IDs differ from that if the cluster
# existed before, or if nodes have been replaced. pcs refuses to remove a node whose ID is the tie breaker, so the
# result is `lowest` or `highest` wherever that names the same node.
look_up_id_of_tie_breaker() {
  local index position id
  if [[ ! -r /etc/corosync/corosync.conf ]]; then return 0; fi
  for index in "${!device_add_command[@]}"; do
    case ${device_add_command[index]} in
      tie_breaker=lowest) position=1 ;;
      tie_breaker=highest) position=${#nodes[@]} ;;
      tie_breaker=[1-9]*) position=${device_add_command[index]#*=} ;;
      *) continue ;;
    esac
    id=$(awk -v wanted="${nodes[position - 1]:-}" '
      $1 == "name:" { name = $2 }
      $1 == "nodeid:" { id = $2 + 0; if (!lowest || id < lowest) lowest = id; if (id > highest) highest = id }
      $1 == "}" { if (name == wanted) found = id; name = id = "" }
      END { if (found) print (found == lowest ? "lowest" : found == highest ? "highest" : found) }' /etc/corosync/corosync.conf)
    if [[ -n $id ]]; then device_add_command[index]=tie_breaker=$id; fi
  done
}

# Prints the members of the cluster that do not have the vote of the device. corosync-quorumtool shows A,V for a member
# whose corosync-qdevice is alive and votes. Without a device in Corosync, it does not show that column.
list_nodes_without_device_vote() {
  { corosync-quorumtool -s 2>/dev/null || true; } | awk '
    $1 == "Nodeid" { inside = 1; column = $3 == "Qdevice" ? 4 : 3; next }
    inside && $1 + 0 > 0 && $3 !~ /^A,V,/ { printf "%s%s", separator, $column; separator = " " }
    END { if (!inside) printf "%s", "any node" }'
}

# True if this node of a pair is connected to the device, but has no vote. The other node then has it.
does_device_vote_for_other_node() {
  ((${#nodes[@]} == 2)) && [[ -n $(list_nodes_without_device_vote) ]] &&
    [[ $(corosync-qdevice-tool -s 2>/dev/null) =~ State:[[:space:]]+Connected ]]
}

# corosync-qnetd does not tell its release. The option "keep active partition" came with 3.0.1, as did the faster
# detection of a dead node.
is_connected_to_old_qnetd() { [[ $(corosync-qdevice-tool -sv 2>/dev/null) == *'Unsupported by QNetd'* ]]; }

describe_old_qnetd() { # HOST
  echo "corosync-qnetd on $1 is older than 3.0.1, and needs up to 20 s to notice a dead node. The other node would lose" \
    "quorum in that time. Upgrade corosync-qnetd"
}

check_quorum_device() {
  local node host without
  host=$(node_print_quorum_device_settings | sed -n 's/^host=//p')
  if [[ -z $host ]]; then
    report_failed_check "the cluster has no quorum device, but the plan has $device_host. Run migrate.sh again"
    return 0
  elif [[ $host != "$device_host" ]]; then
    say "note    the quorum device is $host, but the plan has $device_host"
  fi
  without=$(list_nodes_without_device_vote)
  if [[ -z $without ]]; then
    report_passed_check "the quorum device $host votes"
  else
    report_failed_check "the quorum device $host does not vote for $without. See corosync-qdevice-tool -s on the" \
      "nodes, and corosync-qnetd on $host. If $host has been reinstalled, run migrate.sh to renew the certificates"
  fi
  if is_connected_to_old_qnetd; then report_failed_check "$(describe_old_qnetd "$host")"; fi
  if [[ $(read_cluster_property no-quorum-policy) == ignore ]]; then
    report_failed_check "the quorum device has no effect, because no-quorum-policy is ignore:" \
      "pcs property set no-quorum-policy=${plan["property no-quorum-policy"]}"
  fi
  for node in "${reachable_nodes[@]}"; do
    if [[ ${facts["$node cluster-boot"]:-} != enabled ]]; then continue; fi
    on_node "$node" systemctl is-enabled --quiet corosync-qdevice.service ||
      report_failed_check "$node would boot without the vote of the quorum device: systemctl enable corosync-qdevice"
  done
}
