# shellcheck shell=bash
# The functions that replace a user's scripts and services on a rehearsal node. src/rehearsal/stand-ins.ts calls them.
#
# The node runs the unchanged keepalived.conf, so a stub must have the path of the program that it replaces. That can be
# a program of the system, such as systemctl or sh. A stub therefore acts only if it gets exactly the arguments of a
# configured command. With other arguments, it runs the original program, if there was one.
base=/opt/rehearsal
# shellcheck source=src/cli/nodes/programs/stub-actions.sh
. "$base/stub-actions.sh"

# The kernel shows the load of the whole host, which would make Pacemaker throttle itself as if the node were busy.
hide_load_of_host() {
  echo '0.00 0.00 0.00 1/1 1' >/run/loadavg
  mount --bind /run/loadavg /proc/loadavg
}

add_account() { # USER GROUP
  if [[ -n $2 ]]; then groupadd --force -- "$2"; fi
  id -- "$1" &>/dev/null || useradd --system --no-user-group --badname -- "$1" 2>/dev/null
}

add_stub() { # ACTION NUMBER-OF-APPENDED-ARGUMENTS PROGRAM ARGUMENT...
  local file=$3 rules test='' at=1 word before
  case $file in
    /*) ;;
    */*) return 0 ;; # Keepalived runs in /, and does not find a relative path.
    *) file=$(type -P -- "$file" || echo "/usr/local/bin/$file") ;;
  esac
  file=$(realpath -m -- "${file%/*}/")/${file##*/}
  if [[ -d $file || $file =~ ^/+(proc|sys|dev|exchange|power|opt/rehearsal)/ ]]; then return 0; fi
  # Name the stub's own files by a checksum, because preflight would take a path with "keepalived" for a use of it.
  rules=$base/rules/$(md5sum <<<"$file" | cut -c -16)
  if [[ ! -e $file || ! -e $rules ]]; then replace_program_with_stub "$file" "$rules"; fi
  for word in "${@:4}"; do
    # The real call has a secret in place of each placeholder.
    test+=" && \${$at} == "
    while [[ $word =~ KP2PCM_SECRET_[0-9a-f]{8} ]]; do
      before=${word%%"${BASH_REMATCH[0]}"*} word=${word#*"${BASH_REMATCH[0]}"}
      test+="${before@Q}*"
    done
    test+=${word@Q}
    at=$((at + 1))
  done
  if (($2 == 4)); then test+=" && \${$at} == @(INSTANCE|GROUP)"; fi
  printf '%s\n' "if [[ \$# == $(($# - 3 + $2))$test ]]; then $1; fi" >>"$rules"
}

# The stub is run by a copy of bash, because bash itself may be replaced.
replace_program_with_stub() { # FILE FILE-OF-RULES
  local original=$2.original
  mkdir -p -- "${1%/*}" "${2%/*}"
  if [[ -e $1 ]]; then cp -L -- "$1" "$original"; fi
  : >"$2"
  printf '%s\n' "#!$base/bash" ". $base/stub-actions.sh" ". ${2@Q}" "exec -a \"\$0\" ${original@Q} \"\$@\"" >"$1.stub"
  chmod 755 -- "$1.stub"
  mv -fT -- "$1.stub" "$1"
  # Let every account reach the stub, as it reaches the script on the real node. /root is the usual exception.
  if [[ $1 == /root/* ]]; then chmod a+x /root; fi
}

add_placeholder() { # PATH
  if [[ -e $1 || $1 =~ ^/+(proc|sys|dev|exchange|power)/ ]]; then return 0; fi
  install -D -m 755 <(echo '#!/bin/sh') "$1"
  if [[ $1 == /root/* ]]; then chmod a+x /root; fi
}

add_track_file() { # PATH VALUE
  if [[ $1 == /* && ! -e $1 ]]; then mkdir -p -- "${1%/*}/" && echo "$2" >"$1"; fi
}

# Starts processes with the name and the command line that a vrrp_track_process looks for. Perl can set both.
add_process() { # NUMBER COUNT COMMAND ARGUMENT...
  # shellcheck disable=SC2016 # it is Perl
  local program='$0 = join "\0", @ARGV, ""; sleep'
  echo "for ((n = 0; n < $2; n++)); do perl -e ${program@Q} -- $(quote_arguments "${@:3}") & done; wait" >"$base/process-$1"
  write_unit "process-$1" "$base/bash $base/process-$1" enabled
}

quote_arguments() { # WORD...
  if (($# > 0)); then printf '%q ' "$@"; fi
}

# Like a server that waits for its open connections, the stand-in refuses requests at once, and then takes time to end.
# A stand-in that has crashed has no main process any more, and ends at once.
add_unit() { # UNIT enabled|disabled SECONDS-TO-STOP
  install -C -D /usr/bin/sleep "$base/units/$1" # At boot, the unit starts meanwhile, so an equal file must stay.
  write_unit "$1" "$base/units/$1 infinity" "$2" \
    "ExecStop=$base/bash -c 'rm -f /run/rehearsal/$1/running; [[ -z \$\$MAINPID ]] || $base/units/$1 $3'"
}

# Starts service.py, which answers the requests of the client. It must not lag behind the units on a busy machine.
add_service() { # ARGUMENT...
  write_unit rehearsal-service "nice -n -19 python3 -I -S $base/service.py $*" enabled
}

# systemd removes the runtime directory when the unit ends, so the file `running` in it shows the state of the unit.
write_unit() { # UNIT COMMAND enabled|disabled [FURTHER-SETTING...]
  local file=/etc/systemd/system/$1.service
  if [[ -e $file ]]; then return 0; fi
  printf '%s\n' '[Unit]' 'StartLimitIntervalSec=0' '[Service]' "ExecStartPre=$base/bash -c '! test -e $state/failing-unit-$1'" \
    "ExecStart=$2" "RuntimeDirectory=rehearsal/$1" "ExecStartPost=$base/bash -c ': >/run/rehearsal/$1/running'" \
    "${@:4}" '[Install]' 'WantedBy=multi-user.target' >"$file"
  systemctl daemon-reload
  if [[ $3 == enabled ]]; then systemctl --quiet enable --now "$1.service"; fi
}

# Installs a fence agent that uses the simulated power switch. pcs checks the parameters against its metadata.
add_fence_agent() { # AGENT PARAMETER...
  printf '%s\n' "#!$base/bash" "exec $base/fence_switch $(quote_arguments "$@")" >"/usr/sbin/$1"
  chmod 755 "/usr/sbin/$1"
}

switch_script() { # failing|healthy NUMBER
  if [[ $1 == failing ]]; then touch "$state/failing-script-$2"; else rm -f "$state/failing-script-$2"; fi
}

# From now on, the check also fails while its unit is down. After a repair, Pacemaker needs seconds to start the unit.
let_script_follow_unit() { # NUMBER MARKER-OF-THE-UNIT
  install -m 644 <(echo "$2") "$state/unit-of-script-$1"
}

switch_file() { # PATH VALUE
  echo "$2" >"$1"
}

# A failing unit crashes, and cannot be started again. An administrator who repairs it also clears its failures.
switch_unit() { # failing|healthy UNIT
  if [[ $1 == failing ]]; then
    touch "$state/failing-unit-$2"
    systemctl kill --signal=KILL "$2.service" 2>/dev/null || true
  else
    rm -f "$state/failing-unit-$2"
    crm_resource --cleanup --node "$HOSTNAME" >/dev/null || true
  fi
}

fail_once_after_keepalived() { # NUMBER
  install -m 666 /dev/null "$state/fail-once-$1"
  systemd-run --quiet --collect --description="Fail check $1 once" "$base/bash" -c "while pgrep -x -r D,R,S keepalived >/dev/null; do sleep 0.2; done
    echo >$state/fail-once-$1"
}
