# Step 4, cluster: makes one, or keeps the one that is there.

# state: `none`; `there`, with all nodes; `partial`, with some, while the others have none; or `foreign`. text: the same
# as a sentence. Nodes, each with a space after it: inside a cluster, missing one, and spare: theirs may be destroyed.
declare -A cluster=([state]='' [text]='' [inside]='' [missing]='' [spare]='')
password=

assume_no_cluster() { cluster[state]=none; }

# One that has resources is neither Debian's nor unfinished.
find_cluster() {
  local node name
  look
  cluster[inside]='' cluster[missing]='' cluster[spare]=''
  for node in "${reachable_nodes[@]}"; do
    name=${says["$node cluster"]:-}
    # Debian's packages start it when they are installed.
    if [[ "$name ${says["$node member"]:-} ${says["$node address"]:-}" == 'debian node1 127.0.0.1' &&
      -z ${says["$node resource"]:-} ]]; then
      cluster[spare]+="$node "
      name=
    fi
    if [[ -z $name ]]; then cluster[missing]+="$node "; else cluster[inside]+="$node "; fi
  done
  name=${says["${cluster[inside]%% *} cluster"]:-}
  if [[ -z ${cluster[inside]} ]]; then
    cluster[state]=none
    cluster[text]="There is no cluster yet. The cluster step creates $CLUSTER_NAME."
  elif ! is_one_cluster "$name"; then
    cluster[state]=foreign
    cluster[text]="The nodes belong to different clusters, or a member of $name has lost its corosync.conf. This"
    cluster[text]+=" script never destroys a cluster. If a new machine has the name of an old node, remove that node:"
    cluster[text]+=" pcs cluster node remove NODE --skip-offline --force. Then run this script again to add the new one."
    cluster[text]+=" If the new machine is already up, run this before the removal: pcs host auth NODE -u hacluster"
    if [[ -e $WORK_DIR/making-cluster && " ${!says[*]} " != *' resource '* ]] && made_here; then
      cluster[state]=none
      cluster[text]="An earlier run left the cluster $CLUSTER_NAME unfinished. The cluster step creates it again."
      cluster[spare]+=${cluster[inside]}
      cluster[missing]+=${cluster[inside]}
      cluster[inside]=
    fi
  elif [[ -z ${cluster[missing]} ]]; then
    cluster[state]=there
    cluster[text]="The nodes belong to the cluster $name, which is kept."
  else
    cluster[state]=partial
    cluster[text]="The cluster $name on ${cluster[inside]% } is kept. The cluster step adds ${cluster[missing]% } to it."
    cluster[text]+=" Existing resources may then start or move there, unless you ban them (pcs constraint location)."
  fi
}

# A node that has lost its files is still a member to the others, and cannot be added.
is_one_cluster() { # NAME
  local node inside=${says["${cluster[inside]%% *} member"]}
  for node in ${cluster[inside]}; do
    if [[ "${says["$node cluster"]} ${says["$node member"]}" != "$1 $inside" || " $inside " != *" $node "* ]]; then
      return 1
    fi
  done
  for node in ${cluster[missing]}; do
    if [[ " $inside " == *" $node "* ]]; then return 1; fi
  done
}

# hacluster's password: from --password-file, or from the terminal. It reaches no command line and no log.
read_password() {
  local member=${cluster[inside]%% *}
  if [[ ${cluster[state]} == there || $dry_run == yes ]]; then return 0; fi
  # shellcheck disable=SC2086 # nodes
  if [[ -n ${option["password-file"]:-} ]]; then
    IFS= read -r password <"${option["password-file"]}" || true
  elif on "${member:-$this_node}" pcs status pcsd ${cluster[missing]} >/dev/null 2>&1; then
    return 0
  elif [[ -t 0 ]]; then
    read -r -s -p "Nothing has been changed yet. Password of hacluster on the nodes: " password
    echo
  fi
  if [[ -z $password ]]; then
    die "The password of hacluster (passwd hacluster) is needed. Add --password-file FILE. Nothing has been changed."
  fi
}

# Lets pcs on one node know others, unless it does.
authorize() { # ON-NODE COMMAND...
  if [[ $dry_run == no && -z $password ]]; then return 0; fi
  doing "$(quoted "${@:2}") (the password on standard input)" on_with_input <(printf '%s\n' "$password") "$@"
}

