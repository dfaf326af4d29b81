# Checks one node without changing it. Each line of output is `say`, `warn` or `problem`, followed by a message.
node_run_preflight_checks() { # VARIABLES
  local name version
  eval "$1"
  node_list_missing_programs "${requirements[@]}" | paste -sd ' ' | sed -n "s/..*/$lacking/p"
  if [[ $lacking == say* ]]; then node_check_repository; fi
  # Keepalived versions differ in how they read keepalived.conf. So warn if the installed version is outside the range
  # for which the file was translated. Appending `~` to the upper limit excludes that limit from the range.
  version=$(keepalived --version 2>&1 | awk 'NR == 1 { sub("v", "", $2); print $2 }' || true)
  if [[ $version =~ ^[0-9.]+$ && -n ${READ_AS[*]} ]] &&
    ! printf '%s\n' "${READ_AS[1]}" "$version" "${READ_AS[2]:-99}~" | sort -VC; then
    echo "warn Keepalived $version reads some lines differently from ${READ_AS[0]}, for which the plan was made." \
      "Translate again with --keepalived $version, and check whether the plan differs."
  fi
  [[ $(systemctl show --property=LoadState "$KEEPALIVED_UNIT") == LoadState=@(loaded|masked)* ]] ||
    echo "problem the unit $KEEPALIVED_UNIT does not exist."
  node_check_host "${names[@]}"
  if [[ " $joining" == *" $this_node "* ]]; then node_report_expired_account; fi
  for name in $links; do
    if [[ $(ip -d addr show to "${name#addr=}") =~ \ master\ ([^ ]+).*\ vrf_slave\  ]]; then
      echo "warn ${name#addr=} is in the VRF ${BASH_REMATCH[1]}. Corosync has no setting for VRFs, so nodes that can" \
        "reach each other only in the VRF cannot form a cluster. Give the nodes addresses outside the VRF for the cluster." \
        "Alternatively, run Corosync in the VRF: on every node, run systemctl edit corosync and enter the lines" \
        "[Service], ExecStart= and ExecStart=/usr/sbin/ip vrf exec ${BASH_REMATCH[1]} /usr/sbin/corosync -f."
    fi
  done
  if ((${#needed_files[@]} > 0)); then node_verify_required_files_are_accessible; fi
}

# Has the checks of a node that every plan needs.
node_check_host() { # NAME-THAT-COROSYNC-NEEDS...
  local name system
  # shellcheck source=/dev/null
  system=$(. /etc/os-release 2>/dev/null && echo "${ID:-}${VERSION_ID:+ $VERSION_ID}") || true
  [[ $system == 'debian 1'[23] ]] || echo "warn this node has ${system:-an unknown system}, but kp2pcm is tested" \
    "only on Debian 12 and 13. Try the migration and the rollback on test machines first."
  type tar &>/dev/null || echo "problem the backup needs tar, which a minimal RHEL lacks. Run: dnf install tar"
  for name in "$@"; do
    case $(getent hosts "$name" || true) in
      '') echo "problem the name $name does not resolve on this node." ;;
      127.* | ::1*) echo "problem $name resolves to a loopback address, which Corosync cannot use. Fix /etc/hosts." ;;
    esac
  done
}

# Debian's package of Pacemaker 3.0.3 creates hacluster as an expired account. pcs then reports a wrong password.
node_report_expired_account() {
  local expiry_day
  expiry_day=$(getent shadow hacluster | cut -d : -f 8) || true
  if [[ -z $expiry_day ]] || ((expiry_day * 86400 > $(printf '%(%s)T' -1))); then return 0; fi
  echo "problem the account hacluster has expired, so pcs cannot log in. Run there: chage -E -1 hacluster"
}

# Prints a problem if Keepalived or Corosync belongs to a setup that these scripts must not touch, such as a container.
# This check runs first, because the other checks would give wrong advice for such a setup.
node_print_why_host_cannot_be_migrated() { # KEEPALIVED-UNIT " NODES-WITH-AN-EXISTING-COROSYNC.CONF "
  local process group found
  if [[ -d /etc/pve ]]; then
    echo "problem this is a Proxmox VE host. Its Corosync belongs to the hypervisor, and Pacemaker must not share or" \
      "replace it. Keep Keepalived here, or move the VIPs into virtual machines and migrate those."
  elif [[ $2 == *" $this_node "* && ! -e /var/lib/pacemaker/cib/cib.xml ]] &&
    ! systemctl is-active --quiet pacemaker.service; then
    echo "problem there is a corosync.conf, but Pacemaker has never run here. If another program uses this Corosync," \
      "keep Keepalived. If the file is meant for Pacemaker, start the cluster first: pcs cluster start --all"
  fi
  for process in $(pgrep -x keepalived --ns $$ --nslist net 2>/dev/null || true); do
    group=$(grep -sE '^0::|:name=systemd:' "/proc/$process/cgroup" | sort -t : -k 3 | tail -n 1) || continue
    if [[ $group/ == */@("$1"|keepalived-checker.service)/* ]]; then continue; fi
    found="problem a Keepalived runs outside of $1, process $process,"
    if [[ $group =~ (docker|libpod|crio|containerd|kubepods).*[-/]([0-9a-f]{12})[0-9a-f]{52} ]]; then
      echo "$found in the container ${BASH_REMATCH[2]} (${group#*:*:}). These scripts cannot take over from a" \
        "container. Move Keepalived to the host first, one node at a time: install the package, copy the configuration" \
        "and its scripts out of the container, remove the container in the tool that deploys it, and start $1."
    elif [[ $group =~ /system\.slice/(.*/)?([^/]+\.service)$ ]] &&
      [[ $(systemctl show --property=ExecStart "${BASH_REMATCH[2]}") == *keepalived* ]]; then
      echo "$found in ${BASH_REMATCH[2]}. If that is the Keepalived to migrate, set" \
        "KEEPALIVED_UNIT=${BASH_REMATCH[2]} at the top of each script. Otherwise it would keep its VIPs: stop it."
    else
      echo "$found and would keep the VIPs. It has no systemd unit of its own. Stop it, and start $1."
    fi
    return 0
  done
}

