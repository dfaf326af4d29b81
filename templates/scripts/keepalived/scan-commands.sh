# This part searches crontabs, units and scripts for commands that control Keepalived. It runs none of them.

# Scans the files and the scripts that they call, up to five levels deep. Prints `unfinished` if a scan fails.
node_follow_commands() { # FILE...
  local LC_ALL=C found verb file start seen=$'\n'
  for _ in 1 2 3 4 5 6; do
    found=$(node_scan_commands "$@") || found+=$'\nunfinished'
    grep -vE '^(call|source|parts) ' <<<"$found" || true
    set --
    while read -r verb _ file; do
      [[ -f $file && $seen != *$'\n'"$file"$'\n'* ]] || continue
      [[ ! $file =~ ^/(proc|sys|dev)/|init\.d/keepalived|\.kp2pcm$ ]] || continue
      seen+=$file$'\n' start=
      read -rd '' -n 200 start <"$file" || true
      if [[ $start == '#!'* || $file == *.sh || (-x $file && $start != ?ELF*) || $verb == source ]]; then
        set -- "$@" "$file" && echo "read - $file"
      fi
    done < <(
      grep -E '^(call|source) ' <<<"$found" | sort -ru || true
      sed -n 's/^parts - //p' <<<"$found" | while read -r file; do printf 'call - %s\n' "$file"/*; done
    )
    if (($# == 0)); then break; fi
  done 2>/dev/null
}

# Prints "VERB CONTEXT FILE:LINE" for each command that controls Keepalived, and "call - PATH" for each possible script.
# `term` and `kill` are signals. `yield` is a restart under a condition that is not about Keepalived itself.
# `mentions` is the first line of a file that names Keepalived, also as [k]eepalived.
# shellcheck disable=SC2016 # The $ signs are meant for awk.
node_scan_commands() { # FILE... (- is the output of node_expand_keepalived_file)
  LC_ALL=C timeout 20 awk "$(node_print_awk_for_commands)"'
    BEGIN {
      for (argument = 1; argument < ARGC; argument++) {
        folder = file = ARGV[argument]; sub(/\/[^\/]*$/, "", folder); directory = folder
        split("", value); split("", may_stop); split("", relative); value["HOME"] = "/root"
        is_guarded = depth = tests[0] = depends = number = 0; monit_stop = ending = ""
        if (file ~ /^\/proc\/[0-9]+\/cmdline$/) reader = "tr \"\\0\" \" \" <" file; else reader = ""
        while ((reader ? (reader | getline line) : (getline line <file)) > 0 && number < 5000) {
          place = file ":" ++number; context = file ~ /rc\.local$/ || line ~ /^@reboot/ ? "boot" : "-"
          if (line ~ /^# (Written by |ocf:)kp2pcm/) break
          while (!reader && sub(/\\\r?$/, " ", line) && (getline more <file) > 0) { line = line more; number++ }
          if (file == "-") { place = line; sub(/\t.*/, "", place); sub(/^[^\t]*\t/, "", line) }
          line = " " substr(line, 1, 4000); gsub(/[\t\r]/, " ", line)
          if (ending) { if (line ~ "^ *" ending " *$") ending = ""; continue }
          if (line ~ /^ *[#;]/) continue
          if (!reader && tolower(line) ~ /^[^#]*eepalived/ && !mentioned[file]++) print "mentions -", place
          while (!reader && file != "-" && has_open_message(line) && (getline more <file) > 0) {
            line = line " " more; number++
          }
          if (line ~ /(cat|mailx?) .*[^<]<<-? *["\047]?[A-Z]|cat <<-? *["\047]?[A-Z]/) {
            ending = line; sub(/.*<<[^A-Z]*/, "", ending); sub(/[^A-Za-z_0-9].*/, "", ending)
          }
          if (file == "-") {
            context = line ~ /^ *script/ ? (line ~ /sh -c/ ? "check" : "-") : "notify"
            if (line ~ /^ *[a-z]+_(up|down|path)/) context = "inline"
            if (line ~ /^ *notify_stop/) continue
            if (!sub(/^ *(script|notify[a-z_]*|quorum_(up|down)|misc_path) /, " ", line)) continue
          } else if (file ~ /\.service($|\.d\/)|^\/etc\/supervisor.*\.(conf|ini)$/) {
            if (sub(/^ *(WorkingD|d)irectory *= *-?/, "", line)) { directory = line; sub(/ +(;.*)?$/, "", directory) }
            if (!sub(/^ *(Exec[A-Za-z]+|command) *= *[-@+!:]*/, " ", line)) continue
          } else if (file ~ /crontab|\/cron(\.d)?\/[^\/.]*$/) { is_guarded = depth = 0; print_held_stop() }
          if (line ~ /^ *check /) { depends = 0; monit_stop = "" }
          if (file ~ /^\/etc\/monit/ && line ~ /^ *check / && line !~ /check program/) continue
          if (line ~ /^ *depends( +on)?([ ,]+keepalived[-_.]?(bin|rc|init|conf|pid)[a-z]*)+ *$/) continue
          if (file ~ /^\/etc\/monit/ && line ~ /^ *depends|then stop/) depends = 1
          is_stop_program = file ~ /^\/etc\/monit/ && line ~ /^ *stop[ =]/
          scan(line)
          if (depends && monit_stop) print "stop -", monit_stop
        }
        close(reader ? reader : file); print_held_stop()
        for (script in relative) print relative[script] directory "/" script # A unit may name its directory last.
      }
    }' "$@"
}