end_spare_clusters() {
  if [[ -z ${cluster[spare]} ]]; then return 0; fi
  say "${cluster[spare]% }: removing a cluster without resources, left by Debian's packages or by an interrupted run."
  # One that has just started would take up to 20 s to stop. systemd starts again what was killed, which needs the file.
  run on_each "${cluster[spare]}" bash -c 'rm -f /etc/corosync/corosync.conf; pcs cluster kill; pcs cluster destroy'
}

note_cluster_command() { # PROGRAM WORD...
  local word node=
  if [[ $2 == host ]]; then authorize_command=("$@") && return 0; fi
  set_up_command=("$@")
  for word in "${@:5}"; do
    case $word in
      totem) break ;;
      transport | knet | link) ;;
      ping_*=* | pong_*=*) if [[ " ${link_timers[*]} " != *" $word "* ]]; then link_timers+=("$word"); fi ;;
      addr=*) links_of[$node]+="$word " ;;
      *) node=$word ;;
    esac
  done
}

authorize_command=() set_up_command=()
# As `ping_interval=200`.
link_timers=()
# How pcs is told the addresses of a node.
declare -A links_of=()

# Corosync looks names up at each start: another /etc/hosts, as cloud-init writes it, would part the nodes. Rather IPv4,
# since all nodes need the same; empty where the name is not known.
address_of_node() { # NODE
  { getent ahosts "$1" || true; } | awk '
    $1 !~ /^127\.|^::1$/ && (found == "" || found ~ /:/ && $1 !~ /:/) { found = $1 }
    END { print found }'
}

make_cluster() {
  local word address words=()
  end_spare_clusters
  for word in "${set_up_command[@]:4}"; do
    words+=("$word")
    if [[ " ${nodes[*]} " != *" $word "* || -n ${links_of[$word]:-} ]]; then continue; fi
    address=$(address_of_node "$word")
    words+=(${address:+"addr=$address"})
  done
  authorize "$this_node" "${authorize_command[@]}"
  forget made-cluster
  note making-cluster "$CLUSTER_NAME $TOKEN 0"
  if ! run "${set_up_command[@]::4}" "${words[@]}"; then
    find_cluster
    # Where nothing is left of it, a cluster that is there at the next run is an administrator's.
    if [[ -z ${cluster[inside]}${cluster[spare]} ]]; then forget making-cluster; fi
    # On busy machines pcs gives up waiting while a node is still on its way (seen).
    if [[ ${cluster[state]} != there ]]; then die "pcs failed to create the cluster. See above."; fi
  fi
  run on_each "${nodes[*]}" node_shorten_first_election || true
  run pcs cluster start --all
}

# Pacemaker would wait 20 s for others before the nodes elect one that leads. Later a node might be fenced that is only
# slower.
node_shorten_first_election() {
  local cib=/var/lib/pacemaker/cib/cib.xml
  if [[ -e $cib ]]; then return 0; fi
  install -o hacluster -g haclient -m 600 <(cibadmin --empty) "$cib"
  CIB_file=$cib crm_attribute --type crm_config --name dc-deadtime --update 1s
}

add_missing_nodes() {
  local node address links first member=${cluster[inside]%% *}
  end_spare_clusters
  for node in ${cluster[missing]}; do
    address=$(address_of_node "$node")
    links=${links_of[$node]:-${address:+addr=$address}}
    first=${links%% *}
    authorize "$member" pcs host auth "$node" ${first:+"$first"} -u hacluster
    # It would start there at the next boot, beside Pacemaker.
    if [[ $changing == yes ]]; then run on "$node" systemctl disable "$KEEPALIVED_UNIT"; fi
    # For rollback.sh, and for a run that continues from here.
    if [[ $dry_run == no ]]; then printf '%s\n' "$node" >>"$WORK_DIR/added-nodes"; fi
    # shellcheck disable=SC2086 # one word for each link
    run on "$member" pcs cluster node add "$node" $links --start --enable --wait=60 ||
      say "Checking whether $node has joined the cluster anyway."
  done
  if [[ $dry_run == yes ]]; then return 0; fi
  # pcs also fails when it gives up waiting for a start.
  find_cluster
  if [[ ${cluster[state]} == there ]]; then return 0; fi
  for node in ${cluster[missing]}; do sed -i "/^$node\$/d" "$WORK_DIR/added-nodes"; done
  die "pcs failed to add ${cluster[missing]% }. See above. Add the node manually on $member, with an address per link."
}

