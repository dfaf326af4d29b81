# When Keepalived is killed, systemd must neither restart it nor run ExecStopPost, which often removes the VIPs. The
# drop-in is in /run, so that it is gone at the next boot. Its name sorts after override.conf.
node_forbid_restart() { # UNIT
  if [[ $(systemctl show --property=Restart,ExecStopPost "$1") == Restart=no ]]; then return 0; fi
  mkdir -p "/run/systemd/system/$1.d"
  printf '[Service]\nRestart=no\nRestartForceExitStatus=\nExecStopPost=\n' >"/run/systemd/system/$1.d/zzzz-kp2pcm.conf"
  systemctl daemon-reload
  if [[ $(systemctl show --property=Restart "$1") != Restart=no ]]; then
    echo "systemd would start $1 again: see systemctl cat $1" >&2
    return 1
  fi
}

node_allow_restart() { # UNIT
  if [[ -e /run/systemd/system/$1.d/zzzz-kp2pcm.conf ]]; then
    rm -f "/run/systemd/system/$1.d/zzzz-kp2pcm.conf"
    systemctl daemon-reload
  fi
  systemctl reset-failed "$1" 2>/dev/null || true
}

node_unmask_keepalived() { # UNIT
  if [[ $(systemctl show --property=LoadState "$1") == LoadState=masked ]]; then systemctl --quiet unmask "$1"; fi
}

# Prints the configuration file that Keepalived's options name. Prints nothing if Keepalived reads the default file.
node_find_config_file() {
  cat /etc/default/keepalived /etc/sysconfig/keepalived 2>/dev/null |
    sed -nE 's/^[A-Z_]+=.*(-f *|--use-file[= ])([^ "]+).*/\2/p' || true
}

# What it says of its configuration, each complaint once. Releases before 2.0.4 know no such test.
node_test_keepalived() {
  local file
  file=$(node_find_config_file)
  { keepalived --config-test ${file:+--use-file="$file"} 2>&1 || true; } | sort -u
}

# It leaves its addresses up. `asleep`: only where a cutover has left it suspended. Awake it would consider the others
# failed.
node_kill_keepalived() { # UNIT any|asleep
  local process
  process=$(systemctl show --property=MainPID "$1")
  if [[ $2 == any ]] || grep -qs '^State:.T' "/proc/${process#MainPID=}/status"; then
    node_forbid_restart "$1"
    node_release_daemons "$1" resume || true
    node_signal SIGKILL "$1"
    node_wait_for_end "$1"
  fi
  node_allow_restart "$1"
  node_restore_arp_ignore
}

# Prints `KIND PID SECONDS NAME` for each process in the unit's control group that is not Keepalived itself. KIND is
# `script` for a process that Keepalived has started itself, else `daemon`. Readers of a FIFO are left out, because an
# agent starts them again.
node_list_started_processes() { # UNIT
  local group main pid parent leader session state seconds name kind
  group=$(systemctl show --property=ControlGroup "$1") main=$(systemctl show --property=MainPID "$1")
  if [[ $group != *=/* ]]; then return 0; fi
  { grep -lszP ":\Q${group#*=}\E[/\n]" /proc/[0-9]*/cgroup || true; } | cut -d / -f 3 |
    { xargs -r ps -o pid=,ppid=,pgid=,sid=,stat=,etimes=,comm= -p || true; } |
    while read -r pid parent leader session state seconds name; do
      if [[ $state == Z* || /proc/$pid/exe -ef /proc/${main#*=}/exe ]]; then continue; fi
      if [[ -p $(tail -z -n 1 "/proc/$pid/cmdline" 2>/dev/null | tr -d '\0') ]]; then continue; fi
      kind=daemon
      # Keepalived also adopts orphans. Each script leads a process group, but no session.
      if [[ /proc/$parent/exe -ef /proc/${main#*=}/exe && $leader == "$pid" && $session != "$pid" ]]; then kind=script; fi
      echo "$kind $pid $seconds $name"
    done
}

# Moves the daemons that Keepalived's scripts have started into a scope of their own, where signals to the unit do not
# reach them. systemd moves them a moment after the call, and refuses the call if one of them has just ended.
node_release_daemons() { # UNIT [resume]
  local attempt pids previous=
  for attempt in {1..30}; do
    mapfile -t pids < <(node_list_started_processes "$1" | awk '$1 == "daemon" { print $2 }')
    if ((${#pids[@]} == 0)); then return 0; fi
    # Checks start short-lived commands all the time. Only a process that was there before counts.
    if ((attempt > 5)) && ! grep -qxF "$previous" < <(printf '%s\n' "${pids[@]}"); then return 0; fi
    previous=$(printf '%s\n' "${pids[@]}")
    busctl call org.freedesktop.systemd1 /org/freedesktop/systemd1 org.freedesktop.systemd1.Manager \
      StartTransientUnit 'ssa(sv)a(sa(sv))' "kp2pcm-daemons-$$-$attempt.scope" fail 2 \
      Description s "Daemons started by the scripts of $1" PIDs au "${#pids[@]}" "${pids[@]}" 0 &>/dev/null || true
    if [[ ${2:-} == resume ]]; then kill -s CONT "${pids[@]}" 2>/dev/null || true; fi
    sleep 0.05
  done
  echo "systemd does not move the processes ${pids[*]} out of $1. Is D-Bus running?" >&2
  return 1
}

node_signal() { # SIGNAL UNIT
  if systemctl is-active --quiet "$2"; then systemctl kill --signal="$1" "$2"; fi
}

# `activating` would be one that systemd starts again.
node_wait_for_end() { # UNIT
  for _ in {1..50}; do
    case $(systemctl show --property=ActiveState "$1") in ActiveState=inactive | ActiveState=failed) return 0 ;; esac
    sleep 0.1
  done
  echo "$1 does not end" >&2
  return 1
}

# Runs a function on each of these nodes. It prints a line and reads one, which comes when all nodes have printed
# theirs, as often as said. If one does not in time, or prints `moved`, no line comes any more, and each has to undo
# what it has done; the status is 2.
at_once() { # TIMES "NODE..." FUNCTION ARGUMENT...
  local directory node pid turn patience=30 status=0 fifos=() pids=()
  directory=$(mktemp -d)
  mkfifo "$directory/said"
  exec 7<>"$directory/said"
  for node in $2; do
    mkfifo "$directory/to-$node"
    fifos+=("$directory/to-$node")
    on_with_input "$directory/to-$node" "$node" "${@:3}" >&7 &
    pids+=("$!")
  done
  # A node that has gone away keeps the line from no other one.
  exec 8> >(exec tee -p "${fifos[@]}" >/dev/null)
  for ((turn = 0; turn < $1; turn++)); do
    if ! timeout "$patience" head -n "${#pids[@]}" <&7 | { ! grep -qx moved; }; then
      warn "Not every node of $2 answers, or VRRP has just moved an address."
      status=2
      break
    fi
    echo go >&8
    # All connections are open now. Less than the three seconds after which a node takes back what it has begun.
    patience=2
  done
  exec 7>&- 8>&-
  for pid in "${pids[@]}"; do wait "$pid" || status=${status/0/1}; done
  rm -rf "$directory"
  return "$status"
}
