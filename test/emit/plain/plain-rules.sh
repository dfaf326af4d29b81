# shellcheck shell=bash disable=SC2030,SC2031,SC2034,SC2154,SC2261 # name, last and stub_status are variables of stand_in
# Adds the commands of the plain scripts to the simulated nodes. PlainWorld appends this file to stand-ins.sh and
# rules.sh, and sets `node_root`.

# Each node has its own files in $STUB_WORLD/nodes/NODE. File descriptor 17 is that directory, and PlainWorld puts
# $node_root, which is /proc/self/fd/17, before the absolute paths in the scripts. So a path that a script passes to ssh
# means the file of the other node, as it does on real nodes.
# These files in $STUB_WORLD add to the state of rules.sh:
#   unmanaged     It is not empty if Pacemaker only watches the VIPs. A CIB file of the scripts has the same content.
#   loads         One line for each start or reload of Keepalived, which says whether it has read notify scripts.
#   lost          The commands after which a VIP was on no node, not even on lo.
exec 17<"$STUB_WORLD/nodes/$STUB_NODE"

# The scripts can start only the real programs that PlainWorld lists.
PATH=$STUB_WORLD/bin-real

# Only the first shell of a run gets TYPED, which has the answers of the administrator.
if [[ -v TYPED ]]; then
  exec <<<"$TYPED"
  unset TYPED
  cd "$STUB_WORLD/nodes/$STUB_NODE" || exit
fi

