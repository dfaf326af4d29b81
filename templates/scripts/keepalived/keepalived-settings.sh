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
      keywords = keywords "|script|script_user|user|interval|timeout|rise|fall|weight|file|process|real_server"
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
        if (substr(rest, RLENGTH, 1) == "{") { depth++; blocks[depth] = blocks[depth - 1] "\t" last } else if (depth > 0) depth--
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

# Prints each line of a file after its place and a tab. It removes comments, and resolves @ conditions, $ definitions
# and includes. It fails on loops (~SEQ, ~LST), on definitions of several lines, and on variables such as ${_RANDOM}.
node_expand_keepalived_file() { # CONFIG-ID DEPTH FILE
  local text name file number=0
  if [[ ! -f $3 || ! -r $3 ]] || (($2 > 32)); then return 1; fi
  while read -r text || [[ -n $text ]]; do
    number=$((number + 1))
    for _ in {1..10}; do # The value of a definition can contain a condition or another definition.
      if [[ $text =~ ^@(\^?)([^[:blank:]]*)[[:blank:]]*(.*) ]]; then
        text=${BASH_REMATCH[3]}
        if [[ ${BASH_REMATCH[2]} == @("$1"|"${1%%.*}") ]]; then name=; else name=^; fi
        if [[ ${BASH_REMATCH[1]} != "$name" ]]; then text=; fi
      fi
      if [[ $text == '~'@(SEQ|LST)* || $text == '$'*\\ ]]; then return 1; fi
      if [[ $text =~ ^\$([A-Za-z_][A-Za-z0-9_]*)[[:blank:]]*=[[:blank:]]*(.*) ]]; then
        definitions[${BASH_REMATCH[1]}]=${BASH_REMATCH[2]} text=
      fi
      if [[ $text != *'$'* ]]; then break; fi
      definitions[_PWD]=${3%/*} definitions[_INSTANCE]=${1%%.*} text+=' '
      for name in "${!definitions[@]}"; do
        text=${text//"\${$name}"/"${definitions[$name]}"}
        text=${text//"\$$name"[[:blank:]]/"${definitions[$name]} "}
      done
    done
    if [[ $text == *\$?(\{)_@(RANDOM|ENV|HASH|BANG)* ]]; then return 1; fi
    if [[ $text =~ ^include[a-z]?[[:blank:]]+\"?([^\"[:blank:]]+) ]]; then
      name=${BASH_REMATCH[1]}
      if [[ $name == *'{'* ]]; then return 1; elif [[ $name != /* ]]; then name=${3%/*}/$name; fi
      while read -r file; do
        if [[ -f $file ]]; then node_expand_keepalived_file "$1" "$(($2 + 1))" "$file" || return 1; fi
      done < <(compgen -G "$name" | sort)
    elif [[ -n $text ]]; then
      printf '%s\t%s\n' "$3:$number" "$text"
    fi
  done < <(LC_ALL=C sed -E 's/\r+$//; s/^((\\.|"(\\.|[^"\\])*"|[^"#!\\])*)[#!].*/\1/' "$3")
}
