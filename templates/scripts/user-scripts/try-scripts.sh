# This part finds check and notify scripts that would cause downtime at the cutover. It runs before Keepalived stops.
add_hook before_stop run_check_scripts_once
add_hook preflight report_inherited_settings report_checks_that_ask_systemd try_checks_that_update_adds

# Runs each track script on every node, and compares the results with what the plan assumes. This also finds a script
# that works only under Keepalived. After the cutover, such a script would fail and Pacemaker would stop the VIPs.
run_check_scripts_once() {
  local item id node kind status user succeeding surplus
  query_nodes "${reachable_nodes[*]}" node_report_long_running_scripts "$KEEPALIVED_UNIT"
  print_messages_from_nodes
  for item in $(list_attributes_set_by_track_scripts); do
    succeeding=()
    for node in "${reachable_nodes[@]}"; do
      id=$(find_check_resource "$item" "$node")
      if [[ -z $id ]] || ! does_check_matter_on_node "$item" "$node"; then continue; fi
      try_check_script "$id" "$node" || continue
      read -r _ kind status user <<<"$node_output"
      if [[ $kind == asks-for-keepalived ]]; then
        if would_check_stop_vips "$item" "$node" 1; then kind=problem; else kind=warn; fi
        "$kind" "$node: the check $id tests whether Keepalived runs${node_output#* asks-for-keepalived}. After the" \
          "cutover it would fail on every node, and Pacemaker would stop the VIPs that need it. Remove that test from the check."
      elif [[ $kind != status ]]; then
        continue
      elif would_check_stop_vips "$item" "$node" "$((status != 0))"; then
        problem "$node: the check $id exits with status $status as $user, so Pacemaker would stop the VIPs on this" \
          "node. If the check needs a variable of Keepalived's unit, put NAME=VALUE into /etc/kp2pcm/environment on each node."
      elif [[ $((status != 0)) == "${plan["bad $item"]}" ]]; then
        report_failure_before_cutover "$item" "$node"
      fi
      if [[ $status == 0 ]]; then succeeding+=("$node"); fi
    done
    surplus=$(describe_surplus_successes "$item" "${succeeding[@]}")
    if [[ -n $surplus ]]; then warn "$surplus."; fi
  done
}

# The first result of a new check counts at once. If it bans a group from every node, the update stops those VIPs.
try_checks_that_update_adds() {
  local item id node report=problem
  if [[ $changing == no ]]; then return 0; fi
  if [[ ${option["accept-differences"]:-} == yes ]]; then report=warn; fi
  for item in $(list_attributes_set_by_track_scripts); do
    if [[ " $earlier_ids " == *" ${plan["tracker $item"]} "* ]]; then continue; fi
    for node in "${reachable_nodes[@]}"; do
      id=$(find_check_resource "$item" "$node")
      if [[ -z $id || -z $(list_groups_banned_by_check "$item" "$node" 1) ]] || ! try_check_script "$id" "$node"; then continue 2; fi
      if [[ $node_output != "$node status "[1-9]* ]]; then continue 2; fi
    done
    "$report" "The update adds $id, which fails on every node, so Pacemaker would stop its VIPs. Repair the check, or" \
      "add --accept-differences."
  done
}

