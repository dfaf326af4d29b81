add_hook before_kill node_save_daemons_from_kill

# Moves daemons that Keepalived's scripts have started (such as haproxy) out of Keepalived's cgroup. They would
# otherwise die in the cutover, which kills every process in that cgroup.
move_daemons_out_of_keepalived_cgroup() {
  run on_nodes "${nodes[*]}" node_move_daemons_out_of_cgroup "$KEEPALIVED_UNIT" ||
    die "The cutover would kill daemons that Keepalived's scripts have started. Keepalived has not been touched."
}

# Prints `KIND PID SECONDS NAME` for each process in Keepalived's control group, except Keepalived itself. KIND is
# `script` for a process that Keepalived has started directly, else `daemon`. Scripts that read a notify FIFO are left
# out, because the fifo agent starts them again.
node_list_keepalived_descendants() { # UNIT
  local group main pid parent leader session state seconds name kind
  group=$(systemctl show --property=ControlGroup "$1") main=$(systemctl show --property=MainPID "$1")
  if [[ $group != *=/* ]]; then return 0; fi
  { grep -lszP ":\Q${group#*=}\E[/\n]" /proc/[0-9]*/cgroup || true; } | cut -d / -f 3 |
    { xargs -r ps -o pid=,ppid=,pgid=,sid=,stat=,etimes=,comm= -p || true; } |
    while read -r pid parent leader session state seconds name; do
      if [[ $state == Z* || /proc/$pid/exe -ef /proc/${main#*=}/exe ]]; then continue; fi
      if [[ -p $(tail -z -n 1 "/proc/$pid/cmdline" 2>/dev/null | tr -d '\0') ]]; then continue; fi
      kind=daemon
      # Tell Keepalived's track and notify scripts apart from daemons that they have started, such as haproxy. A script
      # is a child of Keepalived with its own process group, but without its own session.
      if [[ /proc/$parent/exe -ef /proc/${main#*=}/exe && $leader == "$pid" && $session != "$pid" ]]; then kind=script; fi
      echo "$kind $pid $seconds $name"
    done
}

# Moves the daemons that Keepalived's scripts have started into a new systemd scope, where they outlive Keepalived.
node_move_daemons_out_of_cgroup() { # UNIT [resume, to also send SIGCONT to the daemons]
  local attempt pids previous=
  # Retry until no daemon is left. systemd works asynchronously, and rejects a request if one process has just exited.
  for attempt in {1..30}; do
    mapfile -t pids < <(node_list_keepalived_descendants "$1" | awk '$1 == "daemon" { print $2 }')
    if ((${#pids[@]} == 0)); then return 0; fi
    # Track scripts keep starting new processes, which are not daemons. So after five attempts, report success if none
    # of the processes was already there at the previous attempt.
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

node_save_daemons_from_kill() { node_move_daemons_out_of_cgroup "$1" resume || true; } # UNIT
