# This part searches the scripts on the nodes for commands that power off a machine, because kp2pcm has not read them
# all. It mirrors fencing-commands.ts in kp2pcm.
add_hook risks report_power_commands

report_power_commands() {
  local node script place
  query_nodes "${reachable_nodes[*]}" node_find_power_commands "${needed_files[@]}"
  while read -r node script place && [[ -n $node ]]; do
    # The risk is not new if the cluster already runs this script.
    if grep -qsF -- "$script" "$WORK_DIR/scripts/migrate.sh"; then set -- "$node"; else set --; fi
    report_risk KP776 "$node: $place can power off another machine. The cluster would run it at each move of the VIPs, \
also in the drill. Describe the device under fencing in kp2pcm.yaml, and let the script skip the command while \
Pacemaker runs (systemctl is-active pacemaker)." "$@"
  done <<<"$node_output"
}

# Prints `SCRIPT FILE:LINE` for each such command in a script, or in one that it calls. A line may have a password.
node_find_power_commands() { # (NODE USER GROUP MODE FILE)...
  local script file line pattern='(ipmi|IPMI|chassis).* power (off|down|cycle|reset|soft)\b'
  pattern+='|ipmi-?power .*--(off|cycle|reset|soft)\b|serveraction (powerdown|powercycle|hardreset)\b|/ComputerSystem\.Reset\b'
  pattern+='|[ /]fence_\w+ +-|[ /]stonith .*-t |[ /](virsh|xl)( .*)? (destroy|reset) |[ /]qm (stop|reset) |vm\.power .*-(off|reset)\b'
  pattern+='|(stop|reboot|terminate)-instances\b|(az vm|compute instances|(openstack|hcloud) server) (stop|reset|restart|reboot|deallocate|poweroff)\b'
  pattern+='|[ /]ssh .*([ /](poweroff|reboot|halt|shutdown)( |;|$)|/proc/sysrq-trigger)'
  while (($# > 0)); do
    script=$5 file=$(type -P -- "$5" || echo "$5")
    if [[ $1 == "$this_node" && -f $file ]] && grep -qsI '' "$file"; then
      { echo "$file" && node_follow_commands "$file" | sed -n 's/^read - //p'; } | while read -r file; do
        awk '{ line = FNR; while (sub(/\\$/, " ") && (getline more) > 0) $0 = $0 more; print line, $0 }' "$file" |
          sed -E 's/\s+/ /g; s/ #.*//; s/ (echo|logger) ("[^"]*"|\x27[^\x27]*\x27|[^;&|>"\x27])*/ /g; s/["\x27]//g
            /fence_.* (-o ?|--action[ =])(on|status|monitor|list|metadata)\b|stonith .*(-[SlL]|-T on)\b/d' |
          { grep -E -- "$pattern" || true; } | while read -r line _; do echo "${script%% *} $file:$line"; done
      done
    fi
    shift 5
  done | sort -uk 2
}
