# This part registers the cluster with its quorum device, moves it to another one, or renews its certificates. It works
# in the cluster step, while all nodes are online and so have quorum without the device. The configure step sets
# no-quorum-policy only afterwards. An interrupted run therefore stops no VIP.
# The device may serve other clusters. It only gets a login token for pcs, and signs the certificate of this cluster.
needs_programs corosync-qdevice
needs_debian_packages corosync-qdevice
needs_fedora_packages corosync-qdevice
add_hook more_usage print_quorum_device_usage
add_hook preflight check_quorum_device_host
add_hook preview preview_quorum_device
device_password=

print_quorum_device_usage() {
  echo '  --device-password-file FILE   read the password of hacluster on the quorum device from FILE instead of asking'
}

# True if the cluster existed before the migration, and its administrator has given it a quorum device.
has_device_of_administrator() {
  [[ -n $(read_configured_device_settings) && ! -e $WORK_DIR/quorum-device ]] && ! is_cluster_created_by_migration
}

# True if the cluster is configured for the planned device, and every node has its certificates for that device.
is_registered_with_device() {
  [[ $(read_configured_device_host) == "$device_host" ]] &&
    on_nodes "${cluster[inside]}" test -e /etc/corosync/qdevice/net/nssdb/pwdfile.txt
}

# True if the cluster already depends on the device. An outage of the device must then not block other changes.
is_device_in_use() {
  [[ $changing == yes && $(read_cluster_property no-quorum-policy) != ignore ]] && is_registered_with_device
}

# True if the device answers, but does not vote for the running cluster. A reinstalled device behaves like that, because
# it has a new certificate authority.
may_need_new_certificates() {
  [[ ${facts["$this_node cluster-runs"]:-} == active && -n $(list_nodes_without_device_vote) ]] &&
    node_can_connect "$device_host" 5403
}

read_name_of_cluster() {
  if [[ -n ${cluster[inside]} ]]; then echo "${facts["${cluster[inside]%% *} cluster"]}"; else echo "$CLUSTER_NAME"; fi
}

node_check_quorum_device_host() { # HOST SEVERITY-OF-A-CLOSED-PORT PORT...
  local address port
  if ! getent ahosts "$1" >/dev/null; then
    echo "$2 the name of the quorum device, $1, does not resolve on this node."
    return 0
  fi
  for address in $(getent ahosts "$1" | awk '!seen[$1]++ { print $1 }'); do
    if [[ $(ip -o route get "$address" 2>/dev/null) == local* ]]; then
      echo "problem the quorum device $1 has the address $address, which is on this node. It must be a third machine."
      return 0
    fi
  done
  for port in "${@:3}"; do
    if node_can_connect "$1" "${port%:*}"; then continue; fi
    echo "$2 ${port#*:} on the quorum device $1 does not answer on TCP port ${port%:*}. Start it, or open the port."
    echo closed-port
  done
}

check_quorum_device_host() {
  local count tasks severity=problem ports=(5403:corosync-qnetd) before=$problems
  if has_device_of_administrator; then return 0; fi
  count=$(xargs -n 1 <<<"${nodes[*]} ${facts["${cluster[inside]%% *} member"]:-}" | sort -u | wc -l)
  if ((count % 2 == 1)) && ! is_cluster_created_by_migration; then
    problem "A quorum device needs an even number of nodes, and the cluster has $count. Translate without the device."
  fi
  if is_device_in_use; then severity=warn; fi
  if ! is_registered_with_device; then ports+=(2224:pcsd); fi
  tasks=$(list_device_tasks)
  # Until the daemons run, only the part `ports` can test their ports. This function runs again after the preparation.
  if [[ -n $tasks ]]; then ports=(); fi
  if [[ $tasks == *install* ]]; then query_nodes "$device_host" node_check_repository && print_messages_from_nodes; fi
  query_nodes "${reachable_nodes[*]}" node_check_quorum_device_host "$device_host" "$severity" "${ports[@]}"
  print_messages_from_nodes
  if ((problems > before)); then
    if [[ $node_output == *' closed-port'* ]] && ! { [[ -n ${option[install]:-} ]] && on_node "$device_host" true 2>/dev/null; }; then
      alert "$(print_advice_on_preparing_device)"
    fi
  elif [[ -n $tasks ]]; then
    say "Before the cluster step, the quorum device $device_host is prepared: $(describe_device_tasks "$tasks")."
    check_release_of_qnetd
    if [[ $tasks != *corosync-qnetd* ]] && ! is_registered_with_device; then check_cluster_name_is_free_on_device; fi
  elif ! is_registered_with_device; then
    check_cluster_name_is_free_on_device
    check_release_of_qnetd
    if is_step_selected cluster; then check_device_login problem; else check_device_login warn; fi
  elif may_need_new_certificates; then
    warn "The quorum device $device_host answers, but does not vote. The cluster step restarts corosync-qdevice, and" \
      "renews the certificates if that does not help."
    check_device_login warn
  fi
}

