# The four kinds of checks. Each function check_KIND updates the words of the result file.

# `memory` is the verdict after rise and fall. It outlasts a time in which the script is missing.
check_command() {
  run_file=$state_file.run
  status=137 problem=
  if ! is_last_run_stuck; then with_words run_command "$command"; fi
  case $problem in
    missing)
      streak=0
      change_value absent "the script is missing or not executable: $command"
      ;;
    unrunnable)
      if [ "$value" != 0 ]; then log "the script has no valid #! line and counts as a success, as in Keepalived: $command"; fi
      count_result 0 'the script cannot be run'
      ;;
    *) count_result "$((status != 0))" "${problem:-the script exited with status $status}" ;;
  esac
}

# Sets `status` and `problem`. A run that takes too long gets SIGTERM, and SIGKILL two seconds later.
run_command() { # COMMAND ARGUMENT ...
  read_clock
  started_at=$now
  (exec_script check "timeout -k 2 ${OCF_RESKEY_timeout:-10}" "$@") 3>"$run_file" 9>&-
  status=$?
  read -r process_group problem <"$run_file"
  case $status in 124 | 137) ;; *) return ;; esac
  read_clock
  if [ "$((now - started_at + 1))" -lt "$(to_hundredths "${OCF_RESKEY_timeout:-10}")" ]; then return; fi
  # A child may have ignored SIGTERM.
  kill -s KILL -- "-$process_group"
  problem='the script timed out'
  echo "$process_group killed" >"$run_file"
}

# Even SIGKILL does not end a process that waits for a frozen file system. Further runs would only pile up.
is_last_run_stuck() {
  read -r process_group last_run <"$run_file" && [ "$last_run" = killed ] &&
    grep -qs ") D [0-9]* $process_group " /proc/[0-9]*/stat
}

# The first result decides alone, as in Keepalived.
count_result() { # 0|1 REASON
  if [ "$1" = 0 ]; then needed=${OCF_RESKEY_rise:-1}; else needed=${OCF_RESKEY_fall:-1}; fi
  if [ "$1" = "$memory" ]; then streak=0; else streak=$((streak + 1)); fi
  if [ "$memory" = - ] || [ "$streak" -ge "$needed" ]; then memory=$1 streak=0; fi
  change_value "$memory" "$2"
}

# A link that returns counts after two seconds. Corosync must find the other nodes first, or this node would take the VIPs as
# if it were alone. A flapping link would also restart Pacemaker's transition-delay again and again.
check_interface() {
  read -r flags <"/sys/class/net/$interface/flags" || flags=0
  read -r operstate <"/sys/class/net/$interface/operstate" || operstate=
  case $((flags & 1)):$operstate in
    1:up | 1:unknown) change_value_after 2 0 "$interface has a link" ;;
    *) change_value 1 "$interface has no link" ;;
  esac
}

check_file() {
  with_words read_tracked_file "$file"
}

# `memory` is the last usable number.
read_tracked_file() { # PATH
  cd / || return
  # Keepalived does not track a file whose directory is missing at the start.
  case $memory:$1 in -:?*/*) [ -d "${1%/*}" ] ;; esac || {
    change_value 0 'the directory is missing'
    return
  }
  number=0
  if [ -f "$1" ]; then
    number=$(read_number <"$1") || number=0
    # Keepalived reads a file when it is closed, and `check >file` empties it long before that.
    if [ "$number" = empty ] && [ "${memory#-}" ] && [ "$memory" != 0 ] && { is_being_written "$1" || [ -s "$1" ]; }; then return; fi
  fi
  case $number in
    empty) memory=0 ;;
    unusable) if [ "$memory" = - ]; then memory=0; fi ;;
    *) memory=$number ;;
  esac
  change_value "$(score_of_number "$memory")" "the file contains the number $memory"
}

# Reads as Keepalived does: strtol with base 0 on the first 127 bytes. A number beyond 32 bits is unusable.
read_number() {
  head -c 127 | tr '\0\n\v\f\r\t' 'z     ' | awk '
    { text = tolower($0); sub(/^ */, "", text)
      sign = text ~ /^-/ ? -1 : 1; sub(/^[-+]/, "", text)
      base = sub(/^0x/, "", text) ? 16 : text ~ /^0/ ? 8 : 10
      for (i = 1; i <= length(text) && (digit = index(substr("0123456789abcdef", 1, base), substr(text, i, 1))); i++)
        number = number * base + digit - 1 }
    END { print NR == 0 ? "empty" : (number > 2 ^ 31) ? "unusable" : number ? sprintf("%.0f", sign * number) : 0 }'
}

