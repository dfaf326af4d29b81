# An update deletes the static addresses, routes and rules that only the earlier plan has. The script on each node lists
# them, so the prepare step keeps a copy of that script until they are deleted.
add_hook preview preview_static_entries
add_hook update_recorded delete_former_static_entries

keep_earlier_static_script() {
  if [[ $changing == no || $dry_run == yes ]]; then return 0; fi
  on_nodes "${nodes[*]}" node_keep_earlier_static_script
}

node_keep_earlier_static_script() {
  local script=/usr/local/sbin/kp2pcm-static-network
  if [[ ! -e $script || -e $script.before ]]; then return 0; fi
  cat "$script" >"$script.new" && node_rename_durably "$script.new" "$script.before"
}

node_print_earlier_static_script() {
  local script=/usr/local/sbin/kp2pcm-static-network
  cat "$script.before" 2>/dev/null || cat "$script" 2>/dev/null || true
}

node_forget_earlier_static_script() {
  rm -f /usr/local/sbin/kp2pcm-static-network.before
}

print_planned_static_script() { # NODE
  (
    wanted_node=$1
    # shellcheck disable=SC2317 # the hook calls it
    install_file() { if [[ $1 == */kp2pcm-static-network && $3 == "$wanted_node" ]]; then cat >&3; else cat >/dev/null; fi; }
    dry_run=yes log_file=/dev/null run_hook planned_files 3>&1 >/dev/null
  )
}

# Reads a script, and prints the quoted arguments of ip for each entry. In scripts of 1.0.0, the lines begin with `try`.
extract_static_entries() { sed -nE '/^ +\w+ -[46] \w+ del /d; s/^ +(keep|once|try) (-[46] )/\2/p'; }

read_static_entries() { # NODE
  earlier_entries=$(on_node "$1" node_print_earlier_static_script | extract_static_entries)
  planned_entries=$(print_planned_static_script "$1" | extract_static_entries)
  former_entries=$(grep -vxF -e "$planned_entries" <<<"$earlier_entries") || true
}

preview_static_entries() {
  local node address earlier_entries planned_entries former_entries
  if [[ $changing == no ]]; then return 0; fi
  for node in "${reachable_nodes[@]}"; do
    read_static_entries "$node"
    # Stopping the unit of 1.0.0 would delete all entries.
    if [[ -n $planned_entries ]] && is_step_selected configure && ! is_step_selected prepare &&
      on_node "$node" grep -qs ^ExecStop= /etc/systemd/system/kp2pcm-static-network.service; then
      problem "$node still has the unit for static entries of kp2pcm 1.0.0. Run the prepare step first."
    fi
    if [[ $earlier_entries == "$planned_entries" ]]; then continue; fi
    say "  The static entries of $node change:"
    say "$({ diff <(echo "$earlier_entries") <(echo "$planned_entries") || true; } | sed -n 's/^< -/  - ip -/p; s/^> -/  + ip -/p')"
    for address in $(on_node "$node" corosync-cfgtool -s 2>/dev/null | awk '$1 == "addr" { print $3 }'); do
      if [[ $former_entries == *" address add $address"[/\ ]* && $planned_entries != *" address add $address"[/\ ]* ]]; then
        problem "Corosync on $node uses the static address $address, which the new plan removes. Keep it in static_ipaddress."
      fi
    done
  done
}

delete_former_static_entries() {
  local node earlier_entries planned_entries former_entries
  for node in "${nodes[@]}"; do
    read_static_entries "$node"
    if [[ -z $earlier_entries ]]; then continue; fi
    if [[ -n $former_entries ]]; then
      log_description_and_run "delete the static entries that have left the plan on $node" \
        on_node "$node" node_replace_static_entries "$former_entries" "$planned_entries"
    fi
    on_node "$node" node_forget_earlier_static_script
  done
}

# Deleting an address also deletes the routes that need it, so the planned entries are added again at once.
node_replace_static_entries() { # FORMER-ENTRIES PLANNED-ENTRIES
  local family object words
  if [[ -z $2 ]]; then node_remove_static_network_service; else systemctl stop kp2pcm-static-network.service; fi
  tac <<<"$1" | while read -r family object _ words; do eval "ip $family $object del $words" || true; done
  if [[ -n $2 ]]; then /usr/local/sbin/kp2pcm-static-network start; fi
}
