# shellcheck shell=bash
# `kp2pcm collect` runs these functions on a node. They only read. answers.ts parses their output.

node_print_facts() {
  local device address
  echo "name $(uname -n)"
  # shellcheck disable=SC1091 # The file is on the node.
  (. /etc/os-release && echo "distribution ${ID:-} ${VERSION_ID:-}") 2>/dev/null
  ip -o address show scope global | grep -vwE 'temporary|deprecated|dadfailed' |
    while read -r _ device _ address _; do echo "address $device $address"; done
  if [[ -d /etc/pve ]]; then echo proxmox; fi
  if id -u keepalived_script &>/dev/null; then echo script-account; fi
  node_print_keepalived_facts
  node_print_configuration_agents
  node_discover_servers
}

# These agents may start Keepalived again after the migration. Ansible has no agent on a node.
node_print_configuration_agents() {
  local name unit
  for name in puppet salt-minion chef-client cinc-client cfengine3; do
    for unit in "$name.service" "$name.timer"; do
      # The exit status of is-enabled would also count a static unit, which nothing starts.
      if [[ $(systemctl is-enabled "$unit") == enabled* || $(systemctl is-active "$unit") == active ]]; then
        echo "configuration-agent $name" && break
      fi
    done
  done 2>/dev/null
}

# Prints the ids of Keepalived's main processes, with that of keepalived.service first. It leaves out containers, the
# health checker that a migration installs, and processes of other users, whose programs root must not run.
node_list_keepalived_daemons() {
  local main process parent
  main=$(systemctl show --property=MainPID keepalived.service 2>/dev/null | tr -dc 0-9)
  if [[ /proc/${main:-0}/exe -ef $(command -v keepalived) ]]; then echo "$main"; else main=; fi
  node_list_keepalived_processes | while read -r process; do
    if [[ $process == "$main" ]] || node_is_in_container "$process"; then continue; fi
    if ! grep -qsE '^Uid:\s+0\s+0\s' "/proc/$process/status"; then continue; fi
    parent=$(sed -n 's/^PPid:\s*//p' "/proc/$process/status")
    if [[ /proc/$parent/exe -ef /proc/$process/exe ]]; then continue; fi
    if grep -qsE '/(keepalived-checker|kp2pcm[^/]*)\.service$' "/proc/$process/cgroup"; then continue; fi
    echo "$process"
  done
}

# The snap has one program for each kernel release, such as keepalived-508.
node_list_keepalived_processes() {
  grep -lsxE 'keepalived(-[0-9]+)?' /proc/[0-9]*/comm | cut -d / -f 3 | sort -n
}

# True if a process has its own process ids or its own /etc.
node_is_in_container() { # PROCESS
  [[ -e /proc/$1/ns/pid ]] && [[ ! /proc/$1/ns/pid -ef /proc/self/ns/pid || ! /proc/$1/root/etc -ef /etc ]]
}

