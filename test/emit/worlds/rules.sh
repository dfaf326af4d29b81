# shellcheck shell=bash disable=SC1091,SC2034,SC2154,SC2261 # name, last and text are variables of stand_in
# Simulates how Keepalived, Pacemaker and systemd react to the commands of the generated scripts. ReactingWorld appends
# this file to stand-ins.sh.

# The simulated state is kept in these files in $STUB_WORLD:
#   addresses     The VIPs that each node has now.
#   on/, boot/    One file per node and systemd unit. It is not empty if the unit is running (on) or enabled (boot).
#   planned       One line per VIP: ADDRESS NODE:INTERFACE;... LENGTH RESOURCE GROUP NODE..., preferred node first.
#   planned-next  The same for a plan that has not been applied to the cluster yet.
#   cib           The current configuration of the cluster.
# The functions empty a file instead of deleting it, because `rm` would start a process.

no_configuration='<configuration><crm_config/><nodes/><resources/><constraints/></configuration>'

has() { # NODE ADDRESS
  [[ $(<"$STUB_WORLD/addresses")$'\n' == *"$1 $2 "[!l]* ]]
}

take_away() { # NODE ADDRESS INTERFACE, the last two as patterns
  local line left=''
  while read -r line; do
    # shellcheck disable=SC2053
    if [[ $line != $1' '$2' '$3' '* ]]; then left+=$line$'\n'; fi
  done <"$STUB_WORLD/addresses"
  printf %s "$left" >"$STUB_WORLD/addresses"
}

