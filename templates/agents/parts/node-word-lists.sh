# This part handles parameters whose list of words differs between nodes. In `eth0 @lb2 eth1`, the node lb2 gets eth1
# and all other nodes get eth0. A word that really begins with @ is written with @@.

call_with_this_nodes_arguments() { # FUNCTION WORDS
  node=${node:-$(get_node_name)}
  call_with_split_arguments filter_arguments_by_node_and_call "$1 $2"
}

filter_arguments_by_node_and_call() { # FUNCTION WORD ...
  callee=$1
  shift
  section=
  for word; do
    if [ "$word" = "@$node" ]; then section=$word; fi
  done
  current=
  for word; do
    shift
    case $word in
      @@*) word=${word#@} ;;
      @*)
        current=$word
        continue
        ;;
    esac
    if [ "$current" = "$section" ]; then set -- "$@" "$word"; fi
  done
  "$callee" "$@"
}
