# Nodes that balance services with IPVS (`balances` of the page above): who keeps the services once Keepalived has
# stopped?

# Keepalived without VRRP, unless ldirectord does it.
CHECKER_UNIT=keepalived-checker.service

# Once Keepalived is stopped: the start of the checker would stop it.
hooks[when_managed]+=' start_checkers'

start_checkers() {
  local node
  if [[ ${plan[balanced_by]} != keepalived ]]; then return 0; fi
  for node in ${plan[balancers]}; do run on "$node" node_start_checker "$CHECKER_UNIT"; done
}

node_start_checker() { # CHECKER-UNIT
  systemctl daemon-reload
  systemctl enable --now "$1"
}

# Without the checker a failed server continues to get connections.
hooks[more_checks]+=' check_checkers'

check_checkers() {
  local node state
  if [[ ${plan[balanced_by]} != keepalived ]]; then return 0; fi
  for node in ${plan[balancers]}; do
    if ! is_reachable "$node"; then continue; fi
    state=$(on "$node" systemctl show --property=ActiveState,UnitFileState "$CHECKER_UNIT" | sort | tr '\n' ' ')
    case $state in
      'ActiveState=active UnitFileState=enabled ') ok "Keepalived checks the servers on $node" ;;
      'ActiveState=active '*) bad "$CHECKER_UNIT would not start at the next boot of $node" ;;
      *) bad "$CHECKER_UNIT does not run on $node: the servers are not checked there" ;;
    esac
  done
}

hooks[before_return]+=' end_balancers'

end_balancers() {
  local node
  for node in ${plan[balancers]}; do
    if ! is_reachable "$node"; then continue; fi
    if [[ ${plan[balanced_by]} == keepalived ]]; then
      run on "$node" node_remove_checker "$CHECKER_UNIT" "/etc/systemd/system/$CHECKER_UNIT" \
        /etc/keepalived/keepalived-checker.conf
    else
      run on "$node" node_end_ldirectord /run/ldirectord.ldirectord-kp2pcm.cf.pid
    fi
  done
}

# Ends the checker and removes it. It is suspended first: if only its parent were killed, it would take the services out
# of the kernel, where Keepalived finds them.
node_remove_checker() { # CHECKER-UNIT FILE...
  systemctl disable "$1" 2>/dev/null || true
  if systemctl is-active --quiet "$1"; then
    systemctl kill --signal=SIGSTOP "$1"
    systemctl kill --signal=SIGKILL "$1"
  fi
  systemctl stop "$1" 2>/dev/null || true
  rm -f "${@:2}"
  systemctl daemon-reload
}

# ldirectord would take its services out of the kernel when it ends. Killed with its children, which are of its session,
# it leaves them there, where Keepalived finds them; Pacemaker is in maintenance mode and does not start it again.
node_end_ldirectord() { # PID-FILE
  local pid session
  if [[ -s $1 ]] && read -r pid <"$1" && grep -q ldirectord "/proc/$pid/cmdline" 2>/dev/null; then
    session=$(ps -o sid= -p "$pid")
    pkill -KILL -s "${session// /}" || true
  fi
  rm -f "$1"
}
