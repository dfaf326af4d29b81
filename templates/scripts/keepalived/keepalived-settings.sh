# Prints the settings of this node's keepalived.conf that a plan depends on. Each line has a place, a tab and a setting
# such as `vrrp_instance VI_1 > priority 150`. The function fails if it cannot read the configuration.
# It mirrors assumed-settings.ts in kp2pcm.
node_list_keepalived_settings() { # UNIT
  node_list_keepalived_lines "$1" | LC_ALL=C awk -F '\t' '
    BEGIN {
      blocks = "global_defs|vrrp_(instance|sync_group|script|track_process)|(vrrp_)?track_file|virtual_server"
      lists = "virtual_(ipaddress|ipaddress_excluded|routes|rules)|track_(script|interface|file|process|bfd)|group"
      keywords = "interface|virtual_router_id|state|priority|nopreempt|preempt_delay|dont_track_primary|use_vmac"
      keywords = keywords "|use_ipvlan|accept|no_accept|strict_mode|vrrp_strict|notify(_master|_backup|_fault|_stop)?"
      keywords = keywords "|script|script_user|user|interval|timeout|rise|fall|weight|file|process|real_server|sync_group_tracking_weight"
      keywords = keywords "|(vrrp_|lvs_)?notify_fifo(_script)?|(vrrp_)?notify_priority_changes"
      statics = "static_(ipaddress|routes|rules)"
    }
    function begins(text, words) { return text ~ "^(" words ")( |$)" }
    { place = $1; gsub(/[^\t -~]+/, "?") }
    tolower($NF) ~ /auth.?pass/ { next }
    NF == 3 && (begins($2, statics) || begins($2, blocks) && begins($3, keywords)) { print place "\t" $2 " > " $3 }
    NF == 4 && begins($2, blocks) && begins($3, lists) { print place "\t" $2 " > " $3 " > " $4 }'
}

# Prints each statement of keepalived.conf, without quotes and extra spaces. Its place and the heads of the blocks
# around it come first. Tabs separate these fields. The output has the passwords, and must stay on the node.
node_list_keepalived_lines() { # UNIT
  node_expand_keepalived_conf "$1" | LC_ALL=C awk -F '\t' '
    function add(text) {
      gsub(/"/, "", text); gsub(/[ \t]+/, " ", text); gsub(/^ | $/, "", text)
      if (text == "") return
      last = text
      print $1 blocks[depth + 0] "\t" text
    }
    {
      rest = substr($0, length($1) + 2)
      while (match(rest, /^("[^"]*"|[^"{}])*[{}]/)) {
        add(substr(rest, 1, RLENGTH - 1))
        if (substr(rest, RLENGTH, 1) == "{") { depth++; blocks[depth] = blocks[depth - 1] "\t" last }
        else if (depth > 0) depth--
        last = ""
        rest = substr(rest, RLENGTH + 1)
      }
      add(rest)
    }'
}

node_expand_keepalived_conf() { # UNIT
  local process arguments file id
  local -A definitions=()
  process=$(systemctl show --property=MainPID "$1" | tr -dc 0-9)
  arguments=$(node_list_keepalived_arguments "$1" "$process")
  file=$(node_read_keepalived_option f use-file <<<"$arguments")
  id=$(node_read_keepalived_option i config-id <<<"$arguments")
  id=${id:-$(uname -n)}
  node_expand_keepalived_file "$id" 0 "${file:-/etc/keepalived/keepalived.conf}"
}

# Prints each line of a file after its place and a tab. It removes comments, and resolves @ conditions, $ definitions,
# loops and includes. If it cannot resolve a line, such as one with ${_RANDOM}, it prints the others and fails.
node_expand_keepalived_file() { # CONFIG-ID DEPTH FILE
  local text more place number=0 status=0 code='^((\\.|"(\\.|[^"\\])*"|[^"#!\\])*)[#!].*'
  if [[ ! -f $3 || ! -r $3 ]]; then return 1; fi
  while read -r text || [[ -n $text ]]; do
    number=$((number + 1)) place=$3:$number
    # A definition continues after a backslash, even if that ends a comment.
    while [[ $text =~ ^(@[^[:blank:]]*[[:blank:]]+)?\$[A-Za-z0-9_]+=.*\\$ ]] && { read -r more || [[ -n $more ]]; }; do
      number=$((number + 1)) text=${text%\\}$'\n'$more
    done
    node_expand_keepalived_line "$1" "$2" "$3" "$place" "$text" || status=1
  done < <(LC_ALL=C sed -E 's/\r+$//' "$3" | LC_ALL=C sed -E "s/$code"'\\$/\1\\/; t; '"s/$code/\\1/")
  return "$status"
}

