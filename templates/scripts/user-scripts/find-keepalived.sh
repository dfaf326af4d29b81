# Prints "VERB FILE:LINE" for each line of a user's script that names Keepalived, outside comments and messages. VERB is
# `starts`, `stops` or `tests` if the line plainly does that to Keepalived, and otherwise `names`. The scripts
# that a FILE sources or calls are searched too. The text of a line is not printed, because it may contain a password.
# A part of the name, another spelling or a similar name counts only on a line that searches or controls something.
# shellcheck disable=SC2016 # The $ signs are meant for sed.
node_find_keepalived_in_scripts() { # FILE...
  local file real code word path seen=' ' name='[ /]keepalived(\.service)?($|[ ;&|)<>`])'
  local log='(keepalived[[:alnum:]_-]*\.log|log/keepalived\b)'
  while [ $# -gt 0 ]; do
    file=$1 && shift
    # Scripts may spell the path of one file in several ways. A pipe has no such path.
    if [ -f "$file" ]; then real=$(readlink -f -- "$file"); else real=$file; fi
    case $seen in *" $real "*) continue ;; *) seen="$seen$real " ;; esac
    code=$(LC_ALL=C grep -sIn '' "$file" | LC_ALL=C sed -E 's/:/ /; s/\s+/ /g; s/\b(echo|printf) ([^|]*\| ?(at|(ba)?sh)\b)/: \2/
      s/\b(echo|printf|logger|mailx?) ([^;&|"\x27`#]|"[^"]*"|\x27[^\x27]*\x27)*//g; s/ #.*//; s/\bgrep -\w*v\w* \S+//g') || true
    # A variable with the path of the log or of keepalived.conf stands for that path.
    for word in $(printf '%s\n' "$code" | LC_ALL=C sed -nE 's~.*\b(\w+)=\S*('"$log"'|keepalived\.conf).*~\1=\2~p'); do
      code=$(printf '%s\n' "$code" | LC_ALL=C sed -E 's~\$\{?'"${word%=*}"'\b\}?~/var/log/'"${word#*=}"'~g')
    done
    # The word `;keepalived` marks a line that may refer to Keepalived, so that it stays after other names are removed.
    printf '%s\n' "$code" | LC_ALL=C sed -nE 's~(>|\btee( -a)?) ?"?/[^ ;&|]*~~g; s/\S*exporter\S*//g
      \~(\b([efz]?grep|[gm]?awk|sed|tail|head|cat|tac) |<)[^;&]*'"$log"'|\b(ps|pgrep|pkill) [^;&]*keepalived\.conf~s/$/ ;keepalived/
      s~/(etc|log)/keepalived[[:alnum:]_./-]*~~g
      /\b(systemctl|service|supervisorctl|monit|snap|docker|podman) [^;&|]*keepalive|\bkill [^;&|]*PPID/Is/$/ ;keepalived/
      /(\b([efz]?grep|[gm]?awk|sed|pgrep|pkill|killall|ps|journalctl)|==|=~) [^;&]*(\beepal|\bk\]?eepal)[ived]*([^[:alnum:]_./-]|\.\*|\/\W|_vrrp|$)/Is/$/ ;keepalived/
      /\b([efz]?grep|[gm]?awk|sed) [^;&]*(VRRP_(Instance|Script|Group)|Entering (MASTER|BACKUP|FAULT))/s/$/ ;keepalived/
      s~keepalived([_-]\w+|\.(log|sh|state)|::|/)|(\w[_-]|::)keepalived~~g
      /\[?k\]?eepalived|\/vrrp\.pid/!d; s/=("[^"$`]*"|\x27[^\x27]*\x27)//g; s/[]["\x27^]//g; s/\$( |$)/\1/g; s/\|\|/;/g
      s~(service |invoke-rc\.d |init\.d/)keepalived(\.service)? (\w+)~systemctl \3 keepalived~g
      /systemctl ([^;&|]* )?((reload-or-)?(re)?start|enable --now)( [^;&|]*)?'"$name"'/{s/ .*/ starts/p;d}
      s/\bp?kill(all)? (-\S+ )*-(s ?|-signal[ =])?0\b/pidof/g; h; s/ [^;&]*\bp?kill(all)?\b[^;&]*/ /g
      /\b(pgrep|pidof|pidwait|ps|systemctl [^;&|]*(is-active|status))\b[^;&]*'"$name"'|\/(keepalived|vrrp)\.pid\b/{s/ .*/ tests/p;d}
      \~/(sys/fs/cgroup|run/systemd/units)/\S*\bkeepalived(@\S*)?\.service\b~{s/ .*/ tests/p;d}
      g; /kill[^;&|]* -(s ?|-signal[ =])?(1|10|12|3[4-9]|(SIG)?(HUP|USR[12]|RTMIN)|-signum)\b/s/kill//g
      /(systemctl ([^;&|]* )?(stop|(disable|mask) --now)|\bp?kill(all)?)( [^;&]*)?('"$name"'|\/(keepalived|vrrp)\.pid\b)/{s/ .*/ stops/p;d}
      /[ /]keepalived\b[^;&]*\| ?xargs [^;&|]*kill\b/{s/ .*/ stops/p;d}
      s/ .*/ names/p' | while read -r word path; do echo "$path $real:$word"; done
    # A path counts if it is sourced, passed to a shell, or executable. It may be relative to the script's directory.
    for word in $(printf '%s\n' "$code" | LC_ALL=C grep -oE '([ ;&/](\.|source|(ba)?sh) [^/;&|]*)?/[[:alnum:]_./-]+' |
      LC_ALL=C sed -E 's~^.*(\.|source|sh) [^/]*~+~; \~^\+?/((usr/)?s?bin|etc/(rc\.d/)?init\.d|dev|proc|sys)/~d'); do
      for path in "${word#+}" "${file%/*}${word#+}"; do
        if [ -f "$path" ] && { [ -x "$path" ] || [ "$word" != "${word#+}" ]; }; then set -- "$@" "$path"; fi
      done
    done
    for word in $(printf '%s\n' "$code" | LC_ALL=C grep -oE ' [[:alnum:]_.-]+\.sh\b'); do
      for path in "/usr/local/sbin/$word" "/usr/local/bin/$word"; do
        if [ -x "$path" ]; then set -- "$@" "$path"; fi
      done
    done
  done
}
