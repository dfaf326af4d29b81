# This part finds the secrets of commands in each node's own keepalived.conf. No secret leaves its node, or is printed.
# It mirrors command-secrets.ts in kp2pcm.
add_hook preflight check_secrets_of_commands

# These words run a function on a node, where the array secret_of then has the secret of each placeholder.
with_secrets=()
add_hook plan_parsed describe_secrets_for_nodes
describe_secrets_for_nodes() {
  with_secrets=(node_run_with_secrets "$SECRETS_DIR" "$KEEPALIVED_UNIT" "${READ_AS[0]:-}" "${#commands_with_secrets[@]}"
    "${commands_with_secrets[@]}")
}

check_secrets_of_commands() {
  query_nodes "${reachable_nodes[*]}" "${with_secrets[@]}" node_report_secrets_not_found
  print_messages_from_nodes
}

node_report_secrets_not_found() {
  local place
  for place in "${places_not_found[@]}"; do
    echo "problem keepalived.conf lacks the command that the plan has for $place, so its password is unknown. Write" \
      "that line with its password into the file on this node."
  done
}

# Runs FUNCTION with two arrays. secret_of has the secrets from keepalived.conf, or else the stored ones. Its key
# PLACEHOLDER.line has the command as the file spells it. places_not_found lists the commands that have neither.
node_run_with_secrets() { # DIRECTORY UNIT RELEASE COUNT COMMAND-OF-THE-PLAN... FUNCTION ARGUMENT...
  local entry release planned_words name secret secrets_directory=$1 places_not_found=()
  local -A secret_of=() command_at=() names_of=()
  release=$({ keepalived --version 2>&1 || true; } | sed -n 's/^Keepalived v\([0-9.]*\).*/\1/p')
  node_read_commands_of_keepalived < <(node_expand_keepalived_conf "$2" 2>/dev/null)
  for entry in "${@:5:$4}"; do
    eval "planned_words=($entry)"
    if [[ ${planned_words[0]} != "$this_node" ]]; then continue; fi
    node_find_secrets_of_command "${release:-$3}" "${planned_words[@]:1}"
    names_of[${planned_words[2]}]+=" $(node_list_secret_files "$this_node" "$entry")"
  done
  for entry in "${!names_of[@]}"; do
    for name in ${names_of[$entry]}; do
      # A masked copy that has got onto the node must not replace the real secret.
      if [[ ${secret_of[$name]-KP2PCM_MASKED} == *KP2PCM_MASKED* && -s $1/$name ]]; then
        secret=$(cat "$1/$name" && echo .) secret=${secret%.} secret_of[$name]=${secret%$'\n'}
      fi
      if [[ -z ${secret_of[$name]+known} ]]; then places_not_found+=("'$entry'") && break; fi
    done
  done
  "${@:5+$4}"
}

