# Location rules, which compare a node attribute with a value. One that is not set fulfils none.

attribute_value() { # ATTRIBUTE
  attrd_updater -Q -n "$1" 2>/dev/null | sed -n 's/.* value="\([^"]*\)".*/\1/p'
}

is_number() {
  case ${1#[-+]} in '' | *[!0-9]*) return 1 ;; esac
}

# Prints `started` if the cluster runs the resource on this node and it has not failed, otherwise `stopped`. Prints
# nothing if the cluster does not answer.
service_state() { # RESOURCE
  timeout 5 crm_mon --output-as=xml --exclude=all --include=resources 2>/dev/null |
    awk -v id="$1" -v node="<node name=\"$(own_node)\"" '
      /<resource / {
        healthy = (index($0, " id=\"" id "\"") || index($0, " id=\"" id ":")) && / role="Started"/ && / failed="false"/
      }
      healthy && index($0, node) { started = 1 }
      /<\/resources>/ { print started ? "started" : "stopped" }'
}

# Sets `found` to the attribute's value. With the operation `service`, the rule is about the state of a resource.
applies() { # ATTRIBUTE OPERATION VALUE
  if [ "$2" = service ]; then
    [ "$(service_state "$1")" = "$3" ]
    return
  fi
  found=$(attribute_value "$1")
  case $2 in
    eq) [ -n "$found" ] && [ "$found" = "$3" ] ;;
    score) [ -n "$found" ] ;;
    lt) is_number "$found" && [ "$found" -lt "$3" ] ;;
    lte) is_number "$found" && [ "$found" -le "$3" ] ;;
    gt) is_number "$found" && [ "$found" -gt "$3" ] ;;
    gte) is_number "$found" && [ "$found" -ge "$3" ] ;;
    *) false ;;
  esac
}
