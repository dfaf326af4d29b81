# This part handles VIPs that are colocated with the promoted (primary) instance of an existing database resource.
declare -A followed=()
# pcs 0.10.10 is the first release that accepts the role name Promoted.
oldest_pcs=0.10.10

remember_which_database_a_group_follows() { # pcs|cibadmin ARGUMENT...
  if [[ "$3 ${7:-}" == 'colocation Promoted' ]]; then followed[$5]=$8; fi
}

hooks[preflight]+=' check_vips_are_on_promoted_node'

# Checks that each VIP is on the node where its database is promoted, so that the cutover does not have to move either.
check_vips_are_on_promoted_node() {
  local group resource promoted holder member=${cluster[inside]%% *}
  for_each_pcs_or_cibadmin_command plan remember_which_database_a_group_follows
  for group in "${!followed[@]}"; do
    resource=${followed[$group]}
    holder=${holders[${plan["members $group"]%% *}]:-}
    promoted=$(on_node "${member:-$this_node}" crm_resource --locate --resource "$resource" 2>/dev/null |
      sed -nE 's/.* on: ([^ ]+) (Promoted|Master).*/\1/p' | xargs) || true
    if [[ -z $promoted ]]; then
      problem "$group follows $resource, which is not promoted on any node. It must be promoted first. See pcs status."
    # `promoted` can list several nodes, because a Galera resource is promoted on all of them.
    elif [[ $changing == no && " $promoted " != *" ${holder:-no node} "* ]]; then
      problem "$group is on ${holder:-no node}, but $resource is promoted on $promoted. Move them to the same node" \
        "first: pcs resource move $resource --promoted $holder (before pcs 0.11: --master, and then pcs resource" \
        "clear $resource)"
    fi
  done
}

hooks[before_return]+=' warn_keepalived_ignores_database_role'

warn_keepalived_ignores_database_role() {
  local group
  for_each_pcs_or_cibadmin_command plan remember_which_database_a_group_follows
  for group in "${!followed[@]}"; do
    warn "Keepalived moves $group by its priorities, regardless of where ${followed[$group]} is promoted."
  done
}
