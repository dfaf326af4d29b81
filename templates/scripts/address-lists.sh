# Addresses that share a resource are to the other parts a resource each, RESOURCE/ADDRESS.
note_list() { # RESOURCE ADDRESS/LENGTH[%INTERFACE[:LABEL]]...
  local entry id node interface
  for entry in "${@:2}"; do
    id=$1/${entry%%/*}
    note_address "$id" "${plan["group $1"]}"
    note_parameter "$id" ip "${entry%%/*}"
    entry=${entry#*/}
    note_parameter "$id" cidr_netmask "${entry%%\%*}"
    interface=${entry#*%}
    for node in "${nodes[@]}"; do
      if [[ $entry != *%* ]]; then interface=${parameter_of["$1 nic@$node"]:-${parameter_of["$1 nic"]:--}}; fi
      note_parameter "$id" "nic@$node" "${interface%%:*}"
    done
  done
}
