# This part reads redis.conf as the server does: with included files, names in any case, quotes and escapes.

list_redis_values() { # FILE NAME LEVELS-OF-INCLUDES
  sed -nE "s/^\s*(include|$2)\s+(.*\S)\s*\$/\L\1\E \2/Ip" "$1" 2>/dev/null | while read -r name value; do
    if [ "$name" != include ]; then
      printf '%s\n' "$value"
    elif [ "$3" -gt 0 ]; then
      IFS='' value=${value#[\"\']}
      for file in ${value%[\"\']}; do (unset IFS && list_redis_values "$file" "$2" "$(($3 - 1))"); done
      unset IFS
    fi
  done
}

# The value may be a password, so it must not become an argument of a program. The printf of dash lacks \x.
read_redis_setting() { # FILE NAME [DEFAULT]
  value=$(list_redis_values "$1" "$2" 4 | tail -n 1)
  case $value in
    \"*) printf %s "$value" | sed -E 's/^"|"$//g; s/(\\x[0-9a-fA-F]{2}|\\[nrtba\\])|\\(.)/\1\2/g' | bash -c 'printf %b "$(cat)"' ;;
    \'*) printf %s "$value" | sed -E "s/^'|'\$//g; s/[\\]'/'/g" ;;
    *) printf %s "${value:-${3:-}}" ;;
  esac
}
