#!/bin/bash
# The program of kp2pcm-own-address.service. Like Keepalived, a node takes no VIP while it lacks its own address.
#   defer   cancels a start of the cluster if Corosync's address is missing. A waiting unit would hold up the boot.
#   watch   makes up for that start. It then keeps the node on standby whenever the node has lost its address.
settings=/etc/kp2pcm-own-address.conf
deferred=/run/kp2pcm-deferred-start

read_setting() { sed -n "s/^$1 //p" "$settings"; } # KEY

read_corosync_conf() { awk -v key="^$1:\$" '$1 ~ key { print $2 }' /etc/corosync/corosync.conf; } # KEY-PATTERN

has_corosync_address() { # LINK-PATTERN
  local address
  for address in $(read_corosync_conf "ring$1_addr"); do
    if [[ $address != *:* && $address == *[!0-9.]* ]]; then read -r address _ < <(getent ahosts "$address"); fi
    if [[ -n $address && -n $(ip -o addr show to "$address" -tentative) ]]; then return 0; fi
  done
  return 1
}

# Sets `addressed` to the interfaces with an address that is no VIP, and `bare` to the others that have a link.
inspect_interfaces() {
  local interface
  addressed='' bare=''
  while read -r interface; do
    if ip -o -4 addr show dev "$interface" scope global | awk '{ print $4 }' | grep -qvwFf <(read_setting vip); then
      addressed+=" $interface"
    elif [[ $(ip -o link show dev "$interface") == *LOWER_UP* ]]; then
      bare+=" $interface"
    fi
  done < <(read_setting interface) 2>/dev/null
}

# A node that still has an address on another interface, and is in the cluster, may serve other VIPs.
has_lost_address() {
  inspect_interfaces
  [[ -n $bare && $(read_setting standby) != never ]] && { [[ -z $addressed ]] || ! has_corosync_address '[0-7]'; }
}

# Corosync's address may never come, as on a direct cable to a node that is off. It then finds itself by the host name.
can_start_without_corosync_address() {
  inspect_interfaces
  [[ -n $addressed ]] && read_corosync_conf name | cut -d . -f 1 | grep -qxF "$(uname -n | cut -d . -f 1)"
}

start_deferred_cluster() {
  local unit patience=30
  until has_corosync_address 0 || systemctl is-active --quiet corosync.service; do
    if can_start_without_corosync_address && ((patience-- == 0)); then break; fi
    sleep 1
  done
  echo 'Starting the cluster.'
  for unit in corosync corosync-qdevice pacemaker; do
    if [[ $unit == corosync-qdevice ]] && ! systemctl is-enabled --quiet "$unit" 2>/dev/null; then continue; fi
    systemctl start --no-block "$unit.service"
  done
  rm -f "$deferred"
}

# The attribute lasts until Pacemaker stops. Its value `yes` tells it from a standby of the administrator.
read_standby() { attrd_updater --name standby --query 2>/dev/null | sed -n 's/.* value="\(.*\)"/\1/p'; }
runs_pacemaker() { systemctl is-active --quiet pacemaker.service; }
end_standby() { if runs_pacemaker && [[ $(read_standby) == yes ]]; then attrd_updater --name standby --delete; fi; }

# Corosync gets 5 s to find the other nodes. A node that is still alone would start the VIPs beside their holder.
stand_by_until_address_returns() {
  local patience=5
  echo "This node has no address of its own on$bare, and is on standby until it has one."
  while ((patience-- > 0)); do
    if has_lost_address; then
      patience=5
      if runs_pacemaker && [[ -z $(read_standby) ]]; then attrd_updater --name standby --update yes; fi
    fi
    sleep 1
  done
  until end_standby; do sleep 1; done
  echo 'The standby has ended.'
}

case $1 in
  defer)
    # cloud-init may have rewritten /etc/hosts, which had the address of the quorum device.
    if lines=$(read_setting hosts | grep -vxFf /etc/hosts); then echo "$lines" >>/etc/hosts; fi
    if [[ $(systemctl list-jobs corosync.service) != *' start '* ]] || has_corosync_address 0; then exit 0; fi
    echo "The cluster starts when this node has its address from corosync.conf."
    touch "$deferred" && systemctl stop --no-block corosync.service
    ;;
  watch)
    if [[ -e $deferred ]]; then start_deferred_cluster; fi
    if has_lost_address; then stand_by_until_address_returns; else end_standby; fi
    # The second look lets a network manager replace an address.
    { echo && ip -o monitor link address; } | while read -r _; do
      while read -r -t 0.1 _; do :; done
      if has_lost_address && sleep 1 && has_lost_address; then stand_by_until_address_returns </dev/null; fi
    done
    ;;
esac
