# This part tells whether somebody has edited a file that migrate.sh has installed.

# A node records the checksum of each file. Earlier releases did not, but their stored migrate.sh has the text.
is_file_edited() { # NODE FILE
  local text
  text=$(on_node "$1" node_print_unrecorded_file "$2" "$WORK_DIR/installed-files")
  [[ -n $text && $(cat "$WORK_DIR/scripts/migrate.sh" 2>/dev/null) != *"_END_OF_FILE'"$'\n'"$text"$'\n'KP2PCM_END_OF_FILE* ]]
}

node_print_unrecorded_file() { # FILE LIST-OF-CHECKSUMS
  if [[ -s $1 ]] && ! grep -qsxF "$(sha256sum "$1")" "$2"; then cat "$1"; fi
}