is_being_written() { # PATH
  find /proc/[0-9]*/fd -lname "$(realpath -- "$1" | sed 's/[][*?\\]/\\&/g')" -perm -u=w | grep -q .
}

score_of_number() { # NUMBER
  score=$(($1 * weight))
  if [ "$reverse" = true ]; then score=$((-score)); fi
  case $weight:$reverse:$1 in
    0:true:0 | 0:false:[!0]*) score=-254 ;;
  esac
  if [ "$score" -le -254 ]; then echo -INFINITY; else echo "$((score > 253 ? 253 : score))"; fi
}

# Keepalived's init_file. The new file replaces the old one, so that a symbolic link cannot lead the write elsewhere.
write_first_number() { # FILE
  cd / || return
  if [ -z "$init" ] || { [ -e "$1" ] && [ "$overwrite" = false ]; }; then return; fi
  # Keepalived overwrote the file when it started. This agent also starts at the cutover and after changes, and must then keep
  # what the application has written.
  if [ -f "$1" ] && ! is_older_than_boot "$1"; then return; fi
  if [ -e "$1" ] && [ ! -f "$1" ]; then
    say "the initial value is not written, because this is not a regular file: $1"
  elif ! new=$(mktemp "$1.XXXXXX" 2>/dev/null) || ! printf '%s\n' "$init" >"$new" || ! mv -fT -- "$new" "$1"; then
    say "could not write the initial value to $1"
  fi
}

# The clock may have been set since the boot. The kernel gives the time of the boot by today's clock, and a directory that
# systemd creates first gives it by the clock of that moment.
is_older_than_boot() { # FILE
  written_at=$(stat -L -c %Y -- "$1") || return 1
  for booted_at in $(sed -n 's/^btime //p' /proc/stat) $(stat -c %Y /run/systemd/inaccessible 2>/dev/null); do
    if [ "$written_at" -ge "$booted_at" ]; then return 1; fi
  done
}

# `memory` is the last number of processes. The first process of all was not forked by one that counts.
check_process() {
  count=$(with_words count_processes "$process") || return 0
  quorum=${OCF_RESKEY_quorum:-1} delay=${OCF_RESKEY_fork_delay:-0}
  if [ "$memory" = - ] || { [ "$memory" -eq 0 ] && [ "$quorum" -le 1 ]; }; then
    delay=0
  elif [ "$count" -lt "$memory" ]; then
    delay=${OCF_RESKEY_terminate_delay:-0}
  fi
  memory=$count
  change_value_after "$delay" "$((count < quorum || count > ${OCF_RESKEY_quorum_max:-$count}))" "$count processes are running"
}

# Compares as Keepalived does. A zombie does not count.
count_processes() { # COMMAND ARGUMENT ...
  awk -v match_by="$match" -v words="$#" '
    function has_name(folder,   line) {
      getline line <(folder "/stat")
      close(folder "/stat")
      return index(line, " (" ARGV[1] ") ") == index(line, " ") && line != "" && line !~ /\) Z [^)]*$/
    }
    function has_command_line(folder,   file, i, word, is_same) {
      file = folder "/cmdline"
      is_same = 1
      for (i = 1; is_same && i <= (match_by == "command" ? 1 : words); i++) {
        is_same = (getline word <file) > 0
        if (match_by == "initial" && i == words && i > 1) word = substr(word, 1, length(ARGV[i]))
        is_same = is_same && word "" == ARGV[i] ""
      }
      if (is_same && match_by == "exact") is_same = (getline word <file) <= 0
      close(file)
      return is_same
    }
    BEGIN {
      RS = "\0"
      for (n = words + 1; n < ARGC; n++) count += match_by == "name" ? has_name(ARGV[n]) : has_command_line(ARGV[n])
      print count + 0
    }' "$@" /proc/[0-9]*
}
