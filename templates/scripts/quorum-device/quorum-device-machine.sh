# This part has the work that needs a login on the quorum machine. It adds the machine to the probe of the ports, which
# needs neither pcsd nor qnetd. With --install, it prepares the machine just before the cluster step. It only adds what
# is missing and restarts nothing, because the machine may serve other clusters.
add_hook more_ports list_ports_of_quorum_device
add_hook more_questions confirm_preparation_of_device
device_preparation=open # This becomes `confirmed`, and then `done`.

list_ports_of_quorum_device() {
  local address=$device_host
  # A machine that has been reinstalled has work to do, and perhaps a new firewall.
  if is_registered_with_device && [[ -z $(list_device_tasks) ]]; then return 0; fi
  if has_device_of_administrator || ! on_node "$device_host" true 2>/dev/null; then return 0; fi
  if [[ $address != *:* && $address == *[!0-9.]* ]]; then address=$(look_up_node_ip_address "$address"); fi
  if [[ -n $address ]]; then printf '%s\n' "$device_host tcp $address "{2224,5403}; fi
}

node_list_device_tasks() {
  local unit
  if [[ -n $(node_list_missing_programs pcs corosync-qnetd) || -e /var/lib/kp2pcm-masked-units ]] || ! getent passwd hacluster >/dev/null; then
    echo install
  fi
  for unit in pcsd corosync-qnetd; do systemctl is-active --quiet "$unit.service" || echo "$unit"; done
  if [[ $(getent shadow hacluster | cut -d: -f2) =~ ^[*!]*$ ]]; then echo password; fi
}

# Prints a word for each task on the quorum device: install, password, or a unit to start.
list_device_tasks() {
  if [[ ${option[install]:-} != yes || $device_preparation == 'done' ]] || has_device_of_administrator; then return 0; fi
  on_node "$device_host" node_list_device_tasks 2>/dev/null || true
}

describe_device_tasks() { # TASKS
  sed 's/^install/& pcs and corosync-qnetd/; s/^password/set a & for hacluster/; t; s/^/start /' <<<"$1" | paste -sd , | sed 's/,/, /g'
}

print_advice_on_preparing_device() {
  echo "To let this script prepare $device_host and test its firewall, add --install. It also needs a login there:" \
    "ssh as root, or the option --device-login USER@HOST of kp2pcm run, before the name of the script."
}

# The machine may belong to somebody else, so it gets a question of its own.
confirm_preparation_of_device() {
  local tasks
  if [[ $device_preparation != open ]] || ! is_step_selected cluster; then return 0; fi
  tasks=$(list_device_tasks)
  if [[ -z $tasks ]]; then return 0; fi
  confirm "On the quorum device $device_host, this script will $(describe_device_tasks "$tasks"). It starts no cluster there, and restarts nothing."
  if [[ $dry_run == no ]]; then
    if [[ $tasks == *password* && -t 0 && -z ${option["device-password-file"]:-} ]]; then
      echo "hacluster on $device_host has no password yet. Choose one now. Other clusters will need it too." >&2
    fi
    read_device_password || die "$(describe_missing_device_password)"
  fi
  device_preparation=confirmed
}

prepare_quorum_device() {
  local tasks
  if [[ $device_preparation != confirmed ]]; then return 0; fi
  tasks=$(list_device_tasks)
  say "Preparing the quorum device $device_host."
  if [[ $tasks == *install* ]]; then run on_node "$device_host" node_install_device_packages; fi
  run on_node "$device_host" node_start_device_daemons
  if [[ $dry_run == yes ]]; then return 0; fi
  if [[ $tasks == *password* && -n $device_password ]]; then
    printf 'hacluster:%s\n' "$device_password" | exec_on_node_with_stdin /dev/stdin "$device_host" node_set_hacluster_password
  fi
  device_preparation='done'
  check_quorum_device_host
  exit_if_problems_found "The quorum device $device_host is prepared, but the cluster cannot use it yet."
}

# Debian's pcs recommends Pacemaker, whose packages start a cluster. pacemaker-common has only the account hacluster. In
# case pcs depends on more, the units are masked meanwhile. Those that the machine already has are left alone.
node_install_device_packages() {
  local unit new_units=() status=0 record=/var/lib/kp2pcm-masked-units
  for unit in corosync.service pacemaker.service; do
    if [[ $(systemctl show --property=LoadState "$unit") == *=not-found* ]] || grep -qsx "$unit" "$record"; then new_units+=("$unit"); fi
  done
  printf '%s\n' "${new_units[@]}" >"$record" # If this function is killed, the next run removes the masks.
  for unit in "${new_units[@]}"; do systemctl mask "$unit"; done
  node_install_packages 'pcs corosync-qnetd pacemaker-common' 'pcs corosync-qnetd' || status=$?
  for unit in "${new_units[@]}"; do
    systemctl unmask "$unit"
    systemctl disable "$unit" 2>/dev/null || true # This fails if the unit still does not exist.
  done
  rm "$record"
  return "$status"
}

node_start_device_daemons() {
  # Debian's package creates the certificate authority, and that of RHEL does not.
  if ! systemctl is-active --quiet corosync-qnetd.service && [[ ! -e /etc/corosync/qnetd/nssdb/qnetd-cacert.crt ]]; then
    pcs qdevice setup model net
  fi
  systemctl enable --now pcsd.service corosync-qnetd.service
}