step_cluster() {
  local node marks patience=120
  if ((${#reachable_nodes[@]} > 0)); then find_cluster; fi
  say "${cluster[text]}"
  case ${cluster[state]} in
    none) make_cluster ;;
    partial) add_missing_nodes ;;
    foreign) die "Nothing has been changed." ;;
  esac
  if [[ $dry_run == yes ]]; then return 0; fi
  look
  if [[ -e $WORK_DIR/making-cluster ]] && made_here; then
    marks=${says["$this_node marks"]:-}
    note made-cluster "${marks##* }"
  fi
  # Somebody else's must not come to look like one of this script later on.
  forget making-cluster
  # One that an earlier run has made may be stopped and disabled by a rollback.
  if made_here && ! on_each "${nodes[*]}" systemctl is-active --quiet pacemaker.service; then
    run pcs cluster start --all || true
  fi
  until all_online; do
    ((patience-- > 0)) ||
      die "Not all of ${nodes[*]} are online. See pcs status. This script does not start an existing cluster."
    sleep 0.5
  done
  if made_here && [[ $(cluster_property dc-deadtime) == 1s ]]; then
    crm_attribute --type crm_config --name dc-deadtime --delete >/dev/null 2>&1 || true
  fi
  compare_token
  run_all "${hooks[cluster_ready]}"
  for node in "${nodes[@]}"; do
    if [[ ${says["$node cluster-boot"]} == enabled ]]; then
      continue
    elif made_here; then
      run pcs cluster enable --all ||
        die "Neither the cluster nor Keepalived would start at boot after the cutover. See above."
    else
      # Some administrators start a cluster manually on purpose: theirs is left so.
      warn "Neither the cluster nor Keepalived will start when $node boots. Run: pcs cluster enable $node"
    fi
  done
  share_notes
}

lacks_link_timers() {
  local timer=${link_timers[0]:-} file=/etc/corosync/corosync.conf
  [[ -n $timer && -e $file ]] && ! grep -q "knet_${timer/=/: }" "$file"
}

# Only changed where migrate.sh has made the cluster. Failover takes 2.2 times as long as the token (measured).
compare_token() {
  local token node address names=()
  token=$(corosync-cmapctl -g runtime.config.totem.token 2>/dev/null | awk '{ print $NF }') || true
  for node in ${says["$this_node address"]:-}; do
    if [[ " ${nodes[*]} " != *" $node "* ]]; then continue; fi
    address=$(address_of_node "$node")
    names+=(${address:+"$node=$address"})
  done
  if [[ ! $token =~ ^[0-9]+$ ]]; then
    return 0
  elif [[ $token == "$TOKEN" && ${#names[@]} == 0 ]] && ! lacks_link_timers; then
    return 0
  elif made_here; then
    # pcs gives the file of this node to all.
    run on "$this_node" node_set_links "${names[*]}" "${link_timers[@]}"
    run pcs cluster config update totem token="$TOKEN" token_coefficient=0
    # Up to 3.1.10 Corosync sets the timers of the links by the token that it had before.
    run pcs cluster reload corosync
  elif ((token > TOKEN)); then
    warn "Corosync's token is $token ms in this cluster, so a failover takes about $((token * 22 / 10000)) s. To make" \
      "it about as fast as with Keepalived, run: pcs cluster config update totem token=$TOKEN token_coefficient=0"
  fi
}

# Addresses in place of names; and timers in the section `interface` of each link, which pcs only writes where it has
# something to say.
node_set_links() { # "NODE=ADDRESS..." NAME=VALUE...
  local file=/etc/corosync/corosync.conf new=$1 lines
  shift
  lines=$(printf '        knet_%s\n' "${@/=/: }")
  # The first time it only looks which links there are, and which have a section.
  awk -v lines="$lines" -v names="$new" '
    BEGIN { count = split(names, pair, /[ =]/); for (i = 1; i < count; i += 2) address[pair[i]] = pair[i + 1] }
    NR == FNR && $1 ~ /^ring[0-7]_addr:$/ { links[substr($1, 5, 1)] }
    NR == FNR && $1 == "linknumber:" { known[$2] }
    NR == FNR || $1 ~ /^knet_p[io]ng_/ { next }
    $1 == "ring0_addr:" && $2 in address { sub(/[^ ]+$/, address[$2]) }
    /^totem \{/ { inside = 1 }
    /^\}/ && inside {
      for (link in links) if (!(link in known)) print "\n    interface {\n        linknumber: " link "\n" lines "\n    }"
      inside = 0
    }
    { print }
    $1 == "linknumber:" { print lines }' "$file" "$file" >"$file.kp2pcm-new"
  chmod --reference="$file" "$file.kp2pcm-new"
  mv -f "$file.kp2pcm-new" "$file"
}