# shellcheck disable=SC2016 # The $ signs are meant for awk.
node_print_awk_for_commands() {
  printf %s '
    function has(words) { return command ~ "[ /](" words ") " }
    function cut(words) { gsub("[ /](" words ") [^|]*", " ", command) }
    function has_open_message(text) {
      gsub(/\\./, "", text); gsub(/"[^"]*"|\047[^\047]*\047/, "", text)
      return length(text) < 2000 && text ~ /^[^#]* ((echo|printf|logger|mailx?) [^#;|&]*|[A-Za-z_]+=)"[^`]*$/ &&
        text !~ /"\$\(/
    }
    # An unconditional stop is held back. If a backup and a start follow, it is no failover.
    function print_held_stop() { if (held_stop) print held_stop; held_stop = has_backup = "" }
    # Sets is_conditional if a test of something other than Keepalived decides whether the next command runs.
    function follow_conditions(   is_test) {
      if (command !~ /\$\?/) is_about_keepalived = command ~ /[ \/=](keepalived(\.service|\.pid)?|vrrp\.pid)[ )`|]/
      if (has("if")) { depth++; tests[depth] = tests[depth - 1] } else if (has("fi") && depth) depth--
      if (has("(el)?if")) is_in_test = 1; else if (has("then")) is_in_test = 0
      is_test = is_in_test || has("@or") || has("@and") && has("!|\\[+|test|pidof|p?grep|curl|nc|ping|is-active")
      if (is_test && !is_about_keepalived) { if (is_in_test) tests[depth] = 1; else is_in_list = 1 }
      is_conditional = is_guarded || tests[depth] || is_in_list
      if (is_conditional && (has("exit|return|continue|break") || command ~ /[{(] *$/)) is_guarded = 1
    }
    # Judges one simple command or pipeline.
    function judge(   verb, count, at, word, path, entry) {
      gsub(/[][(){}`,="\047]/, " ", command); gsub(/\|/, " | ", command); cut("echo|printf?|logger|mailx?|grep -v")
      if (has("keepalived(\\.service|\\.pid)?|vrrp\\.pid")) {
        if (has("p?kill|killall")) {
          verb = has("-?(9|(SIG)?KILL)") ? "kill" : "term"
          if (tolower(command) ~ /kill[^|]* -(s *|-signal +)?(0|1|10|12|3[4-9]|(sig)?(hup|usr.|rtmin[^ ]*)|-signum) /)
            verb = ""
        } else if (has("systemctl|service|invoke-rc\\.d|monit|supervisorctl|init\\.d/keepalived") &&
          !has("status|is-active")) {
          if (has("stop") || has("disable|mask") && has("--now")) verb = "stop"
          else if (has("restart") && is_conditional) verb = "yield"
          else if (has("(re)?start|--now")) verb = "start"
        }
      }
      if (has("tar|rsync|restic|borg")) has_backup = 1
      cut("tar|g?zip|rsync|restic|borg|duplicity|rclone|git")
      cut("test|s?cp|mv|rm|ls|ln|diff|cmp|cat|stat|ch(mod|own)|[a-z0-9]+sum|[ep]?grep|pidof|sed|find")
      if (!verb && !has("p?kill|killall") && has("s?bin/keepalived") &&
        command !~ / -([tvh]|-(config-t|vers|sign|genh))/) verb = "start"
      if (verb == "start" && has_backup && !is_conditional) held_stop = ""
      if (verb) print_held_stop()
      # monit runs a stop program for a restart too. Only a dependency or a rule leaves Keepalived stopped.
      if (verb && is_stop_program) monit_stop = place
      else if (verb == "stop" && !is_conditional && file != "-") held_stop = verb " " context " " place
      else if (verb) print verb, context, place
      count = is_stop_program ? 0 : split(command, word, " ")
      for (at = 1; at <= count; at++) {
        verb = word[at - 1] ~ /^(\.|source|(.*\/)?((ba|da)?sh|python3?|perl))$/ ? "source - " : "call - "
        if (word[at - 1] == "cd") directory = word[at]
        else if (word[at] ~ /^\// && has("run-parts") && word[at] !~ /^\/etc\/cron\.(hour|dai|week|month)ly/)
          print "parts - " word[at]
        else if (word[at] ~ /^\//) print verb word[at]
        else if (word[at] ~ /\/|\.(sh|py)$/) {
          sub(/^\.\//, "", word[at]); print verb directory "/" word[at]; relative[word[at]] = verb
        }
        if (word[at] ~ /^[A-Za-z][-A-Za-z0-9_.]*$/ && !tried[value["PATH"], word[at]]++) {
          split("/usr/local/bin:/usr/local/sbin:" value["PATH"], path, / *: *| +/)
          for (entry in path) if (path[entry] !~ /^((\/usr)?\/s?bin)?$/) print verb path[entry] "/" word[at]
        }
      }
    }
    # Expands the variables of a line, records an assignment, and splits the rest into commands.
    function scan(text,   kept, name, count, at, parts) {
      if (text ~ /;;|^ *\}/) print_held_stop()
      if (match(text, /[A-Za-z_]+=["\047]?stop["\047]?( |;|$)/)) {
        name = substr(text, RSTART); sub(/=.*/, "", name); may_stop[name] = 1
      }
      sub(/ +#[^"\047]*$/, "", text)
      while (match(text, /\$\{[A-Za-z_0-9]+:?[-=][^{}]*\}/)) {
        name = kept = substr(text, RSTART + 2, RLENGTH - 3); sub(/[-:=].*/, "", name); sub(/^[^-=]*./, "", kept)
        text = substr(text, 1, RSTART - 1) (value[name] == "" ? kept : "${" name "}") substr(text, RSTART + RLENGTH)
      }
      kept = ""; gsub(/ ~\//, " $HOME/", text)
      gsub(/\$\( *dirname ([^()]|\([^()]*\))*\)|`dirname [^`]*`|\$\{0%\/\*\}/, folder, text)
      gsub(/\[k\]/, "k", text)
      for (; match(text, /\$\{?[A-Za-z_][A-Za-z0-9_]*\}?/); text = substr(text, RSTART + RLENGTH)) {
        name = substr(text, RSTART, RLENGTH); gsub(/[${}]/, "", name); kept = kept substr(text, 1, RSTART - 1)
        # A computed directory is taken to be that of the caller.
        if (substr(text, RSTART + RLENGTH) ~ /^"?\// && value[name] ~ /[$`]/) kept = kept folder
        else kept = kept (name in may_stop ? "stop" : value[name])
      }
      text = kept text; kept = ""
      if (text ~ /^ *((export|local|readonly) +)?[A-Za-z_0-9]+=("[^"]*"|\047[^\047]*\047|`.*`|"?\$\(.*\)"?|[^ ]*) *$/ ||
        text ~ /^ *for [a-zA-Z_]+ in [^;]*(; *do)? *$/) {
        name = text; sub(/(=| in ).*/, "", name); at = length(name) + 2; sub(/.* /, "", name)
        value[name] = substr(text, at, 300); gsub(/["\047;]|\$\( *cd +|[ "]*(&&|;) *pwd.*/, "", value[name])
        if (text !~ /\$\(|`/) return
      }
      # A quoted sentence is a message, unless it stands where a command is expected.
      for (; match(text, /"[^"]*"|\047[^\047]*\047/); text = substr(text, at + length(name))) {
        at = RSTART; name = substr(text, at, RLENGTH); kept = kept substr(text, 1, at - 1)
        if (name !~ / / || kept ~ /(^|[ "]-[a-z]*c"?|=|exec|eval|program|ssh .*|kill[^;&|]*) *$/ ||
          kept ~ /(\[ +(-[nz])?|(system|run|call|[Pp]open|output)\() *$/) kept = kept substr(name, 2, length(name) - 2)
      }
      text = kept text; sub(/ #.*/, "", text); gsub(/[0-9&]?>+ *&?[^ ;&|]*|\[ +!? *-[efrsx] [^]]*\]/, "", text)
      if (!is_continued) is_in_list = is_in_test = 0
      is_continued = text ~ /(\|\||&&) *$/; gsub(/\|\|/, " @or;", text); gsub(/&&/, " @and;", text)
      count = split(text, parts, /[;&]/)
      for (at = 1; at <= count; at++) {
        command = " " parts[at] " "; if (command ~ /[^ ]/) follow_conditions(); judge()
      }
    }'
}
