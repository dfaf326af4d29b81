# pcs resource delete would stop the addresses, and so would the end of maintenance mode while Pacemaker remembers them.
node_remove_plan() { # "ID..." RESOURCE...
  cibadmin --delete-all --force --xpath "$(node_xpath_of "$1")"
  node_forget_resources "${@:2}"
}

# With all that names it, since the schema refuses the rest: constraints, permissions, and a tag that would be empty.
node_xpath_of() { # "ID..."
  local id any=
  for id in $1; do any+=" or .='$id'"; done
  any="[${any# or }]"
  printf '%s' "/cib/configuration//*[@id$any or @rsc$any or @with-rsc$any or @first$any or @then$any]" \
    "|/cib/configuration/acls//acl_permission[@reference$any]" \
    "|/cib/configuration/constraints/*[resource_set/resource_ref/@id$any]" \
    "|/cib/configuration/tags/tag[not(obj_ref[not(@id$any)])]"
}

# Without their names Pacemaker would forget the failures of everything else too.
node_forget_resources() { # RESOURCE...
  local id left
  # It fails for groups and clones, and for what is forgotten already; what is not shows below.
  for id in "$@"; do crm_resource --refresh --resource "$id" 2>/dev/null || true; done
  # crm_resource --wait would also wait for what cannot happen in maintenance mode.
  for _ in {1..50}; do
    if left=$(node_remembers "$@") && [[ -z $left ]]; then return 0; fi
    sleep 0.2
  done
  if grep ^remembered <<<"$left"; then
    echo "Pacemaker still lists deleted resources as running, so it stays in maintenance mode. See crm_mon -1r." >&2
    return 1
  fi
}

# What Pacemaker still believes to run of these, and of the members of groups among them, on nodes that are there.
node_remembers() { # RESOURCE...
  node_cluster_status | awk -F '\t' -v ids=" $* " '
    { split($1, key, " ") }
    key[1] == "node" && $2 != "offline" { there[key[2]] }
    key[1] == "runs" && !($2 in there) { next }
    key[1] == "parts" && index(ids, " " key[2] " ") { ids = ids $2 " " }
    index(ids, " " (key[1] == "runs" ? key[2] : key[1] == "remembered" ? $2 : "\t") " ")'
}

list_elements() { # FILE...
  grep -ohE '<(primitive|group|clone|rsc_[a-z]+) id="[^"]*"' "$@" 2>/dev/null || true
}

# What plans have in the cluster by the notes, be they finished or not: all ids, and those of resources.
earlier='' earlier_resources=()

find_earlier_elements() {
  local found
  found=$(list_elements "$WORK_DIR"/{new,planned}.xml | grep -vxFf <(list_elements "$WORK_DIR"/{before,base}.xml)) ||
    true
  earlier=$(cut -d '"' -f 2 <<<"$found" | sort -u | xargs)
  mapfile -t earlier_resources < <(sed -n 's/^<primitive id="\(.*\)"/\1/p' <<<"$found" | sort -u)
}

has_earlier_plan() {
  cibadmin --query --scope resources 2>/dev/null | node_list_resources |
    grep -qxFf <(printf '%s\n' "${earlier_resources[@]:--}")
}

# The marker tells migrate.sh, too, that what is left of the plan is not all of it.
remove_plan() { # NODE
  note removing-plan
  share_notes
  run on "$1" node_remove_plan "${planned_ids[*]} ${plan[other_ids]} $earlier" "${planned_ids[@]}" \
    "${earlier_resources[@]}"
}

# The agents of kp2pcm record the VIPs and routes that they have added, and the watcher would add them again.
node_forget_agent_states() { # RESOURCE-OR-PATTERN...
  local id
  # shellcheck disable=SC2086 # a pattern
  for id in "$@"; do rm -f /run/resource-agents/{vip,IPaddr2,address,addresses,ip-route,route}-$id.state; done
}

remove_unused_agents() { # [PROFILE]
  doing "remove the kp2pcm agents that no resource uses" \
    on_each "${reachable_nodes[*]}" node_remove_unused_agents "${1:-}" || warn "Some unused agents are still installed."
}

# A stopped cluster needs the agents of its stored configuration. An agent needs those that it calls beside itself. The
# watcher ends without its files, and the standard profile has none.
node_remove_unused_agents() { # PROFILE
  local cib file used stored=/var/lib/pacemaker/cib/cib.xml
  cd /usr/lib/ocf/resource.d/kp2pcm 2>/dev/null || return 0
  if ! cib=$(cibadmin --query 2>/dev/null) && [[ -e $stored ]]; then cib=$(<"$stored"); fi
  used=$(tr '<' '\n' <<<"$cib" | sed -n '/ provider="kp2pcm"/s/.* type="\([^"]*\)".*/\1/p')
  # shellcheck disable=SC2086 # names of files
  for _ in 1 2 3; do used+=$'\n'$(grep -ohs '0%/\*}/[A-Za-z0-9._-]*' $used </dev/null | cut -d / -f 3 || true); done
  for file in *; do
    if grep -qxF "$file" <<<"$used" && [[ "$1 $file" != 'standard watcher.py' ]]; then continue; fi
    if grep -qs kp2pcm "$file"; then rm -v "$file"; fi
  done
  if [[ ! -e track && ! -e watcher.py ]]; then rm -rf /run/resource-agents/kp2pcm; fi
  rmdir --ignore-fail-on-non-empty "$PWD"
}
