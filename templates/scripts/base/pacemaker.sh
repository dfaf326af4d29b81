# shellcheck disable=SC2120 # only check.sh passes an argument
wait_until_idle() { # [SECONDS, after which it returns without a warning]
  local began=$SECONDS asked
  if [[ $dry_run == yes ]]; then return 0; fi
  # Poll until Pacemaker has no pending actions. crm_resource --wait would be slower, as it polls only every 2 s.
  for _ in {1..400}; do
    asked=$SECONDS
    if [[ ! $(crm_simulate --simulate --live-check 2>&1) =~ (Resource|Cluster)' action: ' ]]; then return 0; fi
    if ((SECONDS - began >= ${1:-600})); then break; fi
    # On a slow node, constant polling would take the processor from the actions, which then exceed their timeouts.
    sleep "$((SECONDS - asked > 1 ? 2 * (SECONDS - asked) : 0)).2"
  done
  if (($# == 0)); then warn "The cluster is still busy after $((SECONDS - began)) s."; fi
}

# Each cleanup that a script advises begins with this command. A cleanup during the start of a systemd unit holds up all
# failovers for up to 80 s, and can stop the unit. The limit is for a cluster that never gets idle.
WAIT_FIRST='crm_resource --wait --timeout=120;'

read_cluster_property() { # NAME
  on_node "${control_node:-$this_node}" crm_attribute --type crm_config --name "$1" --query --quiet 2>/dev/null || true
}

# True if crm_verify finds no errors in the CIB. Warnings are accepted, although crm_verify fails on them too.
is_cib_valid() { # --live-check, or --xml-file FILE
  # If there are only warnings, crm_verify's last line says `warnings` or, since Pacemaker 3.0.2, `may need attention`.
  complaints=$(crm_verify -V "$@" 2>&1) || [[ ${complaints##*$'\n'} == *@([Ww]arnings|need attention)* ]]
}

die_unless_cib_is_valid() { is_cib_valid --xml-file "$1" || die "$2"$'\n'"$complaints"; } # FILE SENTENCE

is_in_maintenance_mode() {
  [[ $(read_cluster_property maintenance-mode) == true ]]
}

# This associative array caches the cluster status from crm_mon. For example, the key "runs vip1" gives the nodes that
# run the resource vip1. The function node_print_cluster_status defines all keys.
declare -A pacemaker=()

read_cluster_status() { # NODE
  try_read_cluster_status "$1" || die "Pacemaker on $1 does not report the status of the cluster."
}

try_read_cluster_status() { # NODE
  local key value node_output
  node_output=$(on_node "$1" node_print_cluster_status) || return 1
  pacemaker=()
  while IFS=$'\t' read -r key value; do
    if [[ -n $key ]]; then pacemaker[$key]+=${pacemaker[$key]:+ }$value; fi
  done <<<"$node_output"
}

# Runs an awk program on the XML on standard input. Each record is one tag, however the tags are spread over the lines.
# In the program, value(NAME) is an attribute of that tag.
node_read_xml() { # AWK-PROGRAM [VARIABLE=VALUE...]
  awk 'BEGIN { RS = "<" } { $0 = "<" $0 }
  function value(name, text) {
    if (!match($0, " " name "=\"[^\"]*\"")) return ""
    text = substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 4)
    gsub(/&apos;/, "\047", text); gsub(/&quot;/, "\"", text); gsub(/&lt;/, "<", text); gsub(/&gt;/, ">", text)
    gsub(/&amp;/, "\\&", text); return text
  }'"$1" "${@:2}"
}

# True if a CIB file sets a property, a parameter or a meta attribute of this name.
does_cib_file_set() { # FILE NAME [VALUE]
  [[ -e $1 ]] && node_read_xml '
    /<nvpair / && value("name") == setting && (wanted == "" || value("value") == wanted) { found = 1 }
    END { exit !found }' setting="$2" wanted="${3:-}" <"$1"
}

node_print_cluster_status() {
  crm_mon -1 -r -A --output-as=xml | node_read_xml '
    / with_quorum="true"/ { print "quorum\tyes" }
    /<failure / { print "failure\tyes" }
    /<group id=/ { group = value("id") }
    /<\/group>/ { group = "" }
    /<resource / {
      id = value("id")
      gone = / (orphaned|removed)="true"/
      sub(/:.*/, "", id)
      if (/ managed="false"/) print "unmanaged\t" id
      if (/ failed="true"/) print "failed\t" id
      if (group != "") print "parts " group "\t" id
      if (/\/>/) id = ""
    }
    /<\/resource>/ { id = "" }
    /<node name=/ { node = value("name") }
    /<node name=/ && id != "" { print "runs " id "\t" node }
    # Report a deleted resource that crm_mon still shows as running. Ignore offline nodes, whose status is out of date.
    /<node name=/ && id != "" && gone && online[node] { print "remembered\t" id }
    /<node name=/ && / online=/ {
      online[node] = / online="true"/
      state = / standby(_onfail)?="true"/ ? "standby" : / maintenance="true"/ ? "maintenance" : "online"
      print "node " node "\t" (online[node] ? state : "offline")
    }
    /<attribute name=/ { print "attribute " node " " value("name") "\t" value("value") }'
}

mark_node_online_or_offline_for_dry_run() { pacemaker["node $1"]=$2; } # NODE online|offline

is_online() { # NODE
  [[ ${pacemaker["node $1"]:-offline} != offline ]]
}

are_all_nodes_online() {
  local node
  try_read_cluster_status "$this_node" 2>/dev/null || return 1
  for node in "${nodes[@]}"; do is_online "$node" || return 1; done
}

list_pending_moves() { # --live-check, or --xml-file FILE
  local simulation
  if ! simulation=$(crm_simulate --simulate "$@"); then
    echo " * Unknown: crm_simulate has failed"
    return 0
  fi
  # The clone link-wait only follows the links. After an earlier migration, it can be found running without its link.
  grep -E '^ *\* (Move|Stop|Restart|Recover|Migrate|Promote|Demote|Fence) ' <<<"$simulation" | grep -v ' link-wait:' || true
}

plan_has_fencing() {
  [[ ${plan["property stonith-enabled"]:-${plan["property fencing-enabled"]:-true}} != false ]]
}
