# Secrets, which no script has: the commands of the plan have a placeholder in their place.

# The first line of a file, or a variable of the environment.
secret_from() { # KIND SOURCE
  local text=
  case $1 in
    file) IFS= read -r text <"$2" || true ;;
    environment) text=${!2:-} ;;
  esac
  text=${text%$'\r'}
  if [[ -z $text ]]; then return 1; fi
  printf '%s' "$text"
}

# Pacemaker's tools change control characters, and lose what is behind a letter beyond ASCII if it has one of these
# signs of XML.
is_carried() { # TEXT
  local rest=${1#"${1%%[! -~]*}"}
  [[ $1 != *[[:cntrl:]]* && $rest != *['&<"']* ]]
}

hooks[more_needs]+=' check_secrets'

check_secrets() {
  local at text where
  for ((at = 0; at < ${#secrets[@]}; at += 3)); do
    where="${secrets[at + 1]} ${secrets[at + 2]}"
    if ! text=$(secret_from "${secrets[at + 1]}" "${secrets[at + 2]}" 2>/dev/null); then
      problem "${secrets[at]} stands for a secret, but the $where is missing or empty."
    elif ! is_carried "$text"; then
      problem "Pacemaker cannot store the secret in the $where. It loses control characters, and it loses &, < and" \
        "double quotes that follow a non-ASCII character."
    fi
  done
}

# A text as the value of an attribute in XML. Replacements in ${...} treat & and quotes differently from bash to bash.
in_xml() { # TEXT
  sed 's/&/\&amp;/g; s/</\&lt;/g; s/"/\&quot;/g' <<<"$1"
}

# In a file, since everyone could read them on a command line.
put_in_secrets() { # FROM TO
  local text at word secret
  check_secrets
  stop_at_problems "The cluster has not been changed."
  text=$(<"$1")
  for ((at = 0; at < ${#secrets[@]}; at += 3)); do
    word=\"${secrets[at]}\"
    if [[ $text != *"$word"* ]]; then continue; fi
    secret=$(in_xml "$(secret_from "${secrets[at + 1]}" "${secrets[at + 2]}")")
    text=${text%%"$word"*}\"$secret\"${text#*"$word"}
  done
  (umask 077 && printf '%s\n' "$text" >"$2")
}
