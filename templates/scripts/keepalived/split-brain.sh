# This part handles VIPs that Keepalived itself has on several nodes, because the nodes ignore each other's adverts.

# True if the VIP is on several nodes, and Keepalived runs on all of them.
has_keepalived_split_brain() { # VIP
  local node
  if [[ ${holders[$1]:-} != *' '* ]]; then return 1; fi
  for node in ${holders[$1]}; do
    if ! runs_keepalived "$node"; then return 1; fi
  done
}

print_split_brain_causes() {
  echo "Keepalived has a split brain: the nodes ignore each other's adverts. Run kp2pcm with the files of all nodes," \
    "which names the settings that disagree, and make sure that no firewall drops VRRP (IP protocol 112)."
}

print_split_brain_advice() { # VIP
  local node others='' keeper=${holders[$1]%% *} preferred
  preferred=$(find_preferred_node "${plan["group $1"]}")
  if [[ " ${holders[$1]} " == *" $preferred "* ]]; then keeper=$preferred; fi
  for node in ${holders[$1]}; do
    if [[ $node != "$keeper" ]]; then others+=" $node"; fi
  done
  echo "$(print_split_brain_causes) Fix that first. Alternatively, keep the VIP on $keeper alone: run systemctl stop" \
    "$KEEPALIVED_UNIT on$others, and then this script. Clients that used$others must then learn the MAC address of" \
    "$keeper, which can take a minute."
}
