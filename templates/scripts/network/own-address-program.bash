#!/bin/bash
# The program of kp2pcm-own-address.service. Like Keepalived, a node takes no VIP while it lacks its own address.
#   defer   cancels a start of the cluster if Corosync's address is missing. A waiting unit would hold up the boot.
#   watch   makes up for that start. It then keeps the node on standby whenever the node has lost its address.
settings=/etc/kp2pcm-own-address.conf
deferred=/run/kp2pcm-deferred-start
lost=/run/kp2pcm-own-address/lost # While the address is missing, this file names the interfaces for check.sh.
had_address=/run/kp2pcm-own-address/had-address # These files outlast a restart of the service.
cib=/var/lib/pacemaker/cib/cib.xml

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

# Pacemaker's file has every change with pcs, and can be read before the cluster starts.
read_resource_parameters() { # AGENT-PATTERN NAME-PATTERN
  sed -nE "/<primitive .*type=\"($1)\"(.*[^/])?>/,/<\/primitive>/p" "$cib" 2>/dev/null |
    grep -E " name=\"($2)\"" | grep -oP ' value="\K[^"]+' | sort -u
}

# A port of a bridge or bond has no address by design, but a member of a VRF has one.
# An interface that is newer than the settings counts once it has had an address.
should_have_address() { # INTERFACE
  local link
  link=$(ip -o -d link show dev "$1")
  [[ $link == *LOWER_UP* && ($link != *' master '* || $link == *vrf_slave*) ]] &&
    ! read_setting unnumbered | grep -qxF "$1" &&
    { [[ -e $had_address-$1 ]] || read_setting numbered | grep -qxF "$1"; }
}

# Sorts the interfaces of the cluster: `addressed` have an address that is no VIP, and `bare` should have one.
inspect_interfaces() {
  local interface vips numbered
  addressed='' bare=''
  # For IPv6 VIPs, Keepalived needs only the link-local address, which comes with the link.
  vips=$(read_resource_parameters '(retry-)?IPaddr2?|vip|address(es)?' ip | grep -oE '([0-9]+\.){3}[0-9]+') || return 0
  numbered=$(ip -o -4 addr show scope global | awk '{ print $2, $4 }' | grep -vwF "$vips" | cut -d ' ' -f 1)
  for interface in $numbered; do : >"$had_address-$interface"; done
  while read -r interface; do
    if ip -o -4 addr show dev "$interface" scope global | awk '{ print $4 }' | grep -qvwF "$vips"; then
      addressed+=" $interface"
    elif should_have_address "$interface"; then
      bare+=" $interface"
    fi
  done < <(read_resource_parameters '[^"]*' 'nic|interface|base') 2>/dev/null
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
read_standby() {
  local node
  node=$(crm_node --name) || return
  # Without --node, attrd_updater before Pacemaker 3.0 prints the values of all nodes.
  attrd_updater --name standby --query --node "$node" 2>/dev/null | sed -n 's/.* value="\(.*\)"/\1/p'
}

runs_pacemaker() { systemctl is-active --quiet pacemaker.service; }

# Fails if Pacemaker runs, but does not answer.
end_standby() {
  local value
  runs_pacemaker || return 0
  value=$(read_standby) || return
  if [[ $value == yes ]]; then attrd_updater --name standby --delete; fi
}

# Corosync gets 5 s to find the other nodes. A node that is still alone would start the VIPs beside their holder.
stand_by_until_address_returns() {
  local patience=5
  echo "This node has no address of its own on$bare, and is on standby until it has one."
  while ((patience-- > 0)); do
    if has_lost_address; then
      patience=5
      echo "$bare" >"$lost"
      if runs_pacemaker && [[ -z $(read_standby) ]]; then attrd_updater --name standby --update yes; fi
    fi
    sleep 1
  done
  until end_standby; do sleep 1; done
  rm -f "$lost"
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
    rm -f "$lost"
    if [[ -e $deferred ]]; then start_deferred_cluster; fi
    if has_lost_address; then stand_by_until_address_returns; else end_standby; fi
    # The second look lets a network manager replace an address.
    { echo && ip -o monitor link address; } | while read -r _; do
      while read -r -t 0.1 _; do :; done
      if has_lost_address && sleep 1 && has_lost_address; then stand_by_until_address_returns </dev/null; fi
    done
    ;;
esac
