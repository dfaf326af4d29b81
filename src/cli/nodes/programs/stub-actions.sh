# shellcheck shell=bash
# What the stubs of stand-ins.sh do. Preflight reads this file as part of the user's scripts, so it must not name the
# daemon that is being replaced.
# The state is on the node's disk, so it survives a power cut.
state=/var/lib/rehearsal

act_as_check() { # NUMBER
  if [[ -s $state/fail-once-$1 ]]; then : >"$state/fail-once-$1" && exit 1; fi
  local status=0 log=/exchange/checks/$HOSTNAME-$1
  if [[ -e $state/failing-script-$1 ]]; then status=1; fi
  if [[ -s $state/unit-of-script-$1 && ! -e $(<"$state/unit-of-script-$1") ]]; then status=1; fi
  # Two accounts may run the same command.
  umask 0
  echo "$status" >>"$log"
  exit "$status"
}

act_as_notify_script() { # INSTANCE STATE kept|replaced [VERB UNIT]...
  printf '%s\t%s\t%s\t%s\t%s\n' "${EPOCHREALTIME/[.,]/}" "$HOSTNAME" "$1" "$2" "$3" >>/exchange/notify.log
  shift 3
  while (($# > 0)); do
    systemctl --quiet --no-block "$1" "$2.service"
    shift 2
  done
  exit 0
}

act_as_general_notify_script() { # kept|replaced UNITS ARGUMENT... TYPE INSTANCE STATE PRIORITY
  local unit verb=stop calls=()
  if [[ ${*: -2:1} == MASTER ]]; then verb=start; fi
  for unit in $2; do calls+=("$verb" "$unit"); done
  act_as_notify_script "${@: -3:2}" "$1" "${calls[@]}"
}

act_as_fifo_reader() { # ARGUMENT... FIFO
  while read -r _; do :; done <"${*: -1}"
  exit 0
}
