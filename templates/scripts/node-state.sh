# What there is and where, asked of all nodes at once. By `NODE NAME`: ActiveState, UnitFileState and starter of
# Keepalived; cluster, cluster-runs, cluster-boot, member, address, resource and marks of its cluster; cloud-init.
# `NODE has ADDRESS`: its places there, as eth0/24. `all`: the lines as they came.
declare -A says=()
# By address: the nodes that have it, and those with a placeholder.
declare -A holders=() placeholders=()

look() {
  local node name value place resource
  ask_each "${reachable_nodes[*]}" node_look "$KEEPALIVED_UNIT" "${keys[@]}"
  says=() holders=() placeholders=()
  says[all]=$said
  while read -r node name value place; do
    resource=${plan["resource $value $node"]:-}
    if [[ $name != address-of ]]; then
      says["$node $name"]+=${says["$node $name"]:+ }$value${place:+ $place}
    elif [[ -z $resource ]]; then
      continue
    elif [[ $value != *%* && $place == lo' '* ]]; then
      placeholders[$resource]+=${placeholders[$resource]:+ }$node
    else
      if [[ -z ${says["$node has $resource"]:-} ]]; then holders[$resource]+=${holders[$resource]:+ }$node; fi
      says["$node has $resource"]+=${says["$node has $resource"]:+ }${place/ //}
    fi
  done <<<"$said"
}

assume_holder() { holders[$1]=$2 says["$2 has $1"]=${plan["place $1 $2"]}; } # ADDRESS NODE

# One line `KEY INTERFACE PREFIX-LENGTH` for each of these addresses that is up.
node_find_addresses() { # KEY...
  # With a peer the length is the peer's: `inet 192.0.2.10 peer 192.0.2.11/32`.
  { printf '%s\n' "$@" && ip -o addr show; } | awk '
    NF == 1 { wanted[$1]; next }
    { split($4, address, "/"); split($5 == "peer" ? $6 : $4, place, "/") }
    address[1] in wanted { print address[1], $2, place[2] }
    address[1] "%" $2 in wanted { print address[1] "%" $2, $2, place[2] }'
}

node_look() { # KEEPALIVED-UNIT KEY...
  local key=none cib=/var/lib/pacemaker/cib/cib.xml
  node_find_addresses "${@:2}" | sed 's/^/address-of /'
  # A target would start Keepalived only while it is enabled, another unit always. Pacemaker's unit takes Corosync's
  # along.
  {
    systemctl show --property=ActiveState,UnitFileState,WantedBy,RequiredBy,BoundBy,TriggeredBy "$1"
    systemctl show --property=ActiveState,UnitFileState pacemaker.service |
      sed 's/^ActiveState/cluster-runs/; s/^UnitFileState/cluster-boot/'
  } | awk -F '[= ]' '
    $1 ~ /State$|^cluster-/ { print $1, $2; next }
    { for (at = 2; at <= NF; at++) if ($at ~ /\./ && $at !~ /\.target$/) print "starter", $at }'
  if [[ -e $cib ]]; then node_list_resources <"$cib" | sed 's/^/resource /'; fi
  # Where it is in the user data, as with Proxmox, only the head of the file that it has written tells.
  if [[ ! -e /etc/cloud/cloud-init.disabled ]] &&
    grep -qsiE "^(# Your system .*')?manage_etc_hosts(' as|:) +(true|template)" \
      /etc/hosts /etc/cloud/cloud.cfg{,.d/*.cfg}; then echo 'cloud-init yes'; fi
  if [[ ! -r /etc/corosync/corosync.conf ]]; then return 0; fi
  if [[ -r /etc/corosync/authkey ]]; then key=$(sha256sum </etc/corosync/authkey); fi
  awk -v key="${key%% *}" '
    BEGIN { cluster = token = coefficient = "-" }
    $1 == "cluster_name:" { cluster = $2 }
    $1 == "token:" { token = $2 }
    $1 == "token_coefficient:" { coefficient = $2 }
    $1 == "node" { inside = 1; name = address = "" }
    inside && $1 == "name:" { name = $2 }
    inside && $1 == "ring0_addr:" { address = $2 }
    inside && $1 == "}" { print "member", (name == "" ? address : name); print "address", address; inside = 0 }
    END { print "cluster", cluster; print "marks", cluster, token, coefficient, key }' /etc/corosync/corosync.conf
}

node_list_resources() {
  awk -F'"' '/<(primitive|bundle) / { for (i = 1; i < NF; i++) if ($i ~ / id=$/) print $(i + 1) }'
}

runs_keepalived() { # NODE
  [[ ${says["$1 ActiveState"]:-} == @(active|activating|reloading) ]]
}

# migrate.sh notes name and token before pcs sets a cluster up, then its key. Any other is an administrator's.
made_here() {
  local noted node file=$WORK_DIR/made-cluster
  if [[ ! -e $file ]]; then file=$WORK_DIR/making-cluster; fi
  if [[ ! -e $file ]]; then return 1; fi
  noted=$(<"$file")
  for node in "${reachable_nodes[@]}"; do
    if [[ -n $noted && -n ${says["$node marks"]:-} && " ${says["$node marks"]} " != *" $noted "* ]]; then return 1; fi
  done
}
