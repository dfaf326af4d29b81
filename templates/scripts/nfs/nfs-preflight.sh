# Checks that Pacemaker can take over the NFS server while it runs. These checks are read-only.
add_hook preflight check_nfs_server

check_nfs_server() {
  local id active directory exports=()
  local -A nfs
  read_nfs_plan
  if [[ -z ${nfs[server]} ]]; then return 0; fi
  if [[ $changing == yes ]]; then
    if ! on_node "${cluster[inside]%% *}" crm_resource --query-xml --resource "${nfs[server]}" >/dev/null 2>&1; then
      warn "This plan adds the NFS server to a running cluster. First run systemctl disable nfs-server on every node," \
        "and stop the server on the nodes without ${nfs[group]}."
    fi
    return 0
  fi
  active=$(find_node_with_nfs_vips)
  # Skip the NFS checks unless exactly one node holds the VIPs. find_active_nodes reports the other cases as problems.
  if [[ $active != +([! ]) ]] || ! is_reachable "$active"; then return 0; fi
  check_nfs_disks "$active"
  for id in ${nfs[exports]}; do
    directory=${parameter_of["$id directory"]:-}
    exports+=("${directory%/}" "${parameter_of["$id clientspec"]:-}" "${parameter_of["$id fsid"]:-}")
  done
  query_nodes "$(list_nfs_nodes)" node_check_nfs_client_names "${exports[@]}"
  print_messages_and_risks_from_nodes
  query_nodes "$active" node_check_nfs_server "${nfs[state]}" "${exports[@]}"
  print_messages_and_risks_from_nodes
}

check_nfs_disks() { # ACTIVE-NODE
  local id
  for id in $(list_nfs_group_resources Filesystem); do
    query_nodes "$(list_nfs_nodes)" node_check_nfs_disk "$1" "${parameter_of["$id device"]:-}" \
      "${parameter_of["$id directory"]}" "${parameter_of["$id fstype"]:-}"
    print_messages_and_risks_from_nodes
  done
}

# Keepalived may have failed over since preflight, and have left the disk mounted on two nodes.
check_nfs_disks_again() {
  local active
  local -A nfs
  read_nfs_plan
  active=${active_node[${nfs[group]:-none}]:-}
  if [[ -z ${nfs[server]} || -z $active || $dry_run == yes || -e $WORK_DIR/cutover-begun ]]; then return 0; fi
  check_nfs_disks "$active"
  exit_if_problems_found "Keepalived has not been touched."
}

node_check_nfs_disk() { # ACTIVE-NODE DEVICE DIRECTORY TYPE
  local options places
  # Skip network and cluster file systems, because several nodes may mount them at the same time.
  if [[ $4 == @(nfs|nfs4|cifs|smb3|glusterfs|ceph|fuse.*|lustre|gfs2|ocfs2|tmpfs) ]]; then return 0; fi
  places=$(findmnt --noheadings --output TARGET --source "$2" | xargs) || true
  if [[ $this_node != "$1" && -n $places ]]; then
    echo "problem $2 is mounted here ($places), but $1 is the active node. Two mounts destroy the data: unmount it."
  elif [[ $this_node == "$1" && " $places " != *" ${3%/} "* ]]; then
    echo "problem this is the active node, but $2 is not mounted at $3. Mount it, or correct kp2pcm.yaml."
  elif [[ $2 == /dev/* && ! -e $2 ]]; then
    echo "risk KP780 the device $2 does not exist, so the NFS server cannot move to this node. Attach the disk."
  fi
  if options=$(findmnt --fstab --noheadings --output OPTIONS --mountpoint "$3") && [[ ,$options, != *,noauto,* ]]; then
    echo "problem /etc/fstab mounts $3 at boot, even if another node uses the disk. Add the option noauto there."
  fi
}

node_check_nfs_server() { # STATE-DIRECTORY [DIRECTORY CLIENTS FSID]...
  local state=$1 directory client options
  local -A live=()
  shift
  if ! systemctl is-active --quiet nfs-server.service; then
    echo "problem this is the active node, but nfs-server.service is not running. Start it first."
    return 0
  fi
  if ! pgrep -x rpc.statd >/dev/null; then
    echo "problem rpc.statd is not running, and the agent nfsserver needs it. Run: systemctl start rpc-statd"
  fi
  # Each line of `exportfs -s` has the form `DIRECTORY CLIENT(OPTIONS)`.
  while IFS=$' \t()' read -r directory client options; do
    if [[ -n $directory ]]; then live["$directory ${client/#<world>/*}"]=,${options%)},; fi
  done < <(exportfs -s)
  while (($# > 0)); do
    client=${2//[][]/} # exportfs lists an IPv6 address without the brackets that the agent needs.
    node_check_nfs_export "$1" "$client" "$3" "${live["$1 $client"]:-}"
    live["$1 $client"]=
    if [[ $state/ == "$1"/* ]]; then
      echo "warn clients of $1 can change the server's state in $state. If possible, export a subdirectory of the disk."
    fi
    shift 3
  done
  for directory in "${!live[@]}"; do
    if [[ -z ${live[$directory]} ]]; then continue; fi
    echo "warn the export $directory is not in kp2pcm.yaml. It exists only on nodes whose /etc/exports has it."
  done
}

# exportfs lists a host under its canonical name. The agent looks for the name in the plan, so each monitor would fail.
node_check_nfs_client_names() { # [DIRECTORY CLIENTS FSID]...
  local canonical
  while (($# > 0)); do
    # Addresses, networks, wildcards and netgroups are listed as they are.
    if [[ $2 == +([A-Za-z0-9._-]) && $2 != +([0-9.]) ]]; then
      canonical=$(getent ahosts "$2" | awk 'NR == 1 { print $3 }') || true
      if [[ -z $canonical ]]; then
        echo "risk KP780 the NFS client $2 does not resolve here, so the export of $1 cannot start on this node." \
          "Add the name to /etc/hosts, or remove it from kp2pcm.yaml."
      elif [[ $canonical != "$2" ]]; then
        echo "problem exportfs lists the NFS client $2 as $canonical, so the agent would never find the export of $1." \
          "Write clients: $canonical in kp2pcm.yaml, and translate again."
      fi
    fi
    shift 3
  done
}

node_check_nfs_export() { # DIRECTORY CLIENTS FSID CURRENT-EXPORT-OPTIONS (such as ",rw,fsid=1,")
  if [[ ! -d $1 ]]; then
    echo "problem the exported directory $1 does not exist. Create it, or correct kp2pcm.yaml."
  elif [[ -z $4 ]]; then
    echo "warn $1 is not exported to $2 now. The cluster will export it."
  elif [[ ! $4 =~ ,fsid=([^,]+), ]]; then
    echo "warn $1 is exported without an fsid, and the agent exportfs needs one. The cutover sets fsid=$3. Clients" \
      "that have the export mounted may have to mount it again."
  elif [[ ${BASH_REMATCH[1]/#root/0} != "$3" ]]; then
    echo "problem $1 is exported with fsid=${BASH_REMATCH[1]}, and the plan has fsid=$3. Clients would get stale file" \
      "handles. Write fsid: ${BASH_REMATCH[1]/#root/0} for this export in kp2pcm.yaml, and translate again."
  fi
}
