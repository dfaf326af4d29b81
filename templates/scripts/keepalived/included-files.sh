# Prints the given Keepalived files and all files that they include. Fails on include paths such as $DIR/a or {a,b}.
node_list_included_files() { # DEPTH FILE...
  local file pattern found
  if (($1 > 10)); then return 1; fi
  for file in "${@:2}"; do
    if [[ ! -f $file ]]; then continue; fi
    realpath "$file"
    while read -r pattern; do
      if [[ $pattern == *[\$\{]* ]]; then return 1; fi
      if [[ $pattern != /* ]]; then pattern=${file%/*}/$pattern; fi
      mapfile -t found < <(compgen -G "$pattern")
      node_list_included_files "$(($1 + 1))" "${found[@]}" || return 1
    done < <(sed -nE 's/^\s*(@\S+\s+)?include[a-z]?\s+"?([^"[:space:]]+).*/\2/p' "$file")
  done
}
