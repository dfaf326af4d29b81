# Checks that the clients of nfs-ganesha can reclaim their locks on the next node.
add_hook more_checks check_ganesha_state

find_ganesha_resource() {
  local id
  for id in "${planned_ids[@]}"; do
    if [[ ${plan["agent $id"]:-} == systemd:nfs-ganesha ]]; then echo "$id" && return 0; fi
  done
}

check_ganesha_state() {
  local id active
  id=$(find_ganesha_resource)
  active=${pacemaker["runs $id"]:-}
  if ! is_reachable "${active:-no node}"; then return 0; fi
  case $(on_node "$active" node_describe_ganesha_state) in
    ready) report_passed_check "nfs-ganesha has the state and the host name with which another node takes over" ;;
    own-command)
      say "note    ExecStart of nfs-ganesha on $active does not use bash, so the server keeps the node's host name." \
        "Clients lose their locks at a move, unless ganesha.conf has the same Server_Scope on all nodes."
      ;;
    local)
      say "note    nfs-ganesha on $active still has its local state or host name, so clients lose their locks at its" \
        "next move. At a time of your choice, run: pcs resource restart $id"
      ;;
  esac
}

node_describe_ganesha_state() {
  local name state=/var/lib/nfs/ganesha
  name=$(node_print_ganesha_host_name) || return 0
  if [[ $(systemctl show --property=ExecStart nfs-ganesha) != *'/bash ;'* ]]; then
    echo own-command
  elif [[ $name != "$(cat $state/host-name 2>/dev/null)" || (-e /usr/local/lib/kp2pcm/ganesha-clients.sh && ! -L $state) ]]; then
    echo local
  else
    echo ready
  fi
}

# Prints the host name that the running server sees. Fails if the server does not run.
node_print_ganesha_host_name() {
  local pid
  pid=$(systemctl show --value --property=MainPID nfs-ganesha)
  [[ $pid == [1-9]* ]] && nsenter --uts --target "$pid" uname -n
}
