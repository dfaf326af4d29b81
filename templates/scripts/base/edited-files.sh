# This part tells whether somebody has edited a file that migrate.sh has installed.

# A node records the checksum of each file. If that record is missing, the stored migrate.sh has the text.
is_file_edited() { # NODE FILE
  [[ -n $(on_node "$1" node_name_edited_file "$2" "${newest[directory]:-$WORK_DIR}") ]]
}

# The file may have passwords, so its text does not leave the node.
node_name_edited_file() { # FILE WORK-DIRECTORY
  if [[ ! -s $1 ]] || grep -qsxF "$(sha256sum "$1")" "$2/installed-files"; then return 0; fi
  if [[ $(cat "$2/scripts/migrate.sh" 2>/dev/null) != *"_END_OF_FILE'"$'\n'"$(<"$1")"$'\n'KP2PCM_END_OF_FILE* ]]; then echo "$1"; fi
}
