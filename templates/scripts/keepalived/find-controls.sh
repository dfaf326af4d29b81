# Finds what stops or starts Keepalived on a node, for `kp2pcm collect` and for preflight. Only places are printed,
# because the text of a line may contain a password.

# Reads the output of node_expand_keepalived_file, and prints "KIND SUBJECT FILE:LINE". These are the kinds:
#   job      a job stops Keepalived                 bound    its unit stops with the unit SUBJECT, which no check names
#   revives  a job starts it                        restart  Restart=SUBJECT undoes the signal of a script
#   boots    a job starts it only at boot           check, notify, inline  a command in keepalived.conf controls it
#   requires like bound, but not at a crash         mentions a job names it, and that file has no other finding
# The line `unfinished` says that a part of the search has failed or timed out.
node_find_keepalived_controls() { # UNIT
  local LC_ALL=C conf own checks files key value place unit
  conf=$(cat)
  own=$(node_follow_commands - <<<"$conf")
  # Each tracked check counts. The translation reports a weight that is too small.
  checks=$(awk '$2 ~ /^vrrp_(script|track_process)$/ { name = $3 } { named[$2] }
    $2 ~ /^(script|process)$/ { line[name] = $0 }
    END { for (name in line) if (name in named) print line[name] }' <<<"$conf")
  checks=$(cut -f 2- <<<"$checks" && node_follow_commands - <<<"$checks" | sed -n 's/^read - //p' |
    xargs -rd '\n' sed 's/#.*//') || true
  mapfile -t files < <(node_list_job_files "$1" && node_list_shell_loops "$1")
  {
    sed -nE 's/^(stop|term|kill) (check|notify|inline) /\2 - /p
      s/^(start|yield) (check|notify|inline) /inline - /p; /^unfinished$/p' <<<"$own"
    # Only with nopreempt does a restart leave the VIPs on another node.
    if [[ $conf == *nopreempt* ]]; then key=job; else key=revives; fi
    node_follow_commands /dev/null "${files[@]:-/dev/null}" | sed -nE "s/^(start|yield) boot/boots -/p
      s/^(stop|term|kill) \S+/job -/p; s/^yield \S+/$key -/p; s/^start \S+/revives -/p; /^(mentions|unfinished)/p"
    node_list_unit_files "$1" | xargs -d '\n' grep -sHnE '^\s*(Restart|BindsTo|PartOf|Requires)\s*=' | tr -d '\r' |
      sed -E 's/^([^:]*:[0-9]+):\s*(\w+)\s*=\s*/\2|\1|/' | tac | awk '
        !/^Restart/ || !seen++' | while IFS='|' read -r key place value; do
      for unit in $value; do
        case $key=$unit in
          Restart=always) if grep -qE '^(term|kill) ' <<<"$own"; then echo "restart $unit $place"; fi ;;
          Restart=on-success) if grep -q '^term ' <<<"$own"; then echo "restart $unit $place"; fi ;;
          Restart=on-[fa]*) if grep -q '^kill ' <<<"$own"; then echo "restart $unit $place"; fi ;;
          *=[Nn]etwork* | *=systemd-* | *syslog.* | *=dbus*) ;;
          *.service | *.mount)
            if [[ $checks == *"${unit%.*}"* || $(systemctl show --property=Type -- "$unit") == *=oneshot ]]; then
              continue
            fi
            # Only BindsTo= passes on the exit of a service (systemd.unit(5)).
            if [[ $key == BindsTo ]]; then echo "bound $unit $place"; else echo "requires $unit $place"; fi
            ;;
        esac
      done
    done
  } 2>/dev/null | awk '{ file = $0; sub(/^[^ ]* [^ ]* /, "", file); sub(/:[0-9]+$/, "", file) }
    $1 == "mentions" { mention[file] = $0; next } { reported[file]; print }
    END { for (file in mention) if (!(file in reported)) print mention[file] }' | LC_ALL=C sort -u || true
}

node_list_job_files() { # UNIT
  local file name used
  used=$(
    printf '%s\n' /etc/systemd/system/*.{wants,requires}/* /run/systemd/units/* | sed -E 's/.*[/:]//; s/@.*/@./'
    grep -shE '^(Unit|OnFailure)=' /etc/systemd/system/{*.timer,*/*.timer,*.service,*.d/*.conf} |
      sed 's/@.*/@./' | tr '= ' '\n' || true
  )
  for file in /etc/{crontab,anacrontab,cron.*/*,rc.local,rc.d/rc.local} /var/spool/cron/{,crontabs/}* \
    /etc/{monitrc,monit.conf,monit.d/*,monit/{monitrc,conf.d/*,conf-enabled/*}} \
    /etc/{supervisord.conf,supervisord.d/*.{ini,conf},supervisor/{,conf.d/}*.conf} \
    /{{etc,usr/local/lib,lib}/systemd/system,run/systemd/transient}/*.service /etc/systemd/system/*.service.d/*.conf; do
    name=${file##*/} name=${name%.service}
    case $file in
      *kp2pcm* | */"$1" | */"$1".d/* | */keepalived-checker.service | *~ | *.rpm*) continue ;;
      /etc/cron.*/*.*) [[ ! -e /etc/debian_version ]] || continue ;; # The cron of Debian ignores a name with a dot.
      /etc/cron.*ly/* | */rc.local) [[ -x $file ]] || continue ;;
      *.service) [[ $'\n'$used == *$'\n'"$name".* ]] ||
        [[ $file != /lib/* && $(systemctl is-enabled -- "$name.service" "$name.timer" 2>&1) != *disabled* ]] ||
        continue ;;
    esac
    if [[ -f $file ]]; then echo "$file"; fi
  done
}

# Prints the script or the command line of each running shell that has a loop. bash has its script open as 255, and dash
# as 10. Containers, and the scripts that Keepalived or Pacemaker have started, are left out.
node_list_shell_loops() { # UNIT
  local process program file
  for process in /proc/[0-9]*; do
    if ! read -rd '' program <"$process/cmdline" || [[ ! $program =~ (^|/)(ba|da)?sh$ ]]; then continue; fi
    if [[ ! $process/ns/pid -ef /proc/self/ns/pid ]]; then continue; fi
    if grep -qE "/($1|pacemaker|kp2pcm|keepalived-checker)" "$process/cgroup"; then continue; fi
    for file in "$process"/{fd/255,fd/10,cmdline}; do
      if [[ ! -f $file ]]; then continue; fi
      if grep -qawE 'while|until|for' "$file" && grep -qaw sleep "$file"; then
        readlink -e "$file" || echo "$file"
      fi
      break
    done
  done 2>/dev/null
}
