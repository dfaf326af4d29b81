# shellcheck shell=bash disable=SC1091,SC2015,SC2034 # what a test lays out, and what it reads
# Functions that stand for the programs that the scripts call. Every bash reads them first (BASH_ENV), and they start no
# process: that would take most of the time. Each call writes down the node, its name and its arguments, NUL between
# them, and answers from the files of the world that the test has laid out.

stand_in() { # PROGRAM ARGUMENT...
  local name=$1 last=${*: -1} address holder interface length device line text
  printf '%s\0' "$STUB_NODE" "$name" ${CIB_file:+--on-a-file} "${@:2}" '' >>"$STUB_WORLD/calls"
  shift
  # What else a call does, where a test has laid it out: it may change the world, or `exit`, which ends a command of run.
  if [[ -f $STUB_WORLD/hook ]]; then . "$STUB_WORLD/hook"; fi
  case $name in
    # The last of a pipe, so that no script ends here.
    ssh)
      if is_listed unreachable "$1"; then exit 255; fi
      STUB_NODE=$1
      if (($# > 1)); then exec "${@:2}"; fi
      ;;
    uname) echo "$STUB_NODE" ;;
    getent) grep " $last$" "$STUB_WORLD/hosts" || return 2 ;;
    mountpoint) is_listed mounts "$STUB_NODE $last" ;;
    pgrep) answer keepalived-processes ;;
    # The machine is all of its nodes at once: of the lock of another one the world says whether it is held.
    flock) [[ $1 != -n || ! -e $STUB_WORLD/locked ]] ;;
    ip)
      device="$* "
      device=${device#* dev }
      device=${device%% *}
      if [[ $* != *' to '* && $* != '-o addr show' ]]; then return 0; fi
      while read -r holder address interface length; do
        if [[ $holder == "$STUB_NODE" && ($address == "$last" || $last == show) ]] &&
          [[ $* != *' dev '* || $interface == "$device" ]]; then
          echo "2: $interface    inet $address/$length scope global"
        fi
      done <"$STUB_WORLD/addresses"
      ;;
    systemctl)
      text=
      case $1 in
        list-unit-files) answer enabled-units ;;
        is-active) if [[ -d $STUB_WORLD/on ]]; then [[ -s $STUB_WORLD/on/$STUB_NODE-${last%.service} ]]; fi ;;
        show)
          if [[ -d $STUB_WORLD/on ]]; then
            find_unit "${last%.service}"
          elif [[ -e $STUB_WORLD/$last ]]; then
            text=$(<"$STUB_WORLD/$last")
          else
            text=$(<"$STUB_WORLD/unit")
          fi
          while read -r line; do
            if [[ ,${2#--property=}, == *,"${line%%=*}",* ]]; then echo "$line"; fi
          done <<<"$text"
          ;;
      esac
      ;;
    pcs)
      case $* in
        --version) echo 0.11.5 ;;
        'status pcsd '*) [[ -e $STUB_WORLD/authorized ]] ;;
        'host auth '*) cat >"$STUB_WORLD/authorized" ;;
      esac
      ;;
    crm_resource) if [[ $1 == --version ]]; then echo "Pacemaker ${STUB_PACEMAKER:-2.1.5}"; fi ;;
    crm_mon) answer status ;;
    firewall-cmd) [[ -e $STUB_WORLD/firewall ]] && answer firewall ;;
    keepalived) answer keepalived-version ;;
    corosync) echo "Corosync Cluster Engine, version '3.1.7'" ;;
    corosync-cmapctl) answer "$2" ;;
    crm_simulate)
      if [[ $* == *' --node-fail '* ]]; then
        simulate_failure "$last"
      else
        [[ ! -e $STUB_WORLD/no-simulation ]] && answer simulation
      fi
      ;;
    df | corosync-quorumtool) answer "$name" ;;
    crm_attribute)
      if [[ $* != *' --update '* ]]; then
        answer "$4"
      elif [[ -z ${CIB_file:-} ]]; then
        printf '%s\n' "$last" >"$STUB_WORLD/$4"
      fi
      ;;
    # The file that is new, from which a world that reacts takes what it is given.
    crm_diff) if [[ $(<"$2") != "$(<"$4")" ]]; then echo "$4"; fi ;;
    cibadmin)
      case $* in
        *' --scope resources') answer primitives ;;
        '--query --scope configuration')
          if [[ -f $STUB_WORLD/cib ]]; then answer cib; else echo '<configuration/>'; fi
          ;;
        '--query '*'--xpath '*) [[ ! -e $STUB_WORLD/nothing-found ]] ;;
      esac
      ;;
  esac
}

answer() { # FILE
  local text=
  if [[ -f $STUB_WORLD/$1 ]]; then IFS= read -r -d '' text <"$STUB_WORLD/$1" || printf %s "$text"; fi
}

# Unless the test has laid out another answer, another node starts all resources.
simulate_failure() { # NODE
  local line
  if [[ -f $STUB_WORLD/failover ]]; then answer failover && return 0; fi
  while read -r line; do
    if [[ $line =~ ^\<resource\ id=\"([^\"]*) ]]; then echo "  * Move  ${BASH_REMATCH[1]}  ( $1 -> other )"; fi
  done <"$STUB_WORLD/status"
}

is_listed() { # FILE LINE
  [[ -f $STUB_WORLD/$1 && $'\n'$(<"$STUB_WORLD/$1")$'\n' == *$'\n'"$2"$'\n'* ]]
}

# The connection to a node in the place of the scripts' own, which starts a bash there and gives it all functions: a
# process of this shell has them already. In a subshell or the right side of a pipe an `if` round it would turn `set -e`
# off; and of a process substitution that has ended before `wait` bash 5.2 forgets the status, so it says that itself.
reach() { # FILE NODE COMMAND...
  local status
  {
    read -r status < <(exec 6>&1 >&5 5>&- && trap 'echo "$?" >&6' EXIT && on_this_node "${@:2}") || true
  } <"$1" 5>&1
  return "${status:-137}"
}

on_this_node() { # NODE COMMAND...
  node_shell=$BASHPID
  if [[ $1 != "$this_node" ]]; then stand_in ssh "$1"; fi
  this_node=$1 PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin
  umask 022
  set -euo pipefail
  "${@:2}"
}

# Nothing changes while a script waits, but by a hook, and a second passes at once.
sleep() {
  stand_in sleep "$@"
  SECONDS=$((SECONDS + 1))
}

# Whoever reads the one byte of 18 may change the world.
if [[ ! -e /dev/fd/18 ]]; then
  exec 18<> <(:)
  echo >&18
fi

# Also after a script has used their names itself.
make_stand_ins() {
  local path
  for path in "$STUB_WORLD"/bin/* df corosync-quorumtool busctl systemd-run mount umount; do
    eval "${path##*/}() { stand_in ${path##*/} \"\$@\"; }"
  done
}
make_stand_ins
