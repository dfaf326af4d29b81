# This part sets up sbd with watchdog() on the first page. It keeps this order:
# 1. The cluster starts without sbd, and shows that all nodes and the quorum device reach each other.
# 2. The cluster restarts with sbd, while Keepalived still holds the VIPs.
# 3. The configure step sets stonith-watchdog-timeout. Pacemaker would shut down on a node where sbd does not run.
needs_programs sbd
needs_debian_packages sbd
needs_fedora_packages sbd
sbd_command=()
add_hook after_options read_planned_watchdog
add_hook preflight check_watchdogs
add_hook cluster_checks check_watchdogs_without_preflight
add_hook configure_checks require_running_sbd
add_hook cutover_checks require_running_sbd
add_hook describe_watchdog describe_planned_watchdog

read_planned_watchdog() { for_each_pcs_or_cibadmin_command watchdog record_sbd_command; }
record_sbd_command() { sbd_command=("$@"); }                                 # PROGRAM WORD...
get_sbd_option() { printf '%s\n' "${sbd_command[@]}" | sed -n "s/^$1=//p"; } # NAME

describe_planned_watchdog() {
  echo "$(printf '%s\n' "${nodes[@]}" | sort | xargs) with $(printf '%s\n' "${sbd_command[@]}" | grep -F '=' | xargs)"
}

# True if the cluster existed before the migration. Its administrator must then have set up sbd, and its timeouts stay.
is_sbd_left_to_administrator() { [[ -n ${cluster[inside]} ]] && ! is_cluster_created_by_migration; }

check_watchdogs() {
  if is_sbd_left_to_administrator; then
    if [[ ${cluster[state]} == there && -z $(list_nodes_without_sbd is-active) && -n $(read_watchdog_wait) ]]; then
      say "The cluster is already fenced by watchdog, and keeps its own settings for that."
    else
      problem "The plan is fenced by watchdog. This script does not restart a cluster that it has not created, so it" \
        "cannot start sbd there. All of ${nodes[*]} must be members and run sbd, and stonith-watchdog-timeout must be" \
        "set. Set that up first (pcs stonith sbd enable SBD_SYNC_RESOURCE_STARTUP=yes --force), or translate without" \
        "the watchdog."
    fi
  elif [[ $changing == no ]]; then
    query_nodes "${reachable_nodes[*]}" node_check_watchdog "$(get_sbd_option watchdog)" "$(get_sbd_option SBD_WATCHDOG_TIMEOUT)"
    print_messages_from_nodes
  fi
}

check_watchdogs_without_preflight() {
  if is_step_selected preflight || ((${#reachable_nodes[@]} == 0)); then return 0; fi
  detect_existing_cluster
  check_watchdogs
  exit_if_problems_found "The cluster has not been changed."
}

# Checks the watchdog by reading sysfs and /proc. Opening the device would start it, and `sbd query-watchdog` does that.
node_check_watchdog() { # DEVICE TIMEOUT-IN-SECONDS
  local name class identity nowayout limit link user
  name=$(basename "$(readlink -m "$1")")
  if [[ ! -c $1 || $name != watchdog* ]]; then
    echo "problem there is no watchdog $1. Load its driver, such as iTCO_wdt or ipmi_watchdog, or add a watchdog to the" \
      "virtual machine. The last resort is: modprobe softdog. The cluster step makes sbd load the driver at each start."
    return 0
  fi
  if [[ $name == watchdog ]]; then name=watchdog0; fi # Both names belong to the first watchdog.
  class=/sys/class/watchdog/$name
  identity=$(cat "$class/identity" 2>/dev/null || true)
  nowayout=$(cat "$class/nowayout" 2>/dev/null || true)
  # A kernel without CONFIG_WATCHDOG_SYSFS does not have these files.
  if [[ -z $identity && -d /sys/module/softdog ]]; then identity='Software Watchdog'; fi
  if [[ -z $nowayout ]] && grep -qsx CONFIG_WATCHDOG_NOWAYOUT=y "/boot/config-$(uname -r)"; then nowayout=1; fi
  echo "say the watchdog $1 is ${identity:-of an unknown kind}. It has not been started or tested."
  if [[ $identity == 'Software Watchdog' ]]; then
    echo "warn softdog is only a timer of the kernel. It does not reset a node whose kernel hangs or whose virtual" \
      "machine is paused, and that node may later write to a shared disk. Use a watchdog of the hardware or hypervisor."
  fi
  if [[ $nowayout == 1 ]]; then
    echo "problem the watchdog cannot be stopped (nowayout), so every stop of the cluster would reset this node." \
      "Load its driver with nowayout=0."
  fi
  # sbd leaves the watchdog running if it cannot set the timeout.
  limit=$(cat "$class/min_timeout" 2>/dev/null || echo 0)
  if (($2 < limit)); then echo "problem the watchdog needs a timeout of $limit s or more, and the plan has $2 s. Raise the token in kp2pcm.yaml."; fi
  limit=$(cat "$class/max_timeout" 2>/dev/null || echo 0)
  if ((limit > 0 && $2 > limit)); then echo "problem the watchdog allows a timeout of $limit s at most, and the plan has $2 s. Lower the token in kp2pcm.yaml."; fi
  for link in $(find /proc/[0-9]*/fd -maxdepth 1 \( -lname "/dev/$name" -o -lname "/dev/${name/#watchdog0/watchdog}" \) 2>/dev/null || true); do
    user=$(cat "${link%/fd/*}/comm" 2>/dev/null || true)
    case $user in
      sbd | '') ;;
      systemd) echo "problem systemd uses the watchdog, and sbd needs it alone. Set RuntimeWatchdogSec=0 in system.conf." ;;
      *) echo "problem the program $user uses the watchdog, and sbd needs it alone. Stop and disable that program." ;;
    esac
  done
}

