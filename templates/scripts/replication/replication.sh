# This part handles the promotable clones that groups follow, such as DRBD or a database. plan[followed] lists them.
# For some agents, another part has a function that inspects the copy of the data on a node.

is_clone_in_plan() { [[ -n ${planned["child $1"]:-} ]]; } # CLONE

find_node_with_vips_of_group() { # GROUP
  local vips=${plan["members $1"]:-none}
  echo "${holders[${vips%% *}]:-${placeholders[${vips%% *}]:-}}"
}

# Prints the reachable nodes on which a follower of the clone may run.
list_nodes_with_copy() { # CLONE
  local node group
  for node in "${reachable_nodes[@]}"; do
    for group in ${plan["followers $1"]}; do
      if [[ -z ${plan["avoids $group $node"]:-} ]]; then printf '%s ' "$node" && break; fi
    done
  done
}

# Prints the nodes on which Pacemaker has found or made a primary. Galera, for example, has several.
list_promoted_nodes() { # CLONE CLUSTER-NODE
  on_node "$2" crm_resource --locate --resource "$1" 2>/dev/null |
    sed -nE 's/.* on: ([^ ]+) (Promoted|Master).*/\1/p' | xargs || true
}

# Prints `agent=AGENT`, each parameter as `NAME=VALUE`, and each meta attribute as `meta:NAME=VALUE`. The cluster's
# definition counts, because the administrator may have created or edited it. Without one, the plan's is printed.
describe_clone() { # CLONE CLUSTER-NODE
  local id=${planned["child $1"]:-} key
  if on_node "$2" node_describe_clone "$1" 2>/dev/null | grep . || ! is_clone_in_plan "$1"; then return 0; fi
  echo "agent=${plan["agent $id"]}"
  for key in "${!parameter_of[@]}"; do
    if [[ $key == "$id "* ]]; then echo "${key#"$id "}=${parameter_of[$key]}"; fi
  done
}

node_describe_clone() { # CLONE
  cibadmin --query --xpath "//resources/*[@id='$1']" | node_read_xml '
    /<primitive / { print "agent=" value("class") ":" value("provider") ":" value("type") }
    /<meta_attributes / { prefix = "meta:" }
    /<instance_attributes / { prefix = "" }
    /<nvpair / { print prefix value("name") "=" value("value") }'
}

# Inspects the data of a clone on each node, and leaves these lines in node_output. For an unknown agent it has none.
#   NODE role primary|replica|stopped|unknown    the last is a server that runs, but cannot be asked
#   NODE behind TEXT          why a replica does not follow the primary
#   NODE refuses TEXT         why this server would accept no writes as the primary
#   NODE slow TEXT            why a promotion of this replica would take long
#   NODE volatile TEXT        why a restart of the server would lose its data, and the remedy
#   NODE history ID           the same on a primary and on each replica that follows it
#   NODE lists|known-as PLACE the address and port of a replica as a Redis primary sees them, and those that it may see
#   NODE problem|warn TEXT    what would go wrong when Pacemaker manages this copy, and the remedy
#   NODE unit NAME STATE...   a systemd unit that runs or could run the server, with its UnitFileState and ActiveState
inspect_copies() { # CLONE CLUSTER-NODE [NAME=VALUE..., in place of the output of describe_clone]
  local settings sources=${nodes[*]} group member
  if (($# > 2)); then settings=("${@:3}"); else mapfile -t settings < <(describe_clone "$1" "$2"); fi
  # A replica finds its primary on the other node of a pair. With more nodes, it needs the VIP.
  read -r group _ <<<"${plan["followers $1"]}"
  read -r member _ <<<"${plan["members $group"]:-none}"
  if ((${#nodes[@]} > 2)); then sources=${parameter_of["$member ip"]:-}; fi
  settings+=("clone=$1" "sources=$sources")
  query_nodes "$(list_nodes_with_copy "$1")" node_with_settings node_inspect_copy "${settings[@]}"
  # A replica can have a healthy link to another server than this primary.
  # shellcheck disable=SC2016 # it is awk
  filter_node_output awk 'NF { print } $2 == "role" && $3 == "primary" { primary = $1; primaries++ }
    $2 == "history" { history[$1] = $3 }
    END { if (primaries == 1 && primary in history) for (node in history) if (history[node] != history[primary])
      print node, "behind this copy does not come from the primary on " primary ". Find out which server it follows." }'
  # shellcheck disable=SC2016 # it is awk
  filter_node_output awk 'NF { print } $2 == "lists" { listed[$3]; all = all " " $3 }
    $2 == "known-as" { owner[$3] = $1; replicas[$1] }
    END { for (place in listed) if (place in owner) delete replicas[owner[place]]
      if (all != "") for (node in replicas) print node, "problem the primary lists its replicas as" all ", so the cluster " \
        "cannot tell whether this one is current. Set replica-announce-ip to an address of this node, without another port." }'
}

# Runs a function that reads the output of describe_clone from the associative array `setting`.
node_with_settings() { # FUNCTION NAME=VALUE...
  local pair
  local -A setting=()
  for pair in "${@:2}"; do setting[${pair%%=*}]=${pair#*=}; done
  cd /
  "$1"
}

node_inspect_copy() {
  local agent=${setting[agent]:-}
  # shellcheck disable=SC2034 # only the inspection of a database uses it
  local -A actual=()
  if [[ $agent != ocf:@(linbit:drbd|@(heartbeat|kp2pcm):@(pgsqlms|redis)) ]]; then return 0; fi
  run_hook "inspect_${agent##*:}"
}

# Prints `NODE TEXT` for each line of inspect_copies that is of this kind.
list_findings_about_copies() { # KIND
  sed -n "s/^\([^ ]*\) $1 /\1 /p" <<<"$node_output"
}

list_nodes_with_role() { # primary|replica|stopped|unknown
  list_findings_about_copies role | sed -n "s/ $1\$//p" | xargs
}

# Describes the units that could start a server. Reports those that start at boot, because such a server would come back
# as primary beside the one that the cluster has promoted in the meantime.
node_describe_units() { # UNIT...
  local unit state remedy
  for unit in $(printf '%s\n' "$@" | sort -u); do
    state=$(systemctl show --property=UnitFileState --value "$unit")
    # Skip a unit that does not exist, and an alias such as Debian's redis.service.
    if [[ -z $state || $(systemctl show --property=Id --value "$unit") != "$unit" ]]; then continue; fi
    echo "unit $unit $state $(systemctl show --property=ActiveState --value "$unit")"
    remedy="systemctl disable $unit"
    if [[ $state == enabled-runtime && $unit =~ ^postgresql@([0-9.]+)-([A-Za-z0-9_-]+)\.service$ ]]; then
      remedy="echo manual >/etc/postgresql/${BASH_REMATCH[1]}/${BASH_REMATCH[2]}/start.conf && systemctl daemon-reload"
    fi
    if [[ $state == enabled* ]]; then
      echo "problem systemd starts $unit at boot, but only the cluster may start it. Run: $remedy"
    fi
  done
}

node_report_other_manager() { # PRODUCT PATTERN-OF-PROCESS
  local found
  found=$(pgrep --list-full --full --ns $$ --nslist net "$2" | awk 'NR == 1 { print $1 }') || return 0
  echo "problem another program chooses the primary of $1 here (process $found, $(ps -o comm= -p "$found")). Two" \
    "managers lose writes. Stop and disable it, or remove follows from kp2pcm.yaml and let a check ask it for the role."
}
