# The scripts contain no secrets. The plan's commands have placeholders, which this part replaces at run time.

# Prints the first line of a file, or the value of an environment variable. Fails if the result is empty.
read_secret() { # KIND SOURCE
  local text=
  case $1 in
    file) IFS= read -r text <"$2" || true ;;
    environment) text=${!2:-} ;;
  esac
  text=${text%$'\r'}
  if [[ -z $text ]]; then return 1; fi
  printf '%s' "$text"
}

# True if Pacemaker's tools can store the text unchanged. They alter control characters, and they lose the text after a
# non-ASCII character if that text contains &, < or a double quote.
is_storable_in_cib() { # TEXT
  local rest=${1#"${1%%[! -~]*}"}
  [[ $1 != *[[:cntrl:]]* && $rest != *['&<"']* ]]
}

add_hook preflight check_secrets
add_hook add_secrets insert_secrets

check_secrets() {
  local at text where
  for ((at = 0; at < ${#secrets[@]}; at += 3)); do
    where="${secrets[at + 1]} ${secrets[at + 2]}"
    if ! text=$(read_secret "${secrets[at + 1]}" "${secrets[at + 2]}" 2>/dev/null); then
      problem "${secrets[at]} stands for a secret, but the $where is missing or empty."
    elif ! is_storable_in_cib "$text"; then
      problem "Pacemaker cannot store the secret in the $where. It loses control characters, and it loses &, < and" \
        "double quotes that follow a non-ASCII character."
    fi
  done
}

# Escapes text for an XML attribute. It uses sed, because bash releases differ in how ${...} replaces & and quotes.
escape_xml() { # TEXT
  sed 's/&/\&amp;/g; s/</\&lt;/g; s/"/\&quot;/g' <<<"$1"
}

# Writes the secrets into a copy of a CIB file. They are not passed as arguments, which every user could see with ps.
insert_secrets() { # INPUT-FILE OUTPUT-FILE
  local text at word secret
  if [[ $dry_run == yes ]] && ! is_update; then return 0; fi
  check_secrets
  exit_if_problems_found "The cluster has not been changed."
  text=$(<"$1")
  for ((at = 0; at < ${#secrets[@]}; at += 3)); do
    word=\"${secrets[at]}\"
    if [[ $text != *"$word"* ]]; then continue; fi
    secret=$(escape_xml "$(read_secret "${secrets[at + 1]}" "${secrets[at + 2]}")")
    text=${text%%"$word"*}\"$secret\"${text#*"$word"}
  done
  (umask 077 && printf '%s\n' "$text" >"$2")
}
