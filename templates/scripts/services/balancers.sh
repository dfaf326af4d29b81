# This part keeps the IPVS services of the load balancers running after Keepalived has stopped.

# The systemd unit that runs Keepalived without VRRP, only to check the LVS real servers. It is unused with ldirectord.
CHECKER_UNIT=keepalived-checker.service
LDIRECTORD_PID_FILE=/run/ldirectord.ldirectord-kp2pcm.cf.pid

# Starts Keepalived while keeping clients away from failed LVS real servers. A starting Keepalived adds failed servers
# back to the IPVS table, so this function sets their weight to 0.
node_start_lvs_without_failed_servers() { # START-COMMAND...
  local known new spared='' pid file patience=100
  if [[ ! -e /proc/net/ip_vs ]] || ! known=$(ipvsadm --save -n 2>/dev/null); then patience=0; fi
  # Warn about each real server with weight 0, as set by inhibit_on_failure. It may keep that weight after it recovers.
  sed -nE 's/^-a .* -r ([^ ]+) .*-w 0( .*)?$/\1/p' <<<"${known:-}" |
    sed 's/$/ has the weight 0. If it keeps that weight after it recovers: ipvsadm --edit-server/'
  "$@" &
  pid=$!
  while ((patience > 0)); do
    kill -0 "$pid" 2>/dev/null || patience=$((patience - 1))
    # Find the real servers that Keepalived has just added. Ignore LVS virtual servers that had no working server.
    new=$(ipvsadm --save -n | awk '
      $1 != "-a" || !match($0, / -r [^ ]+/) { next }
      { service = substr($0, 1, RSTART); server = substr($0, 1, RSTART + RLENGTH) }
      FILENAME != "-" { had[server]; if (/ -w [1-9]/) serves[service] }
      service in serves && !(server in had)' <(echo "$known$spared") -) || true
    if [[ -z $new ]]; then sleep 0.005 && continue; fi
    sed -E 's/^-a/-e/; s/ -w [0-9]+/ -w 0/' <<<"$new" | ipvsadm --restore || true
    spared+=$'\n'$new
  done
  # The loop above has set failed LVS real servers to weight 0, to keep clients away. Keepalived may never raise that
  # weight again, so start a timer that restores the weights after five minutes.
  if [[ -n $spared ]]; then
    file=$(mktemp /run/kp2pcm.weights.XXXXXX) &&
      { declare -f node_restore_real_server_weights && echo "node_restore_real_server_weights ${spared@Q}"; } >"$file" &&
      systemd-run --quiet --on-active=5min bash "$file" ||
      echo "No timer could be started to restore these weights:$spared"
  fi
  wait "$pid"
}

node_restore_real_server_weights() { # LINES-OF-IPVSADM
  local line
  while read -r line; do
    if [[ -n $line && $(ipvsadm --save -n) == *"${line%% -w *} -w 0"* ]]; then ipvsadm --restore <<<"-e${line#-a}"; fi
  done <<<"$1"
}

add_hook place_checks verify_virtual_servers_of_active_nodes

verify_virtual_servers_of_active_nodes() {
  local node missing services restart=
  # The standby itself restarts ldirectord.
  if [[ ${plan[balanced_by]} == keepalived ]]; then restart="systemctl restart $CHECKER_UNIT; "; fi
  for node in ${plan[balancers]}; do
    if [[ " ${holders[*]} " != *" $node "* ]] || ! is_reachable "$node"; then continue; fi
    read -ra services <<<"${plan["balances $node"]:-}"
    missing=$(on_node "$node" node_list_missing_virtual_servers "${services[@]}")
    run_check_and_print_ok_or_failure "$node has its virtual servers" \
      "$node has VIPs, but its kernel lacks $missing. Run there: pcs node standby --wait; ${restart}pcs node unstandby" \
      test -z "$missing"
  done
}

node_list_missing_virtual_servers() { # ADDRESS:PORT...
  local table service missing=
  table=$(ipvsadm --save -n | awk '$1 == "-A" { print $3 }') || true
  for service in "$@"; do grep -qxF "$service" <<<"$table" || missing+=" $service"; done
  if [[ -z $table ]]; then echo 'all virtual servers'; else echo "${missing:+the virtual servers$missing}"; fi
}

# Checks that keepalived-checker.service runs. Without it, a failed real server would keep getting connections.
add_hook more_checks verify_real_server_checkers_run

verify_real_server_checkers_run() {
  local node state
  if [[ ${plan[balanced_by]} != keepalived ]]; then return 0; fi
  for node in ${plan[balancers]}; do
    if ! is_reachable "$node"; then continue; fi
    state=$(on_node "$node" systemctl show --property=ActiveState,UnitFileState "$CHECKER_UNIT" | sort | tr '\n' ' ')
    case $state in
      'ActiveState=active UnitFileState=enabled ') report_passed_check "Keepalived checks the real servers on $node" ;;
      'ActiveState=active '*) report_failed_check "$CHECKER_UNIT would not start at the next boot of $node" ;;
      *) report_failed_check "$CHECKER_UNIT does not run on $node, so that node cannot balance. Run there: systemctl restart $CHECKER_UNIT" ;;
    esac
  done
}