node_expand_keepalived_line() { # CONFIG-ID DEPTH FILE PLACE TEXT
  local name line status=0 text=$5
  if (($2 > 32)); then return 1; fi
  for _ in {1..10}; do # The value of a definition can contain a condition or another definition.
    if [[ $text =~ ^@(\^?)([^[:blank:]]*)[[:blank:]]*(.*) ]]; then
      text=${BASH_REMATCH[3]}
      if [[ ${BASH_REMATCH[2]} == @("$1"|"${1%%.*}") ]]; then name=; else name=^; fi
      if [[ ${BASH_REMATCH[1]} != "$name" ]]; then return 0; fi
    fi
    if [[ $text == '~'@(SEQ|LST)* ]]; then node_expand_keepalived_loop "${@:1:4}" "$text" && return 0 || return 1; fi
    if [[ $text =~ ^\$([A-Za-z_][A-Za-z0-9_]*)[[:blank:]]*=[[:blank:]]*(.*) ]]; then
      definitions[${BASH_REMATCH[1]}]=${BASH_REMATCH[2]}
      return 0
    fi
    if [[ $text != *'$'* ]]; then break; fi
    # A definition of several lines is inserted only at the end of a line.
    if [[ $text =~ (.*)\$\{?([A-Za-z0-9_]+)\}?[[:blank:]]*$ && ${definitions[${BASH_REMATCH[2]}]:-} == *$'\n'* ]]; then
      while read -r line; do
        node_expand_keepalived_line "$1" "$(($2 + 1))" "$3" "$4" "$line" || status=1
      done < <(printf '%s\n' "${BASH_REMATCH[1]}${definitions[${BASH_REMATCH[2]}]}")
      return "$status"
    fi
    node_insert_keepalived_definitions "$1" "$3"
  done
  if [[ $text == *\$?(\{)_@(RANDOM|ENV|HASH|BANG)* || $text =~ [{}][[:blank:]]*~(SEQ|LST) ]]; then return 1; fi
  if [[ $text =~ ^include[a-z]?[[:blank:]]+\"?([^\"[:blank:]]+) ]]; then
    name=${BASH_REMATCH[1]}
    if [[ $name == *'{'* ]]; then return 1; elif [[ $name != /* ]]; then name=${3%/*}/$name; fi
    while read -r line; do
      if [[ -f $line ]]; then node_expand_keepalived_file "$1" "$(($2 + 1))" "$line" || status=1; fi
    done < <(compgen -G "$name" | sort)
  elif [[ $text != ?(\\) ]]; then
    printf '%s\t%s\n' "$4" "$text"
  fi
  return "$status"
}

# Changes the caller's variable `text`.
node_insert_keepalived_definitions() { # CONFIG-ID FILE
  local name
  if [[ $text == *_PWD* ]]; then definitions[_PWD]=$(realpath -ms -- "${2%/*}/"); fi
  definitions[_INSTANCE]=${1%%.*} text+=' '
  for name in "${!definitions[@]}"; do
    if [[ ${definitions[$name]} == *$'\n'* ]]; then continue; fi
    text=${text//"\${$name}"/"${definitions[$name]}"}
    text=${text//"\$$name"[[:blank:]]/"${definitions[$name]} "}
  done
}

# The loops are ~SEQ(NAME, [FIRST, [STEP,]] LAST), ~SEQx for hexadecimal numbers, ~LST(NAME, VALUE...) and
# ~LST({NAME...}, {VALUE...}...). The rest of the line is repeated.
node_expand_keepalived_loop() { # CONFIG-ID DEPTH FILE PLACE TEXT
  local kind text body names values row rows at status=0 number='-?(0[0-7]*|[1-9][0-9]*|0[xX][0-9a-fA-F]+)'
  if [[ ! $5 =~ ^~(SEQx?|LST)[[:blank:]]*\(([^\)]*)\)[[:blank:]]*(.*) ]]; then return 1; fi
  kind=${BASH_REMATCH[1]} text=${BASH_REMATCH[2]//,/ ,} body=${BASH_REMATCH[3]}
  for _ in 1 2 3; do node_insert_keepalived_definitions "$1" "$3"; done
  text=${text//[[:blank:]]/}
  if [[ $kind == LST && $text == \{*\} ]]; then
    text=${text:1:-1} && mapfile -t rows < <(printf '%s\n' "${text//"},{"/$'\n'}")
  elif [[ $kind == LST ]]; then
    mapfile -t rows < <(printf '%s\n' "${text//,/$'\n'}")
  elif [[ $text =~ ^[A-Za-z0-9_]+(,$number){1,3}$ ]]; then
    IFS=, read -ra values <<<"$text"
    if ((${#values[@]} == 2)); then values=("${values[0]}" $((values[1] < 0 ? -1 : 1)) "${values[1]}"); fi
    if ((${#values[@]} == 3)); then values=("${values[@]:0:2}" $((values[1] > values[2] ? -1 : 1)) "${values[2]}"); fi
    mapfile -t rows < <(echo "${values[0]}" && seq $((values[1])) $((values[2])) $((values[3])) 2>/dev/null)
  else
    return 1
  fi
  if [[ ! ${rows[0]} =~ ^[A-Za-z0-9_]+(,[A-Za-z0-9_]+)*$ ]]; then return 1; fi
  IFS=, read -ra names <<<"${rows[0]}"
  for row in "${rows[@]:1}"; do
    if [[ $kind == SEQx ]]; then printf -v row %x "$row"; fi
    for at in "${names[@]}"; do
      definitions[$at]=${row%%,*}
      if [[ $row == *,* ]]; then row=${row#*,}; else row=; fi
    done
    node_expand_keepalived_line "$1" "$(($2 + 1))" "$3" "$4" "$body" || status=1
  done
  return "$status"
}