# Places the VIPs as Keepalived or Pacemaker would. Each VIP goes to the most preferred node on which that daemon runs.
# The other nodes release the VIP if the same daemon had added it there.
rule() { # keepalived|pacemaker
  local address interface length resource group nodes node owner line
  while read -r address interface length resource group nodes; do
    owner=
    if [[ $1 == pacemaker && -s $STUB_WORLD/pins && $(<"$STUB_WORLD/pins") =~ "rsc='$group' node='"([^\']*) ]]; then
      nodes="${BASH_REMATCH[1]} $nodes"
    fi
    for node in $nodes; do
      if [[ ! -s $STUB_WORLD/on/$node-$1 || -s $STUB_WORLD/on/$node-asleep || $node == "$owner" ]]; then continue; fi
      if [[ -z $owner ]]; then
        owner=$node
        line=${interface#*"$node:"}
        if ! has "$node" "$address"; then echo "$node $address ${line%%;*} $length" >>"$STUB_WORLD/addresses"; fi
        echo yes >"$STUB_WORLD/started/$1-$address-$node"
      elif [[ -s $STUB_WORLD/started/$1-$address-$node ]]; then
        take_away "$node" "$address" '[!l]*'
        : >"$STUB_WORLD/started/$1-$address-$node"
      fi
    done
  done <"$STUB_WORLD/planned"
}

# True if Pacemaker has resources and is not in maintenance mode.
is_managed() {
  [[ -s $STUB_WORLD/primitives && ! (-e $STUB_WORLD/maintenance-mode && $(<"$STUB_WORLD/maintenance-mode") == true*) ]]
}

react() {
  rule keepalived
  if is_managed; then rule pacemaker; fi
}

# Lets the daemons place the VIPs now, unless a Keepalived process is frozen by SIGSTOP. In that case nothing moves,
# because VRRP needs seconds to notice a frozen node.
react_at_once() {
  local file
  for file in "$STUB_WORLD"/on/*-asleep; do if [[ -s $file ]]; then return 0; fi; done
  react
}

# Removes all VIPs from a node, as Keepalived or Pacemaker does when it stops cleanly.
leave() { # NODE
  local address
  while read -r address _; do take_away "$1" "$address" '[!l]*'; done <"$STUB_WORLD/planned"
}

end_cluster() {
  local node
  for node in $ALL_NODES; do
    if [[ -s $STUB_WORLD/on/$node-pacemaker ]] && is_managed; then leave "$node"; fi
    : >"$STUB_WORLD/on/$node-pacemaker"
  done
}

# Prints the XML status that crm_mon would show. A resource is shown as running on each node that has its VIP, because
# Pacemaker also detects a VIP that it did not start.
tell_status() { # planned|planned-next
  local address resource group nodes node last='' same=''
  echo '<x with_quorum="true">'
  for node in $ALL_NODES; do
    # If the test simulates a network partition, list only the local node as online.
    if [[ -e $STUB_WORLD/split && $node != "$STUB_NODE" ]]; then continue; fi
    if [[ -s $STUB_WORLD/on/$node-pacemaker ]]; then echo "<node name=\"$node\" online=\"true\" standby=\"false\"/>"; fi
  done
  if [[ -s $STUB_WORLD/primitives ]]; then
    while read -r address _ _ resource group nodes; do
      if [[ $group != "$last" ]]; then echo "${last:+</group>}<group id=\"$group\">"; fi
      last=$group
      # List a resource only once, even if it manages several VIPs.
      if [[ $resource == "$same" ]]; then continue; fi
      same=$resource
      echo "<resource id=\"$resource\">"
      for node in $nodes; do if has "$node" "$address"; then echo "<node name=\"$node\" id=\"1\"/>"; fi; done
      echo '</resource>'
    done <"$STUB_WORLD/$1"
    echo '</group>'
    # Show each resource group that has no VIP as running on the first node.
    while read -r group; do
      printf '%s\n' "<group id=\"$group\">" "<resource id=\"master-$group\">" "<node name=\"${ALL_NODES%% *}\"/>" \
        '</resource>' '</group>'
    done <"$STUB_WORLD/groups-without-vip"
    # Show each cloned resource, such as a health check, as running on every node where Pacemaker runs.
    while read -r resource; do
      echo "<resource id=\"$resource\">"
      for node in $ALL_NODES; do if [[ -s $STUB_WORLD/on/$node-pacemaker ]]; then echo "<node name=\"$node\"/>"; fi; done
      echo '</resource>'
    done <"$STUB_WORLD/clones"
  fi
  for node in $ALL_NODES; do printf '%s\n' "<node name=\"$node\">" "$(<"$STUB_WORLD/attributes")" '</node>'; done
  echo '</x>'
}

# Sets the variable `text` to the properties that `systemctl show` would print for a systemd unit.
find_unit() { # UNIT
  local active=inactive enabled=disabled loaded=loaded
  if [[ -s $STUB_WORLD/on/$STUB_NODE-$1 ]]; then active=active; fi
  if [[ -s $STUB_WORLD/boot/$STUB_NODE-$1 ]]; then enabled=enabled; fi
  if [[ -s $STUB_WORLD/masked/$STUB_NODE-$1 ]]; then enabled=masked loaded=masked; fi
  text="ActiveState=$active"$'\n'"UnitFileState=$enabled"$'\n'"LoadState=$loaded"$'\nRestart=no'
  # Make a frozen Keepalived look stopped. The scripts read /proc/PID/status, so report a relative path as the PID. The
  # path leads to the prepared file `asleep/status`.
  if [[ -s $STUB_WORLD/on/$STUB_NODE-asleep ]]; then text+=$'\n'"MainPID=..$STUB_WORLD/asleep"; fi
}

# Simulates the reboot of a node. The node loses its VIPs and its files in /run. Keepalived and Pacemaker start again if
# they are enabled.
restart_node() { # NODE
  local unit file
  take_away "$1" '*' '*'
  rm -rf "$STUB_WORLD/undo-$1" "$STUB_WORLD/run/$1"
  for file in "$STUB_WORLD/on/$1"-* "$STUB_WORLD"/started/*-"$1"; do : >"$file"; done
  for unit in keepalived pacemaker; do
    if [[ -s $STUB_WORLD/boot/$1-$unit ]]; then echo yes >"$STUB_WORLD/on/$1-$unit"; fi
  done
  react
}

# Swaps the two most preferred nodes of each VIP, as a change of priorities would.
swap_nodes() {
  local text='' words
  while read -ra words; do text+="${words[*]:0:5} ${words[6]:-} ${words[5]} ${words[*]:7}"$'\n'; done <"$STUB_WORLD/planned"
  printf %s "$text" >"$STUB_WORLD/planned"
  react_at_once
}

configure() { # FILE
  local text
  text=$(<"$1")
  text=${text#*<configuration>}
  printf '%s\n' "<configuration>${text%</configuration>*}</configuration>" >"$STUB_WORLD/cib"
  if [[ -s $STUB_WORLD/planned-next ]]; then
    text=$(<"$STUB_WORLD/planned-next")
    printf '%s\n' "$text" >"$STUB_WORLD/planned"
    : >"$STUB_WORLD/planned-next"
  fi
  while read -r _ _ _ text _; do echo "<primitive id=\"$text\">"; done <"$STUB_WORLD/planned" >"$STUB_WORLD/primitives"
}

# Detects a split brain: a VIP that is on two nodes, even for a moment. Writes the first command that caused one to the
# file `doubles`.
note_doubles() {
  local holder address interface found=' '
  if [[ -e $STUB_WORLD/doubles ]]; then return 0; fi
  while read -r holder address interface _; do
    if [[ $interface == lo ]]; then continue; fi
    if [[ $found == *" $address@"* && $found != *" $address@$holder "* ]]; then
      echo "$address is on two nodes after $STUB_NODE: $name $*" >>"$STUB_WORLD/doubles"
    fi
    found+="$address@$holder "
  done <"$STUB_WORLD/addresses"
}

change_world() { # ARGUMENT...
  local node on=$STUB_WORLD/on/$STUB_NODE boot=$STUB_WORLD/boot/$STUB_NODE masked=$STUB_WORLD/masked/$STUB_NODE
  case "$name $*" in
    'crm_resource --version' | 'cibadmin --empty') ;;
    # These calls need a Pacemaker that runs on this node.
    'crm_attribute '* | 'crm_mon '* | 'crm_resource '* | 'cibadmin '* | 'attrd_updater '*)
      if [[ ! -s $on-pacemaker ]]; then stub_status=102 && return 0; fi
      ;;&
    crm_*' --live-check'*) if [[ ! -s $on-pacemaker ]]; then stub_status=66; fi ;;
    'systemctl mask '*) echo yes >"$masked-${last%.service}" ;;
    'systemctl '*unmask' '*) : >"$masked-${last%.service}" ;;
    'systemctl start '* | 'systemctl enable '*) if [[ -s $masked-${last%.service} ]]; then stub_status=1 && return 0; fi ;;&
    'systemctl start keepalived.service')
      # Remove the VIPs that are already on the node, as Keepalived does when it starts.
      if [[ ! -s $on-keepalived ]]; then leave "$STUB_NODE"; fi
      echo yes >"$on-keepalived"
      react
      ;;
    'systemctl stop keepalived.service')
      : >"$on-keepalived" >"$on-asleep"
      leave "$STUB_NODE"
      react
      ;;
    'systemctl kill --signal=SIGSTOP keepalived.service') echo yes >"$on-asleep" ;;
    'systemctl kill --signal=SIGCONT keepalived.service') : >"$on-asleep" && react_at_once ;;
    'systemctl kill --signal=SIGKILL keepalived.service') : >"$on-keepalived" >"$on-asleep" && react ;;
    'systemctl disable '*) : >"$boot-${last%.service}" ;;
    'systemctl enable --now '*) echo yes | tee "$on-${last%.service}" >"$boot-${last%.service}" ;;
    'systemctl enable '*) echo yes >"$boot-${last%.service}" ;;
    'pcs cluster setup '*)
      cp -r "$STUB_WORLD/made/." "$STUB_WORLD/corosync"
      for node in $ALL_NODES; do echo yes >"$STUB_WORLD/boot/$node-pacemaker"; done
      ;;
    'pcs cluster start --all')
      for node in $ALL_NODES; do echo yes >"$STUB_WORLD/on/$node-pacemaker"; done
      react
      ;;
    'pcs cluster stop '*) end_cluster ;;
    'systemctl stop pacemaker.service '*) : >"$on-pacemaker" ;;
    'systemctl stop '* | 'systemctl kill --signal=SIGKILL '*) : >"$on-${last%.service}" ;;
    'pcs cluster disable') : >"$boot-pacemaker" ;;
    'pcs cluster destroy')
      end_cluster
      rm -rf "$STUB_WORLD/corosync/$STUB_NODE"
      : >"$STUB_WORLD/primitives" >"$STUB_WORLD/maintenance-mode" >"$boot-pacemaker"
      echo "$no_configuration" >"$STUB_WORLD/cib"
      ;;
    'cibadmin --replace '*)
      echo true >"$STUB_WORLD/maintenance-mode"
      configure "$last"
      ;;
    'cibadmin --patch '*)
      configure "$(<"$last")"
      if [[ -s $STUB_WORLD/pins-next ]]; then mv "$STUB_WORLD/pins-next" "$STUB_WORLD/pins"; fi
      react
      ;;
    'cibadmin --query') printf '<cib>%s</cib>\n' "$(<"$STUB_WORLD/cib")" ;;
    'cibadmin --query '*kp-cutover*)
      if [[ ! -s $STUB_WORLD/pins ]]; then : >"$STUB_WORLD/nothing-found"; else rm -f "$STUB_WORLD/nothing-found"; fi
      ;;
    'cibadmin --modify '*kp-cutover-*) echo "$last" >"$STUB_WORLD/pins" ;;
    'cibadmin --delete-all '*kp-cutover*) : >"$STUB_WORLD/pins" && react ;;
    'cibadmin --delete-all '*cli-* | 'cibadmin --delete-all '*op_defaults*) ;;
    'cibadmin --delete-all '*)
      : >"$STUB_WORLD/primitives"
      echo "$no_configuration" >"$STUB_WORLD/cib"
      ;;
    'crm_resource --refresh'*) for node in "$STUB_WORLD"/started/pacemaker-*; do : >"$node"; done ;;
    'crm_attribute '*' maintenance-mode --update '*) echo "$last" >"$STUB_WORLD/maintenance-mode" && react ;;
    'ip addr add '*) echo "$STUB_NODE ${3%/*} $5 ${3#*/}" >>"$STUB_WORLD/addresses" ;;
    'ip addr del '*) take_away "$STUB_NODE" "${3%/*}" "$5" ;;
    'crm_mon '*) tell_status planned >"$STUB_WORLD/status" ;;
  esac
}

# Runs a command under a lock, so that nodes that work in parallel change the simulated state one at a time. The lock is
# one byte in the pipe on file descriptor 18.
in_turn() { # COMMAND...
  # Wait at most 10 seconds for the lock, because the process that holds it may have been killed.
  read -r -t 10 -u 18 || true
  "$@"
  echo >&18
}

change_and_note() { # ARGUMENT...
  change_world "$@"
  note_doubles "$@"
}

answer_call() { # ARGUMENT...
  if [[ -n ${CIB_file:-} ]]; then
    case "$name $*" in
      # For a CIB file, let crm_mon show the status that the cluster will have under the next plan.
      'crm_mon '*) if [[ -s $STUB_WORLD/planned-next ]]; then tell_status planned-next >"$STUB_WORLD/status"; fi ;;
      'cibadmin --modify '*kp-cutover-*) echo "$last" >"$STUB_WORLD/pins-next" ;;
    esac
    return 0
  fi
  # Save the process ID of the script, so that a test can kill it. The first stub call always comes from the script's
  # main process.
  if [[ ! -s $STUB_WORLD/main ]]; then echo $$ >"$STUB_WORLD/main"; fi
  if [[ -f $STUB_WORLD/fault-before ]]; then . "$STUB_WORLD/fault-before"; fi
  in_turn change_and_note "$@"
  if [[ -f $STUB_WORLD/fault ]]; then . "$STUB_WORLD/fault"; fi
}

# Answers a read-only query of the nodes from a cache in the directory `answers`, and fills the cache on a miss. The key
# is the query and the simulated state. This saves time, because many test runs begin with the same steps.
answer_again() { # "NODE NODE..." COMMAND...
  local asked="$*" file
  if [[ " node_print_facts node_run_preflight_checks " != *" $2 "* ]]; then return 1; fi
  for file in "$STUB_WORLD"/{addresses,planned,primitives,maintenance-mode,pins,split} \
    "$STUB_WORLD"/{on/*,boot/*,corosync/*/*,stored/*,work/backup/*/complaints}; do
    if [[ -s $file ]]; then asked+=" $file $(<"$file")"; fi
  done
  asked=${asked//"$STUB_WORLD"/}
  for file in "$answers/${#asked}"-*.asked; do
    if [[ -e $file && $(<"$file") == "$asked" ]]; then
      node_output=$(<"${file%.asked}")
      return 0
    fi
  done
  node_output=$(on_nodes "$@" | sort -sk 1,1) || return 1
  file=$answers/${#asked}-$BASHPID
  { printf %s "$node_output" >"$file" && printf %s "$asked" >"$file.asked"; } 2>/dev/null || true
}
