# Checks that Pacemaker can adopt the running primary of each followed clone. These checks are read-only.
add_hook more_usage print_replication_usage
add_hook preflight check_clones_exist check_role_scripts check_copies_before_update
add_hook before_stop check_copies_before_cutover

print_replication_usage() {
  echo '  --accept-role-scripts   continue even if a script that the cluster runs seems to promote or demote the data'
}

find_cluster_member() {
  local member=${cluster[inside]:-}
  member=${member%% *}
  echo "${member:-$this_node}"
}

check_clones_exist() {
  local clone settings
  for clone in ${plan[followed]}; do
    settings=$(on_node "$(find_cluster_member)" node_describe_clone "$clone" 2>/dev/null) || true
    if is_clone_in_plan "$clone"; then
      if [[ $changing == no || -n $settings ]]; then continue; fi
      problem "This plan adds $clone to a running cluster, but only the cutover can adopt a primary. Run rollback.sh," \
        "and then this script. Neither interrupts the service."
    elif [[ -z $settings ]]; then
      problem "The cluster has no resource $clone. Describe it under replicated in kp2pcm.yaml, and translate again." \
        "Or run --step prepare,cluster, and create it yourself with: promotable notify=true is-managed=false"
    else
      check_clone_of_user "$clone" "$settings"
    fi
  done
}

check_clone_of_user() { # CLONE SETTINGS
  if [[ $2 =~ agent=ocf:(linbit:drbd|heartbeat:(pgsqlms|redis)) && ! $2 =~ meta:notify=(true|yes|on|1) ]]; then
    problem "$1 lacks notify=true, so its replicas would not follow a new primary. Run: pcs resource meta $1 notify=true"
  fi
  if [[ $changing == no && $2 != *meta:is-managed=false* && ! -e $WORK_DIR/pushed ]]; then
    warn "Pacemaker manages $1 while Keepalived runs. If Keepalived's scripts change its role too, run: pcs resource" \
      "unmanage $1. The cutover lets Pacemaker manage it again."
  fi
  if [[ $2 == *agent=ocf:heartbeat:pgsqlms* ]]; then
    warn "After a crash of the primary of $1, Pacemaker fences that node at every boot until you have rebuilt it." \
      "Under replicated in kp2pcm.yaml, the resource gets a wrapper that prevents that."
  fi
}

# Reports the scripts that the cluster runs although they change the role of the data. The translation may not have
# had their files, so the nodes search them too.
check_role_scripts() {
  local clone script node index report=problem files=() agents=''
  local remedy='List it under replaced-scripts in kp2pcm.yaml or remove the command, and translate again.'
  remedy+=' If it is about other data, add --accept-role-scripts.'
  if [[ $changing == yes || ${option["accept-role-scripts"]:-} == yes ]] || is_risk_accepted KP600; then report=warn; fi
  for clone in ${plan[followed]}; do
    while read -r script; do
      if [[ -n $script ]]; then "$report" "$script changes the role of $clone beside the cluster. $remedy"; fi
    done <<<"${plan["role-scripts $clone"]:-}"
    agents+=$(describe_clone "$clone" "$(find_cluster_member)" | sed -n 's/^agent=/ /p')
  done
  for node in "${reachable_nodes[@]}"; do
    files=()
    for ((index = 0; index < ${#needed_files[@]}; index += 5)); do
      if [[ ${needed_files[index]} == "$node" && ${needed_files[index + 3]} != look ]]; then
        files+=("${needed_files[index + 4]}")
      fi
    done
    if ((${#files[@]} == 0)); then continue; fi
    query_nodes "$node" node_find_role_commands "$agents" "${files[@]}"
    while read -r _ script; do
      if [[ -z $script ]]; then continue; fi
      "$report" "$node: $script promotes or demotes the data, or uses the systemd unit of its server. $remedy"
    done <<<"$node_output"
  done
}

# Prints `FILE:LINE` for the first command of each file that changes the role of DRBD, PostgreSQL or Redis, or that
# treats a database as a systemd unit. It looks only for the products of the given agents.
# src/keepalived/services/data-commands.ts has the same commands for the translation.
node_find_role_commands() { # "AGENT..." FILE...
  local role_pattern='no-such-command' unit='((systemctl|service) ([^;&|]* )?|/init\.d/)' between='\b[^;&|#]*\s'
  # A check may compare the output of drbdadm with "Primary", so the end of a command substitution ends the search.
  if [[ $1 == *drbd* ]]; then
    role_pattern+='|drbd(adm|setup)\b[^;&|#)`]*\s(primary|secondary|down|disconnect|invalidate)\b'
  fi
  if [[ $1 == *pgsqlms* ]]; then
    role_pattern+="|pg_ctl(cluster)?$between(promote|stop|start|restart)\b|pg_(promote|rewind|basebackup)|pcp_promote_node"
    role_pattern+="|standby (promote|switchover)|patronictl$between(failover|switchover)|${unit}postgres"
  fi
  if [[ $1 == *redis* ]]; then
    role_pattern+="|\b(slaveof|replicaof) [^|]+ [^|]|\b(cluster|sentinel) failover"
    role_pattern+="|$unit(redis|valkey)(-server)?(@\S+|[_-][0-9]+)?(\.service)?([ ;]|\$)"
  fi
  shift
  grep -sIHnim 1 -E "^[^#]*($role_pattern)" -- "$@" | cut -d : -f 1,2 | sort -u || true
}

# An update goes on in spite of these findings, because it may be the way to fix them.
check_copies_before_update() {
  local clone
  if [[ $changing == no ]]; then return 0; fi
  for clone in ${plan[followed]}; do report_findings_about_copies "$clone" warn; done
}

report_findings_about_copies() { # CLONE problem|warn
  local node text
  inspect_copies "$1" "$(find_cluster_member)"
  while read -r node text; do
    "$2" "$node: $text"
  done < <(list_findings_about_copies behind && list_findings_about_copies problem)
  while read -r node text; do warn "$node: $text"; done < <(list_findings_about_copies warn)
}

check_copies_before_cutover() {
  local clone
  for clone in ${plan[followed]}; do
    report_findings_about_copies "$clone" problem
    if [[ -n $node_output ]]; then
      if [[ -n $(list_nodes_with_role stopped)$(list_nodes_with_role unknown) ]]; then continue; fi
      check_primary_is_beside_vips "$clone" "$(list_nodes_with_role primary)" only
    elif is_clone_in_plan "$clone"; then
      warn "kp2pcm does not know the agent of $clone, so its replication is not checked."
    else
      check_primary_is_beside_vips "$clone" "$(list_promoted_nodes "$clone" "$(find_cluster_member)")"
    fi
  done
}

# The cutover must not have to move the primary or the VIPs.
check_primary_is_beside_vips() { # CLONE "PRIMARY..." [only, if the data may have only one primary]
  local group holder
  if [[ -n ${3:-} && $2 == *' '* ]]; then
    problem "$1 has a primary on each of $2. Decide which copy counts, and make the others its replicas."
    return 0
  fi
  for group in ${plan["followers $1"]}; do
    holder=$(find_node_with_vips_of_group "$group")
    if [[ -z $2 ]]; then
      problem "$group follows $1, which is not promoted on any node. Promote the newest copy, on the node with the VIPs."
    elif [[ $holder == +([! ]) && " $2 " != *" $holder "* ]]; then
      problem "$group is on $holder, but $1 is promoted on $2. Bring them together first. Either restart Keepalived on" \
        "$holder so that the VIPs move, or switch the primary over to $holder."
    fi
  done
}
