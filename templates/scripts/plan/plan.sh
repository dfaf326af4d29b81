# This part reads the plan. It runs plan() with pcs and cibadmin replaced by functions that only record their arguments.

# Describes the migration plan. For example, plan[agent ID] is the agent of a resource, and plan[members GROUP] lists
# the VIPs of a resource group. plan[place VIP NODE] is the VIP's interface and prefix length, such as eth0/24.
declare -A plan=([watched]='' [debian]='' [fedora]='' [checked_units]=''
  [followed]='' [notified_units]='' [balancers]='' [balanced_by]='')
# parameter_of["vip1 nic"] is the parameter nic of the resource vip1. The key "vip1 nic@lb1" gives its value on lb1.
# leaving["vip1"] is `vmac` or `ipvlan` if the cutover moves vip1 from such a virtual interface to one like eth0.
declare -A parameter_of=() leaving=()
# planned_ids lists the IDs of all Pacemaker resources that the migration creates. `resources` lists only the VIPs.
planned_ids=() resources=() moving_groups=() former_vips=() vip_keys=()
# These arrays list what the preflight step checks: the Keepalived version, files, programs and secrets.
READ_AS=() needed_files=() requirements=() secrets=()

set_expected_keepalived_version() { READ_AS=("$1" "$3" "${5:-}"); }           # EXPECTED from OLDEST [before TOO-NEW]
needs_file() { needed_files+=("$2" "${7:-}" "${8:-}" "$4" "$5"); }            # on NODE to run[-if-safe]|read|look FILE [as USER [GROUP]]
needs_programs() { requirements+=("$@"); }                                    # PROGRAM-OR-AGENT-REQUIRED-ON-EVERY-NODE...
needs_debian_packages() { plan[debian]+=" $*"; }                              # PACKAGE[=PROGRAM]...
needs_fedora_packages() { plan[fedora]+=" $*"; }                              # PACKAGE[=PROGRAM]...
declare_preempt_delay() { plan["delay $1"]=$2; }                              # GROUP SECONDS
record_units_found_in_track_scripts() { plan[checked_units]=$*; }             # SYSTEMD-UNIT...
declare_services_of_group() { plan["services $1"]=${*:2}; }                   # GROUP CLONED-RESOURCE...
record_units_that_replace_notify_scripts() { plan[notified_units]=$*; }       # SYSTEMD-UNIT...
mark_vip_for_move_to_base_interface() { leaving[$1]=$2; }                     # VIP vmac|ipvlan
warn_before_drill() { plan[drill_warnings]+=$1$'\n'; }                        # SENTENCE
needs_secret() { secrets+=("$@"); }                                           # PLACEHOLDER file|environment PATH|NAME
add_load_balancers_to_plan() { plan[balanced_by]=$1 plan[balancers]=${*:2}; } # keepalived|ldirectord NODE...
declare_virtual_servers() { plan["balances $1"]=${*:2}; }                     # NODE ADDRESS:PORT...

# Records a health check, such as a track script, in the array `plan`. RESOURCE runs the check. When the result on a
# node is BAD-VALUE, no resource group in the GROUP arguments may run on that node.
declare_health_check() { # ATTRIBUTE-OR-SERVICE RESOURCE BAD-VALUE GROUP...
  plan[watched]+=" $1"
  plan["tracker $1"]=$2
  plan["bad $1"]=$3
  plan["needed $1"]=${4:+ ${*:4} }
}

# These record the copies that the cluster runs, and the files whose stops of Keepalived are replaced or do no harm.
script_copies=() handled_stops=()
copy_script() { script_copies+=("$(quote_words "${@:2}")"); } # on NODE FILE [LINE OLD NEW]...
accept_stops() { handled_stops+=("$2 $4"); }                  # on NODE in FILE

# Records a command whose placeholders stand for secrets in a node's keepalived.conf. With `like`, the plan was made
# without that file, in which the instance or sync group may have another name.
commands_with_secrets=()
needs_secrets_of_command() { commands_with_secrets+=("$(quote_words "${@:2}")"); } # on NODE at|like PLACE WORD...

# Records a job or a unit setting whose warning kp2pcm.yaml accepts.
accepted_controls=()
accept_control_of_keepalived() { accepted_controls+=("$1"); } # FILE:LINE[=UNIT]

# Records that a check fails on some nodes by design.
declare_role_check() { plan["succeeds-on $1"]=$2; } # ATTRIBUTE one-node|some-nodes

declare_followed_resource() { # GROUP CLONE
  if [[ -z ${plan["followers $2"]:-} ]]; then plan[followed]+=" $2"; fi
  plan["followers $2"]+="$1 " plan["follows $1"]=$2
}
declare_keepalived_priority() { plan["priority $1 $2"]=$3 plan["preempts $1 $2"]=$4; } # GROUP NODE PRIORITY [no]preempt
declare_role_script() { plan["role-scripts $1"]+=$2$'\n'; }                            # CLONE SCRIPT