check_nodes() {
  local node kind text links='' names=() checks_to_try=() stop_severity=risk joining=${cluster[missing]}
  local lacking='problem missing: &. Add --install, or install the packages (on RHEL from HighAvailability).'
  if [[ ${option[install]:-} == yes ]]; then lacking='say the prepare step installs what is missing: &'; fi
  if [[ -z $this_node ]]; then
    problem "This machine is not one of the nodes (${nodes[*]}). Run the script on a node. If its host name differs," \
      "add its node name with its address to /etc/hosts."
  fi
  for node in "${nodes[@]}"; do
    if [[ ${cluster[state]} != there ]]; then links+=" ${links_of[$node]:-$(look_up_node_ip_address "$node")}"; fi
    # If the plan has addresses, pcs and Corosync use them, and the name need not resolve.
    if [[ -z ${links_of[$node]:-} ]]; then names+=("$node"); fi
    if [[ -z ${links_of[$node]:-} ]] && ! getent hosts "$node" >/dev/null; then
      problem "The name $node does not resolve here. Add it to /etc/hosts${ASSUMED[0]:+, or give the right one with --peer}."
    elif ! is_reachable "$node"; then
      problem "This script cannot reach $node. $(print_advice_on_ssh migrate.sh)"
    fi
  done
  if [[ -n ${plan[followed]} ]]; then stop_severity=warn; fi
  if ((${#needed_files[@]} > 0)); then collect_checks_to_try; fi
  query_nodes "${reachable_nodes[*]}" node_run_preflight_checks \
    "$(declare -p nodes requirements needed_files checks_to_try handled_stops stop_severity READ_AS KEEPALIVED_UNIT names lacking links joining)"
  print_messages_from_nodes
  while read -r node kind text; do
    if [[ $kind == risk ]]; then report_risk KP382 "$node: $text"; fi
  done <<<"$node_output"
  check_releases say
}

# Prints the releases, and their problems. Without pcs, it judges the release that --install would bring.
node_check_releases() { # OLDEST-PCS SYNTAX-OF-PCS say|hide
  local version fitting=(0.12) no_proxy=$original_no_proxy
  if command -v pcs >/dev/null; then
    version=$(pcs --version)
    # Pacemaker 2.0 prints its version on standard error.
    echo "$3 pcs $version, $(crm_resource --version 2>&1 | grep -o '^Pacemaker [0-9.]*')," \
      "Corosync $(corosync -v 2>/dev/null | sed -n "s/.*version '\([0-9.]*\).*/\1/p")"
  else
    version=$(apt-cache policy pcs 2>/dev/null | sed -nE 's/^ *Candidate: ([0-9]+:)?([0-9.]+).*/\2/p') ||
      version=$(dnf -q list pcs 2>/dev/null | sed -nE '$s/^pcs\.\S+ +([0-9]+:)?([0-9.]+).*/\2/p') || true
  fi
  if [[ -z $version ]]; then return 0; fi
  printf '%s\n' "$1" "$version" | sort -VC || echo "problem pcs $version is too old. The plan needs $1 or later."
  # Releases after 0.12 reject the rules of the portable syntax, and accept the syntax of 0.12.
  if [[ $version =~ ^0\.([0-9]|1[0-2])\. ]]; then fitting=(portable "0.${BASH_REMATCH[1]}"); fi
  [[ " ${fitting[*]} " == *" $2 "* ]] ||
    echo "problem pcs $version has another syntax than this script. Translate again with --pcs ${fitting[0]}"
}

# Runs in preflight, and again after --install.
check_releases() { # say|hide
  local versions oldest_pcs=0.10.8
  # pcs 0.10.10 is the first release that accepts the role name Promoted.
  if [[ -n ${plan[followed]} ]]; then oldest_pcs=0.10.10; fi
  query_nodes "${reachable_nodes[*]}" node_check_releases "$oldest_pcs" "${PCS:-portable}" "$1"
  print_messages_from_nodes
  # Compare the versions of pcs, Pacemaker and Corosync between the nodes. Like pcs, ignore the package revisions.
  versions=$(sed -nE 's/^[^ ]+ [a-z]+ (pcs [0-9].* Pacemaker [0-9].* Corosync [0-9].*)/\1/p' <<<"$node_output" | sort -u)
  if [[ ${cluster[state]} == none && $versions == *$'\n'* ]]; then
    problem "pcs needs the same versions on all nodes, but found ${versions//$'\n'/ and }. Upgrade the nodes first."
  fi
}

declare -A active_node=()
set_active_node() { active_node[$1]=$2; } # GROUP NODE

# Finds the active node of each resource group, which is the node that holds all of the group's VIPs. Reports a problem
# if a VIP has another interface or prefix than planned, because IPaddr2 would add that VIP a second time.
find_active_nodes() {
  local resource group holding node fault
  active_node=()
  for resource in "${resources[@]}"; do
    group=${plan["group $resource"]}
    holding=${holders[$resource]:-${placeholders[$resource]:-}}
    fault=$(describe_vip_problem "$resource" "$holding")
    node=${holding%% *}
    if [[ -z $node && -e $WORK_DIR/cutover-begun ]]; then
      # The user may run migrate.sh again after a reboot has interrupted the cutover. A VIP can then be down on all
      # nodes. Do not report that as a problem, and let Pacemaker start the VIP on its preferred node.
      node=$(find_preferred_node "$group")
    elif [[ -n ${leaving[$resource]:-} && -n $fault && $holding == +([! ]) ]]; then
      check_virtual_interface "$resource" "$node" "$fault"
    elif has_keepalived_split_brain "$resource"; then
      problem "$group: $fault. $(print_split_brain_advice "$resource")"
    elif [[ -n $fault ]]; then
      problem "$group: $fault."
    elif [[ ${active_node[$group]:-$node} != "$node" ]]; then
      problem "$group is split: ${plan["address $resource"]} is on $node, and other VIPs are on ${active_node[$group]}."
    fi
    active_node[$group]=${active_node[$group]:-$node}
  done
}

check_nodes_and_plan() {
  local resource group node text
  if [[ ${#reachable_nodes[@]} == 0 && $dry_run == yes ]]; then
    say "+ check the versions, names, packages, scripts, services, clusters and VIPs of ${nodes[*]}"
    report_risks_of_plan
    exit_if_problems_found "Nothing has been changed."
    return 0
  fi
  detect_existing_cluster
  if is_cluster_created_by_migration; then text=; else text=" ${cluster[inside]}"; fi
  query_nodes "${reachable_nodes[*]}" node_print_why_host_cannot_be_migrated "$KEEPALIVED_UNIT" "$text"
  print_messages_from_nodes
  exit_if_problems_found "Nothing has been changed."
  check_nodes
  check_rollback_script
  run_hook risks
  run_hook preflight
  exit_if_problems_found "Nothing has been changed."
  if [[ ${cluster[state]} == foreign ]]; then problem "${cluster[text]}"; else say "${cluster[text]}"; fi
  # Corosync fails if a host name in corosync.conf does not resolve. Warn only if migrate.sh cannot fix that itself.
  if ! is_cluster_created_by_migration; then warn_of_hostnames_in_corosync_conf; fi
  for node in "${nodes[@]}"; do
    text=${facts["$node starter"]:-}
    if [[ -n $text ]]; then
      problem "$node: systemd starts $KEEPALIVED_UNIT with $text too. Remove that: systemctl edit --full $text"
    fi
  done
  if [[ $changing == yes ]]; then
    for node in "${nodes[@]}"; do
      if runs_keepalived "$node"; then
        problem "Pacemaker holds the VIPs, but $(advise_on_running_keepalived "$node" "$KEEPALIVED_UNIT" "$(run_hook restart_conflicts "$node")")"
      # Pacemaker already holds the VIPs, so Keepalived must not start at boot. Report a node where it is enabled. Skip
      # joining nodes, and all nodes after half a rollback, because migrate.sh will disable Keepalived there.
      elif [[ ${facts["$node UnitFileState"]:-} == enabled && " ${cluster[missing]}" != *" $node "* ]] && ! is_in_maintenance_mode; then
        problem "Keepalived would start at the next boot of $node: systemctl disable $KEEPALIVED_UNIT"
      fi
    done
    exit_if_problems_found "Nothing has been changed."
    say "Pacemaker already holds the VIPs under an earlier plan. Only the differences will be applied."
    return 0
  fi
  find_active_nodes
  if [[ ! -e $WORK_DIR/cutover-begun ]]; then run_hook before_stop; fi
  for resource in "${!placeholders[@]}"; do
    # Report a VIP that the user has put on lo, as LVS real servers need, because the cutover would delete it there.
    if [[ ! -e $WORK_DIR/pushed ]]; then
      problem "${plan["address $resource"]} is on lo of ${placeholders[$resource]}, and the cutover would remove it." \
        "If that node is also a real server of LVS, kp2pcm cannot migrate it. Otherwise delete the address from lo."
    fi
  done
  for node in "${nodes[@]}"; do
    if [[ " ${active_node[*]} " == *" $node "* && ! -e $WORK_DIR/cutover-begun ]] && ! runs_keepalived "$node"; then
      problem "$node holds VIPs, but $KEEPALIVED_UNIT does not run there. Find out what has added them."
    fi
  done
  exit_if_problems_found "Nothing has been changed."
  for group in "${moving_groups[@]}"; do say "$group: ${active_node[$group]:-no node} holds its VIPs."; done
}
