# Addresses that follow a database: they are where the administrator's resource is promoted.
declare -A followed=()
# The first that calls a role Promoted.
oldest_pcs=0.10.10

note_followed() { # PROGRAM WORD...
  if [[ "$3 ${7:-}" == 'colocation Promoted' ]]; then followed[$5]=$8; fi
}

hooks[more_needs]+=' check_followed'

# Elsewhere the cutover would move the address, or the database.
check_followed() {
  local group resource promoted holder member=${cluster[inside]%% *}
  for_each_command plan note_followed
  for group in "${!followed[@]}"; do
    resource=${followed[$group]}
    holder=${holders[${plan["members $group"]%% *}]:-}
    promoted=$(on "${member:-$this_node}" crm_resource --locate --resource "$resource" 2>/dev/null |
      sed -nE 's/.* on: ([^ ]+) (Promoted|Master).*/\1/p' | xargs) || true
    if [[ -z $promoted ]]; then
      problem "$group follows $resource, which is not promoted on any node. It must be promoted first. See pcs status."
    # Galera is promoted on several.
    elif [[ $changing == no && " $promoted " != *" ${holder:-no node} "* ]]; then
      problem "$group is on ${holder:-no node}, but $resource is promoted on $promoted. Move them to the same node" \
        "first: pcs resource move $resource --promoted $holder (before pcs 0.11: --master, and then pcs resource" \
        "clear $resource)"
    fi
  done
}

hooks[before_return]+=' leave_followed'

leave_followed() {
  local group
  for_each_command plan note_followed
  for group in "${!followed[@]}"; do
    warn "Keepalived moves $group by its priorities, regardless of where ${followed[$group]} is promoted."
  done
}