# This check needs ssh to the device. Without ssh, an old release shows in the cluster step.
check_release_of_qnetd() {
  if [[ $(on_node "$device_host" corosync-qnetd -v 2>/dev/null) =~ version\ .(2\.|3\.0\.0[^0-9]) ]]; then
    problem "$(describe_old_qnetd "$device_host")."
  fi
}

node_list_qnetd_clients() { # CLUSTER-NAME
  corosync-qnetd-tool -l -c "$1" | sed -nE 's/^\s*Client address:\s*(::ffff:)?(.*):[0-9]+$/\2/p'
}

# qnetd tells clusters apart by their names. pcsd does not list them, so this check needs ssh to the device. Without
# ssh, a conflict shows in the cluster step, because qnetd refuses a second node with the same cluster name and node ID.
check_cluster_name_is_free_on_device() {
  local clients others name
  name=$(read_name_of_cluster)
  if ! clients=$(on_node "$device_host" node_list_qnetd_clients "$name" 2>/dev/null); then
    warn "This script cannot list the clusters on $device_host, because it has no ssh access there. Make sure that no" \
      "other cluster there is named $name. Run on $device_host: corosync-qnetd-tool -l"
    return 0
  fi
  query_nodes "${reachable_nodes[*]}" ip -o addr show
  others=$(grep -vxFf <(awk '{ sub("/.*", "", $5); print $5 }' <<<"$node_output") <<<"$clients" | xargs) || true
  if [[ -n $others ]]; then
    problem "$device_host already serves another cluster named $name, with the nodes $others. Use another device, or" \
      "translate a new cluster with another --cluster-name."
  fi
}

# Reads the password of hacluster on the device, unless pcs is logged in there already. Fails if there is no password.
# The password of the nodes is never tried, because the device may belong to somebody else.
read_device_password() {
  if [[ -n $device_password ]]; then
    return 0
  elif [[ -n ${option["device-password-file"]:-} ]]; then
    IFS= read -r device_password <"${option["device-password-file"]}" || true
  elif on_node "$this_node" pcs status pcsd "$device_host" >/dev/null 2>&1; then
    return 0
  elif [[ -t 0 ]]; then
    read -r -s -p "Password of hacluster on the quorum device $device_host: " device_password
    echo
  fi
  [[ -n $device_password ]]
}

describe_missing_device_password() {
  echo "The password of hacluster on the quorum device $device_host is needed. Add --device-password-file FILE."
}

check_device_login() { # SEVERITY-OF-A-MISSING-PASSWORD
  local status=0
  if [[ $dry_run == yes ]]; then return 0; fi
  if ! read_device_password; then
    "$1" "$(describe_missing_device_password)"
  elif [[ -n $device_password ]]; then
    printf '%s\n' "$device_password" | try_device_password "$device_host" || status=$?
    case $status in
      0) say "The quorum device $device_host answers, and accepts the password of hacluster." ;;
      3) problem "The quorum device $device_host refuses the password of hacluster. Set it there: passwd hacluster." \
        "If the account has expired, run there: chage -E -1 hacluster" ;;
      *) warn "The login to the quorum device $device_host could not be tested. The cluster step will try it." ;;
    esac
  fi
}

has_planned_device_settings() {
  ! printf '%s\n' "${device_add_command[@]}" | grep '=' | grep -vxFf <(read_configured_device_settings) >/dev/null
}

# Prints the words of `pcs quorum device update` for the planned settings, each followed by a NUL character.
print_device_update_command() {
  local word
  for word in "${device_add_command[@]}"; do
    case $word in
      add) printf 'update\0' ;;
      net) ;; # An update does not name the model.
      *) printf '%s\0' "$word" ;;
    esac
  done
}

