# Tests load this file into migrate.sh through BASH_ENV. It runs the command in $BETWEEN in the middle of a change to
# the cluster, just before `apply_cib_patch next`. At that point the resource groups are still pinned to their nodes.
# shellcheck shell=bash

# Unset BASH_ENV, so that the shells that migrate.sh starts do not load this file too.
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
