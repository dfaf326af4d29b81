settle() {
  if [[ $dry_run == yes ]]; then return 0; fi
  # As crm_resource --wait, which looks only every two seconds.
  for _ in {1..400}; do
    if [[ ! $(crm_simulate --simulate --live-check 2>&1) =~ (Resource|Cluster)' action: ' ]]; then return 0; fi
    sleep 0.2
  done
  warn "The cluster is still busy after two minutes."
}

cluster_property() { # NAME
  on "${control_node:-$this_node}" crm_attribute --type crm_config --name "$1" --query --quiet 2>/dev/null || true
}

# crm_verify also fails if it only warns, of the old name of a property for example. Its last line tells the two apart:
# `Warnings found` up to Pacemaker 2, `(with warnings)` in 3.0.0, `may need attention` since 3.0.2.
is_valid() { # --live-check, or --xml-file FILE
  complaints=$(crm_verify -V "$@" 2>&1) || [[ ${complaints##*$'\n'} == *@([Ww]arnings|need attention)* ]]
}

die_unless_valid() { is_valid --xml-file "$1" || die "$2"$'\n'"$complaints"; } # FILE SENTENCE

in_maintenance() {
  [[ $(cluster_property maintenance-mode) == true ]]
}

# `runs RESOURCE`: nodes; `parts GROUP`: resources; `attribute NODE NAME`; `node NODE`: online, offline, standby or
# maintenance; `quorum`; `failure`; `unmanaged`: resources; `remembered`: resources that are gone and of which Pacemaker
# still knows that they run.
declare -A pacemaker=()

read_cluster() { # NODE
  ask_cluster "$1" || die "Pacemaker on $1 does not report the status of the cluster."
}

ask_cluster() { # NODE
  local key value said
  said=$(on "$1" node_cluster_status) || return 1
  pacemaker=()
  while IFS=$'\t' read -r key value; do
    if [[ -n $key ]]; then pacemaker[$key]+=${pacemaker[$key]:+ }$value; fi
  done <<<"$said"
}

node_cluster_status() {
  crm_mon -1 -r -A --output-as=xml | awk '
    function value(name) {
      return match($0, " " name "=\"[^\"]*\"") ? substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 4) : ""
    }
    / with_quorum="true"/ { print "quorum\tyes" }
    /<failure / { print "failure\tyes" }
    /<group id=/ { group = value("id") }
    /<\/group>/ { group = "" }
    /<resource / {
      id = value("id")
      gone = / (orphaned|removed)="true"/
      sub(/:.*/, "", id)
      if (/ managed="false"/) print "unmanaged\t" id
      if (group != "") print "parts " group "\t" id
      if (/\/>/) id = ""
    }
    /<\/resource>/ { id = "" }
    /<node name=/ { node = value("name") }
    /<node name=/ && id != "" { print "runs " id "\t" node }
    # A node that is away says what it has when it returns.
    /<node name=/ && id != "" && gone && online[node] { print "remembered\t" id }
    /<node name=/ && / online=/ {
      online[node] = / online="true"/
      state = / standby(_onfail)?="true"/ ? "standby" : / maintenance="true"/ ? "maintenance" : "online"
      print "node " node "\t" (online[node] ? state : "offline")
    }
    /<attribute name=/ { print "attribute " node " " value("name") "\t" value("value") }'
}

assume_node() { pacemaker["node $1"]=$2; } # NODE online|offline

is_online() { # NODE
  [[ ${pacemaker["node $1"]:-offline} != offline ]]
}

all_online() {
  local node
  ask_cluster "$this_node" 2>/dev/null || return 1
  for node in "${nodes[@]}"; do is_online "$node" || return 1; done
}

planned_moves() { # --live-check, or --xml-file FILE
  local said
  if ! said=$(crm_simulate --simulate "$@"); then
    echo " * Unknown: crm_simulate has failed"
    return 0
  fi
  grep -E '^ *\* (Move|Stop|Restart|Recover|Migrate|Promote|Demote|Fence) ' <<<"$said" || true
}

plans_fencing() {
  [[ ${plan["property stonith-enabled"]:-${plan["property fencing-enabled"]:-true}} != false ]]
}