wait_for_device_vote() { # SECONDS
  local patience=$(($1 * 5))
  if [[ $dry_run == yes ]]; then return 0; fi
  until [[ -z $(list_nodes_without_device_vote) ]]; do
    ((patience-- > 0)) || return 1
    sleep 0.2
  done
}

describe_missing_vote() {
  echo "The quorum device $device_host does not vote for $(list_nodes_without_device_vote). Check TCP port 5403," \
    "and that no other cluster there has the same name. See journalctl -u corosync-qdevice."
}

register_with_quorum_device() {
  local former text
  former=$(read_configured_device_host)
  if [[ $former != "$device_host" ]]; then say "  The cluster gets the quorum device $device_host${former:+, in place of $former}."; fi
  # Log in before the former device is removed, so that a wrong password changes nothing.
  if [[ $dry_run == no ]]; then read_device_password || die "$(describe_missing_device_password)"; fi
  password=$device_password authenticate_nodes "$this_node" "${device_auth_command[@]}"
  if [[ -n $former ]]; then remove_quorum_device; fi
  write_state_file quorum-device "$device_host"
  copy_state_files_to_nodes
  run "${device_add_command[@]}" || say "Checking whether the device has been added anyway."
  if ! wait_for_device_vote 20; then
    text=$(describe_missing_vote)
  elif [[ $dry_run == no ]] && is_connected_to_old_qnetd; then
    text="$(describe_old_qnetd "$device_host")."
  else
    return 0
  fi
  # With such a device, the cluster would lose its quorum as soon as one node fails.
  if [[ -n $(node_print_quorum_device_settings) ]]; then remove_quorum_device; fi
  die "$text The cluster now runs without a quorum device."
}

node_restart_corosync_qdevice() {
  systemctl enable corosync-qdevice.service
  # The daemon exits if it does not trust the device, and systemd refuses to start a unit that has failed too often.
  systemctl reset-failed corosync-qdevice.service || true
  systemctl restart corosync-qdevice.service
}

# Has the device sign a new certificate for each node. The votes of the cluster do not change, so this also works with sbd.
renew_device_certificates() {
  local node
  say "  The nodes get new certificates from the quorum device $device_host."
  if ! read_device_password; then warn "$(describe_missing_device_password)" && return 0; fi
  password=$device_password authenticate_nodes "$this_node" "${device_auth_command[@]}" || return 0
  for node in "${nodes[@]}"; do
    # pcs has this command for the Ansible role ha_cluster. An older pcs must remove the device and add it again.
    if run on_node "$node" pcs quorum device setup_local_qnetd_certs "$device_host" "$(read_name_of_cluster)"; then continue; fi
    register_with_quorum_device
    return 0
  done
  run on_nodes "${nodes[*]}" node_restart_corosync_qdevice || true
}

# A dry run prints these commands in its step.
preview_quorum_device() {
  if has_option dry-run; then return 0; fi
  pin_quorum_device
  set_up_quorum_device
}

set_up_quorum_device() {
  local update
  local device_add_command=("${device_add_command[@]}")
  if [[ $dry_run == no ]]; then detect_existing_cluster; fi
  if has_device_of_administrator; then
    warn "The cluster keeps its own quorum device, $(read_configured_device_host), and the settings for it."
    return 0
  fi
  look_up_id_of_tie_breaker
  if ! is_registered_with_device; then
    register_with_quorum_device
    return 0
  fi
  write_state_file quorum-device "$device_host"
  if ! has_planned_device_settings; then
    mapfile -d '' update < <(print_device_update_command)
    # pcs also fails if it has written the settings, but corosync-qdevice does not start. That is repaired below.
    run "${update[@]}" || has_planned_device_settings || die "pcs failed to update the quorum device. See above."
  fi
  if wait_for_device_vote 10; then return 0; fi
  # An interrupted run may have written corosync.conf without reloading it, or without starting the daemons.
  distribute_and_reload_corosync_conf
  run on_nodes "${nodes[*]}" node_restart_corosync_qdevice || true
  if wait_for_device_vote 10; then return 0; fi
  if may_need_new_certificates; then
    renew_device_certificates
    if wait_for_device_vote 10; then return 0; fi
  fi
  if is_device_in_use; then warn "$(describe_missing_vote)"; else die "$(describe_missing_vote)"; fi
}
