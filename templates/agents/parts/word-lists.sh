# This part handles parameters that are lists of shell-quoted words. Each list is split once, without filename
# expansion.

# Pacemaker does not preserve line feeds in parameters. A list of shell-quoted words writes $NEWLINE for a line feed.
# shellcheck disable=SC2034 # used by eval
NEWLINE='
'

call_with_split_arguments() { # FUNCTION WORDS
  callee=$1
  set -f
  eval "set -- $2"
  set +f
  "$callee" "$@"
}

# True if WORDS can be split and the words pass the optional test. The function runs in a subshell, because a syntax
# error would otherwise end the agent.
is_word_list() ( # WORDS [TEST-FUNCTION]
  call_with_split_arguments "${2:-true}" "$1"
) 2>/dev/null

is_first_argument_nonempty() {
  [ -n "${1:-}" ]
}

require_word_list() { # PARAMETER [TEST-FUNCTION]
  value=
  eval "value=\${OCF_RESKEY_$1:-}"
  is_word_list "$value" "${2:-}" || reject_configuration "$1 is not a valid list of shell-quoted words: $value"
}
