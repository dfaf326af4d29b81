# between.sh, as BASH_ENV of migrate.sh: runs $BETWEEN when the cluster has got a change, and its groups are still held in place.
# shellcheck shell=bash

# The shells that the script starts have nothing to do with it.
unset BASH_ENV

run_between() {
  if [[ $BASH_COMMAND == 'apply_cib_patch next' ]]; then
    trap - DEBUG
    : >/root/between-has-run
    eval "$BETWEEN"
  fi
}

set -o functrace
trap run_between DEBUG
