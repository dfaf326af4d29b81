# Holds what each node has reported about its VIPs, Keepalived and its cluster. node_print_facts prints these facts. For
# example, facts[lb1 ActiveState] is the state of Keepalived's systemd unit on lb1.
declare -A facts=()
# holders[VIP] lists the nodes that hold the VIP. placeholders[VIP] lists the nodes that have it temporarily on lo.
declare -A holders=() placeholders=()

collect_node_facts() {
  local node name value place resource
  query_nodes "${reachable_nodes[*]}" node_print_facts "$KEEPALIVED_UNIT" "${vip_keys[@]}"
  facts=() holders=() placeholders=()
  facts[all]=$node_output
  while read -r node name value place; do
    resource=${plan["resource $value $node"]:-}
    if [[ $name != address-of ]]; then
      facts["$node $name"]+=${facts["$node $name"]:+ }$value${place:+ $place}
    elif [[ -z $resource ]]; then
      continue
    elif [[ $value != *%* && $place == lo' '* ]]; then
      placeholders[$resource]+=${placeholders[$resource]:+ }$node
    else
      if [[ -z ${facts["$node has $resource"]:-} ]]; then holders[$resource]+=${holders[$resource]:+ }$node; fi
      facts["$node has $resource"]+=${facts["$node has $resource"]:+ }${place/ //}
    fi
  done <<<"$node_output"
}

record_vip_location() { holders[$1]+=${holders[$1]:+ }$2 facts["$2 has $1"]=${plan["place $1 $2"]}; } # VIP NODE

# Prints `ADDRESS INTERFACE PREFIX-LENGTH` for each of the given addresses that is up on this node.
node_find_addresses() { # IP[%INTERFACE]...
  # For an address with a peer, ip prints the prefix length after the peer: `inet 192.0.2.10 peer 192.0.2.11/32`.
  { printf '%s\n' "$@" && ip -o addr show; } | awk '
    NF == 1 { wanted[$1]; next }
    { split($4, address, "/"); split($5 == "peer" ? $6 : $4, place, "/") }
    address[1] in wanted { print address[1], $2, place[2] }
    address[1] "%" $2 in wanted { print address[1] "%" $2, $2, place[2] }'
}

node_print_facts() { # KEEPALIVED-UNIT VIP...
  local key=none cib=/var/lib/pacemaker/cib/cib.xml
  node_find_addresses "${@:2}" | sed 's/^/address-of /'
  # Print the state of Keepalived's and Pacemaker's systemd units. Also print the units that pull Keepalived in, for
  # example with Wants=, because they would start it even when it is disabled. Ignore systemd targets.
  {
    systemctl show --property=ActiveState,UnitFileState,WantedBy,RequiredBy,BoundBy,TriggeredBy "$1"
    systemctl show --property=ActiveState,UnitFileState pacemaker.service |
      sed 's/^ActiveState/cluster-runs/; s/^UnitFileState/cluster-boot/'
  } | awk -F '[= ]' '
    $1 ~ /State$|^cluster-/ { print $1, $2; next }
    { for (at = 2; at <= NF; at++) if ($at ~ /\./ && $at !~ /\.target$/) print "starter", $at }'
  if [[ -e $cib ]]; then node_extract_resource_ids <"$cib" | sed 's/^/resource /'; fi
  # Report whether cloud-init rewrites /etc/hosts at boot. On Proxmox, only a comment in /etc/hosts reveals this.
  if [[ ! -e /etc/cloud/cloud-init.disabled ]] &&
    grep -qsiE "^(# Your system .*')?manage_etc_hosts(' as|:) +(true|template)" \
      /etc/hosts /etc/cloud/cloud.cfg{,.d/*.cfg}; then echo 'cloud-init yes'; fi
  if [[ ! -r /etc/corosync/corosync.conf ]]; then return 0; fi
  if [[ -r /etc/corosync/authkey ]]; then key=$(sha256sum </etc/corosync/authkey); fi
  # Print the cluster's name and nodes from corosync.conf. Also print Corosync's token settings and a checksum of its
  # authkey. The checksum shows later whether this is still the cluster that migrate.sh created.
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

node_extract_resource_ids() {
  node_read_xml '/<(primitive|bundle) / { print value("id") }'
}

runs_keepalived() { # NODE
  [[ ${facts["$1 ActiveState"]:-} == @(active|activating|reloading) ]]
}

# True if migrate.sh created the cluster. It compares each node's Corosync setup with a fingerprint saved at creation.
is_cluster_created_by_migration() {
  local noted node file=$WORK_DIR/made-cluster
  if [[ ! -e $file ]]; then file=$WORK_DIR/making-cluster; fi
  if [[ ! -e $file ]]; then return 1; fi
  noted=$(<"$file")
  for node in "${reachable_nodes[@]}"; do
    if [[ -n $noted && -n ${facts["$node marks"]:-} && " ${facts["$node marks"]} " != *" $noted "* ]]; then return 1; fi
  done
}

# Debian's package `arping` conflicts with iputils-arping. Its program has the same name, but other options.
node_has_other_arping() { [[ $(arping -h 2>&1 || true) == *Habets* ]]; }
