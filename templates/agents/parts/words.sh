# Parameters that are lists of words, each quoted for sh. They are split once, and nothing else in them is done.

# Pacemaker does not keep a line feed in a parameter, so that one is written as this variable.
# shellcheck disable=SC2034 # used by eval
NEWLINE='
'

with_words() { # FUNCTION WORDS
  callee=$1
  set -f
  eval "set -- $2"
  set +f
  "$callee" "$@"
}

# In a subshell, which a syntax error ends.
can_split() ( # WORDS [TEST-OF-THEM]
  with_words "${2:-true}" "$1"
) 2>/dev/null

has_first() {
  [ -n "${1:-}" ]
}

need_words() { # PARAMETER [TEST]
  value=
  eval "value=\${OCF_RESKEY_$1:-}"
  can_split "$value" "${2:-}" || invalid "$1 is not a valid list of shell-quoted words: $value"
}
