# What the plan has, read from its own commands: pcs and cibadmin are functions of this script while it speaks.

# An ADDRESS is one of `resources` or `former`. Lists are words.
#   agent ID, group ID, property NAME; avoids ID NODE: yes
#   members GROUP: its ADDRESSes; score GROUP NODE; stays GROUP: yes if it does not go back; delay GROUP: seconds
#   address ADDRESS: how it is shown; place ADDRESS NODE: as eth0/24; key ADDRESS NODE: what it is looked up by
#   resource KEY NODE: the ADDRESS; noted NODE IP PLACE: yes if a plan has put it there. Nothing else is ever removed.
#   watched: attributes and services that the places of groups depend on. Of each, tracker ITEM: its resource;
#     bad ITEM: the value that speaks against a node; needed ITEM: the groups that cannot run without it
#   properties: their names; other_ids: of alerts and fencing levels; debian, fedora: packages
#   checked_units, notified_units: those that replace checks, or notify scripts; balancers: nodes; balanced_by
declare -A plan=([watched]='' [properties]='' [other_ids]='' [debian]='' [fedora]='' [checked_units]=''
  [notified_units]='' [balancers]='' [balanced_by]='')
# By `ID NAME` and `ID NAME@NODE`; and by ADDRESS the kind of interface that it leaves.
declare -A parameter_of=() leaving=()
# Ids of all resources; of addresses that move; of their groups; addresses of earlier plans alone; the keys of both.
planned_ids=() resources=() moving_groups=() former=() keys=()
# From the page above. READ_AS: the release that it was read as, the first that reads alike, the next that does not.
READ_AS=() needed_files=() requirements=() secrets=()

read_as() { READ_AS=("$1" "$3" "${5:-}"); } # RELEASE from RELEASE [before RELEASE]
# on NODE to run|read|look FILE [as USER [GROUP]]
needs_file() { needed_files+=("$2" "${7:-}" "${8:-}" "$4" "$5"); }
requires() { requirements+=("$@"); }     # PROGRAM|AGENT...
debian_has() { plan[debian]+=" $*"; }    # PACKAGE...
fedora_has() { plan[fedora]+=" $*"; }    # PACKAGE...
returns_after() { plan["delay $1"]=$2; } # GROUP SECONDS
replaces_checks() { plan[checked_units]=$*; }
replaces_notify_scripts() { plan[notified_units]=$*; }
leaves() { leaving[$1]=$2; }                                # ADDRESS-RESOURCE vmac|ipvlan
secret() { secrets+=("$@"); }                               # PLACEHOLDER file|environment SOURCE
balances() { plan[balanced_by]=$1 plan[balancers]=${*:2}; } # keepalived|ldirectord NODE...

watches() { # ATTRIBUTE-OR-SERVICE RESOURCE BAD-VALUE GROUP...
  plan[watched]+=" $1"
  plan["tracker $1"]=$2
  plan["bad $1"]=$3
  plan["needed $1"]=${4:+ ${*:4} }
}

for_each_command() { # FUNCTION-OF-THE-PLAN FUNCTION
  eval "pcs() { $2 pcs \"\$@\"; }; cibadmin() { $2 cibadmin \"\$@\"; }"
  "$1"
  unset -f pcs cibadmin
}

read_plan() {
  needs
  for_each_command plan note_command
  note_addresses
}

note_command() { # PROGRAM WORD...
  local word id=${4:-}
  case "$2 $3" in
    'property set')
      for word in "${@:4}"; do plan["property ${word%%=*}"]=${word#*=} plan[properties]+=" ${word%%=*}"; done
      ;;
    'resource create' | 'stonith create')
      planned_ids+=("$id")
      plan["agent $id"]=$5
      if [[ $2 == stonith ]]; then plan["agent $id"]=stonith:$5; fi
      for word in "${@:6}"; do
        case $word in op | meta) break ;; esac
        parameter_of["$id ${word%%=*}"]=${word#*=}
      done
      if [[ ${*: -1} == clone ]]; then planned_ids+=("$id-clone"); fi
      ;;
    'resource group')
      planned_ids+=("$5")
      for word in "${@:6}"; do plan["group $word"]=$5; done
      ;;
    'resource clone') planned_ids+=("$id-clone") ;;
    'resource meta') if [[ $* == *' resource-stickiness='[!0]* ]]; then plan["stays $id"]=yes; fi ;;
    'constraint location')
      case $5 in
        avoids) plan["avoids $id $6"]=yes ;;
        prefers) for word in "${@:6}"; do plan["score $id ${word%=*}"]=${word##*=}; done ;;
      esac
      ;;
    'stonith level') plan[other_ids]+=${plan[other_ids]:+ }fl-$6-$5 ;;
    'alert create') plan[other_ids]+=${plan[other_ids]:+ }${5#id=} ;;
    '--modify --scope') note_node_parameters "${*: -1}" ;;
  esac
}

