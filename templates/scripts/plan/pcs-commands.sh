# This part parses the pcs commands of the plan into the array `planned`.
declare -A planned=([ids]='' [resources]='' [clones]='' [groups]='' [constraints]='' [properties]='' [other_ids]='')

record_planned_command() { # PROGRAM WORD...
  local word id=${4:-} command
  command=$(quote_words "$@")
  case "$2 $3" in
    'property set')
      for word in "${@:4}"; do planned["property ${word%%=*}"]=${word#*=} planned[properties]+=" ${word%%=*}"; done
      ;;
    'resource create' | 'stonith create')
      # pcs refuses the parameters that only newer releases of IPaddr2 have.
      if [[ $5 == *IPaddr2 ]]; then command+=' --force'; fi
      planned[resources]+=" $id" planned["create $id"]=$command planned["agent $id"]=$5 planned[last]=$id
      planned[ids]+=" $id"
      if [[ $2 == stonith ]]; then planned["agent $id"]=stonith:$5; fi
      if [[ ${*: -1} == clone ]]; then planned[ids]+=" $id-clone" planned["child $id-clone"]=$id; fi
      record_planned_options "$id" "${@:6}"
      ;;
    '--modify --scope') # This command sets the parameters of the last resource on one node.
      id=${planned[last]}
      planned["create $id"]+="; $command" planned["on nodes $id"]+="; $command"
      record_node_parameters "$id" "${*: -1}"
      ;;
    'resource clone')
      planned["create $id"]+="; $command" planned[ids]+=" $id-clone" planned[clones]+=" $id" planned["child $id-clone"]=$id
      record_planned_options "$id-clone" "${@:5}"
      ;;
    'resource group')
      planned["members $5"]=${*:6} planned[groups]+=" $5" planned[ids]+=" $5"
      for word in "${@:6}"; do planned["group $word"]=$5; done
      ;;
    'resource meta')
      planned["meta $id"]=$command
      record_planned_options "$id" meta "${@:5}"
      ;;
    'stonith level') planned[other_ids]+=" fl-$6-$5" ;;
    'alert create') planned[other_ids]+=" ${5#id=}" ;;
    constraint\ *)
      if [[ $5 == avoids ]]; then planned["avoids $id $6"]=yes; fi
      if [[ $5 == prefers ]]; then
        planned["prefers $id"]=$command
        for word in "${@:6}"; do planned["score $id ${word%=*}"]=${word##*=}; done
      fi
      if [[ ! $* =~ \ constraint-id=([^ ]+) && ! $* =~ \ id=([^ ]+) ]]; then return 0; fi
      id=${BASH_REMATCH[1]}
      planned[constraints]+=" $id" planned["create $id"]=$command planned["kind $id"]=$3
      record_planned_constraint "$id" "$3" "${*:4}"
      ;;
  esac
}

# The key "attributes ID" has the XML attributes that pcs makes of a constraint, as NAME=VALUE. The key "constrained ID"
# has its resources, and the first of them gets the score.
record_planned_constraint() { # ID KIND "ARGUMENT..."
  local word words operands=() score='' resource
  read -ra words <<<"$3"
  for word in "${words[@]}"; do
    if [[ $word == *=* ]]; then planned["attributes $1"]+=" $word"; else operands+=("$word"); fi
    case $word in score=*) score=${word#*=} ;; score-attribute=*) score=value ;; esac
  done
  case $2 in
    order) record_planned_order "$1" "${operands[@]}" ;;
    colocation) record_planned_colocation "$1" "$score" "${operands[@]}" ;;
    location) record_planned_rule "$1" "$score" "${operands[@]}" ;;
  esac
  resource=${planned["constrained $1"]%% *}
  case $score in
    *INFINITY) planned["mandatory $1"]=$score ;;
    value) planned["variable score $resource"]=yes ;;
    # A weight is a finite score that a check or a service decides. The other finite scores only delay a move.
    ?*) if [[ $3 != *' not_defined '* ]]; then planned["weights $resource"]+=" $1:$score"; fi ;;
  esac
}

record_planned_order() { # ID ACTION RESOURCE then ACTION RESOURCE
  planned["constrained $1"]="$3 $6" planned["attributes $1"]+=" first-action=$2 first=$3 then-action=$5 then=$6"
}

# planned[colocations] has the line RESOURCE OTHER-RESOURCE SCORE for each colocation without a role.
record_planned_colocation() { # ID SCORE add RESOURCE with [ROLE] OTHER-RESOURCE
  local role=${7:+$6} other=${7:-$6}
  planned["constrained $1"]="$4 $other" planned["attributes $1"]+=" rsc=$4 with-rsc=$other${role:+ with-rsc-role=$role}"
  if [[ -n $role ]]; then planned["variable score $4"]=yes; else planned[colocations]+="$4 $other $2"$'\n'; fi
}

# planned[rules] has the line ID RESOURCE SCORE ATTRIBUTE OPERATION VALUE [ONLY-NODE] for each rule. The rule for checks
# without a result is left out. SCORE is `value` if the node attribute is the score.
record_planned_rule() { # ID SCORE RESOURCE rule CONDITION... [and #uname eq NODE]
  local node=
  planned["constrained $1"]=$3 planned["attributes $1"]+=" rsc=$3"
  if [[ $5 != '(' && $* == *' and #uname eq '* ]]; then
    node=${*: -1}
    planned["only on $1"]=$node planned["attributes $1"]+=" attribute=#uname operation=eq value=$node"
  fi
  case $5 in
    '(' | not_defined) ;;
    defined) planned[rules]+="$1 $3 $2 $6 $5 - $node"$'\n' planned["attributes $1"]+=" attribute=$6 operation=$5" ;;
    *) planned[rules]+="$1 $3 $2 $5 $6 $7 $node"$'\n' planned["attributes $1"]+=" attribute=$5 operation=$6 value=$7" ;;
  esac
}

# The key "monitors RESOURCE" has the options of each monitor on a line of their own.
record_planned_options() { # RESOURCE WORD...
  local word operation=
  for word in "${@:2}"; do
    if [[ $operation:$word == monitor:*=* ]]; then planned["monitors $1"]+=" $word"; fi
    case $operation:$word in
      *:op) operation=next ;;
      next:monitor) operation=$word planned["monitors $1"]+=$'\n' ;;
      next:* | *:meta) operation=$word ;;
      meta:*=*) planned["meta $1 ${word%%=*}"]=${word#*=} planned["meta-names $1"]+=" ${word%%=*}" ;;
      :*=*) planned["value $1 ${word%%=*}"]=${word#*=} planned["value-names $1"]+=" ${word%%=*}" ;;
      *:on-fail=*) planned["on-fail $1"]+=" $operation:$word" ;;
    esac
  done
}

# pcs cannot give a resource other parameters on one node, so the plan has XML for that.
record_node_parameters() { # RESOURCE XML
  local node name value
  while IFS=$'\t' read -r node name value; do
    planned["value $1 $name@$node"]=$value planned["others $1 $name"]+=" $value"
  done < <(printf %s "$2" | node_read_xml '
    value("attribute") == "#uname" { node = value("value") }
    /<nvpair / && node != "" { print node "\t" value("name") "\t" value("value") }')
}
