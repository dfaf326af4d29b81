# shellcheck shell=bash disable=SC1091,SC2015,SC2034 # the tests provide the hook file and read the variables
# Stubs for the programs that the generated scripts call. Every bash process of a test loads this file through BASH_ENV.
# The stubs are shell functions, because starting processes would take most of the test time.
# Each stub appends the node, the program name and the arguments to the file `calls`, separated by NUL characters. It
# then answers from the files that the test has written to the directory $STUB_WORLD.
# test/real-answers.ts has the answers of the real programs.

stand_in() { # PROGRAM ARGUMENT...
  local name=$1 last=${*: -1} address holder interface length device line text stub_status=''
  printf '%s\0' "$STUB_NODE" "$name" ${CIB_file:+--on-a-file} "${@:2}" $'\x1e' >>"$STUB_WORLD/calls"
  shift
  # Run the test's hook, if there is one. The hook can change the simulated state, or call `exit` to end a command that
  # the script started with `run`. If it sets `stub_status`, the stub returns that status and gives no answer of its own.
  # The hooks read $1, so they are not run for iptables-save, which has no arguments.
  if [[ -f $STUB_WORLD/hook && $name != *-save ]]; then . "$STUB_WORLD/hook"; fi
  if [[ -n $stub_status ]]; then return "$stub_status"; fi
  case $name in
    # The ssh stub may use `exit` and `exec`. It runs in a subshell, so it does not end the calling script.
    ssh)
      if is_listed unreachable "$1"; then exit 255; fi
      STUB_NODE=$1
      if (($# > 1)); then exec "${@:2}"; fi
      ;;
    uname) echo "$STUB_NODE" ;;
    getent) grep " $last$" "$STUB_WORLD/hosts" || return 2 ;;
    mountpoint) is_listed mounts "$STUB_NODE $last" ;;
    ping) is_listed answering-addresses "$last" ;;
    pgrep) answer keepalived-processes ;;
    # Let `flock -n` fail if the test has created the file `locked`. A real lock would not work, because all simulated
    # nodes run on one machine.
    flock) [[ $1 != -n || ! -e $STUB_WORLD/locked ]] ;;
    ip)
      if [[ $* == '-o route show proto kernel '* ]]; then answer "networks-$STUB_NODE" && return 0; fi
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
    systemctl) answer_systemctl "$@" ;;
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
    nft | ipset | *tables*-save) if [[ ${1:-list} == @(list|save) ]]; then answer "$name-$STUB_NODE"; fi ;;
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
      text=" $* " && text=${text#* --name } && text=${text%% *}
      case "${CIB_file:+file} $* " in
        *' --query '*) [[ -s $STUB_WORLD/$text ]] && answer "$text" || return 105 ;;
        file*) ;;
        *' --update '*) printf '%s\n' "$last" >"$STUB_WORLD/$text" ;;
        *' --delete '*) if [[ -s $STUB_WORLD/$text ]]; then : >"$STUB_WORLD/$text"; fi ;;
      esac
      ;;
    # Print the name of the new CIB file instead of a patch. For `cibadmin --patch`, rules.sh then loads that file.
    crm_diff) if [[ $(<"$2") != "$(<"$4")" ]]; then echo "$4" && return 1; fi ;;
    cibadmin)
      case $* in
        *' --scope resources') answer primitives ;;
        '--query --scope configuration')
          if [[ -f $STUB_WORLD/cib ]]; then answer cib; else echo '<configuration/>'; fi
          ;;
        '--query '*'--xpath '*) [[ ! -e $STUB_WORLD/nothing-found ]] || return 105 ;;
      esac
      ;;
  esac
}

answer_systemctl() { # ARGUMENT...
  local text='' line wanted="$* "
  if [[ $1 == list-unit-files ]]; then answer enabled-units; fi
  if [[ $1 != @(show|is-active|is-enabled) ]]; then return 0; fi
  if [[ -d $STUB_WORLD/on ]]; then
    find_unit "${last%.service}"
  elif [[ -e $STUB_WORLD/$last ]]; then
    text=$(<"$STUB_WORLD/$last")
  else
    text=$(<"$STUB_WORLD/unit")
  fi
  # Only the nodes of rules.sh know which units run. Elsewhere every unit counts as active and enabled.
  if [[ $1 != show && (! -d $STUB_WORLD/on || $last == kp2pcm-own-address*) ]]; then return 0; fi
  case $1 in
    is-active) [[ $text == *ActiveState=active* ]] || return 3 ;;
    is-enabled) [[ $text == *UnitFileState=enabled* ]] || return 1 ;;
    show)
      wanted=${wanted#*--property=}
      while read -r line; do
        if [[ ,${wanted%% *}, != *,"${line%%=*}",* ]]; then continue; fi
        if [[ $* == *' --value '* ]]; then echo "${line#*=}"; else echo "$line"; fi
      done <<<"$text"
      ;;
  esac
}

answer() { # FILE
  local text=
  if [[ -f $STUB_WORLD/$1 ]]; then IFS= read -r -d '' text <"$STUB_WORLD/$1" || printf %s "$text"; fi
}

# Prints what crm_simulate would show if a node failed. By default all resources start on another node. A test can
# provide different output in the file `failover`.
simulate_failure() { # NODE
  local line
  if [[ -f $STUB_WORLD/failover ]]; then answer failover && return 0; fi
  while read -r line; do
    if [[ $line =~ ^\<resource\ id=\"([^\"]*) ]]; then echo "  * Start  ${BASH_REMATCH[1]}  ( other )"; fi
  done <"$STUB_WORLD/status"
}

is_listed() { # FILE LINE
  [[ -f $STUB_WORLD/$1 && $'\n'$(<"$STUB_WORLD/$1")$'\n' == *$'\n'"$2"$'\n'* ]]
}

# Runs a command on a simulated node, with FILE as its input. This replaces the scripts' ssh connection, which starts a
# new bash and sends it all functions. A child of this shell already has the functions.
reach() { # FILE NODE COMMAND...
  local status
  # Run the command in a process substitution. In a subshell or a pipeline, an `if` around this function would turn off
  # `set -e`. The process prints its own exit status, because bash 5.2 loses it if the process ends before `wait`.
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

# Stub for `sleep` that returns at once and adds one second to the shell's clock. The simulated state changes during the
# wait only if the test's hook changes it.
sleep() {
  stand_in sleep "$@"
  SECONDS=$((SECONDS + 1))
}

# Unless a test gives a node a keepalived.conf, rollback.sh and check.sh find one that has the VIPs of the plan.
assume_planned_keepalived_conf() {
  if [[ -e $STUB_WORLD/etc/$STUB_NODE/keepalived.conf ]]; then return 0; fi
  node_expand_keepalived_conf() { sed 's/^/planned.conf\t/' "$STUB_WORLD/planned.conf"; }
}

# The simulated nodes lose no power. power-loss.real.test.ts uses a real file system.
sync() { :; }

# Create the lock that protects the simulated state: a pipe on file descriptor 18 that contains one byte. The process
# that has read the byte holds the lock.
if [[ ! -e /dev/fd/18 ]]; then
  exec 18<> <(:)
  echo >&18
fi

# Defines a stub function for each program. The scripts call this again after they have temporarily defined their own
# functions named pcs and cibadmin.
make_stand_ins() {
  local path
  for path in "$STUB_WORLD"/bin/* df corosync-quorumtool busctl systemd-run mount umount; do
    eval "${path##*/}() { stand_in ${path##*/} \"\$@\"; }"
  done
}
make_stand_ins
