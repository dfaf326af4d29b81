# This part compares the check and notify scripts on the nodes with the copies that were translated. migrate.sh does not
# install these scripts, so an edit of a copy has no effect until the user has copied it to the nodes.
add_hook preflight compare_scripts

compare_script() { # CHECKSUM FILE GAPS NODE...
  local node text
  for node in "${reachable_nodes[@]}"; do
    if [[ " ${*:4} " != *" $node "* ]]; then continue; fi
    query_nodes "$node" node_report_other_script "${@:1:3}"
    if [[ -z $node_output ]]; then continue; fi
    text="$node: ${node_output#* }"
    if [[ ${option["accept-differences"]:-} == yes ]]; then
      say "$text The node keeps its file (--accept-differences)."
    elif [[ $changing == yes || -e $WORK_DIR/cutover-begun ]] &&
      grep -qs "^  compare_script $1 " "$WORK_DIR/scripts/migrate.sh"; then
      # The installed plan had the same copy, so the difference is not part of this change.
      warn "$text The node keeps its file. If that is the newer one, update your copy."
    else
      problem "$text If you have edited the copy, copy it to the node, with its real secrets. If the node has the" \
        "newer file, update the copy and translate again. To continue with the node's file, add --accept-differences."
    fi
  done
}

# Prints a sentence if FILE has another checksum. Only printable ASCII, tabs and line feeds count. GAPS has
# LINE:BEFORE:AFTER for each line with secrets, of which only the first BEFORE and the last AFTER characters count.
node_report_other_script() { # CHECKSUM FILE GAPS
  local sum
  if [[ ! -f $2 ]]; then echo "$2 is missing, but a copy of it was translated." && return; fi
  if grep -q 'KP2PCM_MASKE[D]' "$2"; then echo "$2 has a mask instead of a secret." && return; fi
  sum=$(LC_ALL=C tr -cd '\t\n -~' <"$2" | awk -v gaps="$3" '
    BEGIN { for (at = split(gaps, list, ","); at > 0; at--) { split(list[at], gap, ":"); head[gap[1]] = gap[2]; tail[gap[1]] = gap[3] } }
    NR in head { $0 = substr($0, 1, head[NR]) substr($0, length($0) - tail[NR] + 1) }
    { print }' | sha256sum)
  if [[ $sum != "$1"* ]]; then echo "$2 differs from the copy that was translated."; fi
}
