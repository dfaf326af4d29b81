# shellcheck shell=bash
# `kp2pcm collect` runs the checks of preflight that only read, and that need neither a plan nor another node.
# preflight-checks.ts adds the `node_…` functions of templates/scripts that this file calls.
# shellcheck disable=SC2034 # Those functions use the variables.
this_node=node original_no_proxy=${no_proxy-}

# Turns each line `problem TEXT` into `stop KIND SUBJECT TEXT`. The kind of a risk is its code.
print_stops() { # KIND [SUBJECT]
  local word text
  while read -r word text; do
    if [[ $word == problem ]]; then echo "stop $1 ${2:--} $text"; fi
    # The text of KP773 ends with the unit.
    if [[ $word == risk && $text == KP773* ]]; then echo "stop KP773 ${text##* } ${text#* }"; fi
    if [[ $word == risk && $text != KP773* ]]; then echo "stop ${text%% *} - ${text#* }"; fi
  done
}

# Runs is_cluster_created_by_migration for this node alone. kp2pcm 1.0.0 had one directory for each plan.
has_own_cluster() { # MARKS
  local WORK_DIR reachable_nodes=("$this_node")
  local -A facts=(["$this_node marks"]=$1)
  for WORK_DIR in /var/lib/kp2pcm/*; do is_cluster_created_by_migration && return 0; done
  return 1
}

# Fails on a migrated node, because an update skips most of these checks.
check_host() {
  local key value name='' members=''
  local -A fact=()
  while read -r key value; do fact[$key]+=${fact[$key]:+ }$value; done < <(node_print_facts keepalived.service)
  # migrate.sh replaces the cluster that Debian's package creates.
  if [[ "${fact[cluster]} ${fact[address]}${fact[resource]}" != 'debian 127.0.0.1' ]]; then name=${fact[cluster]}; fi
  if compgen -G '/var/lib/kp2pcm/*/cutover-begun' >/dev/null; then return 1; fi
  # KP_WORK_DIR may have moved that file. Pacemaker may be stopped on this node, and Keepalived may be uninstalled.
  if [[ (-n $name || ${fact["cluster-runs"]} == active) && ${fact[UnitFileState]} != enabled && ${fact[ActiveState]} != active ]]; then
    return 1
  fi
  echo checked
  if [[ -n $name ]]; then echo "cluster $name"; fi
  if [[ -n $name ]] && ! has_own_cluster "${fact[marks]}"; then members=" $this_node "; fi
  if command -v pcs >/dev/null; then node_check_releases 0 portable releases; fi
  # The id of a process would change the facts at each restart.
  node_print_why_host_cannot_be_migrated keepalived.service "$members" | sed -E 's/, process [0-9]+,//' | print_stops setup
  node_check_host | print_stops host
  node_check_host "$HOSTNAME" | grep -F " $HOSTNAME " | print_stops name "$HOSTNAME"
  node_report_expired_account | print_stops account
  node_report_lasting_outages keepalived.service ' ' yes | print_stops host
  # The plan decides the timeout.
  node_check_watchdog /dev/watchdog 0 | grep -v 'the plan has 0 s' | print_stops watchdog /dev/watchdog
  if [[ -n ${fact[starter]} ]]; then
    echo "stop host - systemd starts keepalived.service with ${fact[starter]} too. Remove that: systemctl edit --full ${fact[starter]}"
  fi
  if [[ -n $members && ${fact[UnitFileState]} == enabled && ${fact["cluster-boot"]} != enabled ]]; then
    echo "stop KP777 - Keepalived starts at boot, but the cluster does not. Run there: pcs cluster enable"
  fi
  if [[ ! -x /usr/sbin/keepalived ]]; then
    echo "stop checker - the health checker needs /usr/sbin/keepalived. Make that path a link to your Keepalived."
  fi
  ip -o address show scope global dynamic | grep -vwE 'temporary|deprecated' | while read -r _ _ _ value _; do
    echo "stop KP771 ${value%/*} Corosync would use the dynamic address ${value%/*}. Make it static. If the DHCP server" \
      "or your cloud reserves it, accept this risk."
  done
}

check_vip() { # ADDRESS
  if [[ -z $(ip -o address show dev lo to "$1") ]]; then return 0; fi
  echo "stop vip $1 $1 is on lo, and the cutover would remove it. If that node is also a real server of LVS, kp2pcm" \
    "cannot migrate it. Otherwise delete the address from lo."
}

# Prints only a wrong place, so that a normal failover does not change the facts.
check_place() { # ADDRESS INTERFACE|'' PREFIX-LENGTH
  local interface length
  node_find_addresses "$1" | while read -r _ interface length; do
    if [[ $interface == lo || $interface/$length == "${2:-$interface}/$3" ]]; then continue; fi
    echo "stop place $1,$interface,$length $1 is $interface/$length, but keepalived.conf says ${2:-$interface}/$3." \
      "Reload Keepalived if the file has changed. Otherwise find out what has added the address."
  done
}

check_route() { # ip4|ip6 ADDRESS PREFIX-LENGTH TABLE
  node_check_route_agent '' '18|keepalived' "$1" "$2/$3" "$4" | sed -E 's/ expires [0-9]+sec//' | print_stops route "$2,$3,$4"
}

# `collect` runs no agent.
node_call_agent_monitor() { :; }

check_file() { # USER GROUP run|read FILE [must-be-safe]
  # Keepalived takes the word after an unquoted script for the account, so that word may be a password.
  if [[ -n $1 ]] && ! id -- "$1" &>/dev/null; then
    echo "stop file $4 the account that keepalived.conf names for $4 does not exist. Create it, or name another one."
    return 0
  fi
  node_verify_user_can_run_or_read_file "${@:1:4}" | print_stops file "$4"
  if [[ -n $5 ]]; then node_check_script_security "$1" "$2" "$4" | print_stops file "$4"; fi
}

# The translation reads the scripts itself.
node_report_lines_that_name_keepalived() { :; }

# report_systemd_unit_problem calls `problem`.
problem() { echo "problem ${*#this node: }"; }

check_unit() { # UNIT
  local key unit more
  read -r key unit more < <(node_list_systemd_unit_problems "$1")
  if [[ $key == @(missing|alias|empty) ]]; then report_systemd_unit_problem 'this node' "$key" "$unit" "$more" | print_stops unit "$1"; fi
}
