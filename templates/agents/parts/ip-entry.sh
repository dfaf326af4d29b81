# An entry in one of the kernel's tables for routing, added while the agent runs. An agent has the words for it in `words`, its
# name for messages in `entry`, `change add|del WORD ...`, which calls ip, and `shown [WORD ...]`, which prints the entries of the
# table, or those like it, a line for each, without what the kernel changes by itself.
#
# What the agent has added it knows by the lines that are shown for it since then: they are its state. So an entry of
# somebody else is neither taken for its own nor removed.
#
# An entry that the kernel refuses is a failed start, and the agent remembers it, by the state `absent`: the monitor of one
# that never was there reports nothing. With `op start on-fail=ignore` the rest of a group then goes on without it, as
# Keepalived does. It is absent too where the node is none of `nodes`.

family=${OCF_RESKEY_family:-ipv4}
nodes=${OCF_RESKEY_nodes:-}

nodes_parameter() {
  parameter nodes string '' 'Only on these nodes' \
    'Names of the nodes that get the entry, separated by spaces. On other nodes the resource runs but does nothing, so that one
resource group can have different entries on each node. If empty, all nodes get the entry.'
}

need_family() {
  case $family in ipv4 | ipv6) ;; *) invalid "family must be ipv4 or ipv6: $family" ;; esac
}

# Is the line among the lines?
has_line() { # LINES LINE
  case $NEWLINE$1$NEWLINE in *"$NEWLINE$2$NEWLINE"*) return 0 ;; esac
  return 1
}

# The lines of the first text that the second one does not have.
new_lines() {
  printf '%s\n' "$1" | while IFS= read -r line; do
    if ! has_line "$2" "$line"; then printf '%s\n' "$line"; fi
  done
}

# Are all the lines of the entry still there?
is_shown() {
  lines=$(shown)
  while IFS= read -r line; do has_line "$lines" "$line" || return 1; done <"$state_file"
}

is_absent() {
  read -r state <"$state_file" && [ "$state" = absent ]
}

is_for_here() {
  if [ -z "$nodes" ]; then return 0; fi
  case " $nodes " in *" $(own_node) "*) return 0 ;; esac
  return 1
}

is_running() { # WORD ...
  [ -f "$state_file" ] || return 1
  # A route that ends by itself is not missed.
  case " $* " in *' expires '*) return 0 ;; esac
  is_absent || is_shown
}

add() { # WORD ...
  if ! is_for_here; then
    write_state absent
    return
  fi
  if is_running "$@" && ! is_absent; then return 0; fi
  before=$(shown)
  if ! problem=$(change add "$@" 2>&1); then
    # It may be there already: left over by Keepalived, or by an agent that lost its state.
    if is_there_alone "$@"; then
      write_state "$added"
      return
    fi
    change del "$@" 2>/dev/null || not_taken
    before=$(shown)
    problem=$(change add "$@" 2>&1) || not_taken
  fi
  added=$(new_lines "$(shown)" "$before")
  problem='ip does not list it after it was added'
  if [ -n "$added" ]; then write_state "$added"; else not_taken; fi
}

# Sets `added`. Removed and added again, it would be away for a moment; only among others that is how to tell which it is.
is_there_alone() { # WORD ...
  case $problem in *'File exists'*) ;; *) return 1 ;; esac
  added=$(shown "$@")
  case $added in '' | *"$NEWLINE"*) return 1 ;; esac
  # With add, and of IPv6, the kernel says the same of a route that is only alike: that of IPv6 has to be Keepalived's.
  case ${placement:-}:$family:$added in
    add:*) return 1 ;;
    *:ipv6:*' proto 18'* | *:ipv6:*' proto keepalived'*) ;;
    [!:]*:ipv6:*) return 1 ;;
  esac
}

not_taken() {
  write_state absent
  fail "could not add $entry: $problem"
}

remove() { # WORD ...
  [ -f "$state_file" ] || return 0
  if ! is_absent; then
    problem=$(change del "$@" 2>&1)
    if is_shown; then fail "could not remove $entry: $problem"; fi
  fi
  rm -f "$state_file"
}

start() { with_words add "$words"; }

# A failure would be the end of the whole group's migration.
migrate_from() { (start) || :; }

stop() {
  validate
  lock_state
  with_words remove "$words"
}

is_started() {
  validate
  if with_words is_running "$words"; then return 0; fi
  # Keepalived, too, adds again what has gone: the kernel takes routes along with an address or a link. The watcher does not
  # wait for the next monitor.
  if [ "${OCF_RESKEY_CRM_meta_interval:-0}" -eq 0 ] && [ -z "${STATE_CHECKSUM:-}" ]; then return 1; fi
  lock_state
  [ -f "$state_file" ] || return 1
  had=$(cat "$state_file")
  if (start); then say "$entry had disappeared and was added again"; else write_state "$had" && return 1; fi
}
