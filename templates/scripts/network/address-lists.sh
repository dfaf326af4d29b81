# Registers the VIPs of a resource that holds several. Each gets the ID RESOURCE/ADDRESS and is checked separately.
register_vip_list() { # RESOURCE ADDRESS/LENGTH[%INTERFACE[:LABEL]]...
  local entry id node interface
  for entry in "${@:2}"; do
    id=$1/${entry%%/*}
    add_vip_to_plan "$id" "${plan["group $1"]}"
    record_resource_parameter "$id" ip "${entry%%/*}"
    entry=${entry#*/}
    record_resource_parameter "$id" cidr_netmask "${entry%%\%*}"
    interface=${entry#*%}
    for node in "${nodes[@]}"; do
      if [[ $entry != *%* ]]; then interface=${parameter_of["$1 nic@$node"]:-${parameter_of["$1 nic"]:--}}; fi
      record_resource_parameter "$id" "nic@$node" "${interface%%:*}"
    done
  done
}
