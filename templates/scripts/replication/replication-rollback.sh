# Releases each followed clone before Keepalived starts. The servers keep running in their current roles.
add_hook more_usage print_replication_usage
add_hook rollback_checks refuse_moves_to_replicas

print_replication_usage() {
  echo '  --accept-moves      continue even if Keepalived will move VIPs away from the primary'
}

# Prints a sentence for each group that Keepalived would put on a replica. Keepalived knows nothing about the roles, and
# its notify scripts would promote that replica beside the primary.
list_moves_to_replicas() {
  local clone group holder displaced
  for clone in ${plan[followed]}; do
    for group in ${plan["followers $clone"]}; do
      if [[ -z ${plan["members $group"]:-} ]]; then continue; fi
      holder=$(find_node_with_vips_of_group "$group")
      if [[ $holder != +([! ]) ]]; then
        if [[ -n $own_resources ]]; then
          echo "$group is on ${holder:-no node}, so Keepalived will choose a node without knowing which copy of $clone is the newest."
        fi
        continue
      fi
      describe_failback_to_replica "$clone" "$group" "$holder"
      # If another group moves when Keepalived starts, quiet-start.sh restarts it with the notify scripts.
      if ! runs_keepalived "$holder"; then
        displaced=$(run_hook displaced_group)
        if [[ -n $displaced ]]; then
          echo "$displaced is not on its preferred node, so Keepalived may run notify_backup on $holder, which has the" \
            "primary of $clone. Move it first: pcs resource move $displaced $(find_preferred_node "$displaced")"
        fi
      fi
    done
  done
}

describe_failback_to_replica() { # CLONE GROUP NODE-WITH-THE-PRIMARY
  local node own other
  own=$(calculate_keepalived_priority "$2" "$3")
  for node in "${reachable_nodes[@]}"; do
    if [[ $node == "$3" || ${plan["preempts $2 $node"]:-} != preempt ]] || runs_keepalived "$node"; then continue; fi
    other=$(calculate_keepalived_priority "$2" "$node")
    # With equal priorities, the node that is MASTER first stays MASTER.
    if [[ -n $own && -n $other ]] && ((other <= own)); then continue; fi
    echo "Keepalived may move $2 from $3, which has the primary of $1, to the replica on $node, because of that node's" \
      "priority. If check.sh says that the replica follows, move the primary there first: $(print_command_that_moves_primary "$1")"
  done
}

# pcs 0.10 has another name for the option, and leaves a constraint that keeps the primary off its former node.
print_command_that_moves_primary() { # CLONE
  if [[ $(pcs --version 2>/dev/null) == 0.10.* ]]; then
    echo "pcs resource move $1 --master --wait; pcs resource clear $1"
  else
    echo "pcs resource move $1 --promoted"
  fi
}

# Prints the priority including the weights of the checks, or nothing if the translation did not have the node's file.
calculate_keepalived_priority() { # GROUP NODE
  local priority=${plan["priority $1 $2"]:-unknown}
  if [[ $priority != unknown ]]; then echo $((priority + $(calculate_score "$1" "$2") - ${plan["score $1 $2"]})); fi
}

refuse_moves_to_replicas() {
  local text
  if [[ ${option["accept-moves"]:-} == yes ]]; then return 0; fi
  while read -r text; do problem "$text"; done < <(list_moves_to_replicas)
  exit_if_problems_found "Nothing has been changed. To roll back anyway, which can lose writes, add --accept-moves."
}

# This also covers a failover between the check above and the start of maintenance mode.
announce_moves_to_replicas() {
  local text
  while read -r text; do warn "$text"; done < <(list_moves_to_replicas)
}

release_followed_clones() {
  local clone node text settings
  for clone in ${plan[followed]}; do
    # The cluster may leave maintenance mode after the rollback. The plan's own clone is gone by then.
    if [[ -n $control_node && -n $own_resources ]] && ! is_clone_in_plan "$clone"; then
      run on_node "$control_node" crm_resource --resource "$clone" --meta --set-parameter is-managed --parameter-value false ||
        die "$clone could not be released, so Keepalived has not been started."
      warn "Pacemaker no longer manages $clone. Let it do so only with fencing, and if Keepalived's scripts do not" \
        "change its role: pcs resource manage $clone"
    fi
    if [[ $dry_run == yes ]]; then
      say "+ give the servers of $clone back to systemd"
      continue
    fi
    inspect_copies "$clone" "${control_node:-$this_node}"
    while read -r node text; do
      warn "$node may have no current copy of $clone, and Keepalived may still fail over to it: $text"
    done < <(list_findings_about_copies behind)
    give_servers_back_to_systemd
    mapfile -t settings < <(describe_clone "$clone" "${control_node:-$this_node}")
    if [[ ${settings[0]:-} == agent=ocf:linbit:drbd ]]; then
      query_nodes "$(list_nodes_with_copy "$clone")" node_with_settings node_release_drbd "${settings[@]}"
      print_messages_from_nodes
    fi
  done
}

# Reads the output of inspect_copies.
give_servers_back_to_systemd() {
  local node unit boot state remedy
  while read -r node unit boot state; do
    run on_node "$node" node_let_systemd_manage "$unit"
    # A former primary would start as a second one, to which Keepalived could fail over.
    if [[ $unit != drbd* && $'\n'$node_output == *$'\n'"$node behind "* ]]; then
      warn "$node: if another node has the primary, do not start $unit, by hand or at boot, until you have made this copy" \
        'a replica of it. See "Rejoin" in docs/guide/database.md.'
      continue
    fi
    remedy="run: systemctl enable $unit"
    if [[ $unit == postgresql@* ]]; then remedy='write auto into start.conf, and run: systemctl daemon-reload'; fi
    if [[ $boot == disabled ]]; then
      warn "$node: nothing starts $unit at boot. If systemd did so before the migration, $remedy"
    fi
    if [[ $state != active && $unit != drbd* && " $(list_nodes_with_role stopped) " != *" $node "* ]]; then
      warn "$node: the server runs outside of its unit, so systemd shows $unit as $state." \
        "At a time of your choice, stop the server with its own tools and run: systemctl start $unit"
    fi
  done < <(list_findings_about_copies unit)
}

node_let_systemd_manage() { # UNIT
  if [[ -e /etc/systemd/system/$1.d/kp2pcm-server.conf ]]; then
    rm "/etc/systemd/system/$1.d/kp2pcm-server.conf"
    rmdir --ignore-fail-on-non-empty "/etc/systemd/system/$1.d"
    systemctl daemon-reload
  fi
  node_restore_systemd_auto_restart "$1"
}