note_parameter() { parameter_of["$1 $2"]=$3; }               # ID NAME VALUE
note_address() { resources+=("$1") && plan["group $1"]=$2; } # ADDRESS GROUP

# An address that is link-local, on lo, or on several interfaces counts on its own alone, as ADDRESS%INTERFACE.
note_addresses() {
  local resource group address node interface key list
  local -A uses=()
  for resource in "${planned_ids[@]}"; do
    group=${plan["group $resource"]:-}
    if [[ -z $group || ${plan["agent $resource"]:-} != *:@(IPaddr2|vip|address|addresses) ]]; then continue; fi
    read -ra list <<<"${parameter_of["$resource addresses"]:-${parameter_of["$resource ip"]}}"
    if [[ ${list[*]} == */* ]]; then note_list "$resource" "${list[@]}"; else resources+=("$resource"); fi
  done
  for resource in "${resources[@]}"; do uses[${parameter_of["$resource ip"]}]+=x; done
  for resource in "${resources[@]}"; do
    group=${plan["group $resource"]}
    if [[ -z ${plan["members $group"]:-} ]]; then moving_groups+=("$group"); fi
    plan["members $group"]+="$resource "
    address=${parameter_of["$resource ip"]}
    for node in "${nodes[@]}"; do
      interface=${parameter_of["$resource nic@$node"]:-${parameter_of["$resource nic"]:--}}
      plan["place $resource $node"]=$interface/${parameter_of["$resource cidr_netmask"]}
      key=$address
      if [[ $interface == lo || $address == fe[89ab]?:* || ${uses[$address]} == xx* ]]; then
        key+=%$interface
      fi
      plan["key $resource $node"]=$key
      plan["resource $key $node"]=$resource
      plan["address $resource"]=${plan["address $resource"]:-$key}
      if [[ " ${keys[*]} " != *" $key "* ]]; then keys+=("$key"); fi
    done
  done
}

# The places of this plan, and of the plans before it since Keepalived had the addresses.
read_places() {
  local node address place key
  while read -r node address place; do
    plan["noted $node $address $place"]=yes
    key=$address
    if [[ $place == lo/* || $address == fe[89ab]?:* ]]; then key+=%${place%/*}; fi
    if [[ -n ${plan["resource $key $node"]:-}${plan["resource $address%${place%/*} $node"]:-} ]]; then continue; fi
    plan["resource $key $node"]=$key
    plan["key $key $node"]=$key
    if [[ -n ${plan["address $key"]:-} ]]; then continue; fi
    plan["address $key"]=$key
    parameter_of["$key ip"]=$address
    keys+=("$key")
    former+=("$key")
  done < <(planned_places && print_recorded_places)
}

# The check.sh of earlier releases advises deleting every VIP in `places` that its own plan lacks, even a live one. So
# that file stays empty, and the list is in `all-places`. Their rollback.sh ends the list by removing `places`.
print_recorded_places() {
  { cat "$WORK_DIR/places" && cat "$WORK_DIR/all-places"; } 2>/dev/null || true
}

include_former() { resources+=("${former[@]}"); }

# The node with the best score, of those that may run something as far as Pacemaker has been asked.
best_of() { # GROUP
  local node
  for node in "${nodes[@]}"; do
    if [[ -n ${plan["score $1 $node"]:-} && ${pacemaker["node $node"]:-online} == @(online|maintenance) ]]; then
      printf '%s %s\n' "${plan["score $1 $node"]}" "$node"
    fi
  done | sort -srnk 1,1 | sed 's/.* //;q'
}
