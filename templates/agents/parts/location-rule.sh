# This part evaluates location rules, which compare a node attribute with a value. No rule matches an attribute that is
# not set.

# A running check also keeps its result in a file. That is read first, because attrd_updater needs the name of the check
# as an argument, where a script with `pgrep -f` could find it.
read_attribute() { # ATTRIBUTE
  grep . 2>/dev/null <"$value_prefix$1" ||
    attrd_updater -Q -n "$1" 2>/dev/null | sed -n 's/.* value="\([^"]*\)".*/\1/p'
}

is_integer() {
  case ${1#[-+]} in '' | *[!0-9]*) return 1 ;; esac
}

# Prints `started` if the resource runs on this node and has not failed, otherwise `stopped`. Prints nothing if the
# cluster does not answer.
read_service_state() { # RESOURCE
  timeout 5 crm_mon --output-as=xml --exclude=all --include=resources 2>/dev/null |
    id=$1 node="<node name=\"$(get_node_name)\"" awk '
      BEGIN { id = ENVIRON["id"]; node = ENVIRON["node"] }
      /<resource / {
        healthy = (index($0, " id=\"" id "\"") || index($0, " id=\"" id ":")) && / role="Started"/ && / failed="false"/
      }
      healthy && index($0, node) { started = 1 }
      /<\/resources>/ { print started ? "started" : "stopped" }'
}

# True if the condition of a location rule, such as `my_check eq 1`, holds on this node. Sets `attribute_value`.
is_rule_condition_true() { # ATTRIBUTE OPERATION VALUE
  # The operation `service` tests the state of a Pacemaker resource instead of a node attribute.
  # For example, `haproxy service stopped` is true if the resource haproxy is stopped on this node.
  if [ "$2" = service ]; then
    [ "$(read_service_state "$1")" = "$3" ]
    return
  fi
  attribute_value=$(read_attribute "$1")
  case $2 in
    eq) [ -n "$attribute_value" ] && [ "$attribute_value" = "$3" ] ;;
    score) [ -n "$attribute_value" ] ;;
    lt) is_integer "$attribute_value" && [ "$attribute_value" -lt "$3" ] ;;
    lte) is_integer "$attribute_value" && [ "$attribute_value" -le "$3" ] ;;
    gt) is_integer "$attribute_value" && [ "$attribute_value" -gt "$3" ] ;;
    gte) is_integer "$attribute_value" && [ "$attribute_value" -ge "$3" ] ;;
    *) false ;;
  esac
}