# Debian enables sbd when it is installed. It would start with the cluster, with timeouts that do not fit.
disable_unconfigured_sbd() {
  if [[ $changing == yes ]] || is_sbd_left_to_administrator; then return 0; fi
  run on_nodes "${nodes[*]}" node_disable_unconfigured_sbd
}

node_disable_unconfigured_sbd() {
  # Pacemaker needs sbd if the administrator has already set a timeout for the watchdog.
  if grep -qs -- -watchdog-timeout /var/lib/pacemaker/cib/cib.xml || [[ -n $(node_print_watchdog_record) ]]; then return 0; fi
  systemctl disable sbd.service
}

node_runs_planned_sbd() { [[ -n $(node_print_watchdog_record) ]] && systemctl is-active --quiet sbd.service; }

node_save_sbd_settings() {
  local file
  for file in /etc/{default,sysconfig}/sbd; do
    if [[ -e $file && ! -e $file.before-kp2pcm ]]; then cp -p "$file" "$file.before-kp2pcm" && sync "$file.before-kp2pcm"; fi
  done
}

# Prints the kernel module that provides the watchdog, or nothing if the driver is built into the kernel.
node_print_watchdog_module() { # DEVICE
  local name class
  name=$(basename "$(readlink -m "$1")")
  if [[ $name == watchdog ]]; then name=watchdog0; fi
  class=/sys/class/watchdog/$name
  if [[ -e $class/device/driver/module ]]; then
    basename "$(readlink -f "$class/device/driver/module")"
    return 0
  fi
  # These two drivers have no hardware device in sysfs.
  for name in ipmi_watchdog softdog; do
    if [[ -d /sys/module/$name ]]; then echo "$name" && return 0; fi
  done
}

# The drop-ins take effect without a restart, so an update of the cluster installs them too.
# "# Set up for" is a frozen marker, which later scripts read.
install_drop_ins_for_sbd() {
  local node module
  for node in "${nodes[@]}"; do
    module=
    if is_reachable "$node"; then module=$(on_node "$node" node_print_watchdog_module "$(get_sbd_option watchdog)"); fi
    install_file "$(node_print_sbd_drop_in_path)" 644 "$node" <<END
# Set up for $(describe_planned_watchdog)
# The start of sbd includes SBD_DELAY_START. rollback.sh of kp2pcm removes this file.
[Service]
TimeoutStartSec=$(($(get_sbd_option SBD_DELAY_START) + 90))${module:+
# Ubuntu has the watchdog drivers on a blacklist, which also applies to /etc/modules-load.d.
ExecStartPre=-/sbin/modprobe $module}
END
  done
  if [[ -z ${device_host:-} ]]; then return 0; fi
  install_file "$(node_print_qdevice_drop_in_path)" 644 <<'END'
# At a shutdown, the node needs the vote of the quorum device until Pacemaker has stopped. sbd could reset it otherwise.
# rollback.sh of kp2pcm removes this file.
[Unit]
Before=pacemaker.service
END
}

restart_cluster_with_sbd() {
  local delay end
  if is_sbd_left_to_administrator; then return 0; fi
  if [[ $changing == yes ]] || { [[ $dry_run == no ]] && on_nodes "${nodes[*]}" node_runs_planned_sbd; }; then
    install_drop_ins_for_sbd
    return 0
  fi
  if [[ $dry_run == no ]]; then
    require_all_members_reachable
    if [[ -n $(cibadmin --query --scope resources | node_extract_resource_ids) ]] && ! is_in_maintenance_mode; then
      die "sbd needs a restart of the cluster, which would stop the resources that it runs. Remove them first."
    fi
  fi
  delay=$(get_sbd_option SBD_DELAY_START)
  say "The cluster restarts with sbd, which waits $delay s at each start. Keepalived is not affected."
  stop_cluster_and_remove_sbd
  # The drop-in of sbd comes first, because it tells rollback.sh that there is something to undo.
  install_drop_ins_for_sbd
  run on_nodes "${nodes[*]}" node_save_sbd_settings
  run "${sbd_command[@]}"
  run pcs cluster start --all || say "Checking whether the cluster starts anyway."
  if [[ $dry_run == yes ]]; then return 0; fi
  end=$((SECONDS + delay + 120))
  until are_all_nodes_online; do
    ((SECONDS < end)) || die "Not all of ${nodes[*]} are online after the restart with sbd. See journalctl -u sbd."
    sleep 1
  done
  require_running_sbd
}

require_running_sbd() {
  local without
  if [[ $dry_run == yes ]]; then return 0; fi
  if [[ -z ${cluster[state]} ]]; then detect_existing_cluster; fi
  without=$(list_nodes_without_sbd is-active)
  if [[ -n $without ]]; then die "sbd does not run on $without. Run the cluster step first, and see journalctl -u sbd."; fi
}

# rollback.sh deletes stonith-watchdog-timeout from the stopped cluster, but leaves the rest of the plan there. The
# configure step does not load such a plan again.
restore_watchdog_wait() {
  if [[ $dry_run == yes || -n $(read_watchdog_wait) ]] || is_sbd_left_to_administrator; then return 0; fi
  run crm_attribute --type crm_config --name "$(rename_property stonith-watchdog-timeout)" \
    --update "${plan["property stonith-watchdog-timeout"]}"
}

unblock_failed_stops_after_change() {
  if [[ $changing == yes ]] && ! is_step_selected cutover; then unblock_failed_stops_or_exit; fi
}

unblock_failed_stops_or_exit() {
  unblock_failed_stops ||
    die "A resource has failed to stop, or a node is lost. The resource stays blocked, so that its node is not reset." \
      "See pcs status, fix the cause, and run: $WAIT_FIRST pcs resource cleanup"
}
