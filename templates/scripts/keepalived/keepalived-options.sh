# Reads Keepalived's command line. This part uses no other part, because `kp2pcm collect` sends it to the nodes alone.

# Prints the arguments of a running Keepalived, one on each line. Without a process, it prints those of the next start.
node_list_keepalived_arguments() { # UNIT [PID]
  tr '\0' '\n' 2>/dev/null <"/proc/${2:-0}/cmdline" || node_expand_command_of_keepalived_unit "${1%.service}.service"
}

# Reads the files of the unit, because systemctl shows nothing of a masked one. Without such files, the defaults are
# those of Debian and RHEL.
node_expand_command_of_keepalived_unit() { # UNIT
  # shellcheck disable=SC2016 # these are variables of the unit
  local command='$DAEMON_ARGS $KEEPALIVED_OPTIONS' environment_files=(/etc/{default,sysconfig}/keepalived)
  local assignments='' name value word
  local -A unit_variables=()
  while IFS='=' read -r name value; do
    case $name=$value in
      '[Service]=') if [[ $command == '$'* ]]; then command='' environment_files=(); fi ;;
      ExecStart=*) command=$value ;;
      Environment=) assignments='' ;;
      Environment=*) assignments+=$(xargs printf '%s\n' <<<"$value")$'\n' ;;
      EnvironmentFile=) environment_files=() ;;
      EnvironmentFile=*) environment_files+=("${value#-}") ;;
    esac
  done < <(node_list_unit_files "$1" | node_print_assignments)
  while IFS='=' read -r name value; do
    if [[ $value =~ ^\"(.*)\"$ || $value =~ ^\'(.*)\'$ ]]; then value=${BASH_REMATCH[1]}; fi
    if [[ -n $name ]]; then unit_variables[$name]=$value; fi
  done < <(printf %s "$assignments" && printf '%s\n' "${environment_files[@]}" | node_print_assignments)
  xargs printf '%s\n' <<<"$command" | while IFS= read -r word; do
    if [[ $word =~ ^\$([A-Za-z0-9_]+)$ ]]; then
      xargs -r printf '%s\n' <<<"${unit_variables[${BASH_REMATCH[1]}]:-}" || true
    else
      for name in "${!unit_variables[@]}"; do word=${word//"\${$name}"/"${unit_variables[$name]}"}; done
      printf '%s\n' "$word"
    fi
  done
}

# Prints the file of a unit, and then its drop-ins in the order in which systemd applies them.
node_list_unit_files() { # UNIT
  local file
  for file in /{etc,run,usr/local/lib,usr/lib,lib}/systemd/system/"$1"; do
    if [[ -f $file ]]; then echo "$file" && break; fi
  done
  printf '%s\n' /{etc,run,usr/local/lib,usr/lib,lib}/systemd/system/"$1".d/*.conf |
    awk -F / '!seen[$NF]++ { print $NF "\t" $0 }' | LC_ALL=C sort | cut -f 2
}

# Prints the lines of the files that standard input names. It joins continued lines, and removes comments and spaces.
node_print_assignments() {
  local file
  while IFS= read -r file; do
    if [[ -f $file ]]; then grep -v '^\s*[#;]' "$file" || true; fi
  done | sed -E ':join; /\\$/{N; s/\\\n/ /; b join;}; s/^\s+|\s+$//g; s/^(\w+)\s*=\s*/\1=/'
}

# Prints the value of an option of Keepalived, whose arguments are on standard input. Like getopt_long, it accepts the
# beginning of a long name, and a letter after other letters that take no value. The last value counts.
node_read_keepalived_option() { # LETTER LONG-NAME
  local word value=''
  while IFS= read -r word; do
    if [[ $word =~ ^-[PCBlDVIRndxXGaem]*$1(.*) ]]; then
      value=${BASH_REMATCH[1]}
    elif [[ $word =~ ^--([^=]+)=?(.*) && $2 == "${BASH_REMATCH[1]}"* ]]; then
      value=${BASH_REMATCH[2]}
    else
      continue
    fi
    if [[ -z $value ]]; then IFS= read -r value || true; fi
  done
  printf '%s\n' "$value"
}
