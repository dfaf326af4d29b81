# A script that stops Keepalived runs as a copy, FILE.kp2pcm, in which that command puts the node on standby. This part
# derives the copy from the original, and explains such a standby.
add_hook more_checks check_script_copies
add_hook describe_standby describe_standby_by_script

# Runs a command for each copy on a reachable node. It gets the further arguments NODE FILE [LINE OLD NEW]...
for_each_script_copy() { # COMMAND...
  local entry words
  for entry in "${script_copies[@]}"; do
    eval "words=($entry)" # copy_script has quoted each word.
    if [[ $dry_run == yes ]] || is_reachable "${words[0]}"; then "$@" "${words[@]}"; fi
  done
}

# Prints FILE with NEW in place of OLD. If OLD has moved, the only line that has it outside a comment counts as LINE.
# Fails if there is no such line. install-files.sh runs this function with sh.
node_print_script_copy() { # FILE [LINE OLD NEW]...
  LC_ALL=C awk 'BEGIN {
    while ((status = (getline text <ARGV[1])) > 0) lines[++count] = text
    for (edit = 2; edit < ARGC; edit += 3) {
      number = ARGV[edit]; old = ARGV[edit + 1]; found = 0
      if (!index(lines[number], old) || lines[number] ~ /^[ \t]*#/) {
        for (at = 1; at <= count; at++) if (index(lines[at], old) && lines[at] !~ /^[ \t]*#/) { number = at; found++ }
        if (found != 1) { status = 1; continue }
      }
      rest = lines[number]
      for (text = ""; (at = index(rest, old)); rest = substr(rest, at + length(old))) text = text substr(rest, 1, at - 1) ARGV[edit + 2]
      lines[number] = text rest
    }
    for (at = 1; at <= count; at++) print lines[at]
    exit (status != 0)
  }' "$@"
}

check_script_copies() { for_each_script_copy check_script_copy; }

check_script_copy() { # NODE FILE [LINE OLD NEW]...
  if on_node "$1" test -e "$2" -a ! -e "$2.kp2pcm"; then
    report_failed_check "$2.kp2pcm is missing on $1, so that script cannot run. Run migrate.sh again to restore it"
    return 0
  fi
  rank=later run_check_and_print_ok_or_failure "$2.kp2pcm matches its original on $1" \
    "$2 on $1 no longer matches $2.kp2pcm, which the cluster runs. Run kp2pcm collect, translate again, and run migrate.sh" \
    on_node "$1" node_is_script_copy_current "${@:2}"
}

node_is_script_copy_current() { # FILE [LINE OLD NEW]...
  if [[ ! -e $1 && ! -e $1.kp2pcm ]]; then return 0; fi
  # enable_script_security judges the copy by its own owner and mode.
  [[ $(node_print_script_copy "$@") == "$(cat "$1.kp2pcm" 2>/dev/null)" &&
  $(stat -L -c %a:%u:%g "$1") == "$(stat -L -c %a:%u:%g "$1.kp2pcm")" ]]
}

# Prints the script that has put a node on standby. kp2pcm-standby writes `yes`, where pcs writes `on`.
node_print_script_behind_standby() { # NODE
  if [[ $(crm_attribute --type nodes --node "$1" --name standby --query --quiet 2>/dev/null) != yes ]]; then return 0; fi
  crm_attribute --type nodes --node "$1" --name kp_last_standby_by --query --quiet 2>/dev/null || true
}

describe_standby_by_script() { # NODE
  local script
  script=$(node_print_script_behind_standby "$1")
  if [[ -n $script ]]; then echo "because $script took it out"; fi
}
