# This part splits resource parameters that hold shell-quoted words, such as `/bin/check 'two words'`, into arguments.

# A parameter can contain `$NEWLINE` in place of a line feed, because Pacemaker does not preserve real line feeds.
# shellcheck disable=SC2034 # used by eval
NEWLINE='
'

call_with_split_arguments() { # FUNCTION STRING-OF-QUOTED-ARGUMENTS
  callee=$1
  set -f
  eval "set -- $2"
  set +f
  "$callee" "$@"
}

# True if WORDS is a valid list of shell-quoted words. If TEST-FUNCTION is given, it must also succeed for these words.
# The body is a subshell, because a quoting error in WORDS would otherwise terminate the agent.
has_valid_shell_quoting() ( # WORDS [TEST-FUNCTION]
  call_with_split_arguments "${2:-true}" "$1"
) 2>/dev/null

is_first_argument_nonempty() {
  [ -n "${1:-}" ]
}

validate_shell_quoting() { # PARAMETER [TEST-FUNCTION]
  value=
  eval "value=\${OCF_RESKEY_$1:-}"
  has_valid_shell_quoting "$value" "${2:-}" || reject_configuration "$1 is not a valid list of shell-quoted words: $value"
}
