# This part handles parameters whose list of words differs between nodes. In `eth0 @lb2 eth1`, the node lb2 gets eth1
# and all other nodes get eth0. A word that really begins with @ is written with @@.

call_with_arguments_for_this_node() { # FUNCTION PER-NODE-LIST (with "eth0 @lb2 eth1", lb2 passes eth1 and others eth0)
  node=${node:-$(get_node_name)}
  call_with_split_arguments filter_arguments_by_node_then_call "$1 $2"
}

filter_arguments_by_node_then_call() { # FUNCTION WORD... (the words after a marker @NODE are only for that node)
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
