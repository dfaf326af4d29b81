# This file implements the checks that run no script: those of an interface, a file and processes.

# Changes the check's result only after the new result has lasted for SECONDS. The very first result counts at once.
set_check_result_after_delay() { # SECONDS VALUE REASON
  read_uptime_in_hundredths
  if [ "$value" != - ] && [ "$value" != "$2" ]; then
    if [ "$deadline" = - ]; then deadline=$((now + $(seconds_to_hundredths "$1"))); fi
    if [ "$now" -lt "$deadline" ]; then return; fi
  fi
  set_check_result "$2" "$3"
}

run_track_interface_check() {
  read -r flags <"/sys/class/net/$interface/flags" || flags=0
  read -r operstate <"/sys/class/net/$interface/operstate" || operstate=
  # Report "up" only after two stable seconds, so that Corosync can find the other nodes first. A node that sees no
  # other nodes would take the VIPs. The delay also spares Pacemaker a recalculation for every flap of the link.
  case $((flags & 1)):$operstate in
    1:up | 1:unknown) set_check_result_after_delay 2 0 "$interface has a link" ;;
    *) set_check_result 1 "$interface has no link" ;;
  esac
}

run_track_file_check() {
  call_with_split_arguments read_tracked_file "$file"
}

# Reads the number in a track_file and converts it to a score. If the number is too large, the previous one is used.
read_tracked_file() { # PATH
  cd / || return
  # Ignore the tracked file if its directory is missing and the file has never been read, as Keepalived does.
  case $memory:$1 in -:?*/*) [ -d "${1%/*}" ] ;; esac || {
    set_check_result 0 'the directory is missing'
    return
  }
  number=0
  if [ -f "$1" ]; then
    number=$(parse_track_file_number <"$1") || number=0
    # Keep the previous result if the track_file is empty only because a program is still writing it, as Keepalived
    # does. For example, with `slow_command >file` the file is empty until the command prints its output.
    if [ "$number" = empty ] && [ "${memory#-}" ] && [ "$memory" != 0 ] && { is_file_open_for_writing "$1" || [ -s "$1" ]; }; then
      return
    fi
  fi
  case $number in
    empty) memory=0 ;;
    unusable) if [ "$memory" = - ]; then memory=0; fi ;;
    *) memory=$number ;;
  esac
  set_check_result "$(convert_track_file_value_to_score "$memory")" "the file contains the number $memory"
}

# Reads a track_file from standard input and prints its number. Like Keepalived, it accepts decimal, octal and hex.
# Prints the word `empty` for an empty file, and `unusable` for a number that exceeds 32 bits.
parse_track_file_number() {
  head -c 127 | tr '\0\n\v\f\r\t' 'z     ' | awk '
    { text = tolower($0); sub(/^ */, "", text)
      sign = text ~ /^-/ ? -1 : 1; sub(/^[-+]/, "", text)
      base = sub(/^0x/, "", text) ? 16 : text ~ /^0/ ? 8 : 10
      for (i = 1; i <= length(text) && (digit = index(substr("0123456789abcdef", 1, base), substr(text, i, 1))); i++)
        number = number * base + digit - 1 }
    END { print NR == 0 ? "empty" : (number > 2 ^ 31) ? "unusable" : number ? sprintf("%.0f", sign * number) : 0 }'
}

is_file_open_for_writing() { # PATH
  find /proc/[0-9]*/fd -lname "$(realpath -- "$1" | sed 's/[][*?\\]/\\&/g')" -perm -u=w | grep -q .
}

convert_track_file_value_to_score() { # NUMBER
  score=$(($1 * weight))
  if [ "$reverse" = true ]; then score=$((-score)); fi
  case $weight:$reverse:$1 in
    0:true:0 | 0:false:[!0]*) score=-254 ;;
  esac
  if [ "$score" -le -254 ]; then echo -INFINITY; else echo "$((score > 253 ? 253 : score))"; fi
}

# Implements Keepalived's init_file. A new file is renamed over the old one, so that a symbolic link cannot redirect the
# write.
write_track_file_initial_value() { # FILE
  cd / || return
  if [ -z "$init" ] || { [ -e "$1" ] && [ "$overwrite" = false ]; }; then return; fi
  # Skip init_file if the track_file has been modified since the boot. The file then holds a current value, which a
  # start or restart of this resource must not overwrite.
  if [ -f "$1" ] && ! is_older_than_boot "$1"; then return; fi
  if [ -e "$1" ] && [ ! -f "$1" ]; then
    log_to_pacemaker "the initial value is not written, because this is not a regular file: $1"
  elif ! new=$(mktemp "$1.XXXXXX" 2>/dev/null) || ! printf '%s\n' "$init" >"$new" || ! mv -fT -- "$new" "$1"; then
    log_to_pacemaker "could not write the initial value to $1"
  fi
}

is_older_than_boot() { # FILE
  written_at=$(stat -L -c %Y -- "$1") || return 1
  # The boot time in /proc/stat shifts when the clock is set, so a file written after the boot can look older. So also
  # compare the file's time with that of /run/systemd/inaccessible, which systemd creates at boot.
  for booted_at in $(sed -n 's/^btime //p' /proc/stat) $(stat -c %Y /run/systemd/inaccessible 2>/dev/null); do
    if [ "$written_at" -ge "$booted_at" ]; then return 1; fi
  done
}

run_track_process_check() {
  count=$(call_with_split_arguments count_processes "$process") || return 0
  quorum=${OCF_RESKEY_quorum:-1} delay=${OCF_RESKEY_fork_delay:-0}
  # With fork_delay, vrrp_track_process counts a new process only after a delay. Skip the delay in the first check. Like
  # Keepalived, also skip it with `quorum 1` when the number of processes rises from zero.
  if [ "$memory" = - ] || { [ "$memory" -eq 0 ] && [ "$quorum" -le 1 ]; }; then
    delay=0
  elif [ "$count" -lt "$memory" ]; then
    delay=${OCF_RESKEY_terminate_delay:-0}
  fi
  memory=$count
  set_check_result_after_delay "$delay" "$((count < quorum || count > ${OCF_RESKEY_quorum_max:-$count}))" \
    "$count processes are running"
}

# Prints the number of matching processes, using Keepalived's rules for a match. Zombies are not counted.
# awk reads the words from its input, because a script with `pgrep -f` would find them among its arguments.
count_processes() { # COMMAND ARGUMENT ...
  printf '%s\0' "$@" | awk -v match_by="$match" -v words="$#" '
    function has_name(folder,   line) {
      getline line <(folder "/stat")
      close(folder "/stat")
      return index(line, " (" wanted[1] ") ") == index(line, " ") && line != "" && line !~ /\) Z [^)]*$/
    }
    function has_command_line(folder,   file, i, word, is_same) {
      file = folder "/cmdline"
      is_same = 1
      for (i = 1; is_same && i <= (match_by == "command" ? 1 : words); i++) {
        is_same = (getline word <file) > 0
        if (match_by == "initial" && i == words && i > 1) word = substr(word, 1, length(wanted[i]))
        is_same = is_same && word "" == wanted[i] ""
      }
      if (is_same && match_by == "exact") is_same = (getline word <file) <= 0
      close(file)
      return is_same
    }
    BEGIN {
      RS = "\0"
      for (n = 1; n <= words; n++) getline wanted[n] <"/dev/stdin"
      for (n = 1; n < ARGC; n++) count += match_by == "name" ? has_name(ARGV[n]) : has_command_line(ARGV[n])
      print count + 0
    }' /proc/[0-9]*
}