for_each_pcs_or_cibadmin_command() { # FUNCTION-WITH-THE-COMMANDS CALLBACK
  eval "pcs() { $2 pcs \"\$@\"; }; cibadmin() { $2 cibadmin \"\$@\"; }"
  "$1"
  unset -f pcs cibadmin
}

read_plan() {
  declare_needs
  for_each_pcs_or_cibadmin_command plan record_planned_command
  derive_plan_from_commands
  run_hook plan_parsed
  build_vip_lookup_tables
}

derive_plan_from_commands() {
  local key id
  read -ra planned_ids <<<"${planned[ids]}"
  for key in "${!planned[@]}"; do
    case $key in
      'property '* | 'group '* | 'avoids '* | 'score '*) plan[$key]=${planned[$key]} ;;
      # The scripts treat a wrapper such as retry-IPaddr2 like the agent that it runs.
      'agent '*) plan[$key]=${planned[$key]/kp2pcm:retry-/heartbeat:} ;;
      'value '*) parameter_of[${key#value }]=${planned[$key]} ;;
    esac
  done
  for id in ${planned[resources]}; do
    if [[ -n ${parameter_of["$id name"]:-} ]]; then plan["setters ${parameter_of["$id name"]}"]+="$id "; fi
  done
  for id in ${planned[groups]}; do
    if [[ ${planned["meta $id resource-stickiness"]:-0} != 0 ]]; then plan["stays $id"]=yes; fi
  done
  store_rules_of_checks
}

record_resource_parameter() { parameter_of["$1 $2"]=$3; }       # ID NAME VALUE
add_vip_to_plan() { resources+=("$1") && plan["group $1"]=$2; } # VIP GROUP

# Finds the VIPs among the plan's resources, and records the group, address and interface of each VIP in `plan`.
build_vip_lookup_tables() {
  local resource group address node interface key list
  local -A uses=()
  for resource in "${planned_ids[@]}"; do
    group=${plan["group $resource"]:-}
    if [[ -z $group || ${plan["agent $resource"]:-} != *:@(IPaddr2|vip|address|addresses) ]]; then continue; fi
    read -ra list <<<"${parameter_of["$resource addresses"]:-${parameter_of["$resource ip"]}}"
    if [[ ${list[*]} == */* ]]; then register_vip_list "$resource" "${list[@]}"; else resources+=("$resource"); fi
  done
  for resource in "${resources[@]}"; do uses[${parameter_of["$resource ip"]}]+=x; done
  for resource in "${resources[@]}"; do
    group=${plan["group $resource"]}
    # The array moving_groups lists the resource groups that contain a VIP.
    if [[ -z ${plan["members $group"]:-} ]]; then moving_groups+=("$group"); fi
    plan["members $group"]+="$resource "
    address=${parameter_of["$resource ip"]}
    for node in "${nodes[@]}"; do
      interface=${parameter_of["$resource nic@$node"]:-${parameter_of["$resource nic"]:--}}
      plan["place $resource $node"]=$interface/${parameter_of["$resource cidr_netmask"]}
      # Append %INTERFACE to the address if the IP alone is ambiguous: it is link-local, on lo, or used by several VIPs.
      key=$address
      if [[ $interface == lo || $address == fe[89ab]?:* || ${uses[$address]} == xx* ]]; then
        key+=%$interface
      fi
      plan["key $resource $node"]=$key
      plan["resource $key $node"]=$resource
      plan["address $resource"]=${plan["address $resource"]:-$key}
      # Collect the IP address of each VIP in vip_keys, for example 192.0.2.10 or fe80::1%eth0.
      if [[ " ${vip_keys[*]} " != *" $key "* ]]; then vip_keys+=("$key"); fi
    done
  done
}

# Loads the node and interface of each VIP, from this migration plan and from earlier ones. When the scripts clean up
# VIPs, they delete an address only at these locations, so that addresses added by the user stay.
read_vips_of_all_plans() {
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
    vip_keys+=("$key")
    former_vips+=("$key") # An earlier run of migrate.sh configured this VIP, but the current plan no longer has it.
  done < <(print_planned_vips && print_vips_of_earlier_plans)
}

# Prints the VIPs that earlier runs of migrate.sh saved in the state files. Prints nothing after a rollback.
print_vips_of_earlier_plans() {
  { cat "$WORK_DIR/places" && cat "$WORK_DIR/all-places"; } 2>/dev/null || true
}

include_vips_of_earlier_plans() { resources+=("${former_vips[@]}"); }