# Leaves the output of node_run_check_script in node_output. Fails if enable_script_security forbids the run, and for
# the test of LVS's health checker, which migrate.sh has yet to start.
try_check_script() { # RESOURCE NODE
  local name words=()
  if [[ ${parameter_of["$1 command"]:-} == *' keepalived-checker.service keepalived.service' ]]; then return 1; fi
  for name in command user group timeout fall umask use_symlink_paths script_security; do
    words+=("${parameter_of["$1 $name@$2"]:-${parameter_of["$1 $name"]:-}}")
  done
  words[0]=${words[0]//.kp2pcm/} # Only the prepare step makes the copy of a script.
  if [[ ${words[7]} == true ]] && is_check_script_refused "$2" "${words[@]}"; then return 1; fi
  run_hook_or_default try_check run_trial_of_check "$2" "${words[@]}"
}

run_trial_of_check() { query_nodes "$1" node_run_check_script "${@:2}"; } # NODE ARGUMENT...

report_checks_that_ask_systemd() {
  local item id node name words
  for item in $(list_attributes_set_by_track_scripts); do
    for node in "${reachable_nodes[@]}"; do
      id=$(find_check_resource "$item" "$node") words=()
      if [[ -z $id ]]; then continue; fi
      for name in command timeout fall; do words+=("${parameter_of["$id $name@$node"]:-${parameter_of["$id $name"]:-}}"); done
      query_nodes "$node" node_report_check_that_asks_systemd "$id" "${words[@]}"
      print_messages_from_nodes
    done
  done
}

# systemd answers no query during a daemon-reload, or while it lists the unit files for pcs.
node_report_check_that_asks_systemd() { # RESOURCE COMMAND TIMEOUT FALL
  local file pattern='(systemctl [^;&|]*(is-[a-z]+|status|show)|(service +|init\.d/)\S+ +status)'
  if awk "BEGIN { exit ${3:-10} * ${4:-1} < 10 }"; then return 0; fi
  for file in '' $(grep -oE '/[[:alnum:]_./-]+' <<<"${2//.kp2pcm/}" || true); do
    grep -qIE "^[^#]*\b$pattern\b" <(if [[ -f $file && -s $file ]]; then head -c 65536 "$file"; else echo "$2"; fi) || continue
    echo "warn the check $1 asks systemd, which migrate.sh keeps busy. On a loaded node, it can exceed its timeout of $3 s" \
      "and cause a failover. To prevent that, give its vrrp_script 'timeout 10', reload Keepalived if it runs, and translate again."
    return 0
  done
}

report_inherited_settings() {
  if [[ $changing == yes || ${#needed_files[@]} == 0 ]]; then return 0; fi
  query_nodes "${reachable_nodes[*]}" node_report_inherited_settings "$KEEPALIVED_UNIT"
  print_messages_from_nodes
}

# Warns of each limit or sandbox that only one of the two units passes on to the scripts.
node_report_inherited_settings() { # KEEPALIVED-UNIT
  local unit settings keys='(Limit|Private|Protect|Restrict|SystemCall|Root)\w+|\w+(Paths|NamespacePath)|User|Group|Nice'
  keys+='|NoNewPrivileges|CapabilityBoundingSet|TemporaryFileSystem|WorkingDirectory|MemoryMax|CPUQuota'
  settings=$(for unit in "$1" pacemaker.service; do
    systemctl cat "$unit" 2>/dev/null | grep -E "^($keys) *=" | sort -u || true
  done | sort | uniq -u | paste -sd ' ')
  if [[ -z $settings ]]; then return 0; fi
  echo "warn your scripts will inherit the limits and the sandbox of pacemaker.service instead of $1." \
    "Only one of the two has $settings. If a script depends on that, change the script or the unit."
}

# Adds NODE and COMMAND to the array checks_to_try for each track script that run_check_scripts_once will run in this
# preflight. That function reports the lines of these scripts that test whether Keepalived runs.
collect_checks_to_try() {
  local item id node
  if [[ $changing == yes || -e $WORK_DIR/cutover-begun ]]; then return 0; fi
  for item in $(list_attributes_set_by_track_scripts); do
    for node in "${reachable_nodes[@]}"; do
      id=$(find_check_resource "$item" "$node")
      if [[ -z $id ]] || ! does_check_matter_on_node "$item" "$node"; then continue; fi
      checks_to_try+=("$node" "${parameter_of["$id command@$node"]:-${parameter_of["$id command"]:-}}")
    done
  done
}

# True if a check with this result bans a group from the node that holds the group's VIPs.
would_check_stop_vips() { # CHECK NODE 0|1
  local group
  for group in $(list_groups_banned_by_check "$@"); do
    if [[ ${active_node[$group]:-} == "$2" ]]; then return 0; fi
  done
  return 1
}

list_attributes_set_by_track_scripts() {
  local item id
  for item in ${plan[watched]}; do
    id=${plan["tracker $item"]}
    if [[ ${plan["agent $id"]:-} == ocf:kp2pcm:track* && -n ${parameter_of["$id command"]:-} ]]; then echo "$item"; fi
  done
}

# Waits for each track script's first result on every node. A node without a result has a lower score and may lose VIPs.
wait_for_first_check_results() {
  local item id node seconds began=$SECONDS
  if [[ $dry_run == yes ]]; then return 0; fi
  read_cluster_status "$this_node"
  for item in $(list_attributes_set_by_track_scripts); do
    id=${plan["tracker $item"]}
    seconds=${parameter_of["$id timeout"]:-10}
    for node in "${nodes[@]}"; do
      if [[ -z $(find_check_resource "$item" "$node") ]]; then continue; fi
      while [[ $(get_health_check_result_on_node "$item" "$node") == 'not known' ]] && ((SECONDS < began + ${seconds%.*} + 10)); do
        sleep 1
        read_cluster_status "$this_node"
      done
    done
  done
}

# Reports scripts that Keepalived started long ago and that still run, because killing Keepalived would end them too.
node_report_long_running_scripts() { # UNIT
  local kind pid seconds name
  node_list_keepalived_descendants "$1" | sort -rnk 3 | sort -su -k 1,1 -k 4 | while read -r kind pid seconds name; do
    if [[ $kind == daemon ]] && ((seconds >= 2)); then
      echo "say $name (process $pid) was started by a script of Keepalived, and keeps running."
    elif [[ $kind == script ]] && ((seconds >= 10)); then
      echo "problem $name (process $pid) has run for $seconds s as a child of Keepalived, and would die with it. Wait" \
        "until it ends. If it is a service, let the script start it with systemctl or setsid -f, and restart it that way."
    fi
  done
}

# Runs a track script, and prints `status EXIT-STATUS USER`. Like Keepalived, it accepts a failure only after FALL runs,
# but it runs the script at most five times. If the script tests whether Keepalived runs, it prints
# `asks-for-keepalived` instead, followed by the places in parentheses if they are in a file.
node_run_check_script() { # COMMAND USER GROUP TIMEOUT FALL UMASK USE-SYMLINK-PATHS
  local words file run status places user=${2:-root}
  # eval is safe here, because kp2pcm has quoted each word of the command.
  eval "words=($1)"
  if [[ -z $2 ]] && id -u keepalived_script &>/dev/null; then user=keepalived_script; fi
  file=$(type -P -- "${words[0]}") || return 0
  if [[ -n $(node_print_why_file_cannot_execute "$file") ]]; then return 0; fi
  places=$(node_list_lines_that_test_keepalived "$1")
  if [[ -n $places ]]; then
    places=$(sed '\~^/dev/fd/~d' <<<"$places")
    echo "asks-for-keepalived${places:+ (${places//$'\n'/, })}"
    return 0
  fi
  for run in 1 2 3 4 5; do
    status=0
    node_run_script_once "$1" "$user" "$3" "$4" "${6:-}" "${7:-}" || status=$?
    if ((status == 0 || run >= ${5:-1})); then break; fi
    sleep 1
  done
  echo "status $status $user"
}

# Runs a script as the agents do. The command passes through a pipe, because a script with `pgrep -f` would find it in
# the arguments of timeout. With `set -m`, the script leads its own process group.
node_run_script_once() { # COMMAND USER GROUP TIMEOUT UMASK USE-SYMLINK-PATHS
  # shellcheck disable=SC2034 # the command may use NEWLINE
  local words file NEWLINE=$'\n' user=${2:-$(id -un keepalived_script 2>/dev/null || echo root)}
  eval "words=($1)"
  file=$(type -P -- "${words[0]}") || return 0
  if [[ -L $file && $6 != true && $(head -c 2 <"$file") == '#!' ]]; then
    words[0]=$(realpath -- "$file")
    if [[ ${words[0]%/*}/${file##*/} -ef $file ]]; then words[0]=${words[0]%/*}/${file##*/}; fi
  fi
  printf '%s\n' "umask ${5:-0177}; set -am; . /etc/kp2pcm/environment" \
    "trap 'kill -- -\$!; sleep 2; kill -9 -- -\$!; wait \$!; exit \$?' TERM" "exec -- ${words[*]@Q} </dev/null & wait \$!" |
    env -i 'PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin' chroot --userspec="$user${3:+:$3}" --groups='' / \
      setsid -w timeout --foreground --preserve-status --kill-after=5 "${4:-10}" bash --norc &>/dev/null
}

# Prints FILE:LINE for each line with which a track script tests whether Keepalived runs. For the command line itself,
# FILE is in /dev/fd. Prints nothing for a script that cannot run.
node_list_lines_that_test_keepalived() { # COMMAND
  local words file
  eval "words=($1)"
  file=$(type -P -- "${words[0]}") || return 0
  if [[ -n $(node_print_why_file_cannot_execute "$file") ]]; then return 0; fi
  node_find_keepalived_in_scripts <(echo "${words[*]}") "$file" | sed -n 's/^tests //p'
}

node_print_why_file_cannot_execute() { # FILE
  local line interpreter
  line=$(head -c 256 "$1" | tr -d '\0' | sed -n 1p)
  read -r interpreter _ <<<"${line#'#!'}"
  if [[ $line == $'\177ELF'* ]]; then
    return 0
  elif [[ $line != '#!'* ]]; then
    # A Keepalived that is built with libmagic, as on RHEL, runs a script without a #! line through sh.
    grep -qs libmagic "$(type -P keepalived)" || echo 'does not begin with #!'
  elif [[ $interpreter == *$'\r' ]]; then
    echo 'has Windows line endings (CRLF)'
  elif [[ ! -x $interpreter ]]; then
    echo 'names an interpreter that is not installed'
  fi
}

node_verify_required_files_are_accessible() {
  local at reported_later=$'\n'
  for ((at = 0; at < ${#checks_to_try[@]}; at += 2)); do
    if [[ ${checks_to_try[at]} != "$this_node" ]]; then continue; fi
    reported_later+=$(node_list_lines_that_test_keepalived "${checks_to_try[at + 1]}")$'\n'
    node_report_stop_in_command_line "${checks_to_try[at + 1]}"
  done
  for ((at = 0; at < ${#needed_files[@]}; at += 5)); do
    if [[ ${needed_files[at]} == "$this_node" ]]; then node_verify_user_can_run_or_read_file "${needed_files[@]:at+1:4}"; fi
  done | awk '!printed[$0]++' # Several scripts may source the same file.
}

# Checks that USER may access FILE. MODE is `run`, `run-if-safe` or `read`. The mode `look` checks no permissions
# and only searches FILE for lines that name Keepalived. USER's supplementary groups are ignored, because
# Keepalived runs its scripts without them.
node_verify_user_can_run_or_read_file() { # USER GROUP MODE FILE
  local reason user=${1:-root} sign=-x file=$4
  if [[ -z $1 ]] && id -u keepalived_script >/dev/null 2>&1; then user=keepalived_script; fi
  if [[ $3 == read ]]; then sign=-r; fi
  if [[ $file != */* ]]; then file=$(type -P -- "$file" || true); fi
  node_report_lines_that_name_keepalived "$file"
  if [[ $3 == look ]]; then return 0; fi
  if [[ ! -f $file ]]; then
    echo "problem there is no $4. Install it, or remove it from the configuration and translate again."
  elif ! id -- "$user" >/dev/null 2>&1; then
    echo "problem there is no account $user, so $4 has never run. Create it, or change script_user and translate again."
  elif ! chroot --userspec="$user${2:+:$2}" --groups='' / test "$sign" "$file"; then
    echo "problem the user $user may not use $4. Check the permissions of the file and of its directories."
  elif [[ $3 == run* ]]; then
    node_print_why_file_cannot_execute "$file" |
      while read -r reason; do
        echo "warn $4 $reason, so it has never run. Keepalived and the cluster both count such a check as successful."
      done
  fi
}

# Skips the lines in the caller's variable reported_later, because run_check_scripts_once reports them.
node_report_lines_that_name_keepalived() { # SCRIPT-FILE
  local verb place
  node_find_keepalived_in_scripts "$1" | while read -r verb place; do
    if [[ $verb == starts ]]; then
      echo "problem $place starts Keepalived, which would run beside Pacemaker. Remove that command. If it moves the VIPs, add a check first."
    elif [[ $verb == stops ]]; then
      node_report_stop_of_keepalived "$place" "${user:-root}"
    elif [[ $reported_later != *$'\n'"$place"$'\n'* ]]; then
      echo "warn $place names Keepalived. After the cutover, Keepalived does not run, and stopping it moves no VIP."
    fi
  done
}
