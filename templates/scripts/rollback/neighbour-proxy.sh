add_hook ipv6_placeholder node_answer_neighbour_solicitations

# Makes the node answer neighbour solicitations for an IPv6 VIP that a rollback moves to lo. Unlike with ARP, Linux
# answers only for the addresses of the interface itself, and for proxy entries. The commands that undo each change are
# saved in /run/kp2pcm.undo.
node_answer_neighbour_solicitations() { # VIP INTERFACE
  local file settings=/proc/sys/net/ipv6
  echo "ip -6 neigh del proxy $1 dev $2" >>/run/kp2pcm.undo
  ip -6 neigh replace proxy "$1" dev "$2" || return 0
  if [[ -z $(ip -6 neigh show proxy dev "$2") ]]; then return 0; fi
  # Proxy entries work only if the interface has `forwarding`. That setting forwards no packets, which only the one for
  # `all` does. But turning it on deletes the routes from router advertisements on all interfaces without accept_ra=2.
  if [[ $(<"$settings/conf/$2/forwarding") == 0 ]]; then
    for file in "$settings"/conf/*/accept_ra; do
      if [[ $file == */@(all|default)/accept_ra || $(<"$file") != 1 ]]; then continue; fi
      if [[ $(<"${file%/*}/forwarding") == 0 ]]; then node_set_sysctl_until_undo 2 "$file"; fi
    done
    node_set_sysctl_until_undo 1 "$settings/conf/$2/forwarding"
  fi
  node_set_sysctl_until_undo 1 "$settings/conf/$2/proxy_ndp"
  node_set_sysctl_until_undo 0 "$settings/neigh/$2/proxy_delay"
}

node_set_sysctl_until_undo() { # VALUE FILE
  if [[ $(<"$2") == "$1" ]]; then return 0; fi
  echo "echo $(<"$2") >${2@Q}" >>/run/kp2pcm.undo
  echo "$1" >"$2"
}