node_print_keepalived_facts() {
  local daemons process program=keepalived arguments file id
  # shellcheck disable=SC2034 # node_expand_keepalived_file uses it.
  local -A definitions=()
  daemons=$(node_list_keepalived_daemons)
  process=${daemons%%$'\n'*}
  # This is the running program, even if an update has replaced its file.
  if [[ -n $process ]]; then program=/proc/$process/exe; fi
  arguments=$(node_list_keepalived_arguments keepalived "$process")
  file=$(printf '%s\n' "$arguments" | node_read_keepalived_option f use-file)
  if [[ -z $file ]]; then file=$(node_find_default_configuration "$program"); fi
  # A daemon leaves the directory in which it was started, but its environment still names that directory.
  if [[ $file != /* ]]; then file=$(tr '\0' '\n' <"/proc/${process:-0}/environ" | sed -n 's/^PWD=//p')/$file; fi
  echo "configuration $(realpath -sm -- "$file")"
  id=$(printf '%s\n' "$arguments" | node_read_keepalived_option i config-id)
  echo "config-id $id"
  node_expand_keepalived_file "${id:-$(uname -n)}" 0 "$file" | node_find_keepalived_controls keepalived.service | sed 's/^/control /'
  "$program" --version 2>&1 | sed -nE '1s/^Keepalived v([0-9]+\.[0-9]+\.[0-9]+).*/release \1/p'
  if [[ -z $process ]]; then
    for process in $(node_list_keepalived_processes); do
      if ! node_is_in_container "$process"; then continue; fi
      echo in-container
      echo "doubt Keepalived runs in a container (process $process), and $file of the host may not be its" \
        "configuration. The scripts cannot take over from a container"
      return
    done
    echo "doubt Keepalived is not running, so $file is assumed to be its configuration"
  elif [[ $daemons != "$process" ]]; then
    echo "doubt several Keepalived daemons are running, and only the one with $file was collected"
  fi
}

# The default depends on how Keepalived was built. Newer releases name it in their help, with a second choice.
node_find_default_configuration() { # PROGRAM
  local file
  for file in $("$1" --help 2>&1 | grep -A 2 -e --use-file | grep -oE "/[^ ']+\.conf") \
    {,/usr/local}/etc/keepalived/keepalived.conf; do
    if [[ -e $file ]]; then echo "$file" && return; fi
  done
  echo /etc/keepalived/keepalived.conf
}

# Programs such as pg_ctlcluster are scripts too. kp2pcm knows them by their names, and must not read their code.
node_is_system_program() { # FILE
  local real
  if [[ ! $1 =~ ^(/usr)?/s?bin/[^/]+$ || $1 == *.sh ]]; then return 1; fi
  real=$(readlink -f -- "$1")
  { dpkg-query -S "$real" || dpkg-query -S "${real#/usr}" || rpm -qf "$real"; } >/dev/null 2>&1
}

# Prints one line: `data` and the content in Base64, or the reason why the file stays on the node.
node_send_file() { # FILE KIND MAX-BYTES PRIVATE-KEY-PATTERN
  if [[ ! -e $1 ]]; then
    echo missing
  elif [[ -d $1 ]]; then
    echo directory
  elif [[ ! -f $1 || ! -r $1 || $(readlink -f -- "$1") =~ ^/(proc|sys)/ ]]; then
    echo special
  elif [[ $2 == script && $1 != *.sh && $(head -c 2 "$1" | tr -d '\0') != '#!' ]]; then
    echo no-script
  elif (($(head -c 4096 "$1" | tr -dc '\0' | wc -c) > 0)) || node_is_system_program "$1"; then
    echo program
  elif (($(stat -Lc %s "$1") > $3)); then
    echo too-large
  elif grep -qE "$4" "$1"; then
    echo private-key
  else
    # After a read error, the line is not valid Base64.
    echo "data $(base64 -w 0 "$1" || echo '!')"
  fi
}

node_send_names() { # DIRECTORY
  # shellcheck disable=SC2012 # find may not be installed, and kp2pcm copies no file with a line break in its name.
  if [[ -d $1 ]]; then echo "data $(ls -A --literal "$1/" | base64 -w 0)"; else echo missing; fi
}

# Prints one line: the unit that runs a service, its state and some properties, `none` if there is no such unit, or
# `unknown` if systemd does not answer. PROCESS is empty if a script names the unit itself.
node_print_unit() { # UNIT PROCESS
  local id state process owner unit='' is_elsewhere=no
  local properties=TimeoutStopUSec,Restart,RestartUSec,StartLimitIntervalUSec,StartLimitBurst
  state=$(systemctl show --property=LoadState -- "$1.service" 2>/dev/null) || state=
  if [[ -z $state ]]; then echo unknown && return; fi
  id=$(systemctl show --property=Id -- "$1.service" | cut -d = -f 2)
  # The kernel shortens the name of a process to 15 characters. Processes in containers do not count.
  for process in $(if [[ -n $2 ]]; then grep -lsxF -- "${2:0:15}" /proc/[0-9]*/comm | cut -d / -f 3; fi); do
    if [[ ! /proc/$process/ns/pid -ef /proc/self/ns/pid || ! -e /proc/$process/exe ]]; then continue; fi
    owner=$(sed -nE 's~^[0-9]+:(name=systemd)?:.*/([^/]+\.service)(/[^.]*)?$~\2~p' "/proc/$process/cgroup" 2>/dev/null | head -n 1)
    if [[ $owner == "$id" ]]; then unit=$id is_elsewhere=no && break; fi
    is_elsewhere=yes
    # A unit such as rc-local.service may have started the process, but is not the unit of the service.
    if [[ -n $owner && $(systemctl show --property=MainPID -- "$owner") == "MainPID=$process" ]]; then unit=$owner; fi
  done
  if [[ -z $unit && $is_elsewhere == no && $state == LoadState=loaded ]]; then unit=$id; fi
  if [[ -z $unit ]]; then echo none && return; fi
  case $(systemctl show --property=ActiveState,MainPID,RemainAfterExit,Type -- "$unit" | sort | xargs) in
    *Type=oneshot* | 'ActiveState=active MainPID=0 RemainAfterExit=yes'*) state=never-fails ;;
    ActiveState=active\ * | ActiveState=reloading\ *) state=running ;;
    ActiveState=*) state=idle ;;
    *) state=unknown ;;
  esac
  echo "unit ${unit%.service} $state;$(systemctl show --property="$properties" -- "$unit" | tr '\n' ';')"
}
