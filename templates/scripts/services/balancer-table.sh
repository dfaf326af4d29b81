# This part compares the real servers in the file of the health checker, in its memory and in the kernel.
add_hook more_checks verify_real_servers

verify_real_servers() {
  local node fault earlier
  for node in ${plan[balancers]}; do
    if ! is_reachable "$node"; then continue; fi
    # A server can change its state during a comparison, so the same fault must show twice in a row.
    fault=
    for _ in 1 2 3 4; do
      earlier=$fault
      fault=$(on_node "$node" node_compare_real_servers "$CHECKER_UNIT" /etc/keepalived/keepalived-checker.conf) || continue 2
      if [[ -z $fault || $fault == "$earlier" ]]; then break; fi
    done
    if [[ -n $fault && $fault != "$earlier" ]]; then continue; fi
    run_check_and_print_ok_or_failure "$node has its real servers" \
      "On $node, $fault. Run on $node: pcs node standby --wait; systemctl restart $CHECKER_UNIT; pcs node unstandby" \
      test -z "$fault"
  done
}

# Only the checker knows which servers it has removed after a failed check. After SIGUSR1, it writes its state to a file.
node_print_checker_state() { # CHECKER-UNIT
  local dump=/tmp/keepalived_check.data
  systemctl is-active --quiet "$1" && rm -f "$dump" && systemctl kill --kill-who=main --signal=USR1 "$1" || return 1
  for _ in {1..30}; do
    sleep 0.1
    if [[ -O $dump ]]; then sleep 0.2 && cat "$dump" && rm "$dump" && return 0; fi
  done
  return 1
}

# Prints the first difference. Fails if the state of the checker is unknown. A weight of 0 is no difference, because the
# cutover and administrators drain servers in the kernel. Neither is what a check or a start command may have set.
node_compare_real_servers() { # CHECKER-UNIT FILE
  local state is_strict=1
  # The lock keeps the check.sh of another node from deleting the state.
  state=$({ flock -w 10 8 && node_print_checker_state "$1"; } 2>/dev/null 8<"$2") || return 1
  if grep -qsE '^\s*(misc_dynamic|FILE_CHECK|ExecStartP)' "$2" "/etc/systemd/system/$1.d/"*; then is_strict=0; fi
  awk -v is_strict="$is_strict" '
    function report(text) { if (!reported++) print text }
    function get_host(text) { sub(/:[^]:]*(:[0-9]+)?$/, "", text); gsub(/[][]/, "", text); return text }
    # The file may spell an IPv6 address with other zeros.
    function get_key(text) { gsub(/"|[\/-].*/, "", text); if (text ~ /:/) gsub(/[0:]/, "", text); return tolower(text) }
    { gsub(/,/, "") }
    FNR == 1 { input++ }
    input == 1 && $1 ~ /^(real|sorry)_server$/ { in_file[get_key($2)]; if ($1 ~ /^real/) unloaded[get_key($2)] = $2 }
    input == 2 && $1 == "VS" { service = $2 == "FWMARK" ? "-f " $4 : ""; place = $2 != "VIP" ? "" : ($4 ~ /:/ ? "[" $4 "]" : $4) ":" $7 }
    input == 2 && /^ *protocol = (TCP|UDP)/ && place { service = ($3 == "TCP" ? "-t " : "-u ") place }
    input == 2 && /^ *sorry server / { sorry[service, get_host($NF)] }
    input == 2 && $1 == "RIP" {
      server = $3; known[service]; listed[service, server]; weights[service, server, $9]; delete unloaded[get_key(server)]
      if (!(get_key(server) in in_file)) report("the health checker still has the deleted real server " server)
    }
    input == 2 && /^ *RS set = 1/ && service { missing[service, server] = server " of " substr(service, 4) }
    input == 3 && $1 == "-a" && ($2 " " $3) in known {
      for (at = 4; at < NF; at++) if ($at == "-r") server = get_host($(at + 1)); else if ($at == "-w") weight = $(at + 1)
      service = $2 " " $3; delete missing[service, server]
      if (!is_strict || (service, server) in sorry) next
      if (!((service, server) in listed)) report("nothing checks the real server " server " of " $3)
      else if (weight > 0 && !((service, server, weight) in weights)) report("the real server " server " of " $3 " has the wrong weight " weight)
    }
    END {
      for (key in unloaded) report("the health checker has not loaded the real server " unloaded[key])
      for (key in missing) report("the kernel lacks the real server " missing[key])
    }' "$2" - <(ipvsadm --save -n) <<<"$state"
}
