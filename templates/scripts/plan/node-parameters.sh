# This file parses the plan's XML snippets that give a resource different parameters on each node. (pcs cannot do that.)

record_node_parameters() { # XML
  local of_node='^<primitive id="([^"]*)".* attribute="#uname".* value="([^"]*)"/></rule>(.*)'
  if [[ ! $1 =~ $of_node ]]; then return 0; fi
  local resource=${BASH_REMATCH[1]} node=${BASH_REMATCH[2]} rest=${BASH_REMATCH[3]}
  while [[ $rest =~ \ name=\"([^\"]*)\"\ value=\"([^\"]*)\"(.*) ]]; do
    record_resource_parameter "$resource" "${BASH_REMATCH[1]}@$node" "${BASH_REMATCH[2]}"
    rest=${BASH_REMATCH[3]}
  done
}
