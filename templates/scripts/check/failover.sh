add_hook more_checks check_failover check_node_health

# Simulates the failure of each active node with crm_simulate, and checks that its groups would start on another node.
check_failover() {
  local node group parts resource actions target
  for node in "${nodes[@]}"; do
    actions=$(crm_simulate --simulate --live-check --node-fail "$node" 2>&1 || true)
    for group in "${moving_groups[@]}" $(run_hook more_groups); do
      parts=${pacemaker["parts $group"]:-$group}
      if [[ ${pacemaker["runs ${parts%% *}"]:-} != "$node" ]]; then continue; fi
      if run_hook_or_default excuse_failover false "$group" "$node"; then continue; fi
      read -r resource target < <(find_failover_target "$node" "$parts" "$actions")
      if [[ -z $target ]] && report_failover_that_waits_for_checks "$group" "$node" "$parts"; then continue; fi
      rank=effect run_check_and_print_ok_or_failure "if $node fails, $group moves to $target" \
        "no failover: if $node fails, Pacemaker starts $resource on no other node (crm_simulate -sL --node-fail $node)" \
        test -n "$target"
    done
  done
  if [[ -n ${pacemaker[unmanaged]:-} ]] && ! is_in_maintenance_mode; then
    for resource in "${planned_ids[@]}"; do
      if [[ " ${pacemaker[unmanaged]} " == *" $resource "* ]]; then report_failed_check "Pacemaker does not manage $resource"; fi
    done
  fi
  # Check that the cluster keeps its quorum if one more node fails. crm_simulate does not check that.
  if [[ $(read_cluster_property no-quorum-policy) != ignore ]] && corosync-quorumtool -s 2>/dev/null | awk '
    /^Total votes:/ { votes = $3 } /^Quorum:/ { needed = $2 } END { exit !(votes && votes <= needed) }'; then
    rank=effect report_failed_check "no failover: the cluster loses its quorum if another node fails or reboots"
  fi
}

# Prints the last member of a group and the node to which a simulation moves it. If a member does not move, prints
# only that member.
find_failover_target() { # FAILED-NODE "MEMBER..." OUTPUT-OF-CRM_SIMULATE
  local resource target
  for resource in $2; do
    # crm_simulate prints lines such as `* Move RESOURCE ( lb1 -> lb2 )` and `* Start RESOURCE ( lb2 )`.
    target=$(awk -v id="$resource" '$2 ~ /^(Start|Move|Recover|Migrate)$/ && $3 == id && !/blocked/ {
      sub(/ *\).*/, ""); print $NF }' <<<"$3")
    if [[ ${target:-$1} == "$1" ]]; then target= && break; fi
  done
  echo "$resource $target"
}

# Finds faults that Pacemaker does not detect but that would keep a node from taking over, such as a full disk.
check_node_health() {
  local node resource line places
  for node in "${reachable_nodes[@]}"; do
    places=()
    for resource in "${resources[@]}"; do
      if [[ -n ${plan["avoids ${plan["group $resource"]} $node"]:-} ]]; then continue; fi
      # If the plan uses the vmac agent, skip nodes that do not hold the VIP. They do not have the VMAC interface.
      if [[ " ${plan[*]} " == *':kp2pcm:vmac '* && ${holders[$resource]:-} != "$node" ]]; then continue; fi
      places+=("${parameter_of["$resource ip"]} ${plan["place $resource $node"]%/*}")
    done
    while read -r line; do report_failed_check "$node: $line"; done < <(on_node "$node" node_find_disk_and_link_faults "${places[@]}" || echo 'no answer')
  done
}

node_find_disk_and_link_faults() { # "VIP INTERFACE"...
  local interface link
  # Report a file system with less than 4 MB free. Corosync and Pacemaker write to /dev/shm, and the agents to /run.
  { df -Pk /dev/shm /run /var/lib/pacemaker 2>/dev/null || true; } |
    awk 'NR > 1 && $4 < 4096 { print "the file system " $6 " is full, so the cluster cannot work there" }'
  node_describe_unsaved_cib
  for interface in $(printf '%s\n' "${@#* }" | sort -u | grep -vx -e - -e lo); do
    if ! link=$(ip -o link show dev "$interface" 2>/dev/null); then
      echo "there is no interface $interface for the VIPs"
    elif [[ $link == *' state '@(DOWN|LOWERLAYERDOWN)' '* ]]; then
      echo "the link of $interface is down, so a VIP would be unreachable there"
    else
      run_hook interface_checks "$interface" "${@% *}"
    fi
  done
}
