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
  systemctl enable "$1"
  node_spare_failed_servers systemctl start "$1"
}

# A Keepalived that starts takes every real server for good until its checks have failed. What it adds at once to a service
# that has others was out of it, and gets the weight 0; the checker removes it soon. If it has recovered just then, a timer
# gives it its weight after five minutes.
node_spare_failed_servers() { # COMMAND-THAT-STARTS-IT...
  local known new spared='' pid file patience=100
  if [[ ! -e /proc/net/ip_vs ]] || ! known=$(ipvsadm --save -n 2>/dev/null); then patience=0; fi
  # With inhibit_on_failure. Keepalived leaves the weight of a server that it finds.
  sed -nE 's/^-a .* -r ([^ ]+) .*-w 0( .*)?$/\1 has the weight 0. If it keeps that weight after it recovers: ipvsadm --edit-server/p' <<<"${known:-}"
  "$@" &
  pid=$!
  while ((patience > 0)); do
    kill -0 "$pid" 2>/dev/null || patience=$((patience - 1))
    new=$(ipvsadm --save -n | awk '
      $1 != "-a" || !match($0, / -r [^ ]+/) { next }
      { service = substr($0, 1, RSTART); server = substr($0, 1, RSTART + RLENGTH) }
      FILENAME != "-" { had[server]; if (/ -w [1-9]/) serves[service] }
      service in serves && !(server in had)' <(echo "$known$spared") -) || true
    if [[ -z $new ]]; then sleep 0.005 && continue; fi
    sed -E 's/^-a/-e/; s/ -w [0-9]+/ -w 0/' <<<"$new" | ipvsadm --restore || true
    spared+=$'\n'$new
  done
  if [[ -n $spared ]]; then
    file=$(mktemp /run/kp2pcm.weights.XXXXXX) &&
      { declare -f node_give_weights && echo "node_give_weights ${spared@Q}"; } >"$file" &&
      systemd-run --quiet --on-active=5min bash "$file" ||
      echo "No timer could be started to restore these weights:$spared"
  fi
  wait "$pid"
}

# To those that still have none.
node_give_weights() { # LINES-OF-IPVSADM
  local line
  while read -r line; do
    if [[ -n $line && $(ipvsadm --save -n) == *"${line%% -w *} -w 0"* ]]; then ipvsadm --restore <<<"-e${line#-a}"; fi
  done <<<"$1"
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
      'ActiveState=active UnitFileState=enabled ') ok "Keepalived checks the real servers on $node" ;;
      'ActiveState=active '*) bad "$CHECKER_UNIT would not start at the next boot of $node" ;;
      *) bad "$CHECKER_UNIT does not run on $node, so the real servers are not checked there" ;;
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
