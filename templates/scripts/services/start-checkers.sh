# This part starts and reloads the health checker of the LVS real servers.
add_hook preflight check_needs_of_real_server_checkers

check_needs_of_real_server_checkers() {
  local node
  if [[ ${plan[balanced_by]} != keepalived ]]; then return 0; fi
  if [[ "${parameter_of[*]} " != *" $CHECKER_UNIT $KEEPALIVED_UNIT "* ]]; then
    problem "The health checker must know Keepalived's unit. Replace its default name with $KEEPALIVED_UNIT everywhere" \
      "in each script."
  fi
  for node in ${plan[balancers]}; do
    if is_reachable "$node" && ! on_node "$node" test -x /usr/sbin/keepalived; then
      problem "$CHECKER_UNIT needs /usr/sbin/keepalived, which $node lacks. Make that path a link to your Keepalived."
    fi
  done
}

# The unit conflicts with keepalived.service, so it starts only when that is dead. It must run before Pacemaker runs the
# check that tests it, which would stop the VIPs.
add_hook before_update start_real_server_checkers

start_real_server_checkers() {
  if [[ ${plan[balanced_by]} != keepalived ]]; then return 0; fi
  run on_nodes "${plan[balancers]}" node_start_real_server_checker "$CHECKER_UNIT" "$KEEPALIVED_UNIT" "$WORK_DIR"
  run on_nodes "${plan[balancers]}" node_does_checker_keep_running "$CHECKER_UNIT" ||
    die "$CHECKER_UNIT does not keep running, so Pacemaker would stop the VIPs. Find the cause: journalctl -u" \
      "$CHECKER_UNIT. Fix it and run this script again, or run rollback.sh."
}

# systemctl succeeds even if the program then ends at once.
node_does_checker_keep_running() { # CHECKER-UNIT
  local before
  before=$(systemctl show --property=MainPID "$1")
  sleep 2
  [[ $before != MainPID=0 && $(systemctl show --property=MainPID "$1") == "$before" ]]
}

# If Keepalived was already dead, as in a repeated cutover, the check has failed before the checker could start.
adopt_checks_after_late_start() {
  local node
  if [[ ${plan[balanced_by]} != keepalived || $dry_run == yes ]]; then return 0; fi
  for node in ${plan[balancers]}; do
    if ! runs_keepalived "$node"; then adopt_check_results && return; fi
  done
}

node_start_real_server_checker() { # CHECKER-UNIT KEEPALIVED-UNIT WORK-DIRECTORY
  local drop_in=/etc/systemd/system/$1.d/kp2pcm.conf
  if systemctl is-active --quiet "$1"; then
    systemctl enable "$1"
  else
    # If the kernel has a table, Keepalived has run its start commands. They could empty that table if they ran again.
    if [[ -n $(ipvsadm --save -n) ]]; then rm -f "$drop_in"; else node_copy_start_commands "$2" "$drop_in" "$3"; fi
    systemctl enable "$1"
    systemctl reset-failed "$1" 2>/dev/null || true
    node_start_lvs_without_failed_servers systemctl start "$1"
  fi
  node_copy_start_commands "$2" "$drop_in" "$3"
}

