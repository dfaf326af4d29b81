# shellcheck shell=bash
# Usage: start-script.sh SCRIPT ARGUMENT...
# The full scripts reach the nodes with $KP_SSH, and the plain ones with ssh and scp. These two are functions, because
# /run may not allow programs.

ssh() { $KP_SSH "$@"; }

scp() { # [OPTION]... FILE... NODE:DIRECTORY
  local file target=${*: -1}
  while [[ $1 == -* ]]; do
    if [[ $1 == -o ]]; then shift; fi
    shift
  done
  for file in "${@:1:$#-1}"; do
    tar -C "$(dirname -- "$file")" -chf - -- "$(basename -- "$file")" |
      ssh "${target%%:*}" tar -C "${target#*:}" --warning=no-timestamp -xf - || return
  done
}

export -f ssh scp
exec bash -- "$@"