# A starting Keepalived stops the checker, and Pacemaker keeps the VIPs from a node on which neither runs.
add_hook restart_conflicts advise_start_of_real_server_checker

advise_start_of_real_server_checker() { # NODE
  if [[ ${plan[balanced_by]} == keepalived && " ${plan[balancers]} " == *" $1 "* ]]; then echo "systemctl start $CHECKER_UNIT"; fi
}

# The two units conflict. If both are enabled, systemd starts only the checker at boot, and no VIP comes up.
add_hook before_enable disable_real_server_checker

disable_real_server_checker() { # NODE
  if on_node "$1" systemctl is-enabled --quiet "$CHECKER_UNIT" 2>/dev/null; then
    run on_node "$1" systemctl disable "$CHECKER_UNIT" || true
  fi
}

stop_real_server_checks() {
  local node file=/etc/keepalived/keepalived-checker.conf
  for node in ${plan[balancers]}; do
    if ! is_reachable "$node"; then continue; fi
    if [[ ${plan[balanced_by]} == ldirectord ]]; then
      run on_node "$node" node_kill_ldirectord "$LDIRECTORD_PID_FILE"
    elif [[ $dry_run == no ]] && is_file_edited "$node" "$file"; then
      warn "$file on $node has been edited, and is kept. Keepalived does not read it. Copy the changes into" \
        "keepalived.conf. A real server that only this file has stays in the kernel unchecked: ipvsadm --delete-server"
      run on_node "$node" node_remove_real_server_checker "$CHECKER_UNIT" "/etc/systemd/system/$CHECKER_UNIT"
    else
      run on_node "$node" node_remove_real_server_checker "$CHECKER_UNIT" "/etc/systemd/system/$CHECKER_UNIT" "$file"
    fi
  done
}

# Removes keepalived-checker.service without clearing the IPVS table.
node_remove_real_server_checker() { # CHECKER-UNIT UNIT-FILE [FILE]
  systemctl disable "$1" 2>/dev/null || true
  if systemctl is-active --quiet "$1"; then
    # Without its file, the unit is not restarted.
    rm -f "$2"
    systemctl daemon-reload
    # Freeze all Keepalived processes before killing them. A child that sees its parent die would clear the IPVS table.
    systemctl kill --signal=SIGSTOP "$1"
    systemctl kill --signal=SIGKILL "$1"
  fi
  systemctl stop "$1" 2>/dev/null || true
  rm -f "${@:2}" "$2.d/kp2pcm.conf"
  systemctl daemon-reload
}

# Kills ldirectord and its children, because a clean stop would remove the IPVS services that Keepalived is about to
# take over. Pacemaker is in maintenance mode and does not restart it.
node_kill_ldirectord() { # PID-FILE
  local pid session
  if [[ -s $1 ]] && read -r pid <"$1" && grep -q ldirectord "/proc/$pid/cmdline" 2>/dev/null; then
    session=$(ps -o sid= -p "$pid")
    pkill -KILL -s "${session// /}" || true
  fi
  rm -f "$1" "$1.loaded"
}
