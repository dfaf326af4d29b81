# shellcheck shell=bash
# What the stubs of stand-ins.sh do. Preflight reads this file as part of the user's scripts, so it must not name the
# daemon that is being replaced.
# The state is on the node's disk, so it survives a power cut.
state=/var/lib/rehearsal

act_as_check() { # NUMBER
  if [[ -s $state/fail-once-$1 ]]; then : >"$state/fail-once-$1" && exit 1; fi
  if [[ -e $state/failing-script-$1 ]]; then exit 1; fi
  exit 0
}

act_as_notify_script() { # INSTANCE STATE [VERB UNIT]
  printf '%s\t%s\t%s\t%s\n' "${EPOCHREALTIME/[.,]/}" "$HOSTNAME" "$1" "$2" >>/exchange/notify.log
  if (($# == 4)); then systemctl --quiet --no-block "$3" "$4.service"; fi
  exit 0
}

act_as_general_notify_script() { # ARGUMENT... TYPE INSTANCE STATE PRIORITY
  act_as_notify_script "${@: -3:2}"
}

act_as_fifo_reader() { # ARGUMENT... FIFO
  while read -r _; do :; done <"${*: -1}"
  exit 0
}