# A failed stub must return to its caller, as a failed program does. Without `|| return`, `set -e` would end the script
# inside the stub.
for program in "$STUB_WORLD"/bin/* crm_node corosync-{qdevice,qdevice-tool,qnetd-tool,quorumtool} mount umount ps sysctl; do
  eval "${program##*/}() { stand_in ${program##*/} \"\$@\" || return; }"
done
eval "$node_root/usr/lib/ocf/resource.d/kp2pcm/notify() { stand_in notify \"\$@\" || return; }"

# These programs really run, but their calls are recorded, so that a test can make them fail.
for program in install mkdir rm touch; do
  eval "$program() { record_and_run $program \"\$@\" || return; }"
done

record_and_run() { # PROGRAM ARGUMENT...
  # The calls that the stubs themselves make are not recorded, and neither are those for temporary files.
  if [[ ! -v stub_status && ${*: -1} != "$STUB_WORLD"/scratch/* ]]; then stand_in "$@" || return; fi
  # Like the install of uutils, refuse to replace a file with the content of a pipe.
  if [[ $1 == install && ${*: -2:1} == /dev/stdin && -e ${*: -1} ]]; then return 1; fi
  command "$@"
}

# The wait for the answers of the nodes is real. A node that has failed never answers, and a busy machine is slow.
timeout() { # SECONDS COMMAND...
  stand_in timeout "$@" || return
  if [[ $2 == head ]]; then command timeout 10 "${@:2}"; fi
}

mktemp() { command mktemp -d -p "$STUB_WORLD/scratch"; }

ssh() { # OPTION... NODE COMMAND...
  local has_input=yes
  while [[ $1 == -* ]]; do
    if [[ $1 == -n ]]; then has_input=no; elif [[ $1 == -o ]]; then shift; fi
    shift
  done
  if is_listed unreachable "$1"; then return 255; fi
  # ssh makes its output non-blocking. That matters for the pipe from which the script reads the answers of all nodes.
  if [[ /dev/fd/1 -ef /dev/fd/7 ]]; then dd oflag=nonblock count=0 status=none; fi
  # A subshell is faster than a new bash. It drops the options and the main variables of the script.
  (
    set +eu +o pipefail
    unset state nodes node vips vip
    STUB_NODE=$1
    cd "$STUB_WORLD/nodes/$1" && exec 17<. || exit 255
    if [[ $has_input == no ]]; then exec </dev/null; fi
    eval "${*:2}"
  ) || return
}

scp() { # OPTION... FILE... NODE:DIRECTORY
  local target=${*: -1}
  while [[ $1 == -* ]]; do
    if [[ $1 == -o ]]; then shift; fi
    shift
  done
  stand_in scp "$@" || return
  cp -r "${@:1:$#-1}" "$STUB_WORLD/nodes/${target%%:*}${target#*:"$node_root"}" || return
}

is_managed() {
  [[ -s $STUB_WORLD/primitives && ! -s $STUB_WORLD/unmanaged && $(<"$STUB_WORLD/maintenance-mode") != true ]]
}

# Changes the state as rules.sh does for the given command of the full scripts.
act_as() { # PROGRAM ARGUMENT...
  local name=$1 last=${*: -1}
  change_world "${@:2}"
}

load_keepalived_conf() { # starts|reloads
  local scripts=without
  if [[ $(<"$node_root/etc/keepalived/keepalived.conf") == *notify* ]]; then scripts=with; fi
  echo "$STUB_NODE $1 $scripts notify scripts" >>"$STUB_WORLD/loads"
}

start_keepalived() {
  if [[ -s $STUB_WORLD/masked/$STUB_NODE-keepalived ]]; then
    stub_status=1
  elif [[ ! -s $STUB_WORLD/on/$STUB_NODE-keepalived ]]; then
    load_keepalived_conf starts
    act_as systemctl start keepalived.service
  fi
}

set_up_cluster() {
  local node
  for node in $ALL_NODES; do echo "ring0_addr: $node" >"$STUB_WORLD/nodes/$node/etc/corosync/corosync.conf"; done
  act_as pcs cluster setup --enable
  act_as pcs cluster start --all
}

# Removes the cluster from one node. Pacemaker first stops the VIPs that it manages there.
destroy_cluster_on_node() {
  local node file
  if [[ -s $STUB_WORLD/on/$STUB_NODE-pacemaker ]] && is_managed; then leave "$STUB_NODE"; fi
  for file in {on,boot}/"$STUB_NODE"-pacemaker "nodes/$STUB_NODE/etc/corosync/corosync.conf"; do
    : >"$STUB_WORLD/$file"
  done
  for node in $ALL_NODES; do if [[ -s $STUB_WORLD/on/$node-pacemaker ]]; then return 0; fi; done
  for file in primitives maintenance-mode unmanaged corosync-quorumtool; do : >"$STUB_WORLD/$file"; done
}

run_pcs() { # ARGUMENT...
  stub_status=0
  case $* in
    'host auth '*) read -r _ ;;
    'cluster setup '*) set_up_cluster ;;
    'cluster destroy') destroy_cluster_on_node ;;
    '-f '*' resource unmanage '*) echo yes >"$2" ;;
    '-f '*' resource manage '*) : >"$2" ;;
    '-f '*) ;;
    *) if [[ -s $STUB_WORLD/on/$STUB_NODE-pacemaker ]]; then run_pcs_in_cluster "$@"; else stub_status=1; fi ;;
  esac
}

run_pcs_in_cluster() { # ARGUMENT...
  case $* in
    'cluster cib '*) answer unmanaged >"$3" ;;
    'cluster cib-push '*)
      printf %s "$(<"$3")" >"$STUB_WORLD/unmanaged"
      configure "$STUB_WORLD/planned-cib"
      react
      ;;
    'resource manage '*) : >"$STUB_WORLD/unmanaged" && react ;;
    'property set maintenance-mode='*) act_as crm_attribute --name maintenance-mode --update "${3#*=}" ;;
    'quorum device add '*) answer votes >"$STUB_WORLD/corosync-quorumtool" ;;
  esac
}

ask_pacemaker() { # COMMAND-THAT-PRINTS-THE-ANSWER...
  if [[ -s $STUB_WORLD/on/$STUB_NODE-pacemaker ]]; then stub_status=0 && "$@"; else stub_status=102; fi
}

report_link_up() { # ATTRIBUTE "NODE..."
  local node
  for node in $2; do echo "name=\"$1\" host=\"$node\" value=\"1\""; done
}

change_plain_world() { # ARGUMENT...
  case "$name $*" in
    'pcs '*) run_pcs "$@" ;;
    'pgrep '*) [[ -s $STUB_WORLD/on/$STUB_NODE-keepalived ]] || stub_status=1 ;;
    'systemctl is-enabled '*) [[ -s $STUB_WORLD/boot/$STUB_NODE-${last%.service} ]] || stub_status=1 ;;
    'systemctl start keepalived.service') start_keepalived ;;
    'systemctl enable --now keepalived') act_as systemctl enable keepalived.service && start_keepalived ;;
    'systemctl reload keepalived.service') load_keepalived_conf reloads ;;
    'systemctl kill --kill-who=main --signal=HUP keepalived.service') load_keepalived_conf reloads ;;
    'ip -4 route show '*) echo '192.0.2.0/24 scope link' ;;
    'ip -o route get '*) if is_listed local-addresses "$STUB_NODE $last"; then echo "local $last"; fi ;;
    'systemd-run '*.guard) rm "$last" ;; # The guard begins by deleting its own file.
    # A hard link is the same file under two names, as a bind mount is.
    'mount --bind '*) mv "$3" "$3.hidden" && ln "$2" "$3" ;;
    'umount '*) mv "$last.hidden" "$last" || stub_status=1 ;;
    'crm_mon '*) ask_pacemaker answer cluster-status ;;
    'crm_node --name' | 'crm_node -n') ask_pacemaker echo "$STUB_NODE" ;;
    'attrd_updater -Q -A '*) ask_pacemaker report_link_up "$last" "$ALL_NODES" ;;
    'attrd_updater -Q -n '*' -N '*) ask_pacemaker report_link_up "$3" "$last" ;;
    'ps -o unit= '*) answer "units-of-keepalived-$STUB_NODE" ;;
    'ps -o etimes='*) answer "children-of-keepalived-$STUB_NODE" ;;
    'corosync-qdevice-tool '*) answer qdevice-status ;;
    'corosync-qnetd-tool '*) answer qnetd-clients ;;
    'timeout '*/tcp/*) if is_listed closed-ports "$STUB_NODE ${last##*/}"; then stub_status=1; fi ;;
    *) change_world "$@" ;;
  esac
}

note_downtime() { # ARGUMENT...
  local address
  while read -r address _; do
    if [[ $(<"$STUB_WORLD/addresses") != *" $address "* ]]; then
      echo "$address is down after $STUB_NODE: $name $*" >>"$STUB_WORLD/lost"
    fi
  done <"$STUB_WORLD/planned"
}

change_and_note() { # ARGUMENT...
  # A command that an injected fault has made fail changes nothing.
  if [[ -n $stub_status ]]; then return 0; fi
  change_plain_world "$@"
  note_doubles "$@"
  note_downtime "$@"
}
