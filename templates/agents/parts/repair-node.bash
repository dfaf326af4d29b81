declare -A next_retry # For each resource, the time of its next cleanup.

# A standby can have a VIP on lo, and a link-local one on another interface.
# shellcheck disable=SC2046 # one word for each VIP
locate_all_vips() { locate_vips $(read_resource_parameters "$vip_agents" ip) | grep -v -e %lo$ -e ^fe80:; }

is_no_vip_served() { [[ -z $(locate_all_vips) ]] && inspect_interfaces && ! peer_holds_a_vip; }

# Each command of Pacemaker needs room in /dev/shm. While it is full, no check can report. The limits on the
# enlargements keep a runaway writer from getting all the memory.
make_room_in_shared_memory() {
  local blocks free block_size
  read -r blocks free block_size < <(stat --file-system --format '%b %a %S' /dev/shm)
  if ((blocks == 0 || free * block_size >= 16 << 20)); then
    if [[ -e $lacked_room ]] && recover_from_lack_of_room; then rm "$lacked_room"; fi
    return
  fi
  # After 25 s, pacemakerd kills the daemons that it cannot reach. That moves the VIPs to a node whose checks work.
  # But a standby must keep its daemons, which can take over with the connections that they have.
  if [[ -e $lacked_room ]] && ((free * block_size < 1 << 20)) && [[ -z $(locate_all_vips) ]]; then
    # A suspended pacemakerd would hold up a shutdown.
    pkill "-$(systemctl is-active --quiet pacemaker && echo STOP || echo CONT)" -x pacemakerd
  fi
  : >"$lacked_room"
  # To replace a dead DC, a standby needs a new connection to its scheduler. It gets 64 MB more only for that.
  if ((enlargements >= 4)) && { ((enlargements >= 6)) || ! is_no_vip_served; }; then return; fi
  ((++enlargements))
  echo '/dev/shm is nearly full, and gets 32 MB more.'
  mount -o "remount,size=$((blocks * block_size + (32 << 20)))" /dev/shm
}

# systemd does not restart Pacemaker after the exit code 100. The checks that have failed meanwhile need a cleanup.
recover_from_lack_of_room() {
  pkill -CONT -x pacemakerd
  if [[ $(systemctl show --value --property ExecMainStatus pacemaker) == 100 ]]; then systemctl start pacemaker; fi
  # That exit also ends Corosync, and corosync-qdevice then uses up its restarts within seconds.
  if systemctl is-failed --quiet corosync-qdevice && systemctl is-active --quiet corosync; then
    systemctl reset-failed corosync-qdevice && systemctl start corosync-qdevice
  fi
  if ! runs_pacemaker || crm_resource --cleanup --node "$self" >/dev/null; then failed_cleanups=0 && return; fi
  # pacemakerd may also wait for ever with some of its six daemons missing. systemd restarts it after this signal. A
  # complete Pacemaker may only be busy, and its death could get the node fenced.
  if ((++failed_cleanups % 3 == 0 && $(pgrep -c '^pacemaker-') < 6)); then pkill -KILL '^pacemaker'; fi
  return 1
}

# After one failed write, Pacemaker keeps the CIB only in memory. SIGPIPE turns the writes on again, and a changed
# property causes one. Each change disturbs the cluster a little, so a failed attempt is repeated after a minute.
resume_saving_of_cib() { # CURRENT-EPOCH
  local line='' due=${last_epoch:-0}
  last_epoch=$1
  read -r line 2>/dev/null <"$cib"
  if [[ $line =~ \ epoch=\"([0-9]+) ]] && ((BASH_REMATCH[1] >= due)); then next_attempt=0 && return; fi
  if ((SECONDS < next_attempt)); then return; fi
  if [[ ! -w ${cib%/*} ]] || (($(stat --file-system --format '%a * %S' "${cib%/*}") < 4 << 20)); then return; fi
  next_attempt=$((SECONDS + 60))
  echo 'The configuration is not on the disk. Pacemaker saves it again.'
  pkill -PIPE -x pacemaker-based && crm_attribute --name last-lrm-refresh --update "$(date +%s)"
}

is_retry_due() { ((SECONDS >= ${next_retry[$1]:-0})) && next_retry[$1]=$((SECONDS + 15)); } # RESOURCE

# Pacemaker would wait for at least a minute. Each attempt can move a disk, so a node makes one every 15 s.
# The cleanup covers all nodes, because one that stayed banned could not take over later. A silent peer would hold
# up the command, and with it the defence of the other VIPs, for a minute.
retry_failed_start() { # RESOURCE
  is_retry_due "$1" || return
  timeout 5 crm_resource --cleanup --force --resource "$1" >/dev/null
}

# Pacemaker goes on after a stop with on-fail=ignore has failed. But when that failure expires, the unit counts as
# running again. It would then be restarted on the active node, or never be started here. A probe records the truth.
confirm_late_stop() { # RESOURCE UNIT
  if [[ $(systemctl is-active -- "$2") != @(inactive|failed) ]] || has_property maintenance-mode true; then return; fi
  is_retry_due "$1" || return
  echo "$2 has stopped too late for Pacemaker, which probes it again."
  timeout 5 crm_resource --refresh --force --resource "$1" --node "$self" >/dev/null
}

# Without fencing, nothing stops the VIPs of a node whose Pacemaker has failed for good, and its peer starts them too.
# ARP finds only IPv4 VIPs, so the others go when the peer has all of those.
give_up_orphaned_vips() { # EPOCH, which is empty if Pacemaker does not answer
  local own taken place
  if [[ -n $1 ]]; then silent_looks=0; fi
  if [[ -n $1 ]] || ((++silent_looks < 2)) || has_property maintenance-mode true; then return; fi
  inspect_interfaces
  own=$(list_own_vips | sort)
  [[ -n $own ]] && taken=$(list_vips_of_peer | grep -xF "$own" | sort) || return
  for place in $(locate_all_vips); do
    if [[ $taken != "$own" ]] && ! grep -qxF "${place%%[/%]*}" <<<"$taken"; then continue; fi
    echo "Pacemaker does not answer, and another node has taken over. Deleting $place."
    ip address del "${place%\%*}" dev "${place#*%}"
  done
}
