# After the migration, nothing reads keepalived.conf, so the files drift. This part finds out what a rollback would do
# with them. rollback.sh stops for these findings, and check.sh reports them earlier.

# Each line has one of these words, and a text:
#   problem  Keepalived cannot start.                      warn   Keepalived has a new complaint.
#   loss     A split brain, or a VIP that is down.         doubt  The files cannot be compared.
#   added    A resource of the owner would be stopped.     takes  The text is a VIP that Keepalived takes.
rollback_obstacles=

find_rollback_obstacles() { # RESOURCES-OF-THE-CLUSTER-AS-XML "ID-OF-A-PLAN..."
  local kind text members harm='cause a split brain' remedy='Correct that file, and leave Keepalived stopped'
  members=$(node_read_xml '
    /<(group|clone) / { parent = value("id") }
    /<\/(group|clone)>/ { parent = "" }
    /<primitive / { id = value("id"); if (parent != "") print "member", id, parent }
    /<nvpair / && value("name") ~ /^(ip|addresses)$/ { print "addresses", id, value("value") }' <<<"$1")
  query_nodes "${reachable_nodes[*]}" node_describe_next_start_of_keepalived "$KEEPALIVED_UNIT" "$WORK_DIR/backup" \
    "$(od -An -N16 -tx8 /dev/urandom)" "${vip_keys[@]%%\%*}"
  if [[ ${plan[*]} == *:Filesystem* ]] || grep -qx '[^ ]* mounts' <<<"$node_output"; then
    harm+=', and could mount a disk on two nodes and destroy its data'
  fi
  rollback_obstacles=$(
    sed -nE 's/^([^ ]+) (problem|warn) /\2 \1: /p' <<<"$node_output"
    { echo "$node_output" && list_wanted_vips "$members"; } | compare_vrrp_instances | while read -r kind text; do
      case $kind in
        takes) echo "takes $text" ;;
        lacks) echo "loss $text, so a rollback can take a VIP down. $remedy" ;;
        split) echo "loss $text, so a rollback would $harm. $remedy" ;;
        doubt) echo "doubt $text. The files have changed since the backup, so a rollback may $harm. Compare them yourself" ;;
      esac
    done
    list_added_resources "$members" "$2"
  )
}

# Checks that Keepalived is installed, and reports the errors of keepalived --config-test that are new since the backup.
node_describe_next_start_of_keepalived() { # UNIT BACKUP-DIRECTORY SALT VIP...
  local state
  state=$(systemctl show --property=LoadState "$1")
  # systemd reports a masked unit as masked even if its package is gone. So also look for the keepalived program.
  if [[ $state != *=loaded ]] && ! { [[ $state == *=masked ]] && command -v keepalived >/dev/null; }; then
    echo "problem the unit $1 does not exist, so it cannot take the VIPs. Is the package installed?"
  else
    node_test_keepalived_config "$1" | grep -vxFf <(cat "$2/$this_node/complaints" 2>/dev/null || true) | sed -E '
      s/^/warn Keepalived complains about its configuration: /
      /missing|No VIP|must be set|[Nn]on-existent|Unknown interface/s/^warn/problem/' || true
  fi
  node_describe_vrrp_instances "$@"
}

# Prints `NODE wants RESOURCE ADDRESS INTERFACE answers|drops|former` for each VIP and each node that can hold it. If
# somebody has changed an address with pcs, the cluster's address is wanted instead of the plan's.
list_wanted_vips() { # MEMBERS
  local kind id list resource node address state
  local -A addresses_of=() is_planned=()
  while read -r kind id list; do
    if [[ $kind != addresses || ${plan["agent $id"]:-} != *:@(IPaddr2|vip|address|addresses) ]]; then continue; fi
    for address in $list; do addresses_of[$id]+=" ${address%%/*} "; done
  done <<<"$1"
  for resource in "${resources[@]}"; do is_planned[${parameter_of["$resource ip"]}]=yes; done
  for node in "${reachable_nodes[@]}"; do
    for resource in "${resources[@]}"; do
      if [[ -n ${plan["avoids ${plan["group $resource"]:-} $node"]:-} ]]; then continue; fi
      address=${parameter_of["$resource ip"]} list=${plan["place $resource $node"]:--} state=answers
      if does_plan_drop_vip "$resource" "$node"; then state=drops; fi
      if [[ -z ${plan["group $resource"]:-} || ${addresses_of[${resource%%/*}]:- $address } != *" $address "* ]]; then state=former; fi
      echo "$node wants $resource $address ${list%/*} $state"
    done
    for id in "${!addresses_of[@]}"; do
      if [[ -n ${plan["avoids ${plan["group $id"]:-} $node"]:-} ]]; then continue; fi
      for address in ${addresses_of[$id]}; do
        if [[ -z ${is_planned[$address]:-} ]]; then echo "$node wants $address $address - answers"; fi
      done
    done
  done
}

# A rollback deletes the groups of the plan with all their members. Other resources keep running.
list_added_resources() { # MEMBERS "ID-OF-A-PLAN..."
  local kind id group
  while read -r kind id group; do
    if [[ $kind != member || " $2 " == *" $id "* || " $2 " != *" $group "* ]]; then continue; fi
    echo "added $id was added to the group $group by hand, so a rollback would take it down. To keep it running," \
      "first run: pcs resource group remove $group $id"
  done <<<"$1"
}
