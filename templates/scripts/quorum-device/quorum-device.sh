# This part reads the quorum device from quorum_device() on the first page, and checks that the device votes.
device_host='' device_auth_command=() device_add_command=()
add_hook after_options read_planned_quorum_device
add_hook cause_checks check_quorum_device
add_hook is_outvoted report_vote_for_other_node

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
# whose corosync-qdevice is alive and votes, and NR if that daemon does not run. If it runs on no member, that column is
# missing.
# shellcheck disable=SC2120 # most callers pass no argument
list_nodes_without_device_vote() { # [stopped, for only those whose daemon does not run]
  { corosync-quorumtool -s 2>/dev/null || true; } | awk -v only="${1:-}" '
    $1 == "Nodeid" { inside = 1; column = $3 == "Qdevice" ? 4 : 3; next }
    only && column == 4 && $3 != "NR" { next }
    inside && $1 + 0 > 0 && $3 !~ /^A,V,/ { printf "%s%s", separator, $column; separator = " " }
    END { if (!inside) printf "%s", "any node" }'
}

# Fails unless this node of a pair is connected to the device, but has no vote. The other node then has it.
report_vote_for_other_node() {
  ((${#nodes[@]} == 2)) && [[ -n $(list_nodes_without_device_vote) ]] && is_connected_to_qnetd &&
    rank=quorum report_failed_check "$this_node has lost contact to the other node, which has the vote of the quorum device" \
      "and should hold the VIPs. Run check.sh there, and repair the network"
}

is_connected_to_qnetd() { [[ $(corosync-qdevice-tool -s 2>/dev/null) =~ State:[[:space:]]+Connected ]]; }

# corosync-qnetd does not tell its release. The option "keep active partition" came with 3.0.1, as did the faster
# detection of a dead node.
is_connected_to_old_qnetd() { [[ $(corosync-qdevice-tool -sv 2>/dev/null) == *'Unsupported by QNetd'* ]]; }

describe_old_qnetd() { # HOST
  echo "corosync-qnetd on $1 is older than 3.0.1, and needs up to 20 s to notice a dead node. The other node would lose" \
    "quorum in that time. Upgrade corosync-qnetd"
}

check_quorum_device() {
  local node host policy without stopped renewal='If the device has been reinstalled, run migrate.sh to renew the certificates'
  host=$(node_print_quorum_device_settings | sed -n 's/^host=//p')
  if [[ -z $host ]]; then
    report_failed_check "the cluster has no quorum device, but the plan has $device_host. Run migrate.sh again"
    return 0
  elif [[ $host != "$device_host" ]]; then
    say "note    the quorum device is $host, but the plan has $device_host"
  fi
  without=$(list_nodes_without_device_vote) stopped=$(list_nodes_without_device_vote stopped)
  if [[ -z $without ]]; then
    report_passed_check "the quorum device $host votes"
  elif [[ -n $stopped ]]; then
    rank=quorum report_failed_check "the quorum device $host does not vote for $stopped, because corosync-qdevice is" \
      "stopped. Run on $stopped: systemctl start corosync-qdevice"$'\n'"$renewal"
  elif ! is_connected_to_qnetd; then
    rank=quorum report_failed_check "the quorum device $host does not vote, because its corosync-qnetd does not answer." \
      "Run on $host: systemctl start corosync-qnetd"$'\n'"If it runs, open TCP port 5403, or repair the network. $renewal"
  else
    rank=quorum report_failed_check "the quorum device $host does not vote for $without. Check that $without can reach" \
      "its TCP port 5403, and run there: corosync-qdevice-tool -sv"$'\n'"$renewal"
  fi
  if is_connected_to_old_qnetd; then rank=later report_failed_check "$(describe_old_qnetd "$host")"; fi
  if [[ $(read_cluster_property no-quorum-policy) == ignore ]]; then
    policy=${plan["property no-quorum-policy"]}
    # migrate.sh also sets stop where Pacemaker lacks demote.
    if [[ $policy == demote && $(crm_resource --version 2>/dev/null) == 'Pacemaker '@(1.|2.0.[0-4])* ]]; then policy=stop; fi
    rank=later report_failed_check "the quorum device has no effect, because no-quorum-policy is ignore. When it votes" \
      "again, run: pcs property set no-quorum-policy=$policy"
  fi
  for node in "${reachable_nodes[@]}"; do
    if [[ ${facts["$node cluster-boot"]:-} != enabled ]]; then continue; fi
    on_node "$node" systemctl is-enabled --quiet corosync-qdevice.service ||
      rank=later report_failed_check "$node would boot without the vote of the quorum device. Run there: systemctl enable corosync-qdevice"
  done
}