# Gives the checker the local start commands of Keepalived's unit and their variables. systemctl cannot show a masked
# unit. Each command may fail, because a restart of the checker repeats it without Keepalived's stop commands.
node_copy_start_commands() { # KEEPALIVED-UNIT DROP-IN WORK-DIRECTORY
  local key value text
  text=$({ grep -hs '^EnvironmentFile=' {/usr,}/lib/systemd/system/"$1" | sort -u || true; } &&
    { grep -hs '' {/usr/local/lib,/etc}/systemd/system/"$1"{,.d/*.conf} || true; } | sed ':a; /\\$/{N; s/\\\n/ /; ba}' |
    sed -nE 's/^\s*(ExecStartP\w+|Environment\w*)\s*=\s*/\1=/p' | sed -E '/^Exec\w+=([@:+!]*-|$)/!s/^Exec\w+=/&-/')
  while IFS='=' read -r key value; do
    if [[ $key != Exec* || -z $value ]] || node_is_idle_start_command "$value"; then continue; fi
    node_install_file "$2" 600 "# migrate.sh has copied these lines from $1."$'\n[Service]\n'"$text"$'\n' "$3"
    return
  done <<<"$text"
  if [[ -e $2 ]]; then rm "$2" && systemctl daemon-reload; fi
}

# A missing brace or include file removes virtual servers, and no VIP shows that.
add_hook preview preview_real_server_changes

preview_real_server_changes() {
  local text
  if [[ ${changing:-no} == no ]]; then return 0; fi
  text=$(
    # shellcheck disable=SC2317 # install_plan_files calls it
    install_file() {
      if [[ $1 != */keepalived-checker.conf ]] || ! is_reachable "$3"; then return 0; fi
      { diff <(on_node "$3" node_list_real_servers "$1" 2>/dev/null) - <<<"$(node_list_real_servers -)" || true; } |
        sed -n "s/^< /  $3 loses: /p; s/^> /  $3 gets: /p"
    }
    install_plan_files
  )
  if [[ -n $text ]]; then say "$text"; fi
}

# Prints a line for each server and weight in a file of the checker. The other lines can have passwords.
node_list_real_servers() { # FILE
  awk '{ sub(/ *[{].*/, ""); $1 = $1 }
    $1 == "virtual_server" { service = server = $0; print }
    $1 ~ /^(real|sorry)_server$/ { print server = service ", " $0 }
    $1 == "weight" { print server ", " $0 }' "$1" | sort
}

# A reload keeps the connections and the persistence of the real servers that stay. But a Keepalived that cannot load
# the new file ends, so the nodes take turns, and those with VIPs come last. A stopped checker is started in its turn.
reload_real_server_checkers() {
  local node idle='' active=''
  if [[ ${changing:-no} == no || ${plan[balanced_by]} != keepalived ]]; then return 0; fi
  for node in ${plan[balancers]}; do
    if [[ " ${holders[*]} " == *" $node "* ]]; then active+=" $node"; else idle+=" $node"; fi
  done
  for node in $idle $active; do
    run on_node "$node" node_reload_real_server_checker "$CHECKER_UNIT" || case $? in
      3) die "$CHECKER_UNIT on $node has refused the reload, and keeps its earlier real servers. It needs a restart," \
        "and then this script again. Run on $node: pcs node standby --wait; systemctl restart $CHECKER_UNIT; pcs node unstandby" ;;
      *) die "$CHECKER_UNIT on $node has ended at its reload, so that node cannot balance. The other nodes have the new" \
        "file too, and must not restart. Find the cause on $node: journalctl -u $CHECKER_UNIT. Fix it and run this" \
        "script again, or return to the earlier plan: bash $WORK_DIR/scripts/migrate.sh" ;;
    esac
  done
}

# Returns 3 if Keepalived keeps its configuration, which it only logs. Some settings, such as nftables_ipvs, cannot
# change at a reload. With reload_check_config, it also refuses a file with an error.
node_reload_real_server_checker() { # CHECKER-UNIT
  local since
  if ! systemctl is-active --quiet "$1" && ! systemctl is-enabled --quiet "$1" 2>/dev/null; then return 0; fi
  since=$(date +%s)
  systemctl reset-failed "$1" 2>/dev/null || true
  systemctl reload-or-restart "$1" && node_does_checker_keep_running "$1" || return 1
  if grep -E 'Cannot change .* at a reload|config failed validation' <(journalctl --unit "$1" --since "@$since"); then return 3; fi
}

# A clean stop of the earlier checker would remove the IPVS services that ldirectord has taken over.
add_hook after_update remove_checkers_that_ldirectord_replaces

remove_checkers_that_ldirectord_replaces() {
  if [[ ${plan[balanced_by]} != ldirectord ]]; then return 0; fi
  run on_nodes "${plan[balancers]}" node_remove_real_server_checker "$CHECKER_UNIT" "/etc/systemd/system/$CHECKER_UNIT"
}