# Fills command_at with the first argument of each line that may be a command, by its place.
node_read_commands_of_keepalived() {
  local rest text brace head='' words place blocks=() piece='^("[^"]*"|[^"{}])*[{}]'
  local word='^(\\.|"(\\.|[^"\\])*"|'"'(\\\\.|[^'\\\\])*'|[^\\\\\"'[:space:]])+"
  local -A count=()
  while IFS=$'\t' read -r _ rest; do
    while [[ -n $rest ]]; do
      text=$rest brace='' rest=
      if [[ $text =~ $piece ]]; then rest=${text:${#BASH_REMATCH[0]}} brace=${BASH_REMATCH[0]: -1} text=${BASH_REMATCH[0]%?}; fi
      read -ra words <<<"${text//\"/}"
      if ((${#words[@]} > 0)); then head=${words[*]}; fi
      if [[ $text =~ ^[[:space:]]*([a-z_]*(script|path)|notify[a-z_]*|quorum_up|quorum_down)([[:space:]]+([^[:space:]].*)|(\".*)) ]]; then
        text=${BASH_REMATCH[4]}${BASH_REMATCH[5]} place=$(printf '%s > ' "${blocks[@]}")${BASH_REMATCH[1]}
        count[$place]+=x
        if [[ ${count[$place]} != x ]]; then place+=" #${#count[$place]}"; fi
        if [[ $place == *' > url > path'* && $text =~ ^(\"[^\"]*\"|[^\"[:space:]]+) || $text =~ $word ]]; then
          command_at[$place]=${BASH_REMATCH[0]}
        fi
      fi
      if [[ $brace == '{' ]]; then blocks+=("$head"); elif [[ -n $brace ]] && ((${#blocks[@]} > 0)); then unset 'blocks[-1]'; fi
      if [[ -n $brace ]]; then head=; fi
    done
  done
}

# With `like`, an instance or sync group of another name counts too, unless several have different commands.
node_find_secrets_of_command() { # RELEASE at|like PLACE WORD...
  local place name spelling=
  local -A cut_out=()
  for place in "${!command_at[@]}"; do
    if [[ $place != "$3" ]] && [[ $2 == at || -n ${command_at[$3]:-} || $3 != vrrp_@(instance|sync_group)' '* ||
      "${place%% *} ${place#* > }" != "${3%% *} ${3#* > }" ]]; then continue; fi
    if ! (node_cut_secrets_out_of_command "$1" "$place" "${@:4}"); then continue; fi
    if [[ -n $spelling && $spelling != "${command_at[$place]}" ]]; then return 0; fi
    spelling=${command_at[$place]}
    node_cut_secrets_out_of_command "$1" "$place" "${@:4}"
  done
  for name in "${!cut_out[@]}"; do secret_of[$name]=${cut_out[$name]} secret_of[$name.line]=$spelling; done
}

# Fills cut_out. Fails if the command differs from the plan in more than its secrets.
node_cut_secrets_out_of_command() { # RELEASE PLACE WORD...
  local wanted word name before after text=${command_at[$2]} split=() at=0
  if [[ $2 == *' > url > path'* ]]; then
    split=("${text//\"/}")
  elif printf '%s\n' 2.3.2 "$1" | sort -VC; then
    if [[ $text == \"*\" || $text == \'*\' ]]; then text=${text:1:-1}; fi
    node_split_like_keepalived "$text" || return 1
  else # Before 2.3.2, Keepalived resolves quotes and escapes twice.
    node_split_like_keepalived "$text" && node_split_like_keepalived "${split[0]}" || return 1
  fi
  if ((${#split[@]} != $# - 2)); then return 1; fi
  for wanted in "${@:3}"; do
    word=${split[at++]}
    while [[ $wanted =~ KP2PCM_SECRET_[0-9a-f]{8} ]]; do
      name=${BASH_REMATCH[0]} before=${wanted%%"$name"*} wanted=${wanted#*"$name"} after=${wanted%%KP2PCM_SECRET_*}
      if [[ $word != "$before"* ]]; then return 1; fi
      word=${word#"$before"}
      if [[ $after == "$wanted" ]]; then cut_out[$name]=${word%"$after"}; else cut_out[$name]=${word%%"$after"*}; fi
      word=${word#"${cut_out[$name]}"}
    done
    if [[ $word != "$wanted" ]]; then return 1; fi
  done
}

# Sets the array `split`. It mirrors splitCommandIntoWords in kp2pcm.
node_split_like_keepalived() { # TEXT
  local text="$1 " character code word='' quote='' state=between
  split=()
  while [[ -n $text ]]; do
    character=${text:0:1} text=${text:1}
    if [[ $character == "\\" && $text =~ ^([0-7]{1,3}|x[0-9a-fA-F]+|c..|.) ]]; then
      character=${BASH_REMATCH[0]} code=
      if [[ $character == c?? ]]; then character=${character%?}; fi
      text=${text:${#character}}
      case $character in
        [0-7]*) code=$((8#$character & 255)) ;;
        x?*) character=0${character#x} code=$((16#${character: -2})) ;;
        c?) printf -v code %d "'${character#c}" && code=$((code & 31)) ;;
        [abEfnrtv]) printf -v character %b "\\$character" ;;
      esac
      # A NUL character ends the word for the program.
      if [[ $code == 0 ]]; then state=ended; elif [[ -n $code ]]; then printf -v character %b "\\x$(printf %02x "$code")"; fi
    elif [[ $character == "$quote" ]]; then
      character='' quote=
    elif [[ -z $quote && $character == [\"\'] ]]; then
      quote=$character character=
    elif [[ -z $quote && $character == [[:space:]] ]]; then
      if [[ $state != between ]]; then split+=("$word"); fi
      word='' state=between
      continue
    fi
    if [[ $state != ended ]]; then word+=$character state=inside; fi
  done
  [[ $state == between ]]
}
